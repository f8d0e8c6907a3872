package io.dkron.core.situation;

import io.dkron.core.chain.StepReason;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JoinPeriod;
import io.dkron.core.time.Rfc3339;
import io.dkron.core.verdict.Verdict;
import io.dkron.core.verdict.VerdictReader;
import io.dkron.core.verdict.VerdictState;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Names the instants of a parent that hold back a join by period. If the run of 05:00 has failed, the join of that day will not start
 * at 23:00, although the chain run of each later hour says only that it waits for the last one. For one request.
 */
record PeriodGapExplainer(JobFacts facts, TimeFormatter times, VerdictReader verdicts) {
    /** The present one, the one before, and the one that was reported as missed when that ended. */
    private static final int RECENT_PERIODS = 3;

    static boolean appliesTo(Job job) {
        return job.definition().isSet(JobFields.JOIN_PERIOD)
                && !job.definition().disabledOrRetired();
    }

    /** One reason for each recent period that is held back, the newest first. */
    List<SituationReason> ofRecentPeriods(Job job) {
        return Stream.iterate(
                        Optional.of(verdicts.of(job, facts.now())),
                        Optional::isPresent,
                        period -> period.flatMap(later -> later.unit().span())
                                .map(span -> verdicts.of(job, span.from().minusSeconds(1))))
                .limit(RECENT_PERIODS)
                .flatMap(period -> of(job, period.orElseThrow()).stream())
                .toList();
    }

    List<SituationReason> ofPeriodAt(Job job, Instant at) {
        return of(job, verdicts.of(job, at)).stream().toList();
    }

    private Optional<SituationReason> of(Job job, Verdict period) {
        if (period.run().isPresent() && !period.isUndone()) {
            return Optional.empty(); // somebody has started it without them
        }
        List<Verdict> gaps = verdicts.gapsOf(period).stream()
                .filter(gap -> facts.isVisible(gap.job()))
                .sorted(Comparator.comparing(Verdict::at))
                .toList();
        if (gaps.isEmpty()) {
            return Optional.empty();
        }
        String causes =
                MessageText.list(gaps.stream().map(gap -> describe(job, gap)).toList());
        return Optional.of(new SituationReason(
                        SituationState.WAITING,
                        StepReason.INCOMPLETE_PERIOD,
                        "The period from " + times.format(job, startOf(period), Optional.of(period.unit()))
                                + " is held back: " + causes + ".")
                .with("jobs", facts.visible(gaps.stream().map(Verdict::job).toList()))
                .withAdvice("Once the cause is fixed: " + repairCommand(job, gaps)));
    }

    private String describe(Job job, Verdict gap) {
        String verb = switch (gap.state()) {
            case FAILED -> "failed";
            case MISSED -> "was missed";
            case CANCELLED -> "was cancelled";
            case NOT_REACHED -> "was not reached";
            default -> "has an unknown outcome";
        };
        return facts.name(gap.job()) + " " + verb + " for " + times.format(job, gap.at(), Optional.of(gap.unit()));
    }

    /** A repair leaves cancelled and unknown work unless it is told to include it. */
    private static String repairCommand(Job job, List<Verdict> gaps) {
        String included = gaps.stream()
                .map(Verdict::state)
                .filter(state -> !state.needsRepair())
                .map(VerdictState::text)
                .distinct()
                .collect(Collectors.joining(","));
        Instant from = gaps.stream()
                .map(PeriodGapExplainer::startOf)
                .min(Comparator.naturalOrder())
                .orElseThrow();
        return "dkron chain repair " + MessageText.argument(job.name()) + " --from " + Rfc3339.format(from) + " --to "
                + Rfc3339.format(gaps.getLast().at()) + (included.isEmpty() ? "" : " --include " + included);
    }

    private static Instant startOf(Verdict work) {
        return work.unit().span().map(JoinPeriod.Range::from).orElse(work.at());
    }
}
