package io.dkron.core.verdict;

import io.dkron.core.job.JobName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What became of a job for an instant, however it was started or repaired.
 *
 * @param reason a code that says more about the state; may be empty
 * @param runs those that are kept, newest first
 * @param chainRun the id of the chain run that tells most about it
 */
public record Verdict(
        JobName job, Instant at, VerdictState state, String reason, List<InstantRun> runs, Optional<String> chainRun) {
    /** No record tells of the instant. */
    public static final String NO_RECORD = "no-record";
    /** It did not succeed, but a later success may be forgotten. */
    public static final String EXPIRED = "expired";
    /** It succeeded, but a parent has run again since, for an instant that is no longer known. */
    public static final String PARENT_EXPIRED = "parent-expired";
    /** What is under way starts no followers. */
    public static final String ALONE = "alone";

    public Verdict {
        runs = List.copyOf(runs);
    }

    /** The newest run, which decides. */
    public Optional<InstantRun> run() {
        return runs.stream().findFirst();
    }

    /** Whether it is unknown only for want of records. */
    public boolean isForgotten() {
        return state == VerdictState.UNKNOWN
                && Set.of(NO_RECORD, EXPIRED, PARENT_EXPIRED).contains(reason);
    }
}
