package io.dkron.core.engine.leader;

import io.dkron.core.engine.RemainingWork;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.Takeover;
import io.dkron.core.engine.chain.ChainRunner;
import io.dkron.core.engine.commit.CommitQueue;
import io.dkron.core.engine.firing.ClockRules;
import io.dkron.core.engine.job.Removal;
import io.dkron.core.engine.job.Saving;
import io.dkron.core.engine.notice.Outbox;
import io.dkron.core.engine.run.Outputs;
import io.dkron.core.engine.run.Runs;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.RunGroup;
import io.dkron.core.engine.worker.WorkerCoordinator;
import io.dkron.core.execution.CompositeRun;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.Termination;
import io.dkron.core.job.JobState;
import io.dkron.core.queue.OrphanedRun;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The first decisions of a new leader: goes on with what an earlier one left unfinished (protocol P1, P11). */
final class Recovery {
    private final Takeover takeover;
    private final Supplier<String> uids;
    private final Jobs jobs;
    private final CommitQueue commits;
    private final Runs runs;
    private final WorkerCoordinator workers;
    private final ChainRunner chains;
    private final Saving saving;
    private final Removal removal;
    private final Outbox outbox;

    /** Recovery starts executions too, such as the followers of a step that it finishes. Those are under way already. */
    private final Set<RunKey> inherited;

    /** @param uids random texts, never the same twice */
    Recovery(
            Takeover takeover,
            Supplier<String> uids,
            Jobs jobs,
            CommitQueue commits,
            Runs runs,
            WorkerCoordinator workers,
            ChainRunner chains,
            Saving saving,
            Removal removal,
            Outbox outbox) {
        this.takeover = takeover;
        this.uids = uids;
        this.jobs = jobs;
        this.commits = commits;
        this.runs = runs;
        this.workers = workers;
        this.chains = chains;
        this.saving = saving;
        this.removal = removal;
        this.outbox = outbox;
        inherited = takeover.executions().stream().map(Execution::key).collect(Collectors.toSet());
    }

    void run(ClockRules clock) {
        Instant now = clock.now();
        takeover.executions().stream()
                .filter(e -> e.state() == ExecutionState.RUNNING || e.state() == ExecutionState.LOST)
                .filter(e -> !CompositeRun.is(e))
                .filter(jobs.quarantine()::holdsSlots)
                .forEach(runs::occupy);
        if (takeover.inParts()) {
            commits.prove(); // commits even if nothing is left to do, which deletes the record of the remaining work
            finish(takeover.remaining(), now);
            commits.endStep();
        }
        for (OrphanedRun run : takeover.records(StoredKinds.ORPHANED_RUNS).values()) {
            if (runs.orphans()
                    .find(run.job().name(), run.execution().id())
                    .isEmpty()) { // its job's deletion did not complete
                commits.delete(StoredKinds.ORPHANED_RUNS, run.name());
                commits.endStep();
            }
        }
        new TreeMap<>(takeover.records(StoredKinds.SUPERSEDED_RUNS)).values().forEach(runs.superseded()::track);
        ClockStepHandler steps = new ClockStepHandler(clock, jobs, commits);
        for (JobEntry entry : jobs.all().stream()
                .sorted(java.util.Comparator.comparing(JobEntry::name))
                .toList()) {
            jobs.quarantine().guard(entry.name(), () -> {
                if (entry.state().anchor().equals(Instant.EPOCH)) { // only Dkron 1.x writes jobs without an anchor
                    convert(entry, now);
                }
                steps.adjust(entry);
                resume(entry, now);
            });
            commits.endStep();
        }
        steps.finish();
        workers.recover(takeover);
        removal.resume();
        outbox.resume(takeover.notices(), now);
    }

    /** Finishes a step that an earlier leader decided, before anything else (protocol P5). */
    private void finish(List<RemainingWork> remaining, Instant now) {
        for (int i = 0; i < remaining.size(); i++) {
            RemainingWork work = remaining.get(i);
            commits.within(remaining.subList(i + 1, remaining.size()), () -> {
                commits.part(() -> work);
                jobs.find(work.job())
                        .filter(e -> e.state().uid().equals(work.uid()))
                        .ifPresent(e -> finish(e, work, now));
            });
        }
    }

    private void finish(JobEntry entry, RemainingWork work, Instant now) {
        switch (work) {
            case RemainingWork.Start start ->
                jobs.quarantine().guardRecords(entry.name(), () -> runs.groups().complete(entry, start, now));
            case RemainingWork.Follow follow -> chains.follow(follow, now);
            case RemainingWork.Remove remove -> {
                if (remove.dependents() || jobs.childrenOf(entry.name()).isEmpty()) {
                    removal.removeAll(removal.family(entry), Optional.empty(), now, () -> {});
                }
            }
        }
    }

    private void resume(JobEntry entry, Instant now) {
        for (RunGroup group : List.copyOf(entry.groups().values())) {
            if (group.settled()) {
                runs.results().settle(entry, group, now);
            }
        }
        for (Execution execution : entry.unsettled()) {
            if (!inherited.contains(execution.key())
                    || CompositeRun.is(execution)
                    || workers.recover(entry, execution, now)) {
                continue;
            }
            if (execution.state() == ExecutionState.WAITING
                    && entry.definition().disabled()
                    && !execution.key().isDelivery()) {
                saving.drop(entry, execution, now);
                commits.endStep();
            } else if (execution.state() == ExecutionState.WAITING) {
                runs.resume(entry, execution);
            } else {
                runs.reconciliation().recover(entry, execution, now);
                runs.lostNodes().recover(execution, now);
            }
        }
        // The next firing was too far in the future when it was stored, or a change of a calendar was cut short.
        if (entry.state().next().isEmpty()
                || !entry.definition().days().calendars().isEmpty()) {
            jobs.retime(entry, now);
        }
    }

    /** Converts a job that Dkron 1.x wrote. No agent can be asked for the runs that Dkron 1.x started. */
    private void convert(JobEntry entry, Instant now) {
        for (Execution execution : entry.unfinished()) {
            if (!execution.key().jobUid().equals(entry.state().uid())) {
                runs.results()
                        .finish(
                                entry,
                                execution
                                        .ended(
                                                ExecutionState.FAILED,
                                                execution.startedAt(),
                                                now,
                                                Outputs.reason("outcome unknown: started by Dkron 1.x"))
                                        .because(Termination.Reason.OUTCOME_UNKNOWN),
                                false,
                                now);
                commits.endStep(); // the job itself changes only after the last of them is stored
            }
        }
        JobState.Builder state = entry.state()
                .with()
                .revision(Math.max(1, entry.state().revision()))
                .anchor(now.truncatedTo(ChronoUnit.SECONDS))
                .live(entry.live());
        if (TakeoverReader.isFromDkron1(entry.job())) {
            state.uid(uids.get());
        }
        entry.set(state);
        Instant after = entry.state().lastDue().filter(d -> d.isAfter(now)).orElse(now);
        jobs.change(
                entry,
                entry.job()
                        .with(entry.state().with().next(entry.nextAfter(after)).build()));
    }
}
