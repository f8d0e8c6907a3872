package io.dkron.core.engine.request;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Role;
import io.dkron.core.chain.JoinSaveRule;
import io.dkron.core.engine.Condition;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.RequestRecord.Told;
import io.dkron.core.engine.admission.AdmissionResult;
import io.dkron.core.engine.admission.RunAdmission;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.job.ChangeLog;
import io.dkron.core.engine.job.Removal;
import io.dkron.core.engine.job.Restoring;
import io.dkron.core.engine.job.Saving;
import io.dkron.core.engine.job.SuspensionGuard;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.SizeLimits;
import io.dkron.core.engine.task.TaskCoordinator;
import io.dkron.core.execution.Trigger;
import io.dkron.core.history.Change.Subject;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobJson;
import io.dkron.core.job.JobName;
import io.dkron.core.problem.Problem;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/** Does what requests ask of jobs: save, switch on or off, delete, restore, and refuse new ones for a while. */
public final class JobRequests {
    private final String pausedKey;
    private final Replies replies;
    private final Jobs jobs;
    private final Writes writes;
    private final SizeLimits sizes;
    private final RunAdmission admission;
    private final Saving saving;
    private final Restoring restoring;
    private final Removal removal;
    private final ChangeLog changes;
    private final TaskCoordinator tasks;

    /** @param pausedKey the key in the store that is there while new jobs are refused */
    public JobRequests(
            String pausedKey,
            Replies replies,
            Jobs jobs,
            Writes writes,
            SizeLimits sizes,
            RunAdmission admission,
            Saving saving,
            Restoring restoring,
            Removal removal,
            ChangeLog changes,
            TaskCoordinator tasks) {
        this.tasks = tasks;
        this.pausedKey = pausedKey;
        this.replies = replies;
        this.jobs = jobs;
        this.writes = writes;
        this.sizes = sizes;
        this.admission = admission;
        this.saving = saving;
        this.restoring = restoring;
        this.removal = removal;
        this.changes = changes;
    }

    /** @param records says what a job refers to, but cannot have */
    public void register(CommandHandlers handlers, RecordRequests records, ServerSaveRule servers) {
        handlers.on(Event.Save.class, command -> {
            Caller caller = command.request().caller();
            List<Problem> problems = new ArrayList<>();
            // First, because its remedy replaces the token, which undoes the remedy for a secret.
            servers.problem(command.definition(), caller).ifPresent(problems::add);
            problems.addAll(records.problems(command.definition(), caller));
            problems.addAll(new JoinSaveRule(jobs.graph(), jobs::childrenOf)
                    .problems(command.definition(), job -> caller.may(Role.READ, job)));
            return problems.isEmpty()
                    ? save(command, servers.confined(command.definition(), caller))
                    : new Outcome.Invalid(problems);
        });
        handlers.on(
                Event.Restore.class,
                command -> restore(
                        command, job -> records.problems(job, command.request().caller())));
        handlers.onDeferred(Event.Delete.class, (command, now) -> delete(command));
        handlers.on(Event.CheckDeletion.class, this::checkDeletion);
        handlers.on(Event.Toggle.class, this::toggle);
        handlers.on(Event.Note.class, this::note);
        handlers.on(Event.Pause.class, this::pause);
    }

    /** Saves a job, and runs it at once where that is asked. */
    private Outcome save(Event.Save event, JobDefinition job) {
        Optional<Outcome> refused = saving.refuse(
                        job,
                        event.unlessStored(),
                        event.condition(),
                        event.request().caller())
                .or(() -> tasks.refuseSave(job));
        if (refused.isPresent()) {
            return refused.get();
        }
        boolean created = jobs.find(job.name()).isEmpty();
        if (event.dryRun()) {
            return new Outcome.Checked(saving.preview(job, event.now()), created);
        }
        JobEntry entry = saving.save(job, event.now(), changes.of(event));
        OptionalLong group = OptionalLong.empty();
        if (event.run() && !job.disabled()) {
            AdmissionResult result =
                    admission.submit(entry, RunRequests.requested(event, entry, Trigger.CREATE), event.now());
            if (result instanceof AdmissionResult.Queued queued) {
                changes.queued(event, entry.name(), queued.id());
            }
            group = result.startedGroup();
            group.ifPresent(number -> changes.started(event, entry.name(), number));
        }
        replies.done(event, Optional.of(entry.job()), group);
        return new Outcome.Saved(entry.job(), created, group);
    }

    /** Enables or disables a job. */
    private Outcome toggle(Event.Toggle event) {
        Optional<JobEntry> entry = jobs.find(event.job());
        if (entry.isEmpty()) {
            return new Outcome.JobNotFound(event.job());
        }
        Optional<Outcome> unmet = saving.refuse(event.job(), event.condition());
        if (unmet.isPresent()) {
            return unmet.get();
        }
        JobDefinition old = entry.get().definition();
        boolean disabled = event.disabled().orElse(!old.disabled());
        JobEntry saved = saving.save(old.with().disabled(disabled).build(), event.now(), changes.of(event));
        replies.done(event, Optional.of(saved.job()), OptionalLong.empty());
        return new Outcome.Saved(saved.job(), false, OptionalLong.empty());
    }

    private List<JobName> seen(List<JobName> names, Caller caller) {
        return names.stream()
                .filter(name -> jobs.find(name)
                        .filter(entry -> caller.may(Role.READ, entry.definition()))
                        .isPresent())
                .toList();
    }

    /** Deletes a job; answered once its executions are gone too. */
    private void delete(Event.Delete event) {
        Optional<Outcome> refused = refuseDeletion(event);
        if (refused.isPresent()) {
            replies.answer(event, refused.get());
            return;
        }
        JobEntry entry = jobs.find(event.job()).orElseThrow();
        Job job = entry.job();
        List<JobName> children = List.copyOf(jobs.childrenOf(event.job()));
        List<JobEntry> family = removal.family(entry);
        List<JobName> others = family.stream()
                .map(JobEntry::name)
                .filter(n -> !n.equals(event.job()))
                .toList();
        replies.done(event, Optional.of(job), OptionalLong.empty(), told(job, children));
        removal.removeAll(
                family,
                Optional.of(event),
                event.now(),
                () -> replies.answer(event, new Outcome.Deleted(job, children, others)));
    }

    private Outcome checkDeletion(Event.CheckDeletion check) {
        return refuseDeletion(new Event.Delete(check.now(), check.request(), check.job(), Condition.NONE, false))
                .orElseGet(Outcome.Done::new);
    }

    /** Dependents come last, so that a dry run that would delete them first learns of every other refusal. */
    private Optional<Outcome> refuseDeletion(Event.Delete event) {
        Optional<JobEntry> entry = jobs.find(event.job());
        if (entry.isEmpty()) {
            return Optional.of(new Outcome.JobNotFound(event.job()));
        }
        Caller caller = event.request().caller();
        List<JobEntry> deleted = event.cascade() ? removal.family(entry.get()) : List.of(entry.get());
        List<JobName> children = List.copyOf(jobs.childrenOf(event.job()));
        return saving.refuse(event.job(), event.condition())
                .or(() -> event.condition().followers().orElse(deleted.size() - 1) == deleted.size() - 1
                        ? Optional.empty()
                        : Optional.of(new Outcome.RecordChanged(
                                "list of followers of", event.job().value())))
                .or(() -> new SuspensionGuard(jobs).refuseDeletion(deleted, caller))
                .or(() -> tasks.refuseDeletion(deleted))
                .or(() -> children.isEmpty() || event.cascade()
                        ? Optional.empty()
                        : Optional.of(new Outcome.HasDependents(event.job(), seen(children, caller))));
    }

    private Told told(Job deleted, List<JobName> dependents) {
        byte[] stored = JobJson.store(deleted);
        return new Told(
                sizes.remembers(stored) ? Optional.of(new String(stored, StandardCharsets.UTF_8)) : Optional.empty(),
                dependents,
                List.of());
    }

    /** Stores jobs with their counters, or none of them. @param faults what else is wrong with a job */
    private Outcome restore(Event.Restore event, Function<JobDefinition, List<Problem>> faults) {
        if (saving.paused()) {
            return new Outcome.Paused();
        }
        List<Problem> problems = restoring.problems(event.jobs(), faults);
        if (!problems.isEmpty()) {
            return new Outcome.Invalid(problems);
        }
        List<JobDefinition> definitions =
                event.jobs().stream().map(Job::definition).toList();
        Optional<String> lostRounds = new JoinSaveRule(jobs.graph(), jobs::childrenOf)
                .lostRounds(definitions, job -> event.request().caller().may(Role.READ, job));
        if (lostRounds.isPresent()) {
            return new Outcome.Invalid(List.of(new Problem("jobs", lostRounds.get())));
        }
        Optional<Outcome> noRoom = jobs.refuse(definitions, any -> true);
        if (noRoom.isPresent()) {
            return noRoom.get();
        }
        Optional<Outcome> stranding = event.jobs().stream()
                .flatMap(job -> tasks.refuseSave(job.definition()).stream())
                .findFirst();
        if (stranding.isPresent()) {
            return stranding.get();
        }
        Outcome restored = restoring.restore(event.jobs(), event.dryRun(), event.now(), changes.of(event));
        if (!event.dryRun()) {
            replies.done(event, Optional.empty(), OptionalLong.empty());
        }
        return restored;
    }

    /** Records a change that is no change of the store. The request is not remembered: a repeated one is recorded again. */
    private Outcome note(Event.Note event) {
        changes.note(event, event.what(), event.action(), "");
        return new Outcome.Done();
    }

    /** Refuses new and changed jobs, or takes them again. */
    private Outcome pause(Event.Pause event) {
        if (saving.paused() != event.paused()) {
            changes.note(event, new Subject("cluster", "new jobs"), event.paused() ? "paused" : "unpaused", "");
        }
        saving.pause(event.paused());
        if (event.paused()) {
            writes.put(pausedKey, event.now().toString().getBytes(StandardCharsets.UTF_8));
        } else {
            writes.delete(pausedKey);
        }
        replies.done(event, Optional.empty(), OptionalLong.empty());
        return new Outcome.PauseSet(event.paused());
    }
}
