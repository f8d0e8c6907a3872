package io.dkron.core.engine.run;

import io.dkron.core.cluster.Member;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.dispatch.Cancellations;
import io.dkron.core.engine.dispatch.Delivery;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.Timers;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.RunReport;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import io.dkron.core.queue.SupersededRun;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.ToIntFunction;

/** Stops the attempts that turn up after they were given up, and shows their results without counting them (protocol P45). */
public final class SupersededRunTracker {
    /** As long as the cluster remembers a failed node. */
    private static final Duration KEEP = Duration.ofHours(24);

    /** Longer than a node waits for the end of a pod with the usual grace period. */
    private static final Duration OWNER_TIMEOUT = Duration.ofMinutes(3);

    private record Ref(JobName job, ExecutionId id) {}

    /**
     * The node that stops the Job of an attempt in Kubernetes. It is not stored: no result counts, so several owners do no harm.
     *
     * @param until when the next node that finds the Job replaces it
     */
    private record Owner(Execution transferred, Instant until) {}

    private final Jobs jobs;
    private final Timers timers;
    private final Writes writes;
    private final Cancellations cancellations;
    private final Delivery delivery;
    private final Retention retention;
    private final BiConsumer<Execution, Instant> seek;
    private final Map<Ref, SupersededRun> runs = new HashMap<>();
    private final Map<Ref, Owner> owners = new HashMap<>();

    /** @param seek has other nodes look for work that can go on without its node */
    SupersededRunTracker(
            Jobs jobs,
            Timers timers,
            Writes writes,
            Cancellations cancellations,
            Delivery delivery,
            Retention retention,
            BiConsumer<Execution, Instant> seek) {
        this.jobs = jobs;
        this.timers = timers;
        this.writes = writes;
        this.cancellations = cancellations;
        this.delivery = delivery;
        this.retention = retention;
        this.seek = seek;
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
        Instant givenUp = execution.finishedAt().orElse(execution.startedAt());
        if (!WorkerClaim.isForWorker(execution)) {
            cancellations.cancel(execution);
            timers.at(givenUp, now -> seek.accept(execution, now));
        }
        timers.at(givenUp.plus(KEEP), now -> remove(ref));
    }

    /** The node has found the attempt's Job. Nodes report it until it is gone, and each time order and cancellation are repeated. */
    void stopThrough(JobName job, ExecutionId id, Member finder, Instant now) {
        Ref ref = new Ref(job, id);
        Execution run = find(job, id).orElseThrow();
        Owner owner = owners.getOrDefault(ref, new Owner(run, now));
        if (!now.isBefore(owner.until())) {
            RunKey key = owner.transferred().key().transferredTo(finder.name());
            forgetOwner(ref);
            owner = new Owner(run.with().key(key).journal(finder.journalId()).build(), now.plus(OWNER_TIMEOUT));
            owners.put(ref, owner);
            writes.warn("stopping the Job of a superseded attempt job=" + job + " execution=" + id + " node="
                    + finder.name());
        }
        if (owner.transferred().node().equals(finder.name())) {
            delivery.sendOnce(jobs.find(job).orElseThrow(), owner.transferred(), now);
            cancellations.cancel(owner.transferred());
        }
    }

    private void forgetOwner(Ref ref) {
        Optional.ofNullable(owners.remove(ref))
                .ifPresent(owner -> cancellations.forget(owner.transferred().key()));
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
        if (report.details().isReleased()) { // the Job may still run, so the next node that finds it takes over
            owners.computeIfPresent(
                    new Ref(report.job(), report.id()),
                    (ref, owner) -> owner.transferred().key().equals(report.key())
                            ? new Owner(owner.transferred(), Instant.MIN)
                            : owner);
            return;
        }
        find(report.job(), report.id())
                .filter(run -> run.key().original().equals(report.key().original()))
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
        forgetOwner(ref);
        Optional.ofNullable(runs.remove(ref)).ifPresent(run -> {
            cancellations.forget(run.execution().key());
            writes.delete(StoredKinds.SUPERSEDED_RUNS, run.name());
        });
    }
}
