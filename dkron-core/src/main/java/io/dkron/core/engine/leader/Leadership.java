package io.dkron.core.engine.leader;

import io.dkron.core.access.Caller;
import io.dkron.core.cluster.Fence;
import io.dkron.core.cluster.Progress;
import io.dkron.core.engine.Effect;
import io.dkron.core.engine.EngineSettings;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.RemainingWork;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.Takeover;
import io.dkron.core.engine.Timetable;
import io.dkron.core.engine.admission.PendingRuns;
import io.dkron.core.engine.admission.QueueDispatcher;
import io.dkron.core.engine.admission.RunAdmission;
import io.dkron.core.engine.backfill.BackfillRegistry;
import io.dkron.core.engine.backfill.BackfillRunner;
import io.dkron.core.engine.chain.ChainRunner;
import io.dkron.core.engine.commit.CommitQueue;
import io.dkron.core.engine.commit.RequestMemory;
import io.dkron.core.engine.firing.ClockRules;
import io.dkron.core.engine.firing.Firing;
import io.dkron.core.engine.job.ChangeLog;
import io.dkron.core.engine.job.DayClosing;
import io.dkron.core.engine.job.HourCloser;
import io.dkron.core.engine.job.MaintenanceHandler;
import io.dkron.core.engine.job.Removal;
import io.dkron.core.engine.job.Restoring;
import io.dkron.core.engine.job.Saving;
import io.dkron.core.engine.notice.Alerts;
import io.dkron.core.engine.notice.MissedRunReporter;
import io.dkron.core.engine.notice.NotificationPolicy;
import io.dkron.core.engine.notice.Outbox;
import io.dkron.core.engine.request.AccessRequests;
import io.dkron.core.engine.request.BackfillRequests;
import io.dkron.core.engine.request.CalendarHooks;
import io.dkron.core.engine.request.ChainRunRequests;
import io.dkron.core.engine.request.ChangeTargets;
import io.dkron.core.engine.request.CordonHooks;
import io.dkron.core.engine.request.HookRequests;
import io.dkron.core.engine.request.JobRequests;
import io.dkron.core.engine.request.Permissions;
import io.dkron.core.engine.request.PoolHooks;
import io.dkron.core.engine.request.QueueRequests;
import io.dkron.core.engine.request.RecordRequests;
import io.dkron.core.engine.request.Replies;
import io.dkron.core.engine.request.Requests;
import io.dkron.core.engine.request.RunRequests;
import io.dkron.core.engine.request.SecretHooks;
import io.dkron.core.engine.request.SuspensionRequests;
import io.dkron.core.engine.run.ExecutionCanceller;
import io.dkron.core.engine.run.GroupListener;
import io.dkron.core.engine.run.Retention;
import io.dkron.core.engine.run.Runs;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.KeptIds;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.engine.state.ManagedRecords;
import io.dkron.core.engine.state.Members;
import io.dkron.core.engine.state.RunGroup;
import io.dkron.core.engine.state.SizeLimits;
import io.dkron.core.engine.state.Timers;
import io.dkron.core.engine.worker.Applications;
import io.dkron.core.engine.worker.JobDeclarer;
import io.dkron.core.engine.worker.Workers;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.RunInput;
import io.dkron.core.feature.Feature;
import io.dkron.core.feature.FeatureSet;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobStatus;
import io.dkron.core.queue.QueuedRun;
import io.dkron.core.store.Layout;
import io.dkron.core.store.Stored;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * One leadership, from an election to its end: constructs the parts that decide, and takes events to them. Each
 * election makes a new one; nothing of an old one is used again.
 */
final class Leadership {
    /** {@link LeaderEngine} has acted on these already. Here they only let time pass. */
    private static final Set<Class<? extends Event>> HANDLED_BY_ENGINE =
            Set.of(Event.Elected.class, Event.Members.class, Event.Tick.class);

    private static final FeatureSet QUEUES = FeatureSet.of(Set.of(Feature.QUEUES));

    private final LeaderContext context;
    private final Supplier<String> uids;
    private final CommitQueue commits;
    private final RequestMemory memory = new RequestMemory();
    private final Timers timers = new Timers();
    private final Jobs jobs;
    private final Outbox outbox;
    private final Retention retention;
    private final Runs runs;
    private final Applications applications;
    private final Workers workers;
    private final ChainRunner chains;
    private final BackfillRunner backfills;
    private final Firing firing;
    private final QueueDispatcher queue;
    private final RunAdmission admission;
    private final Removal removal;
    private final Saving saving;
    private final MaintenanceHandler maintenance;
    private final Requests requests;
    private final Alerts alerts;
    private final DayClosing days;
    private final HourCloser hours;

    /**
     * @param uids random texts, never the same twice
     * @param tickets numbers for questions to the store, never the same twice
     */
    Leadership(
            LeaderContext context,
            Takeover takeover,
            Members members,
            Timetable.Factory timetables,
            Supplier<String> uids,
            LongSupplier tickets) {
        EngineSettings settings = context.settings();
        Layout layout = context.layout();
        SizeLimits sizes = new SizeLimits(takeover.limits());
        this.context = context;
        this.uids = uids;
        commits = new CommitQueue(layout, settings, memory, takeover);
        ManagedRecords records = new ManagedRecords(takeover, commits);
        jobs = new Jobs(
                timetables,
                records.all(StoredKinds.CALENDARS),
                records.all(StoredKinds.SUSPENSIONS),
                settings.jobsHeap(),
                commits);
        outbox = new Outbox(context, tickets, jobs, timers, commits, this::prune);
        retention = new Retention(settings.executionsKept(), tickets, jobs, timers, commits, outbox);
        NotificationPolicy notifications = new NotificationPolicy(settings.notices(), commits, outbox);
        applications = new Applications(context, jobs);
        runs = new Runs(
                context,
                jobs,
                members,
                records.all(StoredKinds.CORDONS),
                timers,
                commits,
                sizes,
                retention,
                notifications,
                applications,
                new GroupEvents());
        PendingRuns pending = new PendingRuns(commits);
        MissedRunReporter misses = new MissedRunReporter(commits, notifications, outbox);
        queue = new QueueDispatcher(
                context, jobs, commits, runs, records.all(StoredKinds.POOLS), misses, () -> commits.found(QUEUES));
        commits.onJobWrite(queue::jobChanged);
        admission = new RunAdmission(context, jobs, commits, runs.placement(), pending, queue);
        chains = new ChainRunner(takeover, jobs, commits, sizes, admission);
        admission.listen(chains);
        BackfillRegistry registry = new BackfillRegistry(
                commits, takeover.records(StoredKinds.BACKFILLS), takeover.records(StoredKinds.BACKFILL_PLANS));
        backfills = new BackfillRunner(registry, jobs, commits, admission, runs.placement());
        admission.listen(backfills);
        chains.onEnd(backfills::chainEnded);
        firing = new Firing(context, jobs, commits, admission, pending, misses);
        removal = new Removal(
                layout.keys(),
                jobs,
                commits,
                sizes,
                runs.delivery(),
                pending,
                chains,
                outbox,
                retention,
                takeover.purges());
        saving = new Saving(
                layout.jobs(),
                uids,
                jobs,
                commits,
                sizes,
                firing,
                runs.lostNodes(),
                runs.results(),
                removal,
                takeover.paused());
        maintenance = new MaintenanceHandler(records, jobs, commits, admission, firing);
        ChangeLog changes = new ChangeLog(layout.keys(), commits, sizes);
        RecordRequests recordRequests = new RecordRequests(
                records,
                jobs,
                sizes,
                changes,
                List.of(
                        new SecretHooks(members),
                        new PoolHooks(jobs, queue),
                        new CordonHooks(maintenance),
                        new CalendarHooks(commits, jobs, firing)));
        requests = requests(sizes, records, recordRequests, registry, changes, takeover);
        JobDeclarer declarer =
                new JobDeclarer(jobs, saving, commits, job -> recordRequests.problems(job, Caller.NOBODY));
        workers = new Workers(
                context, applications, jobs, timers, commits, runs, changes, declarer, admission::membersChanged);
        load(takeover);
        alerts = new Alerts(context, jobs, commits, notifications);
        days = new DayClosing(layout.keys(), jobs, commits, takeover.days(), context.electedAt());
        hours = new HourCloser(
                layout.keys(), jobs, commits, takeover.single(StoredKinds.CLOSED_HOURS), context.electedAt());
    }

    private Requests requests(
            SizeLimits sizes,
            ManagedRecords records,
            RecordRequests recordRequests,
            BackfillRegistry registry,
            ChangeLog changes,
            Takeover takeover) {
        Layout layout = context.layout();
        ChangeTargets targets = new ChangeTargets(jobs, removal);
        Replies replies = new Replies(commits, targets);
        return new Requests(
                memory,
                context.settings().jobsHeap(),
                jobs,
                replies,
                targets,
                new Permissions(jobs, removal),
                new AccessRequests(
                        layout.keys(),
                        commits,
                        changes,
                        takeover.records(StoredKinds.ACCOUNTS).values()),
                recordRequests,
                new SuspensionRequests(records, jobs, maintenance, replies, changes),
                new JobRequests(
                        layout.keys().paused(),
                        replies,
                        jobs,
                        commits,
                        sizes,
                        admission,
                        saving,
                        new Restoring(layout.jobs(), jobs, commits, sizes, saving),
                        removal,
                        changes),
                new ChainRunRequests(replies, chains.resumer(), changes),
                new RunRequests(
                        replies,
                        jobs,
                        commits,
                        sizes,
                        admission,
                        new ExecutionCanceller(commits, runs.results(), runs.cancellations()),
                        retention,
                        outbox,
                        changes),
                new QueueRequests(jobs, admission, replies, changes),
                new HookRequests(replies, jobs, commits, admission, changes, takeover.records(StoredKinds.HOOK_LOGS)),
                new BackfillRequests(jobs, runs.placement(), sizes, registry, backfills, changes));
    }

    private void load(Takeover takeover) {
        takeover.requests().forEach(memory::bucket);
        for (Stored<Job> stored : takeover.jobs()) {
            commits.known(stored.value().name(), stored.version());
            jobs.add(stored.value(), KeptIds.unknown());
        }
        takeover.broken().forEach(commits::known); // a job saved under this name replaces the record
        for (Execution execution : takeover.executions()) {
            jobs.find(execution.job()).ifPresent(entry -> entry.add(execution));
        }
        queue.load(takeover.records(StoredKinds.QUEUED_RUNS).values(), context.electedAt());
    }

    private void prune(JobEntry entry) {
        retention.prune(entry);
    }

    /** Breaks a cycle: the parts that start and end groups are constructed before those that learn of it. */
    private final class GroupEvents implements GroupListener {
        @Override
        public RunInput starting(JobEntry entry, RemainingWork.Start group) {
            return chains.starting(entry, group);
        }

        @Override
        public void ended(JobEntry entry, RunGroup group, Instant now) {
            backfills.groupEnded(group);
            chains.ended(entry, group, now);
            if (group.status() == JobStatus.SUCCESS && !group.isBackfill()) {
                removal.removeEphemeral(entry);
            }
        }
    }

    /** Goes on with what an earlier leader left unfinished. */
    void recover(Takeover takeover, ClockRules clock) {
        new Recovery(takeover, uids, jobs, commits, runs, workers, chains, saving, removal, outbox).run(clock);
        queue.recover(takeover.records(StoredKinds.QUEUED_RUNS).values(), mayHaveStarted(takeover), clock);
        maintenance.recover(clock.now());
        backfills.recover(context.afterRollback(), clock.now());
        admission.resume(takeover.records(StoredKinds.PENDING_RUNS), clock.now());
        commits.found(UnrecordedFeatures.in(takeover));
        commits.endStep();
    }

    /** After a rollback or a restore, the store may lack the start of a run that it shows as queued (protocol P14, P27). */
    private Predicate<QueuedRun> mayHaveStarted(Takeover takeover) {
        Optional<Instant> restored = takeover.single(StoredKinds.RESTORED)
                .filter(at -> !at.isAfter(takeover.record().beat()));
        return run -> context.afterRollback()
                || restored.filter(run.queuedAt()::isBefore).isPresent();
    }

    /** Takes the event to the part that it concerns. What it changes is collected until {@link #flush}. */
    void handle(Event event) {
        days.elapse(event.now());
        hours.elapse(event.now());
        maintenance.elapse(event.now());
        if (event instanceof Event.Reported reported) {
            reported.reports().forEach(r -> {
                runs.reports().reported(reported.node(), r, event.now());
                commits.endStep();
            });
        } else if (event instanceof Event.Dispatched dispatched) {
            runs.delivery().dispatched(dispatched);
        } else if (event instanceof Event.AgentListed listed) {
            runs.reconciliation().listed(listed);
        } else if (event instanceof Event.AgentUnreachable away) {
            runs.lostNodes().unreachable(away.node(), event.now());
        } else if (event instanceof Event.Processed processed) {
            runs.reports().processed(processed);
        } else if (event instanceof Event.Notified notified) {
            outbox.notified(notified);
        } else if (event instanceof Event.ExecutionRead read) {
            outbox.executionRead(read);
        } else if (event instanceof Event.ExecutionsListed listed) {
            retention.listed(listed);
        } else if (event instanceof Event.ListFailed failed) {
            retention.failed(failed);
        } else if (event instanceof Event.MemberRemoved removed) {
            runs.lostNodes().removed(removed.node(), event.now());
        } else if (event instanceof Event.AgentAhead ahead) {
            agentAhead(ahead);
        } else if (event instanceof Event.Forget forget) {
            forget.keys().forEach(key -> {
                commits.delete(key);
                commits.endStep();
            });
        } else if (event instanceof Event.Beat) {
            commits.beat();
        } else if (!HANDLED_BY_ENGINE.contains(event.getClass())) {
            throw new IllegalArgumentException("no handler for " + event.getClass());
        }
        commits.endStep();
    }

    /** These members came, went, or have another journal. */
    void membersChanged(Set<String> nodes, Instant now) {
        runs.membersChanged(nodes, now);
        admission.membersChanged();
        commits.endStep();
    }

    /** Handles a request; its answer is among the effects of a later {@link #flush} or {@link #committed}. */
    void ask(Event.Command asked, Instant now) {
        hours.elapse(now);
        maintenance.elapse(now);
        applications.elapse(now);
        commits.using(
                asked.features(),
                asked instanceof Event.Work work ? () -> workers.handle(work, now) : () -> requests.handle(asked, now));
    }

    /**
     * An agent saw a higher term than this one. Whoever raised it did so in the store before any agent heard of it. So
     * if a commit of this leader is accepted after that, the store has lost the higher term.
     */
    private void agentAhead(Event.AgentAhead event) {
        Fence seen = event.seen();
        boolean higher = seen.clusterId().equals(context.fence().clusterId())
                && seen.term() > context.fence().term();
        if (higher && firing.stop()) {
            queue.stop();
            commits.prove();
            commits.afterCommit(new Effect.Reload(
                    "node " + event.node() + " has seen term " + seen.term() + ", which the store does not know",
                    Progress.of(seen),
                    false));
        }
    }

    /** The batch is stored: what it held. */
    List<Effect> committed(Event.Committed event) {
        return commits.committed(event.sequence(), event.version(), saving.paused(), event.now());
    }

    /** Does what is due by now, whatever the event was. */
    void elapse(Instant now) {
        applications.elapse(now);
        days.elapse(now);
        hours.elapse(now);
        maintenance.elapse(now);
        Optional<Timers.Action> action = timers.pollDue(now);
        while (action.isPresent()) {
            action.get().at(now);
            commits.endStep();
            action = timers.pollDue(now);
        }
        queue.dispatch(now); // what waits comes before what falls due
        firing.fire(now);
        queue.dispatch(now);
        workers.settle(now);
        chains.advance(now);
        if (backfills.advance(now)) { // last, so that fresh runs have had their turn
            queue.dispatch(now);
            workers.settle(now);
        }
        alerts.elapse(now);
        commits.forgetRequests(now);
    }

    /** What may be performed now, with the next batch if none is in flight. */
    List<Effect> flush(long sequence, Instant now) {
        if (commits.hasQueued()) {
            hours.write();
        }
        return commits.flush(sequence, now);
    }

    /** When the next action is due. */
    Optional<Instant> wakeAt() {
        return earliest(
                earliest(earliest(firing.next(), queue.next()), earliest(timers.first(), maintenance.next())),
                earliest(memory.nextExpiry(), earliest(alerts.next(), days.next())));
    }

    private static Optional<Instant> earliest(Optional<Instant> a, Optional<Instant> b) {
        return a.isEmpty() || b.isPresent() && b.get().isBefore(a.get()) ? b : a;
    }

    /** The newest commit that this leader knows. */
    Progress progress() {
        return commits.progress();
    }

    int load(String node) {
        return runs.placement().load(node);
    }

    /** How many notifications wait. */
    int outboxSize() {
        return outbox.size();
    }

    /** All jobs, and the executions that have not ended. */
    Effect publishAll() {
        List<Job> all = jobs.all().stream()
                .map(JobEntry::job)
                .sorted(Comparator.comparing(Job::name))
                .toList();
        List<Execution> unfinished = jobs.all().stream()
                .flatMap(e -> e.unfinished().stream())
                .sorted(Comparator.comparing(Execution::job).thenComparing(Execution::id))
                .toList();
        return publish(true, all, unfinished);
    }

    /** The real start of an execution, for display only. It comes again with the result, and is stored then. */
    Optional<Effect> started(Event.Started event) {
        return jobs.find(event.job())
                .flatMap(e -> e.find(event.id()))
                .filter(e -> e.key().equals(event.key()) && !e.state().ended())
                .map(e -> publish(
                        false, List.of(), List.of(e.with().startedAt(event.at()).build())));
    }

    private Effect publish(boolean complete, List<Job> all, List<Execution> executions) {
        long position = commits.nextPosition();
        return new Effect.Publish(
                context.fence().term(), position, complete, all, List.of(), executions, saving.paused());
    }
}
