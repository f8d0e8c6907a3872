package io.dkron.server.rpc;

import io.dkron.core.engine.Event;
import io.dkron.core.job.Footprint;
import java.time.Duration;
import java.util.concurrent.Semaphore;

/** Bounds the number and the memory of requests on their way to the leader. Safe for many threads. */
final class WaitLimit {
    /** Requests without an answer; a leader takes no more than that either. */
    static final int MAX_OPEN = 10_000;

    /** Requests that wait for another attempt: two bulk actions of the largest size. */
    static final int MAX_WAITING = 2_000;

    /** A large request counts once more for each so many bytes, so that all together take 32 MiB at most. */
    private static final int BYTES_EACH = 16 << 10;

    private static final Duration MIN_PAUSE = Duration.ofMillis(50);
    private static final int WAITING_PER_PAUSE = 250;

    private final Semaphore open = new Semaphore(MAX_OPEN);
    private final Semaphore waiting = new Semaphore(MAX_WAITING);

    /** As how many requests this one counts while it waits. */
    static int weight(Event.Command asked) {
        long bytes = switch (asked) {
            case Event.Save save -> Footprint.of(save.definition());
            case Event.Restore restore ->
                restore.jobs().stream()
                        .mapToLong(job -> Footprint.of(job.definition()))
                        .sum();
            case Event.ChangeRecord record ->
                record.change().bytes().map(value -> value.length).orElse(0);
            default -> 0;
        };
        return (int) Math.min(MAX_WAITING, 1 + bytes / BYTES_EACH);
    }

    boolean tryOpen() {
        return open.tryAcquire();
    }

    void close() {
        open.release();
    }

    boolean tryWait(int weight) {
        return waiting.tryAcquire(weight);
    }

    void release(int weight) {
        waiting.release(weight);
    }

    /** The pause between attempts. It grows with their number, so that they leave the processors to the election. */
    Duration pause() {
        return MIN_PAUSE.multipliedBy(1 + (MAX_WAITING - waiting.availablePermits()) / WAITING_PER_PAUSE);
    }
}
