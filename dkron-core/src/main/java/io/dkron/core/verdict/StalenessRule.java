package io.dkron.core.verdict;

import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.execution.UsedRun;
import io.dkron.core.job.JobName;
import io.dkron.core.outcome.OutcomeRecord;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides whether a success still rests on the newest work above it. Pure.
 *
 * @param above the verdicts of a job that the run has used, for the units that belong to the run's, in order
 * @param restored the store's last restore or accepted rollback
 */
record StalenessRule(OutcomeRecord own, Function<JobName, List<Verdict>> above, Optional<Instant> restored) {
    /** Of several, the last in this order decides. */
    enum Freshness {
        FRESH,
        DOUBTFUL,
        STALE
    }

    /** @param unused later runs of parents that it does not know */
    Freshness decide(Stream<OutcomeRecord> unused) {
        Freshness stored = switch (own.reason().code()) {
            case StepReason.OUTDATED -> staleUnlessRestored(own);
            case Verdict.PARENT_EXPIRED -> Freshness.DOUBTFUL;
            default -> Freshness.FRESH;
        };
        return Stream.concat(own.used().stream().flatMap(this::byParent), unused.map(this::staleUnlessRestored))
                .reduce(stored, BinaryOperator.maxBy(Comparator.naturalOrder()));
    }

    private Stream<Freshness> byParent(UsedRun used) {
        List<Verdict> verdicts = above.apply(used.parent());
        return IntStream.range(0, verdicts.size())
                .mapToObj(i -> byUnit(used, verdicts.get(i), i == verdicts.size() - 1));
    }

    /** @param isLast of a period, the run gets only the last unit's result */
    private Freshness byUnit(UsedRun used, Verdict parent, boolean isLast) {
        if (parent.state() == VerdictState.STALE) {
            return Freshness.STALE;
        }
        return parent.lastEnded()
                .filter(run -> isLast ? replaces(run, used) : run.group() > used.through())
                .map(this::staleUnlessRestored)
                .orElse(mayHaveRunAgain(parent, used) ? Freshness.DOUBTFUL : Freshness.FRESH);
    }

    private static boolean mayHaveRunAgain(Verdict parent, UsedRun used) {
        return parent.reason().equals(Verdict.PARENT_EXPIRED)
                || parent.lastEnded()
                        .filter(run -> run.reason().code().equals(Verdict.EXPIRED) && run.group() == used.group())
                        .isPresent();
    }

    private static boolean replaces(OutcomeRecord run, UsedRun used) {
        return switch (used.kind()) {
            case RESULT -> run.group() > used.group();
            case VARIANT -> run.group() != used.group();
            case NOTHING -> run.group() > used.group() || (run.state() == StepState.SUCCESS && hasResult(run));
        };
    }

    private static boolean hasResult(OutcomeRecord run) {
        return !run.end().result().isEmpty() || run.end().isResultOmitted();
    }

    /** If both are from before a restore, the job may have run again in the time that is lost. */
    private Freshness staleUnlessRestored(OutcomeRecord cause) {
        return own.stamp().restored().equals(restored)
                        || cause.stamp().restored().equals(restored)
                ? Freshness.STALE
                : Freshness.DOUBTFUL;
    }
}
