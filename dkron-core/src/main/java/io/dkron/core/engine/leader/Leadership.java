package io.dkron.core.engine.leader;

import io.dkron.core.cluster.Fence;
import io.dkron.core.cluster.Progress;
import io.dkron.core.engine.Effect;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.Takeover;
import io.dkron.core.engine.WorkOwner;
import io.dkron.core.engine.firing.ClockRules;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.engine.state.LeaderTask;
import io.dkron.core.engine.state.Members;
import io.dkron.core.engine.state.Quarantine;
import io.dkron.core.execution.Execution;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Timetable;
import io.dkron.core.queue.WaitReason;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * One leadership, from an election to its end: takes events to the {@link LeaderParts parts} that decide. Each
 * election makes a new one; nothing of an old one is used again.
 */
final class Leadership {
    private final LeaderContext context;
    private final Supplier<String> uids;
    private final Members members;
    private final LeaderParts parts;

    /** What the passing of time changes. It comes before each event, which belongs to the new hour, day or state. */
    private final List<LeaderTask> beforeEvent;

    /** All tasks by precedence: one advances only while those before it have nothing to do. */
    private final List<LeaderTask> tasks;

    private boolean outranked; // an agent has seen a higher term, so another node may lead

    /** For the arguments, see {@link LeaderParts}. */
    Leadership(
            LeaderContext context,
            Takeover takeover,
            Quarantine quarantine,
            Members members,
            Timetable.Factory timetables,
            Supplier<String> uids,
            LongSupplier tickets) {
        this.context = context;
        this.uids = uids;
        this.members = members;
        parts = new LeaderParts(context, takeover, quarantine, members, timetables, uids, tickets);
        beforeEvent = List.of(parts.outcomes, parts.applications, parts.days, parts.hours, parts.maintenance);
        tasks = Stream.concat(
                        beforeEvent.stream(),
                        Stream.of(
                                parts.chainTimeouts,
                                parts.runs.waves(), // may stop a wave, of which nothing more must start
                                parts.runs.deferredStarts(),
                                parts.timers,
                                parts.duplicates, // these two before any run can start or leave the queue
                                parts.chains.duplicateRemover(),
                                parts.queue, // what waits comes before what falls due
                                parts.firing,
                                parts.chains.joinHolds(),
                                parts.chains,
                                parts.heads,
                                parts.backfills, // after all fresh runs
                                parts.workers.refills(),
                                parts.tasks,
                                parts.periods,
                                parts.workers,
                                parts.retention,
                                parts.quarantines,
                                parts.alerts,
                                parts.stalls, // leaves out what those alerts report
                                parts.outcomeMaintenance,
                                new RequestExpirer(parts.commits, parts.memory)))
                .toList();
    }

    /** Goes on with what an earlier leader left unfinished. */
    void recover(Takeover takeover, ClockRules clock) {
        new Recovery(
                        takeover,
                        uids,
                        parts.jobs,
                        parts.commits,
                        parts.runs,
                        parts.workers,
                        parts.chains,
                        parts.saving,
                        parts.removal,
                        parts.outbox)
                .run(clock);
        parts.chainTimeouts.recover();
        parts.quarantines.recover(takeover.records(StoredKinds.QUARANTINE).values(), clock.now());
        parts.queue.recover(
                takeover.records(StoredKinds.QUEUED_RUNS).values(),
                run -> context.mayHaveLost(run.queuedAt()),
                clock::adjust,
                clock.now());
        parts.maintenance.recover(clock.now());
        parts.backfills.recover(backfill -> context.mayHaveLost(backfill.createdAt()), clock.now());
        parts.tasks.recover(context.acceptedRollback(), clock.now());
        parts.admission.resume(takeover.records(StoredKinds.PENDING_RUNS), clock.now());
        parts.stalls.recover();
        parts.commits.endStep();
    }

    /** Takes the event to the part that it concerns. What it changes is collected until {@link #flush}. */
    void handle(Event event) {
        advance(beforeEvent, event.now());
        if (!(event instanceof Event.Tick)) {
            parts.stalls.engineChanged();
        }
        switch (event) {
            case Event.Reported reported ->
                reported.reports().forEach(r -> {
                    parts.runs.reports().reported(reported.node(), r, event.now());
                    parts.commits.endStep();
                });
            case Event.Dispatched dispatched -> parts.runs.delivery().dispatched(dispatched);
            case Event.AgentListed listed -> {
                parts.runs.lostNodes().responded(listed.node());
                parts.runs.reconciliation().listed(listed);
                parts.runs.orphans().listed(listed);
            }
            case Event.AgentUnreachable away -> {
                parts.runs.lostNodes().unreachable(away.node(), event.now());
                parts.runs.orphans().doubt(away.node());
            }
            case Event.RunsLocated located -> parts.runs.transfers().located(located);
            case Event.Processed processed -> parts.runs.reports().processed(processed);
            case Event.Notified notified -> parts.outbox.notified(notified);
            case Event.ExecutionRead read -> parts.outbox.executionRead(read);
            case Event.RecordsRead read -> parts.tasks.recordsRead(read);
            case Event.ExecutionsListed listed -> WorkOwner.of(listed.job()).run(() -> parts.retention.listed(listed));
            case Event.ListFailed failed -> parts.retention.failed(failed);
            case Event.MemberRemoved removed -> {
                parts.runs.lostNodes().removed(removed.node(), event.now());
                parts.runs.orphans().nodeRemoved(removed.node(), event.now());
            }
            case Event.AgentAhead ahead -> agentAhead(ahead);
            case Event.PreviousDayDone done -> parts.admission.previousDayDone(done.queueId());
            case Event.PreviousDaysStuck stuck -> parts.stalls.previousDaysStuck(stuck.causes());
            case Event.Forget forget -> forget(forget.keys());
            case Event.MaintainOutcomes maintain -> parts.outcomeMaintenance.add(maintain);
            case Event.Beat _ -> parts.commits.beat();
            // LeaderEngine has acted on these already. Here they only let time pass.
            case Event.Elected _, Event.Members _, Event.Tick _ -> {}
            case Event.Deposed _,
                    Event.RolledBack _,
                    Event.Committed _,
                    Event.CommitLost _,
                    Event.Started _,
                    Event.Command _ -> throw new IllegalArgumentException("no handler for " + event.getClass());
        }
        parts.commits.endStep();
    }

    /** Spares the records of a chain run that was resumed after they were found to be too old. */
    private void forget(List<String> keys) {
        if (keys.stream()
                .flatMap(key -> StoredKinds.CHAIN_RUNS.nameOf(context.layout().keys(), key).stream())
                .noneMatch(parts.chains::isOpen)) {
            keys.forEach(key -> {
                parts.commits.delete(key);
                parts.commits.endStep();
            });
        }
    }

    /** These members came, went, or have another journal. */
    void membersChanged(Set<String> nodes, Instant now) {
        parts.runs.membersChanged(nodes, now);
        parts.admission.membersChanged();
        parts.stalls.engineChanged();
        parts.commits.endStep();
    }

    /** Handles a request; its answer is among the effects of a later {@link #flush} or {@link #committed}. */
    void ask(Event.Command asked, Instant now) {
        advance(beforeEvent, now);
        parts.stalls.engineChanged();
        if (parts.senders.isRevoked(asked.request(), now)) {
            parts.commits.afterCommit(new Effect.Answer(asked.request().id(), new Outcome.AccessRevoked()));
        } else if (asked instanceof Event.Work work) {
            parts.workers.handle(work, now);
        } else {
            parts.requests.handle(asked, now);
        }
        parts.commits.endStep();
    }

    /**
     * An agent saw a higher term than this one. Whoever raised it did so in the store before any agent heard of it. So
     * if a commit of this leader is accepted after that, the store has lost the higher term.
     */
    private void agentAhead(Event.AgentAhead event) {
        Fence seen = event.seen();
        boolean higher = seen.clusterId().equals(context.fence().clusterId())
                && seen.term() > context.fence().term();
        if (higher && !outranked) {
            outranked = true;
            parts.commits.prove();
            parts.commits.afterCommit(new Effect.Reload(
                    "node " + event.node() + " has seen term " + seen.term() + ", which the store does not know",
                    Progress.of(seen),
                    false));
        }
    }

    /** The batch is stored: what it held. */
    List<Effect> committed(Event.Committed event) {
        return parts.commits.committed(event.sequence(), event.version(), parts.saving.paused(), event.now());
    }

    /** Does what is due by now, whatever the event was. */
    void elapse(Instant now) {
        advance(tasks, now);
    }

    private void advance(List<LeaderTask> ordered, Instant now) {
        int next = 0;
        while (next < ordered.size()) {
            LeaderTask task = ordered.get(next++);
            if (!isPaused(task) && task.advance(now)) {
                parts.commits.endStep();
                next = 0;
                if (!task.equals(parts.stalls)) {
                    parts.stalls.engineChanged();
                }
            }
        }
    }

    /** While the store is behind, its answer wakes the engine. */
    private boolean isPaused(LeaderTask task) {
        return task.admitsRuns() && (outranked || parts.commits.full());
    }

    /** What may be performed now, with the next batch if none is in flight. */
    List<Effect> flush(long sequence, Instant now) {
        if (parts.commits.hasQueued()) {
            parts.hours.write();
        }
        return parts.commits.flush(sequence, now);
    }

    /** When the next action is due. */
    Optional<Instant> wakeAt() {
        Optional<Instant> first = Optional.empty();
        for (LeaderTask task : tasks) {
            first = isPaused(task) ? first : earliest(first, task.nextDue());
        }
        return first;
    }

    private static Optional<Instant> earliest(Optional<Instant> a, Optional<Instant> b) {
        return a.isEmpty() || b.isPresent() && b.get().isBefore(a.get()) ? b : a;
    }

    /** The newest commit that this leader knows. */
    Progress progress() {
        return parts.commits.progress();
    }

    Optional<String> versionOf(JobName job) {
        return parts.jobs.find(job).map(entry -> entry.job().version());
    }

    int load(String node) {
        return parts.runs.placement().load(node);
    }

    Map<String, Set<WaitReason>> waitReasons() {
        return parts.queue.waitReasons();
    }

    /** How many notifications wait. */
    int outboxSize() {
        return parts.outbox.size();
    }

    /** All jobs, and the executions that have not ended. */
    Effect publishAll() {
        List<Job> all = parts.jobs.all().stream()
                .map(JobEntry::job)
                .sorted(Comparator.comparing(Job::name))
                .toList();
        List<Execution> unfinished = parts.jobs.all().stream()
                .flatMap(e -> e.unfinished().stream())
                .sorted(Comparator.comparing(Execution::job).thenComparing(Execution::id))
                .toList();
        return publish(true, all, unfinished);
    }

    /** The real start of an execution, for display only. It comes again with the result, and is stored then. */
    Optional<Effect> started(Event.Started event) {
        return parts.jobs
                .find(event.job())
                .flatMap(e -> e.find(event.id()))
                .filter(e -> e.key().equals(event.key()) && !e.state().ended())
                .map(e -> publish(
                        false, List.of(), List.of(e.with().startedAt(event.at()).build())));
    }

    private Effect publish(boolean complete, List<Job> all, List<Execution> executions) {
        long position = parts.commits.nextPosition();
        return new Effect.Publish(
                context.fence().term(), position, complete, all, List.of(), executions, parts.saving.paused());
    }
}
