package io.dkron.core.engine.run;

import io.dkron.core.engine.RemainingWork;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderTask;
import io.dkron.core.engine.state.Timers;
import io.dkron.core.execution.ChainContext;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.time.GoDuration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Ends the runs whose {@code chain_timeout} has passed (protocol P53). Each run stores its deadline, so only the timers are in
 * memory, and a new leader sets them again. It must advance before the tasks that start runs.
 */
public final class ChainTimeoutEnforcer implements RunListener, LeaderTask {
    /** Stored as who cancelled the execution. The end of such a cancellation is recorded as a timeout. */
    private static final String CANCELLER = "its chain_timeout";

    private final Jobs jobs;
    private final Writes writes;
    private final Runs runs;
    private final BiConsumer<String, Instant> dropQueued;
    private final Timers timers = new Timers();

    /** @param dropQueued ends the queued run with this id, if there is one */
    public ChainTimeoutEnforcer(Jobs jobs, Writes writes, Runs runs, BiConsumer<String, Instant> dropQueued) {
        this.jobs = jobs;
        this.writes = writes;
        this.runs = runs;
        this.dropQueued = dropQueued;
    }

    /** Empty if the job has no {@code chain_timeout}. */
    public static Optional<Instant> deadline(JobDefinition job, Instant began) {
        return job.isSet(JobFields.CHAIN_TIMEOUT)
                ? GoDuration.parse(job.get(JobFields.CHAIN_TIMEOUT)).map(began::plus)
                : Optional.empty();
    }

    public static boolean hasStopped(Execution execution) {
        return execution.cancelledBy().equals(CANCELLER);
    }

    /** Takes over the runs that an earlier leader has started. Its queued ones go through {@link #queued}. */
    public void recover() {
        jobs.all()
                .forEach(entry ->
                        entry.groups().values().forEach(group -> watch(entry.name(), group.number(), group.input())));
    }

    /** Call it before the run gets the chain run that it begins. A run that is part of one already has its deadline. */
    @Override
    public RunInput starting(JobEntry entry, RemainingWork.Start group) {
        RunInput input = group.input();
        if (entry.definition().isSet(JobFields.CHAIN_TIMEOUT)
                && input.chain().isEmpty()
                && input.runClass().hasDeadline()) {
            ChainContext context = input.context().withDeadline(deadline(entry.definition(), group.at()));
            input = input.withContext(context);
        }
        watch(entry.name(), group.group(), input);
        return input;
    }

    @Override
    public void queued(PendingRun run) {
        run.input().context().deadline().ifPresent(at -> {
            String id = run.id(); // the timer must not keep the run's input in memory
            JobName job = run.job();
            timers.at(at, now -> jobs.quarantine().guard(job, () -> dropQueued.accept(id, now)));
        });
    }

    @Override
    public void ended(RunOutcome outcome, Instant now) {
        // Its timer finds nothing left to stop.
    }

    private void watch(JobName job, long group, RunInput input) {
        input.context()
                .deadline()
                .ifPresent(at -> timers.at(
                        at,
                        now -> jobs.find(job)
                                .ifPresent(entry -> jobs.quarantine().guard(job, () -> stop(entry, group, now)))));
    }

    private void stop(JobEntry entry, long group, Instant now) {
        List<Execution> open = entry.unsettled().stream()
                .filter(run -> run.group() == group
                        && !run.cancelAsked()
                        && !runs.reports().processing(run.key()))
                .toList();
        for (Execution run : open) {
            if (run.state() == ExecutionState.WAITING) {
                Execution unstarted = ExecutionCanceller.asCancelled(run, CANCELLER)
                        .with()
                        .startedAt(now)
                        .build();
                runs.results().end(unstarted, ExecutionState.CANCELLED, Reason.CANCELLED, "", false, now);
            } else {
                new ExecutionCanceller(writes, runs.results(), runs.cancellations()).cancel(entry, run, CANCELLER, now);
            }
            writes.endStep();
        }
    }

    @Override
    public boolean advance(Instant now) {
        return timers.advance(now);
    }

    @Override
    public Optional<Instant> nextDue() {
        return timers.nextDue();
    }
}
