package io.dkron.core.execution;

import io.dkron.core.job.RetentionLimits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * Decides which ended executions of a job are too many. Failures have a limit of their own, and so have the runs of
 * backfills and tasks, so that none of them evicts a failure. A recent run is kept whole, so the oldest of them may exceed
 * the limit. Pure.
 *
 * @param defaultLimit executions that are kept where the job names no number of runs
 */
public record RetentionRule(RetentionLimits keep, int defaultLimit) {
    /** Bounds a number of runs, each of which may have many nodes and attempts. */
    private static final int MAX_EXECUTIONS = 10_000;

    /** @param ended oldest first, and those of one group together */
    public List<ExecutionSummary> excess(List<ExecutionSummary> ended) {
        List<ExecutionSummary> excess = new ArrayList<>();
        for (RunClass bucket : RunClass.values()) {
            collect(ended, bucket, excess);
        }
        return excess;
    }

    private void collect(List<ExecutionSummary> ended, RunClass bucket, List<ExecutionSummary> excess) {
        Quota runs = new Quota(keep.runs(), defaultLimit, true);
        Quota failures = new Quota(keep.failures(), defaultLimit, false);
        for (int i = ended.size() - 1; i >= 0; i--) {
            ExecutionSummary each = ended.get(i);
            if (each.bucket() == bucket) {
                boolean recent = runs.take(each.group());
                boolean recentFailure = each.failed() && failures.take(each.group());
                if (!recent && !recentFailure) {
                    excess.add(each);
                }
            }
        }
    }

    /**
     * The oldest regular run that is whole, if the limit is reached or was lower before. Of older ones, only failures are left.
     *
     * @param successes the job's counter, which includes deleted executions
     */
    public OptionalLong oldestWholeRun(List<Execution> stored, long successes) {
        List<Execution> regular = stored.stream()
                .filter(each -> each.state().settled() && ExecutionSummary.isRetainedAsRegular(each))
                .sorted(Comparator.comparingLong(Execution::group).reversed())
                .toList();
        Quota runs = new Quota(keep.runs(), defaultLimit, true);
        OptionalLong oldest = regular.stream()
                .mapToLong(Execution::group)
                .takeWhile(runs::take)
                .min();
        boolean full = !runs.take(Long.MAX_VALUE);
        boolean allSuccessesKept = stored.stream().filter(Execution::success).count() >= successes;
        return full ? oldest : allSuccessesKept ? OptionalLong.empty() : afterBareFailures(regular);
    }

    /** The oldest run that has more than failures, if older ones are left. */
    private static OptionalLong afterBareFailures(List<Execution> newestFirst) {
        return newestFirst.stream()
                .filter(each -> each.state() != ExecutionState.FAILED)
                .mapToLong(Execution::group)
                .min()
                .stream()
                .filter(group -> group > newestFirst.get(newestFirst.size() - 1).group())
                .findFirst();
    }

    private static final class Quota {
        private final boolean wholeRuns;
        private int runs;
        private int executions;
        private long lastGroup = Long.MIN_VALUE;
        private boolean taken;

        Quota(OptionalInt own, int defaultLimit, boolean wholeRuns) {
            this.wholeRuns = wholeRuns;
            runs = own.orElse(defaultLimit);
            executions = own.isPresent() ? MAX_EXECUTIONS : defaultLimit;
        }

        /** Whether there is room for the next execution, which is of this group. */
        boolean take(long group) {
            boolean sameRun = group == lastGroup;
            runs -= sameRun ? 0 : 1;
            executions--;
            lastGroup = group;
            taken = sameRun && wholeRuns ? taken : runs >= 0 && executions >= 0;
            return taken;
        }
    }
}
