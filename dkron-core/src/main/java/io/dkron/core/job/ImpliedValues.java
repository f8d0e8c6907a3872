package io.dkron.core.job;

import io.dkron.core.problem.Problems;
import java.util.Set;
import java.util.function.Predicate;

/** Replaces the default of a field where it would cut a value that the job states in another field. Pure. */
final class ImpliedValues {
    private ImpliedValues() {}

    /** @param stated whether the client sent the field; the job itself cannot tell that from the default */
    static JobDefinition apply(JobDefinition job, Predicate<JobField<?>> stated) {
        JobDefinition.Builder result = job.with();
        // Some clients send the default factor with every job, so it counts only beside a delay.
        boolean grows = stated.test(JobFields.RETRY_BACKOFF)
                && job.get(JobFields.RETRY_BACKOFF) > 1
                && (job.isSet(JobFields.RETRY_BACKOFF) || job.isSet(JobFields.RETRY_DELAY));
        if (grows && !stated.test(JobFields.RETRY_MAX_DELAY)) {
            result.set(JobFields.RETRY_MAX_DELAY, "");
        }
        if (grows && !job.isSet(JobFields.RETRY_DELAY)) {
            result.set(JobFields.RETRY_DELAY, RetryPolicy.FIRST_DELAY);
        }
        int lateRuns = Math.min(job.get(JobFields.MISFIRE_LIMIT), JobFields.MAX_QUEUE_LIMIT);
        if (job.get(JobFields.MISFIRE) == Misfire.ALL
                && (job.get(JobFields.OVERLAP).waits() || job.isSet(JobFields.POOLS))
                && lateRuns > job.get(JobFields.QUEUE_LIMIT)
                && !stated.test(JobFields.QUEUE_LIMIT)) {
            result.set(JobFields.QUEUE_LIMIT, lateRuns);
        }
        return result.build();
    }

    /**
     * Refuses a patch whose delays the stored maximum would begin to cut, if that is the default. A stored job does not show whether its
     * author stated that value, so neither keeping nor lifting it is safe.
     *
     * @param patched the names of the fields in the patch
     */
    static void checkPatch(JobDefinition before, JobDefinition after, Set<String> patched) {
        String max = JobFields.RETRY_MAX_DELAY.jsonName();
        Problems problems = new Problems();
        problems.unless(
                patched.contains(max) || !isCutByDefault(after) || isCutByDefault(before),
                max,
                "is " + RetryPolicy.NONE.maxDelay()
                        + ", which would cut the delays that retry_backoff gives; state it too, or \"\" for no limit");
        problems.orThrow();
    }

    private static boolean isCutByDefault(JobDefinition job) {
        return job.isSet(JobFields.RETRY_BACKOFF)
                && !job.isSet(JobFields.RETRY_MAX_DELAY)
                && job.retry().reachesMaximum();
    }
}
