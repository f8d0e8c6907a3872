package io.dkron.core.chain;

import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JoinPeriod;
import io.dkron.core.job.Need;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One job's part in a chain run.
 *
 * @param uid tells the job from a later one of the same name
 * @param needs the job's parents when the step was decided; see {@link #needsOf}
 * @param status the state, with what followers need to know once the step has ended
 * @param run empty unless the job started
 * @param joined the ends from other chain runs that it started with, for a resume
 * @param followersDue it has ended, but not all of its followers have been judged yet (protocol P31)
 * @param unit the job's work; empty until it is stored, and if an older version stored it
 * @param earlier the end of its last run with items,  if that did not succeed. Its next run goes on from there
 * @param workspace for a head, the {@link Workspace#place} of its steps' folder; empty until one of them has started
 */
public record ChainStep(
        JobName job,
        String uid,
        List<Need> needs,
        ParentEnd status,
        StepReason reason,
        Optional<Run> run,
        SortedMap<JobName, ParentEnd> joined,
        boolean followersDue,
        Optional<WorkUnit> unit,
        Optional<ParentEnd> earlier,
        Optional<String> workspace) {
    /** The run group of a step. */
    public record Run(long group, Instant startedAt, Optional<Instant> finishedAt) {}

    public ChainStep {
        needs = List.copyOf(needs);
        joined = joined.isEmpty()
                ? Collections.emptySortedMap()
                : Collections.unmodifiableSortedMap(new TreeMap<>(joined));
    }

    /** A step that has not started. */
    public static ChainStep of(Job job, StepState state, StepReason reason) {
        return new ChainStep(
                job.name(),
                job.state().uid(),
                needsOf(job),
                ParentEnd.of(state),
                reason,
                Optional.empty(),
                Collections.emptySortedMap(),
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /** Without {@code when} and {@code optional}, which can be large. The reason tells how they were judged. */
    public static List<Need> needsOf(Job job) {
        return job.definition().needs().stream()
                .map(need -> new Need(need.job(), need.on()))
                .toList();
    }

    public StepState state() {
        return status.state();
    }

    /** The end as followers see it. A cancellation reaches all that follows, so that no clean-up starts either. */
    public ParentEnd end() {
        return state() == StepState.NOT_REACHED && reason.code().equals(StepReason.CANCELLED)
                ? ParentEnd.of(StepState.CANCELLED)
                : status;
    }

    /** Whether the chain run can begin with it. A follower whose parents were taken from it is only recorded as not reached. */
    public boolean isEntryPoint() {
        return needs.isEmpty() && state() != StepState.NOT_REACHED;
    }

    /** Whether its parents have ended here, but it waits for their other runs of the same period. */
    public boolean isHeld() {
        return state() == StepState.WAITING && reason.code().equals(StepReason.RUNS_UNDER_WAY);
    }

    /** Whether the chain run never came to it, so that a resume cannot begin there. */
    public boolean isUnreached() {
        return run.isEmpty()
                && !reason.code().equals(StepReason.INCOMPLETE_PERIOD)
                && List.of(StepState.NOT_REACHED, StepState.DEFERRED, StepState.UNKNOWN)
                        .contains(state());
    }

    /**
     * Whether this parent's step is for a later period than that step of a join, which then must not use it. That happens if the join
     * has periods, and needs the earlier parent of an overnight round both through that round and by another path.
     * It also happens if the parent's own period ends later, as a week can at the end of a month.
     */
    public boolean isTooLateFor(ChainStep step) {
        return step.unit().filter(this::isTooLateFor).isPresent();
    }

    public boolean isTooLateFor(WorkUnit join) {
        return join.span()
                .flatMap(period -> unit().filter(own -> own.isAfter(period) || endsAfter(own, period)))
                .isPresent();
    }

    /** A run by hand ahead of its period's last instant has only the results of its own time. */
    private boolean endsAfter(WorkUnit own, JoinPeriod.Range period) {
        return own.span().isPresent()
                && !own.at().isBefore(period.until())
                && run.filter(early -> early.startedAt().isBefore(own.at())).isEmpty();
    }

    /** Whether it was not reached since something went wrong above it. */
    public boolean isBlockedByFailure() {
        return state() == StepState.NOT_REACHED && reason.code().equals(StepReason.CONDITION) && !status.isNotNeeded();
    }

    /** Whether somebody has marked its failure as done. */
    public boolean isMarked() {
        return reason.code().equals(StepReason.MARKED);
    }

    /** Whether the job should have run, but is not known to have. A job that is switched off leaves no gap. */
    public boolean isGap() {
        return state() == StepState.UNKNOWN
                || lacksParents()
                || (state() == StepState.SKIPPED && !reason.code().equals(StepReason.INACTIVE));
    }

    /** Whether the job became a follower after the chain run's first end. */
    public boolean wasAddedSince(ChainRun chain) {
        return reason.code().equals(StepReason.ADDED) && chain.resumes() > 0;
    }

    /** Whether it was left out since parents with a common root took no part. */
    public boolean lacksParents() {
        return reason.code().equals(StepReason.NOT_IN_CHAIN_RUN)
                && !reason.parents().isEmpty();
    }

    /** Whether it was left out before its condition was judged, so that a resume must not simply start it. */
    public boolean isUnjudged() {
        return lacksParents()
                || List.of(StepReason.NOT_JUDGED, StepReason.ADDED, StepReason.NO_TIMEZONE)
                        .contains(reason.code());
    }

    /** See {@link #earlier}. */
    public Optional<ParentEnd> itemsToContinue() {
        if (status.items().isEmpty()) {
            return earlier;
        }
        return state() == StepState.SUCCESS ? Optional.empty() : Optional.of(status);
    }

    /** In that state, without a run. */
    public ChainStep become(StepState next, StepReason why) {
        return new ChainStep(
                job,
                uid,
                needs,
                ParentEnd.of(next),
                why,
                Optional.empty(),
                joined,
                false,
                unit,
                itemsToContinue(),
                Optional.empty());
    }

    /** @param group of the parent's run whose result has decided that; otherwise 0 */
    public ChainStep notNeeded(StepReason why, long group) {
        ParentEnd end = ParentEnd.of(StepState.NOT_REACHED).asExcused().withGroup(group);
        return new ChainStep(
                job, uid, needs, end, why, Optional.empty(), joined, false, unit, Optional.empty(), Optional.empty());
    }

    public ChainStep running(long group, Instant now) {
        Optional<Run> started = Optional.of(new Run(group, now, Optional.empty()));
        return new ChainStep(
                job,
                uid,
                needs,
                ParentEnd.of(StepState.RUNNING),
                StepReason.NONE,
                started,
                joined,
                false,
                unit,
                earlier,
                workspace);
    }

    public ChainStep ended(ParentEnd end, StepReason why, Instant now) {
        Optional<Run> ended = run.map(own -> new Run(own.group(), own.startedAt(), Optional.of(now)));
        return new ChainStep(
                job,
                uid,
                needs,
                end,
                why,
                ended,
                joined,
                false,
                unit,
                end.items().isPresent() ? Optional.empty() : earlier,
                workspace);
    }

    /** Its failure as a success, with the results that the run has left. */
    public ChainStep marked(String note) {
        ParentEnd done = new ParentEnd(StepState.SUCCESS, List.of(), status.result(), status.omitted());
        return new ChainStep(
                job,
                uid,
                needs,
                done,
                new StepReason(StepReason.MARKED, List.of(), note),
                run,
                joined,
                false,
                unit,
                Optional.empty(),
                Optional.empty());
    }

    /** With the success of a run outside its chain run in place of its own outcome. */
    public ChainStep adopting(Run other, ParentEnd end) {
        return new ChainStep(
                job,
                uid,
                needs,
                end,
                StepReason.of(StepReason.RAN_ELSEWHERE),
                Optional.of(other),
                joined,
                false,
                unit,
                Optional.empty(),
                Optional.empty());
    }

    /** For display and verdicts, which keep many steps in memory. Of the joined ends, only those of variants stay. */
    public ChainStep withoutResults() {
        SortedMap<JobName, ParentEnd> variants = new TreeMap<>(joined);
        variants.values().removeIf(end -> end.variant().isEmpty());
        variants.replaceAll((parent, end) -> end.summary());
        return new ChainStep(
                job,
                uid,
                needs,
                status.summary(),
                reason,
                run,
                variants,
                followersDue,
                unit,
                Optional.empty(),
                workspace);
    }

    public ChainStep withJoined(Map<JobName, ParentEnd> ends) {
        return new ChainStep(
                job, uid, needs, status, reason, run, new TreeMap<>(ends), followersDue, unit, earlier, workspace);
    }

    public ChainStep withNeeds(List<Need> parents) {
        return new ChainStep(job, uid, parents, status, reason, run, joined, followersDue, unit, earlier, workspace);
    }

    public ChainStep withUnit(WorkUnit work) {
        return new ChainStep(
                job, uid, needs, status, reason, run, joined, followersDue, Optional.of(work), earlier, workspace);
    }

    /** With a later failure of the same work in place of its own. */
    public ChainStep failedIn(Run other, ParentEnd end) {
        return new ChainStep(
                job,
                uid,
                needs,
                end,
                StepReason.NONE,
                Optional.of(other),
                joined,
                false,
                unit,
                Optional.empty(),
                Optional.empty());
    }

    public ChainStep withFollowersDue(boolean due) {
        return new ChainStep(job, uid, needs, status, reason, run, joined, due, unit, earlier, workspace);
    }

    public ChainStep withEarlier(Optional<ParentEnd> end) {
        return new ChainStep(job, uid, needs, status, reason, run, joined, followersDue, unit, end, workspace);
    }

    public ChainStep withWorkspace(String place) {
        return new ChainStep(
                job, uid, needs, status, reason, run, joined, followersDue, unit, earlier, Optional.of(place));
    }
}
