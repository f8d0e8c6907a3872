package io.dkron.core.situation;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobHealth;
import io.dkron.core.job.JobName;
import io.dkron.core.job.MissedFirings;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Explains followers whose pipeline did not start, so that no chain run has a step for them. For one request. */
public final class MissedParentExplainer {
    private static final String CODE = "parent-not-run";

    private final JobFacts facts;
    private final TimeFormatter times;
    private final AncestorFold<Miss> misses;
    private final AncestorFold<Miss> overlaps;
    private final AncestorFold<Set<JobName>> withRecords;

    /** Runs of an ancestor that did not start. */
    public record Miss(Job job, MissedFirings record) {
        public Instant at() {
            return JobHealth.missedAt(job, record);
        }

        /** The instant of the newest one. */
        public Instant worksFor() {
            return record.worksFor().orElse(record.last());
        }

        private boolean isOverlap() {
            return record.reason() == MissedFirings.Reason.FORBID;
        }
    }

    public MissedParentExplainer(JobFacts facts) {
        this(facts, new TimeFormatter(facts));
    }

    MissedParentExplainer(JobFacts facts, TimeFormatter times) {
        this.facts = facts;
        this.times = times;
        misses = newest(miss -> !miss.isOverlap()
                && (miss.record().isScheduled() || miss.job().definition().hasParents()));
        overlaps = newest(miss -> miss.isOverlap() && miss.record().isScheduled());
        withRecords = new AncestorFold<>(
                facts,
                facts::regularParents,
                job -> withoutChainRun(job).findAny().map(any -> Set.of(job.name())),
                (some, more) -> Stream.concat(some.stream(), more.stream()).collect(Collectors.toSet()));
    }

    private AncestorFold<Miss> newest(Predicate<Miss> wanted) {
        return new AncestorFold<>(
                facts,
                facts::regularParents,
                job -> OutcomeExplainer.openMiss(job)
                        .map(miss -> new Miss(job, miss))
                        .filter(wanted),
                BinaryOperator.maxBy(Comparator.comparing(Miss::at)));
    }

    /** The newest run above the job that did not start, if that was after this time. */
    Optional<SituationReason> ofMiss(Job job, Instant since) {
        return misses.above(job.name()).filter(miss -> miss.at().isAfter(since)).map(miss -> reason(job, miss));
    }

    /** The same for a run that gave way to another one, which will still reach the job. */
    Optional<SituationReason> ofOverlap(Job job, Instant since) {
        return overlaps.above(job.name())
                .filter(miss -> miss.at().isAfter(since))
                .map(miss -> reason(job, miss));
    }

    /** All recorded runs above the job that should have reached it, but began no chain run. */
    public Stream<Miss> above(Job job) {
        return withRecords.above(job.name()).filter(any -> !job.definition().disabledOrRetired()).stream()
                .flatMap(Set::stream)
                .flatMap(name -> facts.jobs().apply(name).stream())
                .flatMap(MissedParentExplainer::withoutChainRun)
                .filter(miss -> miss.at().isAfter(job.state().anchor()));
    }

    /** A follower's other misses are steps of a chain run. */
    private static Stream<Miss> withoutChainRun(Job job) {
        return job.state().missed().stream()
                .filter(miss -> !miss.madeUp()
                        && (job.definition().hasParents()
                                ? miss.reason() == MissedFirings.Reason.INCOMPLETE_PERIOD
                                : miss.isScheduled()))
                .map(miss -> new Miss(job, miss));
    }

    /** Such as "extract did not run, since no server was up". */
    public String cause(Miss miss) {
        JobName above = miss.job().name();
        return facts.name(above) + " did not run"
                + (facts.isVisible(above)
                        ? ", since " + OutcomeExplainer.cause(miss.record().reason(), "it")
                        : "");
    }

    private SituationReason reason(Job job, Miss miss) {
        return reason(times.format(job, miss.worksFor()), cause(miss) + ".")
                .with("jobs", facts.visible(List.of(miss.job().name())));
    }

    static SituationReason reason(String time, String cause) {
        return new SituationReason(SituationState.NOT_REACHED, CODE, "Not reached for " + time + ": " + cause);
    }
}
