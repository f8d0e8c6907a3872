package io.dkron.core.verdict;

import io.dkron.core.chain.BranchRule;
import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.StepReason;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Join;
import io.dkron.core.job.Need;
import io.dkron.core.outcome.OutcomeRecord;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The verdicts of a job's parents for one of its units, and what they mean for it. Pure.
 *
 * @param byParent each parent's verdicts in the order of their units. A period can have several, and the job gets the results of the last
 * @param waived the optional parents that were not needed
 * @param gaps the earlier verdicts of a period that its join has to wait for
 */
record ParentVerdicts(Job job, Map<JobName, List<Verdict>> byParent, Set<JobName> waived, List<Verdict> gaps) {
    /** What a parent's verdict means for a condition. Of several, the first in this order decides. */
    enum Fulfilment {
        CANCELLED,
        BROKEN,
        NOT_NEEDED,
        UNKNOWN,
        MET
    }

    Stream<Verdict> all() {
        return byParent.values().stream().flatMap(List::stream);
    }

    Optional<Verdict> last(JobName parent) {
        return byParent.getOrDefault(parent, List.of()).stream().reduce((earlier, later) -> later);
    }

    private boolean needsAny() {
        return needsAny(job);
    }

    static boolean needsAny(Job job) {
        return job.definition().get(JobFields.JOIN) == Join.ANY
                && job.definition().parents().size() > 1;
    }

    /** Whether a new success of a parent starts the job again after its own. */
    boolean restartsJobOnSuccess() {
        return !needsAny()
                && job.definition().needs().stream().allMatch(need -> need.on().isMetBySuccess());
    }

    /** Whether a run above is yet to end, and will then have the job judged. */
    boolean isUnderWay() {
        return all().anyMatch(parent ->
                parent.state().isUnderWay() && !parent.reason().equals(Verdict.ALONE));
    }

    boolean hasStale() {
        return all().anyMatch(parent -> parent.state() == VerdictState.STALE);
    }

    boolean hasUntaken() {
        return all().anyMatch(Verdict::isUntaken);
    }

    /** The untaken branches that keep the job from running. A handler is never cut off that way. */
    List<Verdict> deadEnds() {
        List<Need> needs = job.definition().needs();
        if (fulfilment() != Fulfilment.NOT_NEEDED
                || needs.stream().anyMatch(need -> need.on() != Need.Outcome.SUCCESS)) {
            return List.of();
        }
        boolean noneTaken =
                needs.stream().flatMap(need -> last(need.job()).stream()).allMatch(Verdict::isUntaken);
        return needs.stream()
                .filter(need -> noneTaken || !(need.optional() || needsAny()))
                .flatMap(need -> last(need.job()).stream())
                .filter(Verdict::isUntaken)
                .toList();
    }

    /** The ends by which the leader would judge {@code when}. An earlier run of a parent that was left out since is none. */
    Map<JobName, ParentEnd> ends() {
        Map<JobName, ParentEnd> ends = new HashMap<>();
        met().filter(parent -> parent.state() != VerdictState.NOT_NEEDED)
                .forEach(parent -> parent.end().ifPresent(end -> ends.put(parent.job(), end)));
        return ends;
    }

    /** Whether the decision not to run the job was about an untaken branch, and nothing above has outdated it. */
    boolean leavesUntaken(OutcomeRecord decision) {
        if (decision.reason().code().equals(StepReason.WHEN)) {
            return decision.reason().parents().stream()
                    .flatMap(parent -> last(parent).flatMap(Verdict::lastEnded).stream())
                    .allMatch(run -> run.group() <= decision.end().group());
        }
        // If the conditions are met by now, that is the effect of an edit unless a parent has run since.
        // An added parent may be the untaken one under a new name.
        return (hasUntaken() || !waived.isEmpty() || added().findAny().isPresent())
                && (fulfilment() == Fulfilment.NOT_NEEDED
                        || (fulfilment() == Fulfilment.MET
                                && met().flatMap(parent -> parent.run().stream())
                                        .noneMatch(run -> run.stamp()
                                                .at()
                                                .isAfter(decision.stamp().at()))));
    }

    /** The parent whose newest result lacks a key that the job's condition names, and that key. */
    Optional<Map.Entry<Verdict, String>> missingKey() {
        return job.definition().needs().stream()
                .flatMap(need -> last(need.job()).stream()
                        .filter(parent -> parent.state() != VerdictState.NOT_NEEDED)
                        .flatMap(parent -> parent
                                .end()
                                .filter(end -> !end.isResultOmitted() && BranchRule.isJudged(need, end))
                                .flatMap(end -> need.when().missingKey(end.result()))
                                .map(key -> Map.entry(parent, key))
                                .stream()))
                .findFirst();
    }

    /** The parents that have to run before the job can, although the work had ended without them. */
    Stream<Verdict> added() {
        return needsAny() && met().anyMatch(parent -> !parent.isAdded())
                ? Stream.empty()
                : met().filter(Verdict::isAdded);
    }

    Fulfilment fulfilment() {
        Set<Fulfilment> each = job.definition().needs().stream()
                .filter(need -> !waived.contains(need.job()))
                .map(need ->
                        last(need.job()).map(parent -> fulfilment(need, parent)).orElse(Fulfilment.NOT_NEEDED))
                .collect(Collectors.toCollection(() -> EnumSet.noneOf(Fulfilment.class)));
        if (!gaps.isEmpty()) {
            each.add(Fulfilment.BROKEN);
        }
        if (each.isEmpty()) {
            return Fulfilment.NOT_NEEDED;
        } else if (needsAny() && each.contains(Fulfilment.MET)) {
            return Fulfilment.MET;
        } else if (needsAny() && each.size() > 1) {
            each.remove(Fulfilment.NOT_NEEDED);
        }
        return each.iterator().next();
    }

    /**
     * Whether a parent keeps the job from starting, even if all these succeed.
     *
     * @param mayHaveSucceeded whether the job's period or round may still have a success of this unknown parent
     */
    boolean staysBrokenWithout(Set<Verdict> repaired, Predicate<Verdict> mayHaveSucceeded) {
        return !repaired.containsAll(gaps)
                || (!needsAny()
                        && job.definition().needs().stream()
                                .anyMatch(need -> last(need.job())
                                        .filter(parent -> !repaired.contains(parent)
                                                && !parent.state().isUnderWay())
                                        .filter(parent -> parent.isAdded()
                                                || (parent.state() == VerdictState.UNKNOWN
                                                        && !mayHaveSucceeded.test(parent))
                                                || Set.of(Fulfilment.BROKEN, Fulfilment.CANCELLED)
                                                        .contains(fulfilment(need, parent)))
                                        .isPresent()));
    }

    /** It leaves {@code when} to the leader, whose decision is stored. */
    static Fulfilment fulfilment(Need need, Verdict parent) {
        boolean regular = need.on().isMetBySuccess();
        return switch (parent.state()) {
            case CANCELLED -> regular ? Fulfilment.CANCELLED : Fulfilment.NOT_NEEDED;
            case UNKNOWN -> Fulfilment.UNKNOWN;
            case NOT_NEEDED ->
                (need.on() == Need.Outcome.ALWAYS && need.when().isEmpty()) || (regular && parent.isAdded())
                        ? Fulfilment.MET
                        : regular && parent.reason().equals(StepReason.INACTIVE)
                                ? Fulfilment.BROKEN
                                : Fulfilment.NOT_NEEDED;
            case SUCCESS, STALE ->
                parent.run().map(run -> run.end().meets(need.on())).orElse(regular)
                        ? Fulfilment.MET
                        : Fulfilment.NOT_NEEDED;
            case FAILED ->
                parent.end()
                                .map(end -> BranchRule.isJudged(need, end))
                                .orElse(need.on() == Need.Outcome.FAILURE
                                        && need.when().isEmpty())
                        ? Fulfilment.MET
                        : regular ? Fulfilment.BROKEN : Fulfilment.NOT_NEEDED;
            case MISSED, NOT_REACHED, RUNNING, WAITING -> regular ? Fulfilment.BROKEN : Fulfilment.NOT_NEEDED;
        };
    }

    /** The last verdict of each parent that meets the job's condition on it. */
    Stream<Verdict> met() {
        return job.definition().needs().stream()
                .flatMap(
                        need -> last(need.job()).filter(parent -> fulfilment(need, parent) == Fulfilment.MET).stream());
    }
}
