package io.dkron.core.engine.request;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Role;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.admission.RunAdmission;
import io.dkron.core.engine.chain.ChainRunner;
import io.dkron.core.engine.chain.StepCanceller;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.job.ChangeLog;
import io.dkron.core.engine.run.ExecutionCanceller;
import io.dkron.core.engine.run.Runs;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.execution.CompositeRun;
import io.dkron.core.history.Change;
import java.util.List;
import java.util.Optional;

/** Cancels the runs of a chain run on request. The jobs below them are then not reached. */
public record ChainRunCanceller(
        Jobs jobs, Writes writes, Runs runs, RunAdmission admission, ChainRunner chains, ChangeLog changes) {
    public void register(CommandHandlers handlers) {
        handlers.on(Event.CancelChainRun.class, this::cancel);
    }

    /** Each run has a step of its own. After a crash, the repeated request cancels the rest. */
    private Outcome cancel(Event.CancelChainRun event) {
        List<ChainStep> open = chains.openSteps(event.id()).stream()
                .filter(StepCanceller::isOpen)
                .filter(step -> jobs.find(step).isPresent())
                .toList();
        Optional<Outcome> refusal = open.stream()
                .flatMap(step ->
                        refusal(event.request().caller(), jobs.find(step).orElseThrow()).stream())
                .findFirst();
        if (refusal.isPresent()) {
            return refusal.get();
        }
        cancelTask(event);
        for (ChainStep step : open) {
            changes.note(
                    event,
                    new Change.Subject(Change.Subject.RUN, step.job().value()),
                    "cancelled",
                    "chain run " + event.id());
            new StepCanceller(writes, runs, admission, chains)
                    .cancel(event.id(), jobs.find(step).orElseThrow(), step, RunRequests.callerOf(event), event.now());
            writes.endStep();
        }
        return new Outcome.Done();
    }

    /** Ends the task of that chain run as cancelled. For a caller who may not do that, it fails once its steps are cancelled. */
    private void cancelTask(Event.CancelChainRun event) {
        for (ChainStep step : List.copyOf(chains.openSteps(event.id()))) {
            jobs.find(step)
                    .filter(entry -> entry.definition().isHead()
                            && refusal(event.request().caller(), entry).isEmpty())
                    .ifPresent(head -> head.unsettled().stream()
                            .filter(attempt -> CompositeRun.STEPS.matches(attempt)
                                    && attempt.input().chain().equals(event.id()))
                            .findFirst()
                            .ifPresent(attempt -> {
                                new ExecutionCanceller(writes, runs.results(), runs.cancellations())
                                        .cancel(head, attempt, RunRequests.callerOf(event), event.now());
                                writes.endStep();
                            }));
        }
    }

    private Optional<Outcome> refusal(Caller caller, JobEntry entry) {
        if (!caller.may(Role.RUN, entry.definition())) {
            return Optional.of(new Outcome.Forbidden(
                    Role.RUN, Optional.of(entry.name()).filter(any -> caller.may(Role.READ, entry.definition()))));
        }
        return jobs.quarantine().isFrozen(entry.name())
                ? Optional.of(new Outcome.Quarantined(entry.name()))
                : Optional.empty();
    }
}
