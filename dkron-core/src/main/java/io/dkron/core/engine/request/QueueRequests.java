package io.dkron.core.engine.request;

import io.dkron.core.access.Role;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.admission.RunAdmission;
import io.dkron.core.engine.job.ChangeLog;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.history.Change.Subject;
import io.dkron.core.job.JobName;
import io.dkron.core.queue.Pool;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Cancels a queued run, or starts it regardless of what it waits for. */
public record QueueRequests(
        Jobs jobs, Map<String, Pool> pools, RunAdmission admission, Replies replies, ChangeLog changes) {
    public void register(CommandHandlers handlers) {
        handlers.on(Event.CancelQueued.class, this::cancel);
        handlers.on(Event.StartQueued.class, this::start);
    }

    private Outcome cancel(Event.CancelQueued command) {
        Optional<JobEntry> entry = jobOf(command.job(), command.id());
        if (entry.isEmpty()) {
            return new Outcome.NotQueued(command.id());
        }
        changes.note(
                command, new Subject(Subject.RUN, command.job().value()), "cancelled", "queued run " + command.id());
        admission.cancel(command.id(), command.now());
        replies.done(command, Optional.of(entry.get().job()), OptionalLong.empty());
        return new Outcome.Done();
    }

    private Outcome start(Event.StartQueued command) {
        Optional<JobEntry> entry = jobOf(command.job(), command.id());
        if (entry.isEmpty()) {
            return new Outcome.NotQueued(command.id());
        }
        if (jobs.quarantine().contains(command.job())) {
            return new Outcome.Quarantined(command.job());
        }
        if (!admission.mayForce(command.request().caller(), entry.get(), command.id(), pools)) {
            return new Outcome.Forbidden(Role.EDIT, Optional.empty());
        }
        OptionalLong group =
                admission.force(entry.get(), command.id(), command.now()).startedGroup();
        if (group.isEmpty()) {
            return new Outcome.NoTarget(command.job());
        }
        String detail = "group " + group.getAsLong() + ", ahead of its turn in the queue";
        changes.note(command, new Subject(Subject.RUN, command.job().value()), "started", detail);
        replies.done(command, Optional.of(entry.get().job()), group);
        return new Outcome.RunStarted(entry.get().job(), group.getAsLong());
    }

    /** Permissions were checked for the job that the command names, so the run must be one of that job. */
    private Optional<JobEntry> jobOf(JobName job, String id) {
        return admission.find(id).filter(run -> run.job().equals(job)).flatMap(run -> jobs.find(job));
    }
}
