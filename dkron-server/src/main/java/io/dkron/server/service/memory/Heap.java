package io.dkron.server.service.memory;

import io.dkron.core.job.Footprint;
import java.time.Duration;

/**
 * Divides the heap. The application server and this program themselves take a quarter of the smallest heap (256 MB);
 * requests, commits and answers need memory too.
 */
public final class Heap {
    private static final int OUTPUTS_SHARE = 16;
    private static final Duration ROOM_WITHIN = Duration.ofSeconds(5);

    private Heap() {}

    /** Maximum memory for all jobs together, in bytes, see {@link Footprint}. Further jobs are refused. */
    public static long forJobs() {
        return Runtime.getRuntime().maxMemory() / Footprint.HEAP_SHARE;
    }

    /**
     * Maximum memory for jobs that are already stored, in bytes. A server with a larger heap may have saved more jobs
     * than this one would.
     */
    public static long forStoredJobs() {
        return forJobs() / 4 * 5;
    }

    /** Memory for outputs: one share for those being read from the store, another for those being sent to clients. */
    public static ReadRoom readRoom() {
        return new ReadRoom(Runtime.getRuntime().maxMemory() / OUTPUTS_SHARE, ROOM_WITHIN);
    }
}
