package io.dkron.core.engine.run;

import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.dispatch.Cancellations;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.Timers;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunReport;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import io.dkron.core.queue.SupersededRun;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToIntFunction;

/** Stops the attempts that turn up after they were given up, and shows their results without counting them (protocol P45). */
public final class SupersededRunTracker {
    /** As long as the cluster remembers a failed node. */
    private static final Duration KEEP = Duration.ofHours(24);

    private record Ref(JobName job, ExecutionId id) {}

    private final Jobs jobs;
    private final Timers timers;
    private final Writes writes;
    private final Cancellations cancellations;
    private final Retention retention;
    private final Map<Ref, SupersededRun> runs = new HashMap<>();

    SupersededRunTracker(Jobs jobs, Timers timers, Writes writes, Cancellations cancellations, Retention retention) {
        this.jobs = jobs;
        this.timers = timers;
        this.writes = writes;
        this.cancellations = cancellations;
        this.retention = retention;
    }

    /** Stores the attempt in the present step. */
    void add(Execution ended) {
        SupersededRun run = SupersededRun.of(ended);
        writes.put(StoredKinds.SUPERSEDED_RUNS, run.name(), run);
        track(run);
    }

    /** Its agent gets the cancellation whenever it returns; a worker gets it when a poll names the run. */
    public void track(SupersededRun run) {
        Execution execution = run.execution();
        Ref ref = new Ref(execution.job(), execution.id());
        runs.put(ref, run);
        if (!WorkerClaim.isForWorker(execution)) {
            cancellations.cancel(execution);
        }
        timers.at(execution.finishedAt().orElse(execution.startedAt()).plus(KEEP), now -> remove(ref));
    }

    /** A late result is written over the copy kept here, so the copy needs the outcomes of the notifications. */
    public void notified(Execution written) {
        runs.computeIfPresent(new Ref(written.job(), written.id()), (ref, run) -> {
            SupersededRun updated = new SupersededRun(run.execution().told(written.notifications()));
            writes.put(StoredKinds.SUPERSEDED_RUNS, updated.name(), updated);
            return updated;
        });
    }

    public boolean isEmpty() {
        return runs.isEmpty();
    }

    public Optional<Execution> find(JobName job, ExecutionId id) {
        return Optional.ofNullable(runs.get(new Ref(job, id))).map(SupersededRun::execution);
    }

    /** @param outputLimit most bytes of output that can be stored with an execution */
    void reported(RunReport report, ToIntFunction<Execution> outputLimit) {
        find(report.job(), report.id())
                .filter(run -> run.key().equals(report.key()))
                .ifPresent(run -> {
                    remove(new Ref(run.job(), run.id()));
                    writes.info("superseded attempt ended job=" + run.job() + " execution=" + run.id() + " state="
                            + report.state().text());
                    jobs.find(run.job())
                            .ifPresent(entry -> retention.whenKnown(entry, () -> {
                                if (jobs.owns(run) && entry.stored().contains(run.id())) {
                                    jobs.quarantine()
                                            .guard(
                                                    run.job(),
                                                    () -> show(
                                                            entry.find(run.id()).orElse(run), report, outputLimit));
                                }
                            }));
                });
    }

    private void show(Execution stored, RunReport report, ToIntFunction<Execution> outputLimit) {
        String line = "given up as lost; its later result does not count: "
                + report.state().text() + (report.state() == ExecutionState.FAILED ? ", " + report.error() : "");
        writes.put(stored.with()
                .output(Outputs.withError(line, report.output(), outputLimit.applyAsInt(stored)))
                .build());
        writes.guard(stored.job());
        writes.endStep();
    }

    private void remove(Ref ref) {
        Optional.ofNullable(runs.remove(ref)).ifPresent(run -> {
            cancellations.forget(run.execution().key());
            writes.delete(StoredKinds.SUPERSEDED_RUNS, run.name());
        });
    }
}
