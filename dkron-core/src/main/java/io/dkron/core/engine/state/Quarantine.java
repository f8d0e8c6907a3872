package io.dkron.core.engine.state;

import io.dkron.core.engine.WorkFault;
import io.dkron.core.engine.WorkOwner;
import io.dkron.core.execution.Execution;
import io.dkron.core.job.JobName;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The jobs, backfills and chain runs on which the engine has failed repeatedly (protocol P36). They enter at a takeover
 * only, so no timer or order exists for one that is frozen.
 */
public final class Quarantine {
    private final Map<JobName, Map<WorkOwner, WorkFault>> byJob = new LinkedHashMap<>();
    private final Deque<WorkFault> lifted = new ArrayDeque<>();

    private final Consumer<WorkOwner> onLifted;
    private Consumer<WorkFault> onSlotsFreed = fault -> {};

    /** @param faults of two for one owner, the later one counts */
    public Quarantine(List<WorkFault> faults, Consumer<WorkOwner> onLifted) {
        this.onLifted = onLifted;
        faults.forEach(fault -> byJob.computeIfAbsent(fault.owner().job(), job -> new LinkedHashMap<>())
                .put(fault.owner(), fault));
    }

    public List<WorkFault> all() {
        return byJob.values().stream().flatMap(own -> own.values().stream()).toList();
    }

    /** Those of the job itself, and of its backfills and chain runs. */
    public List<WorkFault> of(JobName job) {
        return List.copyOf(byJob.getOrDefault(job, Map.of()).values());
    }

    /** 0 unless it is quarantined. */
    public int failures(WorkOwner owner) {
        WorkFault fault = byJob.getOrDefault(owner.job(), Map.of()).get(owner);
        return fault == null ? 0 : fault.failures();
    }

    public boolean contains(WorkOwner owner) {
        return failures(owner) > 0;
    }

    public boolean contains(JobName job) {
        return contains(WorkOwner.of(job));
    }

    public boolean isFrozen(WorkOwner owner) {
        return failures(owner) >= WorkFault.FROZEN;
    }

    public boolean isFrozen(JobName job) {
        return isFrozen(WorkOwner.of(job));
    }

    /** Does work on the owner's runs, unless it is frozen. A failure is blamed on it. */
    public void guard(WorkOwner owner, Runnable work) {
        if (!isFrozen(owner)) {
            owner.run(work);
        }
    }

    public void guard(JobName job, Runnable work) {
        guard(WorkOwner.of(job), work);
    }

    /** As {@link #guard}, for verdicts and alerts, which a frozen job still gets. */
    public void guardRecords(JobName job, Runnable work) {
        WorkOwner owner = WorkOwner.of(job);
        if (failures(owner) < WorkFault.IGNORED) {
            owner.run(work);
        }
    }

    /** Lifts the owner's quarantine, if it has one. A frozen owner stays frozen until the next takeover recovers its runs. */
    public void lift(WorkOwner owner) {
        lift(owner, isFrozen(owner));
    }

    private void lift(WorkOwner owner, boolean untilTakeover) {
        byJob.computeIfPresent(owner.job(), (job, own) -> {
            WorkFault fault = untilTakeover ? own.get(owner) : own.remove(owner);
            Optional.ofNullable(fault).ifPresent(lifted::add);
            return own.isEmpty() ? null : own;
        });
        onLifted.accept(owner);
    }

    /** A deleted job has no runs left to recover. */
    void jobDeleted(JobName job) {
        lift(WorkOwner.of(job), false);
        liftAll(job);
    }

    /** Lifts that of the job, and those of its backfills and chain runs. */
    void liftAll(JobName job) {
        of(job).forEach(fault -> lift(fault.owner()));
    }

    /** Takes one that was lifted, and whose record is still to be deleted. */
    public Optional<WorkFault> pollLifted() {
        return Optional.ofNullable(lifted.poll());
    }

    public void onSlotsFreed(Consumer<WorkFault> listener) {
        onSlotsFreed = listener;
    }

    /** An execution of a frozen job has ended, although its result is not stored. */
    public void ended(Execution run) {
        if (holdsSlots(run)) {
            onSlotsFreed.accept(
                    byJob.get(run.job()).compute(WorkOwner.of(run.job()), (owner, fault) -> fault.withEnded(run)));
        }
    }

    /** See {@link WorkFault#holdsSlots}. */
    public boolean holdsSlots(Execution run) {
        return !isFrozen(run.job())
                || byJob.get(run.job()).get(WorkOwner.of(run.job())).holdsSlots(run);
    }
}
