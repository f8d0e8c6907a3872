package io.dkron.core.verdict;

import io.dkron.core.chain.StepReason;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Join;
import io.dkron.core.job.Need;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The verdicts of a job's parents for one of its units, and what they mean for it. Pure.
 *
 * @param byParent each parent's verdicts in the order of their units. A period can have several, of which the last counts
 */
record ParentVerdicts(Job job, Map<JobName, List<Verdict>> byParent) {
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

    /** The parents that have to run before the job can, although the work had ended without them. */
    Stream<Verdict> added() {
        return needsAny() && met().anyMatch(parent -> !parent.isAdded())
                ? Stream.empty()
                : met().filter(Verdict::isAdded);
    }

    Fulfilment fulfilment() {
        Set<Fulfilment> each = job.definition().needs().stream()
                .map(need ->
                        last(need.job()).map(parent -> fulfilment(need, parent)).orElse(Fulfilment.NOT_NEEDED))
                .collect(Collectors.toCollection(() -> EnumSet.noneOf(Fulfilment.class)));
        if (needsAny() && each.contains(Fulfilment.MET)) {
            return Fulfilment.MET;
        } else if (needsAny() && each.size() > 1) {
            each.remove(Fulfilment.NOT_NEEDED);
        }
        return each.iterator().next();
    }

    /** Whether a parent keeps the job from starting, even if all these succeed. */
    boolean staysBrokenWithout(Set<Verdict> repaired) {
        return !needsAny()
                && job.definition().needs().stream()
                        .anyMatch(need -> last(need.job())
                                .filter(parent -> !repaired.contains(parent)
                                        && !parent.state().isUnderWay())
                                .filter(parent -> parent.isAdded()
                                        || Set.of(Fulfilment.BROKEN, Fulfilment.CANCELLED)
                                                .contains(fulfilment(need, parent)))
                                .isPresent());
    }

    static Fulfilment fulfilment(Need need, Verdict parent) {
        boolean regular = need.on().isMetBySuccess();
        return switch (parent.state()) {
            case CANCELLED -> regular ? Fulfilment.CANCELLED : Fulfilment.NOT_NEEDED;
            case UNKNOWN -> Fulfilment.UNKNOWN;
            case NOT_NEEDED ->
                need.on() == Need.Outcome.ALWAYS || (regular && parent.isAdded())
                        ? Fulfilment.MET
                        : regular && parent.reason().equals(StepReason.INACTIVE)
                                ? Fulfilment.BROKEN
                                : Fulfilment.NOT_NEEDED;
            case SUCCESS, STALE ->
                parent.run().map(run -> run.end().meets(need.on())).orElse(regular)
                        ? Fulfilment.MET
                        : Fulfilment.NOT_NEEDED;
            case FAILED ->
                parent.run().map(run -> run.end().meets(need.on())).orElse(need.on() == Need.Outcome.FAILURE)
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
