package io.dkron.core.chain;

import io.dkron.core.job.JobName;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The newest ends of a job's parents since the job last started. Only a job with independent parents has one.
 *
 * @param uid tells the job from a later one of the same name
 * @param opener the root with which 1.0.0 has begun its rounds, see {@code RoundRule}
 */
public record PendingJoin(JobName job, String uid, SortedMap<JobName, ParentEnd> ends, Optional<JobName> opener) {
    public PendingJoin {
        ends = Collections.unmodifiableSortedMap(new TreeMap<>(ends));
    }
}
