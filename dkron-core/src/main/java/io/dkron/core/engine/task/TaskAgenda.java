package io.dkron.core.engine.task;

import io.dkron.core.job.JobName;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** When to look at the tasks of each job next. A job whose records are being loaded is looked at when they arrive. */
final class TaskAgenda {
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(1);

    /** @param order keeps jobs that are due together in turn */
    private record Due(Instant at, long order, JobTasks tasks) {}

    private final RecordWindow window;
    private final BiConsumer<JobTasks, Instant> look;
    private final TreeSet<Due> queue =
            new TreeSet<>(Comparator.comparing(Due::at).thenComparingLong(Due::order));
    private final Map<JobTasks, Due> byJob = new HashMap<>();
    private final Set<JobTasks> loading = new HashSet<>();
    private final Map<JobName, Set<JobTasks>> blocked = new HashMap<>();
    private long order;

    /** @param look does one piece of work, and says by {@link #by} or {@link #has} when to look again */
    TaskAgenda(RecordWindow window, BiConsumer<JobTasks, Instant> look) {
        this.window = window;
        this.look = look;
    }

    /** Has the job looked at by this time. */
    void by(JobTasks tasks, Instant at) {
        Due before = byJob.get(tasks);
        if (!loading.contains(tasks) && (before == null || at.isBefore(before.at()))) {
            remove(tasks);
            Due due = new Due(at, order++, tasks);
            queue.add(due);
            byJob.put(tasks, due);
        }
    }

    /** Has the tasks looked at when their job, or a record that applies to it, has changed. */
    void afterJobChange(JobTasks tasks) {
        blocked.computeIfAbsent(tasks.totals.job(), any -> new LinkedHashSet<>())
                .add(tasks);
    }

    void jobChanged(JobName job) {
        Optional.ofNullable(blocked.remove(job)).ifPresent(all -> all.forEach(tasks -> by(tasks, Instant.EPOCH)));
    }

    private void remove(JobTasks tasks) {
        Optional.ofNullable(byJob.remove(tasks)).ifPresent(queue::remove);
    }

    /**
     * Whether the records are in memory. If not, the job is looked at again once they are.
     *
     * @param prefetch a query for them and for those that will be needed next
     */
    boolean has(JobTasks tasks, RecordWindow.Query needed, Supplier<RecordWindow.Query> prefetch) {
        if (needed.isKnown()) {
            return true;
        }
        remove(tasks);
        loading.add(tasks);
        window.load(prefetch.get(), (failure, now) -> {
            loading.remove(tasks);
            if (failure.isPresent()) {
                by(tasks, now.plus(AFTER_FAILURE));
            } else {
                look(tasks, now); // at once, before anything is evicted
            }
        });
        return false;
    }

    boolean has(JobTasks tasks, RecordWindow.Query needed) {
        return has(tasks, needed, () -> needed);
    }

    /** Whether the job is looked at again without waiting for anything but the store. */
    boolean isImminent(JobTasks tasks, Instant now) {
        return loading.contains(tasks)
                || (byJob.containsKey(tasks) && !byJob.get(tasks).at().isAfter(now));
    }

    Optional<Instant> nextDue() {
        return queue.isEmpty() ? Optional.empty() : Optional.of(queue.first().at());
    }

    /** Looks at the job that is due first, if there is one. */
    boolean advance(Instant now) {
        if (nextDue().filter(at -> !at.isAfter(now)).isEmpty()) {
            return false;
        }
        JobTasks tasks = queue.first().tasks();
        remove(tasks);
        look(tasks, now);
        return true;
    }

    private void look(JobTasks tasks, Instant now) {
        tasks.owner().run(() -> look.accept(tasks, now));
    }
}
