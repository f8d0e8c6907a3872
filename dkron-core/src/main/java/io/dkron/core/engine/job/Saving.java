package io.dkron.core.engine.job;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Role;
import io.dkron.core.engine.Condition;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.firing.ClockRules;
import io.dkron.core.engine.firing.DueRunRule;
import io.dkron.core.engine.firing.Firing;
import io.dkron.core.engine.firing.RunPinner;
import io.dkron.core.engine.run.LostNodes;
import io.dkron.core.engine.run.Outputs;
import io.dkron.core.engine.run.Results;
import io.dkron.core.engine.run.ScheduleChangeRecorder;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.KeptExecutions;
import io.dkron.core.engine.state.SizeLimits;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Termination;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobState;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.PipelineHead;
import io.dkron.core.job.Timetable;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.problem.Problem;
import io.dkron.core.schedule.At;
import io.dkron.core.schedule.PinnedRun;
import io.dkron.core.store.Codec;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Saves definitions: checks them against the other jobs, keeps what stays of the old state, and finds the next firing. */
public final class Saving {
    private final Codec<Job> codec;
    private final Supplier<String> uids;
    private final Jobs jobs;
    private final Writes writes;
    private final SizeLimits sizes;
    private final Firing firing;
    private final LostNodes lostNodes;
    private final Results results;
    private final Removal removal;
    private boolean paused;

    /**
     * @param codec of the stored form
     * @param uids random texts, never the same twice
     * @param paused whether new jobs are refused for now
     */
    public Saving(
            Codec<Job> codec,
            Supplier<String> uids,
            Jobs jobs,
            Writes writes,
            SizeLimits sizes,
            Firing firing,
            LostNodes lostNodes,
            Results results,
            Removal removal,
            boolean paused) {
        this.codec = codec;
        this.uids = uids;
        this.jobs = jobs;
        this.writes = writes;
        this.sizes = sizes;
        this.firing = firing;
        this.lostNodes = lostNodes;
        this.results = results;
        this.removal = removal;
        this.paused = paused;
    }

    public boolean paused() {
        return paused;
    }

    /** Refuses new and changed jobs, or takes them again. */
    public void pause(boolean now) {
        paused = now;
    }

    /** Why a job of this name cannot be changed under the condition; empty if it can. */
    public Optional<Outcome> refuse(JobName name, Condition condition) {
        Optional<Job> stored = jobs.find(name).map(JobEntry::job);
        return condition.holdsFor(stored.map(Job::state))
                ? Optional.empty()
                : Optional.of(new Outcome.RevisionMismatch(stored));
    }

    /** Why this definition cannot be saved among the stored jobs; empty if it can. */
    public Optional<Outcome> refuse(
            JobDefinition definition, List<Problem> unlessStored, Condition condition, Caller caller) {
        if (paused) {
            return Optional.of(new Outcome.Paused());
        }
        if (!unlessStored.isEmpty() && jobs.find(definition.name()).isEmpty()) {
            return Optional.of(new Outcome.Invalid(unlessStored));
        }
        Optional<Outcome> unmet =
                refuse(definition.name(), condition).or(() -> new SuspensionGuard(jobs).refuseSave(definition, caller));
        if (unmet.isPresent()) {
            return unmet;
        }
        Optional<JobName> missing = definition.parents().stream()
                .filter(p -> !p.equals(definition.name()) && jobs.find(p).isEmpty())
                .findFirst();
        if (missing.isPresent()) {
            return Optional.of(new Outcome.ParentNotFound(missing.get()));
        }
        return Lineage.cycle(
                        definition.name(),
                        name -> name.equals(definition.name()) ? definition.parents() : jobs.parentsOf(name))
                .map(c -> new Problem(definition.fieldOf(c.parent()), "makes a cycle: " + c.text()))
                .or(() -> zoneFault(definition))
                .or(() -> headFault(definition))
                .or(() -> sizes.fault(definition, codec))
                .<Outcome>map(problem -> new Outcome.Invalid(List.of(problem)))
                .or(() -> jobs.refuse(
                        List.of(definition),
                        job -> caller.may(Role.EDIT, job)
                                || WorkerTarget.declaring(job)
                                        .filter(target -> caller.mayWork(target.app()))
                                        .isPresent()));
    }

    /** Such a job would start when the pipeline begins, although its author means when it has ended. */
    private Optional<Problem> headFault(JobDefinition job) {
        return job.parents().stream()
                .filter(parent -> !PipelineHead.isStepOf(job, parent)
                        && jobs.find(parent)
                                .filter(entry -> entry.definition().isHead())
                                .isPresent())
                .findFirst()
                .map(
                        head -> new Problem(
                                job.fieldOf(head),
                                head
                                        + " is a pipeline; name one of its steps, or follow it with after in a pipeline file that you apply together with its file"));
    }

    private Optional<Problem> zoneFault(JobDefinition job) {
        return job.isSet(JobFields.JOIN_PERIOD)
                        && job.timezone().isEmpty()
                        && jobs.graph().sharedZone(job.parents()).isEmpty()
                ? Optional.of(new Problem(
                        "timezone", "is required for join_period, since the parents are in different time zones"))
                : Optional.empty();
    }

    /** The job for the answer to a dry run; see {@link Outcome.Checked}. */
    public Job preview(JobDefinition definition, Instant now) {
        return merged(definition, definition.days().calendars().isEmpty(), now);
    }

    /** The job as it will be with this definition. */
    private Job merged(JobDefinition definition, boolean findNext, Instant now) {
        Optional<JobEntry> stored = jobs.find(definition.name());
        if (stored.isEmpty()) {
            JobState state = JobState.created(uids.get(), now.truncatedTo(ChronoUnit.SECONDS));
            long numbers = removal.lastNumber(definition.name());
            Optional<Instant> next = findNext ? jobs.nextFiring(new Job(definition, state), now) : Optional.empty();
            return new Job(
                    definition, state.with().lastNumber(numbers).next(next).build());
        }
        JobDefinition old = stored.get().definition();
        JobState state = stored.get().state();
        Instant anchor = state.anchor();
        Optional<Instant> next = state.next();
        Optional<Instant> lastDue = state.lastDue();
        List<PinnedRun> pinned = state.pinned();
        if (retimed(old, definition)) {
            Job edited = withNewTimes(stored.get(), definition, now);
            anchor = edited.state().anchor();
            pinned = edited.state().pinned();
            lastDue = lastDue.filter(due -> ClockRules.blocks(jobs.timetable(edited), due, now));
            if (!leavesDueRuns(stored.get(), definition, now)) {
                next = findNext
                        ? jobs.nextFiring(edited, lastDue.filter(now::isBefore).orElse(now))
                        : Optional.empty();
                if (definition.isHead() && next.isPresent()) {
                    next = DailyEdit.of(jobs, stored.get(), jobs.timetable(edited), now)
                            .withoutRepeatedDates(next, at -> jobs.nextFiring(edited, at));
                }
            }
        }
        return new Job(
                definition,
                state.with()
                        .revision(state.revision() + 1)
                        .anchor(anchor)
                        .watch(
                                retimed(old, definition) || !old.expect().equals(definition.expect())
                                        ? state.watch().forgiven()
                                        : state.watch())
                        .lastDue(lastDue)
                        .pinned(pinned)
                        .next(next)
                        .build());
    }

    /** The job with all that its timetable depends on after the save. */
    private Job withNewTimes(JobEntry stored, JobDefinition saved, Instant now) {
        JobState state = stored.state();
        Instant anchor =
                startsAnew(stored.definition(), saved, state) ? now.truncatedTo(ChronoUnit.SECONDS) : state.anchor();
        return new Job(
                saved,
                state.with()
                        .anchor(anchor)
                        .pinned(new RunPinner(jobs).afterSave(stored, saved, now))
                        .build());
    }

    private boolean leavesDueRuns(JobEntry stored, JobDefinition saved, Instant now) {
        return new DueRunRule(jobs)
                .isUnaffected(stored, saved, () -> jobs.timetable(withNewTimes(stored, saved, now)), now);
    }

    /** Enabling a job within its schedule's grace period counts like saving it then, unless it has fired. */
    private static boolean startsAnew(JobDefinition old, JobDefinition saved, JobState state) {
        return !old.schedule().equals(saved.schedule())
                || (old.disabled()
                        && At.withGrace(saved.schedule())
                                .filter(at -> !at.isCoveredBy(state.lastDue()))
                                .isPresent());
    }

    private static boolean retimed(JobDefinition a, JobDefinition b) {
        return !a.schedule().equals(b.schedule())
                || !a.timezone().equals(b.timezone())
                || !a.startsAt().equals(b.startsAt())
                || !a.expiresAt().equals(b.expiresAt())
                || !a.days().equals(b.days())
                || !a.parents().equals(b.parents())
                || WorkerTarget.isRetired(a) != WorkerTarget.isRetired(b)
                || a.disabled() != b.disabled();
    }

    /**
     * Saves a definition that was not refused. Firings that are due by now are decided first. Those that wait for their nodes go
     * on waiting, unless the save changes their times.
     */
    public JobEntry save(JobDefinition definition, Instant now, ChangeLog.Recorder recorder) {
        jobs.find(definition.name())
                .ifPresent(e -> firing.beforeSave(
                        e, definition, retimed(e.definition(), definition) && !leavesDueRuns(e, definition, now), now));
        Optional<WorkUnit> passedOver = jobs.find(definition.name()).flatMap(e -> passedOver(e, definition, now));
        jobs.find(definition.name()).ifPresent(e -> {
            new ScheduleChangeRecorder(jobs, writes).beforeEdit(e, definition, passedOver, now);
            passedOver.ifPresent(day -> miss(e, day.at()));
            new HistoryMover(jobs, writes).beforeEdit(e, definition, now);
        });
        Job merged = merged(definition, true, now);
        Optional<JobEntry> stored = jobs.find(definition.name());
        recorder.changes(stored.map(JobEntry::job), Optional.of(merged));
        if (stored.isEmpty()) {
            writes.put(merged);
            return jobs.add(merged, KeptExecutions.none());
        }
        boolean wasDisabled = stored.get().definition().disabled();
        jobs.change(stored.get(), merged);
        if (wasDisabled) {
            jobs.excludeFromCatchUp(stored.get(), now);
        }
        jobs.liftQuarantine(stored.get(), now);
        stored.get().unsettled().forEach(e -> lostNodes.expire(e));
        if (definition.disabled()) {
            cancelWaiting(stored.get(), now);
        }
        return stored.get();
    }

    private Optional<WorkUnit> passedOver(JobEntry entry, JobDefinition saved, Instant now) {
        boolean hasNewTime = saved.isHead()
                && !(entry.definition().schedule().equals(saved.schedule())
                        && entry.definition().timezone().equals(saved.timezone()));
        return hasNewTime && !saved.hasParents() && !jobs.quarantine().contains(entry.name())
                ? DailyEdit.of(jobs, entry, jobs.timetable(withNewTimes(entry, saved, now)), now)
                        .passedOver(now)
                        .filter(day -> saved.isActiveAt(day.at()))
                : Optional.empty();
    }

    private static void miss(JobEntry entry, Instant at) {
        entry.missed(new Timetable.Span(1, at, at), MissedFirings.Reason.MISFIRE, Optional.empty());
        entry.set(entry.state()
                .with()
                .lastDue(entry.state().lastDue().filter(at::isBefore).or(() -> Optional.of(at))));
    }

    private void cancelWaiting(JobEntry entry, Instant now) {
        for (Execution execution : entry.unfinished()) {
            if (execution.state() == ExecutionState.WAITING && !execution.key().isDelivery()) {
                writes.part(); // the next leader sees for itself that the job is disabled
                drop(entry, execution, now);
            }
        }
    }

    /** Gives up a waiting retry, as its job is disabled. */
    public void drop(JobEntry entry, Execution waiting, Instant now) {
        if (waiting.runClass().retriesAsNewRun()) { // a cancelled attempt would cancel its task, which must only wait
            results.end(
                    waiting, ExecutionState.FAILED, Termination.Reason.NOT_STARTED, "the job was disabled", false, now);
            return;
        }
        writes.info("retry dropped, the job was disabled job=" + entry.name() + " execution=" + waiting.id());
        results.finish(
                entry,
                waiting.ended(ExecutionState.CANCELLED, now, now, Outputs.reason("the job was disabled")),
                false,
                now);
    }
}
