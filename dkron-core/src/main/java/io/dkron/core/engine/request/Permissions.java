package io.dkron.core.engine.request;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Grant;
import io.dkron.core.access.ProcessorPolicy;
import io.dkron.core.access.Role;
import io.dkron.core.engine.CommandType;
import io.dkron.core.engine.CommandTypes;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.job.Removal;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobParameter;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.problem.Problem;
import io.dkron.core.task.TaskRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Decides whether callers may do what they ask for, by the jobs as they are at that moment. */
public final class Permissions {
    private final Jobs jobs;
    private final Removal removal;

    public Permissions(Jobs jobs, Removal removal) {
        this.jobs = jobs;
        this.removal = removal;
    }

    /** The refusal; empty if the caller may do it. */
    Optional<Outcome> refuse(Event.Command asked) {
        Caller caller = asked.request().caller();
        if (caller.mayAlways(Role.ADMIN)) {
            return Optional.empty();
        }
        return switch (asked) {
            case Event.Save save -> save(caller, save);
            case Event.Delete delete -> delete(caller, delete);
            case Event.ChangeTasks change
            when !(change.wanted() instanceof TaskRequest.Bulk)
                    && jobs.find(change.job())
                            .filter(entry -> caller.worksOn(entry.definition()))
                            .isPresent() -> Optional.empty();
            // The handler knows which jobs it concerns.
            case Event.ResumeChainRun _, Event.HoldJoins _, Event.CancelChainRun _
            when caller.may(Role.RUN) -> Optional.empty();
            // The handler compares the suspension's scope with the grants.
            case Event.Suspend _, Event.Resume _ when caller.may(Role.RUN) -> Optional.empty();
            case Event.ChangeRecord record
            when record.change().kind() == StoredKinds.DISMISSALS ->
                known(caller, Role.RUN, new JobName(record.change().name()));
            default -> byRole(caller, asked);
        };
    }

    private Optional<Outcome> byRole(Caller caller, Event.Command asked) {
        CommandType<?> type = CommandTypes.of(asked);
        Role needed = type.role(asked);
        Optional<JobName> job = type.job(asked);
        if (job.isPresent()) {
            return known(caller, needed, job.get());
        }
        return caller.mayAlways(needed)
                ? Optional.empty()
                : Optional.of(new Outcome.Forbidden(needed, Optional.empty()));
    }

    /** The job as it is and as it becomes must both be within what the caller may edit; to check one is to read it. */
    private Optional<Outcome> save(Caller caller, Event.Save event) {
        Role needed = CommandTypes.of(event).role(event);
        JobDefinition wanted = event.definition();
        boolean allowed = event.dryRun() || caller.may(needed, wanted);
        boolean replaces = jobs.find(wanted.name())
                .map(JobEntry::definition)
                .filter(stored -> !caller.may(needed, stored))
                .isEmpty();
        if (caller.may(Role.EDIT, wanted) && !mayChooseMethod(caller, wanted)) {
            return Optional.of(new Outcome.Forbidden(Role.EDIT, Optional.empty()));
        }
        // A check by somebody who may edit the job predicts their save.
        if (replaces
                && caller.may(Role.EDIT, wanted)
                && caller.grantsToSave(wanted).isEmpty()) {
            return forbidden(Role.EDIT, wanted.name());
        }
        return allowed && replaces
                ? parents(caller, wanted).or(() -> inheritance(caller, wanted)).or(() -> processors(caller, wanted))
                : forbidden(needed, wanted.name());
    }

    /**
     * A new parent must be visible to the caller. A hidden and a missing one are refused at the same point, so that the
     * order of checks does not tell them apart.
     */
    private Optional<Outcome> parents(Caller caller, JobDefinition wanted) {
        List<JobName> added = new ArrayList<>(wanted.parents());
        added.removeAll(jobs.parentsOf(wanted.name()));
        if (caller.mayAlways(Role.READ) || added.isEmpty()) {
            return Optional.empty();
        }
        Optional<JobName> hidden =
                added.stream().filter(parent -> !isVisible(caller, parent)).findFirst();
        if (hidden.isPresent()) {
            return Optional.of(new Outcome.ParentNotFound(hidden.get()));
        }
        Function<JobName, List<JobName>> all =
                name -> name.equals(wanted.name()) ? wanted.parents() : jobs.parentsOf(name);
        Function<JobName, List<JobName>> visible = all.andThen(
                names -> names.stream().filter(job -> isVisible(caller, job)).toList());
        // The save reports the cycle that it finds among all jobs, so that one must name no hidden job.
        return Lineage.cycle(wanted.name(), all)
                .filter(cycle -> !Lineage.cycle(wanted.name(), visible).equals(Optional.of(cycle)))
                .map(cycle -> new Outcome.Invalid(List.of(new Problem(
                        wanted.fieldOf(cycle.parent()), "makes a cycle through jobs that you may not see"))));
    }

    /** An inherited parameter shows the values of any job above, since each can be the root of a chain run. */
    private Optional<Outcome> inheritance(Caller caller, JobDefinition wanted) {
        List<JobParameter> granted = jobs.find(wanted.name())
                .map(JobEntry::definition)
                .filter(stored -> stored.parents().containsAll(wanted.parents()))
                .map(stored -> stored.get(JobFields.PARAMS))
                .orElse(List.of());
        return wanted.get(JobFields.PARAMS).stream()
                .filter(parameter -> parameter.inherit() && !granted.contains(parameter))
                .findFirst()
                .filter(any -> !caller.mayAlways(Role.READ)
                        && !Lineage.reachable(wanted.parents(), jobs::parentsOf).stream()
                                .allMatch(above -> isVisible(caller, above)))
                .map(parameter -> new Outcome.Invalid(List.of(new Problem(
                        "params." + parameter.name() + ".inherit",
                        "needs the role read for all jobs above this one"))));
    }

    private Optional<Outcome> processors(Caller caller, JobDefinition wanted) {
        List<Problem> problems =
                ProcessorPolicy.check(caller, wanted, jobs.find(wanted.name()).map(JobEntry::definition));
        return problems.isEmpty() ? Optional.empty() : Optional.of(new Outcome.Invalid(problems));
    }

    private boolean isVisible(Caller caller, JobName job) {
        return jobs.find(job)
                .filter(entry -> caller.may(Role.READ, entry.definition()))
                .isPresent();
    }

    /** An editor of some jobs could otherwise run the methods of any application, with parameters of their choice. */
    private boolean mayChooseMethod(Caller caller, JobDefinition wanted) {
        Optional<WorkerTarget> method = WorkerTarget.declaring(wanted);
        return method.isEmpty()
                || method.equals(
                        jobs.find(wanted.name()).flatMap(stored -> WorkerTarget.declaring(stored.definition())))
                || caller.grantsToSave(wanted).stream().anyMatch(Grant::unrestricted);
    }

    private Optional<Outcome> delete(Caller caller, Event.Delete event) {
        Optional<Outcome> refused = known(caller, CommandTypes.of(event).role(event), event.job());
        if (refused.isPresent() || !event.cascade()) {
            return refused;
        }
        List<JobEntry> family = jobs.find(event.job()).map(removal::family).orElse(List.of());
        return family.stream()
                .filter(entry -> !caller.may(Role.EDIT, entry.definition()))
                .findFirst()
                .map(entry -> new Outcome.Forbidden(
                        Role.EDIT, Optional.of(entry.name()).filter(name -> isVisible(caller, name))));
    }

    /** A job that the caller may not even see does not exist for it. */
    private Optional<Outcome> known(Caller caller, Role needed, JobName job) {
        Optional<JobDefinition> stored = jobs.find(job).map(JobEntry::definition);
        if (stored.isEmpty() || caller.may(needed, stored.get())) {
            return Optional.empty();
        }
        return caller.may(Role.READ, stored.get()) ? forbidden(needed, job) : Optional.of(new Outcome.JobNotFound(job));
    }

    private static Optional<Outcome> forbidden(Role needed, JobName job) {
        return Optional.of(new Outcome.Forbidden(needed, Optional.of(job)));
    }
}
