package io.dkron.core.engine.job;

import io.dkron.core.access.Origin;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.RemainingWork;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.admission.PendingRuns;
import io.dkron.core.engine.admission.RunAdmission;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.notice.Outbox;
import io.dkron.core.engine.run.Retention;
import io.dkron.core.engine.run.RunListener;
import io.dkron.core.engine.run.RunOutcome;
import io.dkron.core.engine.run.Runs;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.ManagedRecords;
import io.dkron.core.engine.state.SizeLimits;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.ExecutionSummary;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.core.kind.RecordChange;
import io.dkron.core.maintenance.Suspension;
import io.dkron.core.store.Keys;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Deletes jobs with their executions. If the executions are too many for one commit, or not known yet, a purge record
 * stays in the store until they are gone. A new leader goes on with it.
 */
public final class Removal implements RunListener {
    private final Keys keys;
    private final Jobs jobs;
    private final ManagedRecords records;
    private final Writes writes;
    private final SizeLimits sizes;
    private final Runs runs;
    private final PendingRuns pending;
    private final RunAdmission admission;
    private final Outbox outbox;
    private final Retention retention;
    private final ChangeLog changes;
    private final Map<JobName, Long> purges;
    private final Map<JobName, List<Runnable>> whenGone = new HashMap<>();
    private final Map<JobName, Object> listings = new HashMap<>();

    /** @param purges deleted jobs whose executions are still to be removed, up to this number */
    public Removal(
            Keys keys,
            Jobs jobs,
            ManagedRecords records,
            Writes writes,
            SizeLimits sizes,
            Runs runs,
            PendingRuns pending,
            RunAdmission admission,
            Outbox outbox,
            Retention retention,
            ChangeLog changes,
            Map<JobName, Long> purges) {
        this.keys = keys;
        this.jobs = jobs;
        this.records = records;
        this.writes = writes;
        this.sizes = sizes;
        this.runs = runs;
        this.pending = pending;
        this.admission = admission;
        this.outbox = outbox;
        this.retention = retention;
        this.changes = changes;
        this.purges = new TreeMap<>(purges);
    }

    /**
     * The greatest number of executions that still have to be deleted, of a deleted job with this name; 0 if there is
     * none.
     */
    long lastNumber(JobName job) {
        return Math.max(purges.getOrDefault(job, 0L), outbox.lastNumber(job));
    }

    /** Removes an ephemeral job after its success, unless other jobs follow it, or it has accepted work that is not done. */
    @Override
    public void ended(RunOutcome outcome, Instant now) {
        if (outcome instanceof RunOutcome.Succeeded run
                && run.entry().definition().ephemeral()
                && run.group().runClass().advancesJob()
                && !new SuspensionGuard(jobs).keepsEphemeral(run.entry())
                && jobs.childrenOf(run.entry().name()).isEmpty()
                && !hasAcceptedWork(run.entry())) {
            removeAll(List.of(run.entry()), Optional.empty(), now, () -> {});
        }
    }

    /** A caller or a sender was told that these runs are queued or have started, and they may still need an attempt. */
    private boolean hasAcceptedWork(JobEntry entry) {
        return admission.queued(entry.name()).stream()
                        .anyMatch(queued -> queued.isRequested() || queued.trigger() == Trigger.HOOK)
                || entry.unsettled().stream()
                        .map(run -> run.key().original())
                        .anyMatch(key -> key.isRequested() || key.isDelivery());
    }

    /** Goes on with the purges that an earlier leader began. */
    public void resume() {
        List.copyOf(purges.keySet()).forEach(this::list);
    }

    /**
     * Removes a family of jobs, each in a part of its own. The job itself goes last: after a crash in between, its
     * dependents are still found.
     *
     * @param asked empty if the leader removes them by itself
     * @param gone called when the executions of all are removed too
     */
    public void removeAll(List<JobEntry> family, Optional<Event.Command> asked, Instant now, Runnable gone) {
        ChangeLog.Recorder recorder = asked.map(changes::of).orElse(ChangeLog.Recorder.NONE);
        Origin origin = asked.flatMap(command -> command.request().origin()).orElse(Origin.LEADER);
        JobEntry root = family.get(family.size() - 1);
        RemainingWork rest = new RemainingWork.Remove(root.name(), root.state().uid(), family.size() > 1);
        int[] left = {family.size()};
        for (JobEntry entry : family) {
            writes.part(() -> rest);
            abandonRuns(entry, rest, now);
            endSuspensions(entry, rest, origin, now);
            recorder.changes(Optional.of(entry.job()), Optional.empty());
            remove(entry, () -> {
                if (--left[0] == 0) {
                    gone.run();
                }
            });
        }
    }

    private void abandonRuns(JobEntry entry, RemainingWork rest, Instant now) {
        for (Execution execution : entry.unsettled()) {
            if (runs.abandon(entry, execution, now)) {
                writes.guard(entry.name());
                writes.part(() -> rest);
            } else if (execution.state() == ExecutionState.WAITING) {
                writes.info("retry dropped, the job was deleted job=" + entry.name() + " execution=" + execution.id());
            }
        }
    }

    /** A suspension of this one job must not stop the next job of that name, which may be another team's. */
    private void endSuspensions(JobEntry entry, RemainingWork rest, Origin origin, Instant now) {
        String why = "its job was deleted";
        for (Suspension each : List.copyOf(records.all(StoredKinds.SUSPENSIONS).values())) {
            if (each.jobs().equals(entry.name().value())) {
                records.apply(RecordChange.of(StoredKinds.SUSPENSIONS, each.id(), Optional.empty()));
                changes.suspensionEnded(each, why, origin, now);
                writes.guard(entry.name());
                writes.info("suspension ended with its job id=" + each.id() + " job=" + entry.name());
                writes.part(() -> rest);
            }
        }
        Suspension.afterFailures(entry.job()).ifPresent(own -> changes.suspensionEnded(own, why, origin, now));
    }

    /** The job and its dependents of any depth, each after all of its own dependents. */
    public List<JobEntry> family(JobEntry root) {
        return Lineage.reachable(List.of(root.name()), jobs::childrenOf).stream()
                .flatMap(name -> jobs.find(name).stream())
                .toList();
    }

    /** Removes the job in the present step; {@code gone} is called when its executions are removed too. */
    void remove(JobEntry entry, Runnable gone) {

        pending.remove(entry.name());
        runs.lifecycle().jobDeleted(entry);
        jobs.remove(entry);
        writes.delete(entry.name());
        if (entry.kept().known() && entry.stored().size() <= sizes.deletes() && !purges.containsKey(entry.name())) {
            entry.stored().forEach(id -> outbox.delete(entry.name(), id));
            gone.run();
        } else {
            long last = entry.state().lastNumber();
            purges.put(entry.name(), last);
            writes.put(keys.purge(entry.name()), Long.toString(last).getBytes(StandardCharsets.UTF_8));
            whenGone.computeIfAbsent(entry.name(), n -> new ArrayList<>()).add(gone);
            list(entry.name());
        }
        retention.gone(entry.name());
    }

    private void list(JobName job) {
        Object asked = new Object();
        listings.put(job, asked);
        retention.list(job, stored -> {
            if (listings.remove(job, asked)) { // otherwise a job of this name was deleted again, and is listed again
                purge(job, stored.stream().map(ExecutionSummary::id).toList());
            }
        });
    }

    /** Removes these executions of a deleted job. A new job of the same name has greater numbers. */
    private void purge(JobName job, List<ExecutionId> ids) {
        long last = purges.remove(job);
        int written = 0;
        for (ExecutionId id : ids) {
            if (id.number() <= last) {
                outbox.delete(job, id);
                written++;
            }
            if (written == sizes.deletes()) {
                writes.endStep();
                written = 0;
            }
        }
        writes.delete(keys.purge(job));
        List<Runnable> waiting = whenGone.remove(job);
        if (waiting != null) {
            waiting.forEach(Runnable::run);
        }
    }
}
