package io.dkron.core.verdict;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunClass;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.RetentionLimits;
import io.dkron.core.time.Nanos;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the time since which all runs of a job are known. Failures are kept longer than the successes that repaired them, so
 * an earlier failure does not prove that the work is missing. Nor does one from before the store went back in time.
 */
final class RetentionHorizon {
    private RetentionHorizon() {}

    static Instant of(Job job, List<Execution> executions, Optional<Instant> restored, VerdictSource source) {
        RetentionLimits keep = job.definition().get(JobFields.KEEP);
        Stream<Instant> byCount = byClass(executions)
                .flatMap(ofClass ->
                        oldestOfFull(ofClass, keep.runs(), source.archive().executionsKept()).stream());
        Stream<Instant> byAge = keep.age().map(source.now()::minus).stream();
        Stream<Instant> byRollback = job.state().missed().stream()
                .filter(miss -> miss.reason() == MissedFirings.Reason.ROLLBACK)
                .map(MissedFirings::last);
        return Stream.of(byCount, byAge, byRollback, restored.stream())
                .flatMap(Function.identity())
                .max(Comparator.naturalOrder())
                .orElse(Instant.MIN);
    }

    /** The time since which all failures are known. A success proves nothing before it, since one may have followed. */
    static Instant ofFailures(Job job, List<Execution> executions, VerdictSource source) {
        RetentionLimits keep = job.definition().get(JobFields.KEEP);
        int defaultLimit = source.archive().executionsKept();
        Stream<Instant> byCount = byClass(executions).flatMap(ofClass -> {
            List<Execution> failed = ofClass.stream()
                    .filter(each -> each.state() == ExecutionState.FAILED)
                    .toList();
            // A failure goes only once neither limit keeps it.
            return oldestOfFull(failed, keep.failures(), defaultLimit).stream()
                    .flatMap(failure -> oldestOfFull(ofClass, keep.runs(), defaultLimit).stream()
                            .map(run -> Collections.min(List.of(failure, run))));
        });
        return Stream.concat(byCount, keep.age().map(source.now()::minus).stream())
                .max(Comparator.naturalOrder())
                .orElse(Instant.MIN);
    }

    /**
     * Whether the limit may have taken some of this group's executions, so that the rest prove no success. Older versions
     * cut through a run on several nodes, and may have taken its cancelled one.
     *
     * @param groups all of the job's, by number
     */
    static boolean mayBeCut(Job job, NavigableMap<Long, List<Execution>> groups, long group, VerdictSource source) {
        List<Execution> own = groups.get(group);
        RunClass bucket = own.get(0).runClass().retainedWith();
        Map.Entry<Long, List<Execution>> next = groups.higherEntry(group);
        if (next == null
                || nodes(own) >= nodes(next.getValue())
                || job.definition().get(JobFields.KEEP).runs().isPresent()) {
            return false;
        }
        return groups.tailMap(group, true).values().stream()
                        .flatMap(List::stream)
                        .filter(each -> each.runClass().retainedWith().equals(bucket))
                        .count()
                >= source.archive().executionsKept();
    }

    private static long nodes(List<Execution> group) {
        return group.stream().map(Execution::origin).distinct().count();
    }

    private static Stream<List<Execution>> byClass(List<Execution> executions) {
        return executions.stream()
                .filter(each -> each.state().settled() && each.runClass().servesSchedule())
                .collect(Collectors.groupingBy(each -> each.runClass().retainedWith()))
                .values()
                .stream();
    }

    /** The start of the oldest run or execution that the limit keeps; empty if it is not reached. A late retry counts as new. */
    private static Optional<Instant> oldestOfFull(List<Execution> executions, OptionalInt runs, int defaultLimit) {
        Stream<Long> starts = runs.isPresent()
                ? executions.stream().map(Execution::group).distinct()
                : executions.stream().map(each -> each.id().number());
        return starts.sorted(Comparator.reverseOrder())
                .skip(runs.orElse(defaultLimit) - 1L)
                .findFirst()
                .map(Nanos::instant);
    }
}
