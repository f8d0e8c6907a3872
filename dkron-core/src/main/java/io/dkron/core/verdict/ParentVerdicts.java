package io.dkron.core.verdict;

import io.dkron.core.chain.ChainRunSteps;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Join;
import io.dkron.core.job.Need;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The verdicts of a job's parents for one of its instants, and what they mean for it. Pure.
 *
 * @param byParent each parent's verdicts in the order of their instants. A period can have several, of which the last counts
 */
record ParentVerdicts(Job job, Map<JobName, List<Verdict>> byParent) {
    /** Nodes report their own times. */
    private static final Duration CLOCK_SKEW = Duration.ofSeconds(5);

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

    boolean needsAny() {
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
                                .filter(parent -> Set.of(Fulfilment.BROKEN, Fulfilment.CANCELLED)
                                        .contains(fulfilment(need, parent)))
                                .isPresent());
    }

    static Fulfilment fulfilment(Need need, Verdict parent) {
        boolean regular = need.on().isMetBySuccess();
        return switch (parent.state()) {
            case CANCELLED -> regular ? Fulfilment.CANCELLED : Fulfilment.NOT_NEEDED;
            case UNKNOWN -> Fulfilment.UNKNOWN;
            case NOT_NEEDED ->
                need.on() == Need.Outcome.ALWAYS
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

    /**
     * Whether a parent has run again since the job's run, or is stale itself.
     *
     * @param chain that of the job's run, if it is kept
     */
    boolean outdates(InstantRun own, Optional<ChainRunSteps> chain) {
        return (isFollower(chain) && hasRequiredParent(ParentVerdicts::hasRunWithoutSuccess))
                || job.definition().needs().stream()
                        .filter(need -> need.on().isMetBySuccess())
                        .flatMap(need -> byParent.getOrDefault(need.job(), List.of()).stream())
                        .anyMatch(parent -> parent.state() == VerdictState.STALE || hasRunAgain(parent, own, chain));
    }

    private boolean isFollower(Optional<ChainRunSteps> chain) {
        return chain.filter(its -> !its.run().root().equals(job.name())).isPresent();
    }

    /** Whether a parent failed after a success that the job may have used, and no record tells whether that was repaired. */
    boolean mayHaveFailedSince(Optional<ChainRunSteps> chain) {
        return isFollower(chain)
                && hasRequiredParent(parent -> parent.reason().equals(Verdict.EXPIRED)
                        && parent.runs().stream().anyMatch(run -> run.state() == StepState.SUCCESS));
    }

    private boolean hasRequiredParent(Predicate<Verdict> test) {
        return !needsAny()
                && job.definition().needs().stream()
                        .anyMatch(need -> need.on() == Need.Outcome.SUCCESS
                                && last(need.job()).filter(test).isPresent());
    }

    /** The job then started with an earlier success of that parent, perhaps even after the failure. */
    private static boolean hasRunWithoutSuccess(Verdict parent) {
        return parent.state() == VerdictState.FAILED
                || (parent.run().isPresent()
                        && (parent.state() == VerdictState.CANCELLED
                                || parent.reason().equals(StepReason.LOST)));
    }

    private boolean hasRunAgain(Verdict parent, InstantRun own, Optional<ChainRunSteps> chain) {
        Optional<InstantRun> newest = parent.run().filter(run -> run.state().ended());
        if (newest.isEmpty() || gotNewestResult(parent, own)) {
            return false;
        }
        if (joinedVariant(parent.job(), chain)
                .filter(end -> gotOtherResult(parent, own) || followsAllRuns(parent.job(), end))
                .isPresent()) {
            return true;
        }
        InstantRun run = newest.get();
        Optional<Long> used = chain.map(its -> its.steps().get(parent.job()))
                .filter(step -> !step.reason().code().equals(StepReason.RAN_ELSEWHERE))
                .flatMap(ChainStep::run)
                .map(ChainStep.Run::group);
        boolean isRepetition = parent.runs().size() > 1;
        if (used.equals(Optional.of(run.group()))) { // a clean-up can have run before a parent that was reached late
            return (run.group() > own.group()
                            && !needsAny()
                            && job.definition().needs().contains(new Need(parent.job(), Need.Outcome.ALWAYS)))
                    || (isRepetition && gotOtherResult(parent, own));
        }
        if (used.isEmpty() && lacksResult(parent, own, chain)) {
            return true;
        }
        if (used.isPresent() && !joinsChainRuns(chain.orElseThrow())) {
            return used.get() < run.group();
        }
        boolean overlapped = run.times()
                .finishedAt()
                .filter(own.times().startedAt().plus(CLOCK_SKEW)::isBefore)
                .isPresent();
        return (run.group() > own.group() && (isRepetition || !needsAny()))
                || (isRepetition && (overlapped || gotOtherResult(parent, own)));
    }

    /** A period or round keeps only a parent's latest run, even if that had other parameters than the defaults. */
    private Optional<ParentEnd> joinedVariant(JobName parent, Optional<ChainRunSteps> chain) {
        return chain.flatMap(steps -> steps.stepOf(job))
                .map(step -> step.joined().get(parent))
                .filter(end -> end.variant().isPresent());
    }

    /** If so, that end belongs to none of the runs that do the wanted work. */
    private boolean followsAllRuns(JobName parent, ParentEnd end) {
        return byParent.get(parent).stream()
                .flatMap(verdict -> verdict.runs().stream())
                .allMatch(run -> run.group() < end.group());
    }

    /** A job that is run by itself gets no results of its parents. */
    private boolean lacksResult(Verdict parent, InstantRun own, Optional<ChainRunSteps> chain) {
        boolean byItself = chain.map(its -> its.run().root().equals(job.name()))
                .orElse(own.chain().isEmpty());
        return byItself
                && own.execution().isPresent()
                && own.inputs().isEmpty()
                && ResumePreparer.success(parent)
                        .filter(run -> !run.end().result().isEmpty())
                        .isPresent();
    }

    /** A join that starts later can still get an older result, if the newer run has not reached its period or round, or the older one has ended last. */
    private boolean gotOtherResult(Verdict parent, InstantRun own) {
        SortedMap<String, String> got = own.inputs().get(parent.job().value());
        return got != null
                && last(parent.job())
                        .filter(last -> last.at().equals(parent.at()))
                        .isPresent()
                && ResumePreparer.success(parent)
                        .filter(run -> !run.end().result().equals(got))
                        .isPresent();
    }

    /** That is more certain than times and group numbers, since a clock may have been set back in between. */
    private static boolean gotNewestResult(Verdict parent, InstantRun own) {
        SortedMap<String, String> got = own.inputs().get(parent.job().value());
        List<InstantRun> writers = parent.runs().stream()
                .filter(run -> run.execution().isEmpty() || run.end().result().equals(got))
                .toList();
        return writers.equals(parent.runs().subList(0, 1))
                && writers.get(0).execution().isPresent();
    }

    /** Such a job starts with the newest results of its period or round, whichever runs its chain run has. */
    private boolean joinsChainRuns(ChainRunSteps chain) {
        return job.definition().isSet(JobFields.JOIN_PERIOD)
                || (!needsAny()
                        && !chain.steps().keySet().containsAll(job.definition().parents()));
    }
}
