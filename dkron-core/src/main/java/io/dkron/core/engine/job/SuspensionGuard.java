package io.dkron.core.engine.job;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Role;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.maintenance.Suspension;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Refuses changes that would take a job out of a suspension which the caller may not end (protocol P30). */
public record SuspensionGuard(Jobs jobs) {

    Optional<Outcome> refuseSave(JobDefinition wanted, Caller caller) {
        return jobs.find(wanted.name())
                // A reader's dry run only validates the job, for somebody else to save.
                .filter(entry -> caller.may(Role.EDIT, entry.definition()) || caller.worksOn(entry.definition()))
                .flatMap(entry -> refusal(entry, caller, suspension -> !suspension.covers(wanted)));
    }

    public Optional<Outcome> refuseDeletion(List<JobEntry> deleted, Caller caller) {
        return deleted.stream()
                .flatMap(entry -> refusal(entry, caller, suspension -> !suspension.outlastsDeletion()).stream())
                .findFirst();
    }

    /** An editor could otherwise delete the job by making it ephemeral and running it. */
    boolean keepsEphemeral(JobEntry entry) {
        return jobs.suspensionsOf(entry).stream().anyMatch(suspension -> !suspension.outlastsDeletion());
    }

    private Optional<Outcome> refusal(JobEntry entry, Caller caller, Predicate<Suspension> escaped) {
        return jobs.suspensionsOf(entry).stream()
                .filter(escaped)
                .filter(suspension -> !suspension.mayBeResumedBy(
                        caller, name -> jobs.find(name).map(JobEntry::definition)))
                .findFirst()
                .map(suspension -> new Outcome.SuspensionHolds(entry.name(), suspension.jobs()));
    }
}
