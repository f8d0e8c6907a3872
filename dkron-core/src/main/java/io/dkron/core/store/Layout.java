package io.dkron.core.store;

import io.dkron.core.job.Job;
import java.util.Objects;

/**
 * The keys and formats of all values in a store.
 *
 * @param packedJobs writes a shorter form, which {@code jobs} reads too
 */
public record Layout(Keys keys, Codec<Job> jobs, Codec<Job> packedJobs, ExecutionCodec executions) {
    public Layout {
        Objects.requireNonNull(keys, "keys");
        Objects.requireNonNull(jobs, "jobs");
        Objects.requireNonNull(packedJobs, "packedJobs");
        Objects.requireNonNull(executions, "executions");
    }

    /** The usual layout, in JSON and with keys as in Dkron 1.x, below this keyspace. */
    public static Layout json(String keyspace) {
        return new Layout(new Keys(keyspace), JsonRecords.JOBS, JsonRecords.PACKED_JOBS, JsonRecords.EXECUTIONS);
    }

    /** The same layout for a process that reads its own commits: see {@link RecentlyWritten}. */
    public Layout forLeaders() {
        RecentlyWritten<Job> recent = new RecentlyWritten<>();
        return new Layout(keys, recent.around(jobs), recent.around(packedJobs), RecentlyWritten.by(executions));
    }

    public JobRepository jobs(Store store) {
        return new JobRepository(store, keys, jobs);
    }

    public ExecutionRepository executions(Store store) {
        return new ExecutionRepository(store, keys, executions);
    }
}
