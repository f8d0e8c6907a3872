package io.dkron.core.engine.run;

import io.dkron.core.execution.ExecutionSummary;
import io.dkron.core.execution.RunClass;
import io.dkron.core.job.RetentionLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;

/**
 * Decides which ended executions of a job are too many. Failures have a limit of their own, and so have the runs of
 * backfills and tasks, so that none of them evicts a failure. Pure.
 *
 * @param defaultLimit executions that are kept where the job names no number of runs
 */
record RetentionRule(RetentionLimits keep, int defaultLimit) {
    /** Bounds a number of runs, each of which may have many nodes and attempts. */
    private static final int MAX_EXECUTIONS = 10_000;

    /** @param ended oldest first, and those of one group together */
    List<ExecutionSummary> excess(List<ExecutionSummary> ended) {
        List<ExecutionSummary> excess = new ArrayList<>();
        for (RunClass bucket : RunClass.values()) {
            collect(ended, bucket, excess);
        }
        return excess;
    }

    private void collect(List<ExecutionSummary> ended, RunClass bucket, List<ExecutionSummary> excess) {
        Quota runs = new Quota(keep.runs(), defaultLimit);
        Quota failures = new Quota(keep.failures(), defaultLimit);
        for (int i = ended.size() - 1; i >= 0; i--) {
            ExecutionSummary each = ended.get(i);
            if (each.bucket() == bucket) {
                boolean recent = runs.take(each);
                boolean recentFailure = each.failed() && failures.take(each);
                if (!recent && !recentFailure) {
                    excess.add(each);
                }
            }
        }
    }

    private static final class Quota {
        private int runs;
        private int executions;
        private long lastGroup = Long.MIN_VALUE;

        Quota(OptionalInt own, int defaultLimit) {
            runs = own.orElse(defaultLimit);
            executions = own.isPresent() ? MAX_EXECUTIONS : defaultLimit;
        }

        boolean take(ExecutionSummary next) {
            runs -= next.group() == lastGroup ? 0 : 1;
            executions--;
            lastGroup = next.group();
            return runs >= 0 && executions >= 0;
        }
    }
}
