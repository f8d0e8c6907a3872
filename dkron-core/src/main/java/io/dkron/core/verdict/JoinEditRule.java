package io.dkron.core.verdict;

import io.dkron.core.chain.InstantAxis;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.Need;
import io.dkron.core.outcome.OutcomeRecord;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Finds undone work that an edit has put at or below a join whose other parent has no such instant. A join of the newest runs owes
 * no run for each instant, but the work that was owed before the edit must neither count as done nor run without its parent. For
 * one request.
 */
final class JoinEditRule {
    private final VerdictReader verdicts;

    /** Whether a parent of that work, or of work above it, has no such instant. */
    private final Map<Verdict, Boolean> knownGaps = new HashMap<>();

    JoinEditRule(VerdictReader verdicts) {
        this.verdicts = verdicts;
    }

    boolean isCutOff(Verdict work) {
        return work.state().needsRepair() && isCutOff(verdicts.jobOf(work), work.unit());
    }

    String advice(Verdict cutOff) {
        Job job = verdicts.jobOf(cutOff);
        InstantAxis axis = verdicts.index().of(job).axis;

        return axis.joinsInstants()
                ? "a parent is not due in its period or round, so resume a failed step with from (--from), or dismiss the work"
                : "set a join_period on the join in which each parent is due, and then repair that time";
    }

    /** It does not ask for the work's own verdict, and so can help to decide that. */
    boolean isCutOff(Job job, WorkUnit unit) {
        Optional<JobOutcomes.UnitRecords> records = verdicts.index().of(job).find(unit);
        if (records.isEmpty() || verdicts.index().of(job).axis.roots().size() < 2) {
            return false;
        } else if (!records.get().runs.isEmpty()) {
            return parentsWithoutWork(job, unit).anyMatch(records.get().runs.get(0)::ranWithout);
        }
        return records.get()
                .decision()
                .filter(decision -> isBlockedByFailure(decision)
                        && parentsWithoutWork(job, unit).findAny().isPresent()
                        && (unit.isDated()
                                || unit.span().isPresent()
                                || hadOneFirstJob(job, decision.stamp().at())))
                .isPresent();
    }

    /** Whether this day is now part of an overnight round, so that a start in a chain run for that instant would get another date. */
    boolean wouldChangeDate(Verdict work, Instant at) {
        return verdicts.index()
                        .of(verdicts.jobOf(work))
                        .mapper
                        .overnightRoundOf(work.unit())
                        .isPresent()
                && work.unitFor(at).isEmpty();
    }

    static boolean isBlockedByFailure(OutcomeRecord decision) {
        return decision.state() == StepState.NOT_REACHED
                && !decision.end().isNotNeeded()
                && decision.reason().code().equals(StepReason.CONDITION);
    }

    /** The required parents that have no such instant, or that are not needed since a job above them has none. */
    private Stream<JobName> parentsWithoutWork(Job job, WorkUnit unit) {
        ParentVerdicts parents = verdicts.parentsOf(job, unit);
        return required(job)
                .filter(parent ->
                        parents.last(parent).map(this::lacksInstantAbove).orElse(true));
    }

    /** The walk stops at known answers, since a repair asks this for each step of a long pipeline. */
    private boolean lacksInstantAbove(Verdict parent) {
        if (!isLeftOut(parent)) {
            return false;
        }
        boolean hasGap = Lineage.reachable(List.of(parent), this::unexaminedParents).stream()
                .anyMatch(each -> knownGaps.containsKey(each) ? knownGaps.get(each) : lacksParent(each));
        knownGaps.put(parent, hasGap);
        return hasGap;
    }

    private List<Verdict> unexaminedParents(Verdict work) {
        return knownGaps.containsKey(work)
                ? List.of()
                : verdicts.above(work).stream().filter(JoinEditRule::isLeftOut).toList();
    }

    private boolean lacksParent(Verdict work) {
        ParentVerdicts parents = verdicts.parentsOf(verdicts.jobOf(work), work.unit());
        return required(parents.job()).anyMatch(name -> parents.last(name).isEmpty());
    }

    /** The join itself is also not reached while its failed parent is yet to be repaired. */
    private static boolean isLeftOut(Verdict work) {
        return (work.state() == VerdictState.NOT_NEEDED || work.state() == VerdictState.NOT_REACHED)
                && work.reason().equals(StepReason.CONDITION);
    }

    private static Stream<JobName> required(Job job) {
        return job.definition().needs().stream()
                .filter(need -> !ParentVerdicts.needsAny(job) && need.on() == Need.Outcome.SUCCESS)
                .map(Need::job);
    }

    /** By the revisions that are kept. A deleted job counts as a first job, since nothing tells its parents. */
    private boolean hadOneFirstJob(Job job, Instant at) {
        Function<JobName, List<JobName>> parentsThen = name -> verdicts.source()
                .graph()
                .jobs()
                .apply(name)
                .map(today -> asOf(today, at).definition().parents())
                .orElse(List.of());
        return Lineage.reachable(List.of(job.name()), parentsThen::apply).stream()
                        .filter(name -> parentsThen.apply(name).isEmpty())
                        .count()
                == 1;
    }

    private Job asOf(Job job, Instant at) {
        return verdicts.changesAfter(job.name(), at)
                .flatMap(change -> change.before().stream())
                .findFirst()
                .orElse(job);
    }
}
