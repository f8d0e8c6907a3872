package io.dkron.core.store;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import java.util.Objects;
import java.util.Optional;

/** A job, with the fingerprint of the record that it was read from. */
public record ParsedJob(Job job, Fingerprint source) {
    public ParsedJob {
        Objects.requireNonNull(job, "job");
        Objects.requireNonNull(source, "source");
    }

    /** Jobs that were read earlier. They may be outdated: only the store says whether one is still valid. */
    @FunctionalInterface
    public interface Cache {
        Cache EMPTY = name -> Optional.empty();

        /** @throws StoreException to stop the reading */
        Optional<ParsedJob> find(JobName name);
    }
}
