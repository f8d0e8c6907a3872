package io.dkron.core.chain;

import io.dkron.core.execution.RunClass;
import io.dkron.core.execution.TaskInput;
import io.dkron.core.execution.Trigger;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobStatus;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * A run of a job and of all that follows from it. Each job's part is a {@link ChainStep}, in a record of its own.
 *
 * @param origin what all of its runs inherit, and what a resume starts the root with
 * @param finishedAt empty while it is open
 * @param resume how often it was resumed, and how far the last resume has come
 * @param steps how many steps it had when it ended; 0 while it is open
 */
public record ChainRun(
        String id,
        JobName root,
        Origin origin,
        Instant startedAt,
        Optional<Instant> finishedAt,
        State state,
        Resume resume,
        int steps) {

    /**
     * @param resetting it is decided, but not all steps are reset yet (protocol P5)
     * @param from the job that it starts; empty for all that did not succeed
     * @param waiting none of its runs has started yet
     * @param rootNumber it relies on the files of the root's run, so it must start before the root's last number exceeds this;
     *     0 if it does not
     * @param timedFrom when the resume began; empty for a repair, to which no {@code chain_timeout} applies
     * @param inTurn it is one of several days of a repair, so the first job's reruns take turns until it has ended
     */
    public record Resume(
            int count,
            boolean resetting,
            Optional<JobName> from,
            boolean waiting,
            long rootNumber,
            Optional<Instant> timedFrom,
            boolean inTurn) {
        public static final Resume NEVER = new Resume(0, false, Optional.empty(), false, 0, Optional.empty(), false);
    }

    /**
     * How the root was started.
     *
     * @param startedBy empty if no caller did
     * @param at the instant that all runs work for
     * @param params of the root
     * @param rerun the caller chose the instant
     * @param unit of the root; empty if an older version wrote the record
     * @param previous the scheduled instant before {@code at}, if the root has got one
     * @param task the task that it works for. Such a chain run has no day, and only the steps of its own pipeline
     */
    public record Origin(
            Trigger trigger,
            String startedBy,
            Instant at,
            SortedMap<String, String> params,
            Optional<String> backfill,
            boolean rerun,
            Optional<WorkUnit> unit,
            Optional<Instant> previous,
            Optional<TaskInput> task) {
        public Origin {
            params = Collections.unmodifiableSortedMap(new TreeMap<>(params));
        }

        @Override
        public String toString() {
            return "Origin[" + trigger + " at " + at + "]";
        }
    }

    public enum State {
        RUNNING,
        SUCCESS,
        FAILED,
        CANCELLED,
        /** Nothing failed, but a job that should have run did not, or its outcome is unknown. */
        INCOMPLETE;

        /** The form in JSON. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** As the status of a pipeline's head. */
        public JobStatus asStatus() {
            return switch (this) {
                case RUNNING -> JobStatus.RUNNING;
                case SUCCESS -> JobStatus.SUCCESS;
                case CANCELLED -> JobStatus.CANCELLED;
                case FAILED, INCOMPLETE -> JobStatus.FAILED;
            };
        }

        /** The state of a chain run with these steps. */
        public static State of(Collection<ChainStep> steps) {
            if (steps.stream().anyMatch(step -> !step.state().ended())) {
                return RUNNING;
            } else if (steps.stream()
                    .anyMatch(step ->
                            step.state() == StepState.FAILED && !step.status().isTolerated())) {
                return FAILED;
            } else if (steps.stream().anyMatch(step -> step.state() == StepState.CANCELLED)) {
                return CANCELLED;
            }
            return steps.stream().anyMatch(ChainStep::isGap) ? INCOMPLETE : SUCCESS;
        }
    }

    public ChainRun {
        Objects.requireNonNull(id, "id");
        Objects.requireNonNull(root, "root");
        Objects.requireNonNull(origin, "origin");
        Objects.requireNonNull(startedAt, "startedAt");
        Objects.requireNonNull(finishedAt, "finishedAt");
        Objects.requireNonNull(state, "state");
    }

    public static ChainRun opened(String id, JobName root, Origin origin, Instant now) {
        return new ChainRun(id, root, origin, now, Optional.empty(), State.RUNNING, Resume.NEVER, 0);
    }

    /**
     * Its root, or the job above that one if a resume has added it. The chain run holds that job's {@code overlap_scope}.
     *
     * @param entryPoints the jobs of its steps that are {@link ChainStep#isEntryPoint entry points}
     */
    public JobName firstJob(SortedSet<JobName> entryPoints) {
        return entryPoints.isEmpty() || entryPoints.contains(root) ? root : entryPoints.first();
    }

    public int resumes() {
        return resume.count();
    }

    public boolean resetting() {
        return resume.resetting();
    }

    public Instant at() {
        return origin.at();
    }

    public boolean isForTask() {
        return origin.task().isPresent();
    }

    public Optional<String> backfill() {
        return origin.backfill();
    }

    /** Whether somebody asked for its instant to be run, or to be run again. */
    public boolean isRerun() {
        return origin.rerun() || resumes() > 0 || backfill().isPresent();
    }

    /** Whether a caller named its instant when it began, by {@code at} or in a backfill. */
    public boolean isForChosenInstant() {
        return origin.rerun() || backfill().isPresent();
    }

    /** From when a {@code chain_timeout} counts. Empty in a backfill or a repair. */
    public Optional<Instant> timedFrom() {
        if (!runClass().hasDeadline()) {
            return Optional.empty();
        }
        return resumes() == 0 ? Optional.of(startedAt) : resume.timedFrom();
    }

    /** That of the runs that it starts from now on. */
    public RunClass runClass() {
        if (isForTask()) {
            return RunClass.TASK_STEP;
        }
        return backfill().isPresent() ? RunClass.BACKFILL : isRerun() ? RunClass.RERUN : RunClass.REGULAR;
    }

    public ChainRun ended(Collection<ChainStep> all, Instant now) {
        return new ChainRun(
                id,
                root,
                origin,
                startedAt,
                Optional.of(now),
                stateAfter(all),
                new Resume(resumes(), false, Optional.empty(), false, 0, resume.timedFrom(), false),
                all.size());
    }

    /** A step that is retired or has expired is not due on a day, but a task still needs it. */
    private State stateAfter(Collection<ChainStep> all) {
        State state = State.of(all);
        return state == State.SUCCESS && isForTask() && all.stream().anyMatch(step -> step.state() == StepState.SKIPPED)
                ? State.INCOMPLETE
                : state;
    }

    /** Open again, with its steps still to be reset. For {@code timedFrom}, see {@link Resume}. */
    public ChainRun resumed(Optional<JobName> from, Optional<Instant> timedFrom) {
        return new ChainRun(
                id,
                root,
                origin,
                startedAt,
                Optional.empty(),
                State.RUNNING,
                new Resume(
                        resumes() + 1,
                        true,
                        from,
                        true,
                        from.isEmpty() ? resume.rootNumber() : 0,
                        timedFrom,
                        resume.inTurn()),
                0);
    }

    /** Open again, since a lost run of it has got its result. */
    public ChainRun reopened() {
        return new ChainRun(id, root, origin, startedAt, Optional.empty(), State.RUNNING, resume, 0);
    }

    public ChainRun afterReset() {
        return withResume(new Resume(
                resumes(),
                false,
                resume.from(),
                resume.waiting(),
                resume.rootNumber(),
                resume.timedFrom(),
                resume.inTurn()));
    }

    /** A run of its resume has started. */
    public ChainRun underWay() {
        return withResume(
                new Resume(resumes(), resetting(), resume.from(), false, 0, resume.timedFrom(), resume.inTurn()));
    }

    /** See {@link Resume#rootNumber}. */
    public ChainRun relyingOnFiles(long rootNumber) {
        return withResume(new Resume(
                resumes(),
                resetting(),
                resume.from(),
                resume.waiting(),
                rootNumber,
                resume.timedFrom(),
                resume.inTurn()));
    }

    /** See {@link Resume#inTurn}. */
    public ChainRun inTurn(boolean inTurn) {
        return withResume(new Resume(
                resumes(),
                resetting(),
                resume.from(),
                resume.waiting(),
                resume.rootNumber(),
                resume.timedFrom(),
                inTurn));
    }

    /** Whether a repair that does one day at a time has to wait for it. */
    public boolean hasTurn() {
        return isRerun() && !resume.waiting();
    }

    public Optional<WorkUnit> unit() {
        return origin.unit();
    }

    public ChainRun withUnit(WorkUnit unit) {
        Origin named = new Origin(
                origin.trigger(),
                origin.startedBy(),
                at(),
                origin.params(),
                backfill(),
                origin.rerun(),
                Optional.of(unit),
                origin.previous(),
                origin.task());
        return new ChainRun(id, root, named, startedAt, finishedAt, state, resume, steps);
    }

    private ChainRun withResume(Resume changed) {
        return new ChainRun(id, root, origin, startedAt, finishedAt, state, changed, steps);
    }
}
