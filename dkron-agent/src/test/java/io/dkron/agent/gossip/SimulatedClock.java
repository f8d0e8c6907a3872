package io.dkron.agent.gossip;

import java.time.Duration;
import java.util.PriorityQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Runs tasks in the order of their times, on the caller's thread. Tasks take no time. */
final class SimulatedClock {
    private final PriorityQueue<Task> tasks = new PriorityQueue<>();
    private long now = 1;
    private long scheduled;

    private record Task(long time, long order, Runnable action) implements Comparable<Task> {
        @Override
        public int compareTo(Task other) {
            return time != other.time ? Long.compare(time, other.time) : Long.compare(order, other.order);
        }
    }

    long now() {
        return now;
    }

    void after(long nanos, Runnable action) {
        tasks.add(new Task(now + nanos, scheduled++, action));
    }

    void advance(Duration duration) {
        long end = now + duration.toNanos();
        while (!tasks.isEmpty() && tasks.peek().time() <= end) {
            Task task = tasks.remove();
            now = task.time();
            task.action().run();
        }
        now = end;
    }

    /** An executor that starts no thread. It returns no futures, since gossip cancels nothing. */
    ScheduledExecutorService executor() {
        return new ScheduledThreadPoolExecutor(0) {
            @Override
            public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
                after(unit.toNanos(delay), () -> {
                    if (!isShutdown()) {
                        task.run();
                    }
                });
                return null;
            }

            @Override
            public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long first, long pause, TimeUnit unit) {
                return schedule(
                        () -> {
                            task.run();
                            scheduleWithFixedDelay(task, pause, pause, unit);
                        },
                        first,
                        unit);
            }
        };
    }
}
