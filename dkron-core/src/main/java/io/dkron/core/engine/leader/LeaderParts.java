package io.dkron.core.engine.leader;

import io.dkron.core.access.Caller;
import io.dkron.core.engine.EngineSettings;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.Takeover;
import io.dkron.core.engine.admission.PendingRuns;
import io.dkron.core.engine.admission.QueueDispatcher;
import io.dkron.core.engine.admission.RunAdmission;
import io.dkron.core.engine.admission.TaskAdmission;
import io.dkron.core.engine.backfill.BackfillInstantRemover;
import io.dkron.core.engine.backfill.BackfillRegistry;
import io.dkron.core.engine.backfill.BackfillRunner;
import io.dkron.core.engine.chain.ChainRunner;
import io.dkron.core.engine.chain.PeriodRegistry;
import io.dkron.core.engine.chain.StepCanceller;
import io.dkron.core.engine.commit.CommitQueue;
import io.dkron.core.engine.commit.RequestMemory;
import io.dkron.core.engine.firing.Firing;
import io.dkron.core.engine.job.ChangeLog;
import io.dkron.core.engine.job.DayClosing;
import io.dkron.core.engine.job.HourCloser;
import io.dkron.core.engine.job.MaintenanceHandler;
import io.dkron.core.engine.job.Removal;
import io.dkron.core.engine.job.Restoring;
import io.dkron.core.engine.job.Saving;
import io.dkron.core.engine.notice.Alerts;
import io.dkron.core.engine.notice.IncompleteChainReporter;
import io.dkron.core.engine.notice.MissedRunReporter;
import io.dkron.core.engine.notice.NotificationPolicy;
import io.dkron.core.engine.notice.Outbox;
import io.dkron.core.engine.request.AccessRequests;
import io.dkron.core.engine.request.BackfillRequests;
import io.dkron.core.engine.request.CalendarHooks;
import io.dkron.core.engine.request.CancelRequests;
import io.dkron.core.engine.request.ChainRunCanceller;
import io.dkron.core.engine.request.ChainRunRequests;
import io.dkron.core.engine.request.ChangeTargets;
import io.dkron.core.engine.request.CommandHandlers;
import io.dkron.core.engine.request.CordonHooks;
import io.dkron.core.engine.request.DismissalHooks;
import io.dkron.core.engine.request.HookRequests;
import io.dkron.core.engine.request.JobRequests;
import io.dkron.core.engine.request.KeyQuotaPolicy;
import io.dkron.core.engine.request.KubernetesSaveRule;
import io.dkron.core.engine.request.Permissions;
import io.dkron.core.engine.request.PoolHooks;
import io.dkron.core.engine.request.QueueRequests;
import io.dkron.core.engine.request.QueuedRequestRecorder;
import io.dkron.core.engine.request.RecordRequests;
import io.dkron.core.engine.request.Replies;
import io.dkron.core.engine.request.Requests;
import io.dkron.core.engine.request.RunRequests;
import io.dkron.core.engine.request.SecretHooks;
import io.dkron.core.engine.request.SenderChecker;
import io.dkron.core.engine.request.ServerSaveRule;
import io.dkron.core.engine.request.SuspensionRequests;
import io.dkron.core.engine.run.BlockedWorkRule;
import io.dkron.core.engine.run.ChainTimeoutEnforcer;
import io.dkron.core.engine.run.HeadStatusRecorder;
import io.dkron.core.engine.run.KubernetesJobRecorder;
import io.dkron.core.engine.run.MissRecorder;
import io.dkron.core.engine.run.OutcomeMaintenanceWriter;
import io.dkron.core.engine.run.OutcomeRecorder;
import io.dkron.core.engine.run.RepairRecorder;
import io.dkron.core.engine.run.Retention;
import io.dkron.core.engine.run.RunLifecycle;
import io.dkron.core.engine.run.Runs;
import io.dkron.core.engine.run.WorkspaceRemover;
import io.dkron.core.engine.stall.StallMonitor;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.KeptExecutions;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.engine.state.ManagedRecords;
import io.dkron.core.engine.state.Members;
import io.dkron.core.engine.state.MemoryLimit;
import io.dkron.core.engine.state.Quarantine;
import io.dkron.core.engine.state.SizeLimits;
import io.dkron.core.engine.state.Timers;
import io.dkron.core.engine.task.TaskCoordinator;
import io.dkron.core.engine.worker.ApplicationRegistry;
import io.dkron.core.engine.worker.JobDeclarer;
import io.dkron.core.engine.worker.WorkerCoordinator;
import io.dkron.core.execution.Execution;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.Timetable;
import io.dkron.core.queue.DropReason;
import io.dkron.core.queue.OrphanedRun;
import io.dkron.core.store.Layout;
import io.dkron.core.store.Stored;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Constructs and connects the parts that decide during one {@link Leadership}, and loads them from its takeover. */
final class LeaderParts {
    private final LeaderContext context;
    final CommitQueue commits;
    final RequestMemory memory = new RequestMemory();
    final Timers timers = new Timers();
    final Jobs jobs;
    final QuarantineRecorder quarantines;
    final Outbox outbox;
    final Retention retention;
    final Runs runs;
    final ApplicationRegistry applications;
    final WorkerCoordinator workers;
    final OutcomeRecorder outcomes;
    final OutcomeMaintenanceWriter outcomeMaintenance;
    final ChainRunner chains;
    final HeadStatusRecorder heads;
    final PeriodRegistry periods;
    final BackfillRunner backfills;
    final BackfillInstantRemover duplicates;
    final TaskCoordinator tasks;
    final Firing firing;
    final QueueDispatcher queue;
    final RunAdmission admission;
    final ChainTimeoutEnforcer chainTimeouts;
    final Removal removal;
    final Saving saving;
    final MaintenanceHandler maintenance;
    final SenderChecker senders;
    final Requests requests;
    final Alerts alerts;
    final StallMonitor stalls;
    final DayClosing days;
    final HourCloser hours;
    private final WorkspaceRemover workspaces;

    /**
     * @param uids random texts, never the same twice
     * @param tickets numbers for questions to the store, never the same twice
     */
    LeaderParts(
            LeaderContext context,
            Takeover takeover,
            Quarantine quarantine,
            Members members,
            Timetable.Factory timetables,
            Supplier<String> uids,
            LongSupplier tickets) {
        EngineSettings settings = context.settings();
        Layout layout = context.layout();
        SizeLimits sizes = new SizeLimits(takeover.limits());
        this.context = context;
        commits = new CommitQueue(layout, settings, memory, takeover);
        RunLifecycle lifecycle = new RunLifecycle();
        ManagedRecords records = new ManagedRecords(takeover, commits);
        jobs = new Jobs(
                timetables,
                records.all(StoredKinds.CALENDARS),
                records.all(StoredKinds.SUSPENSIONS),
                new MemoryLimit(settings.jobsHeap(), members),
                quarantine,
                commits);
        outbox = new Outbox(context, tickets, jobs, timers, commits, this::prune, this::notified);
        retention = new Retention(settings.executionsKept(), tickets, jobs, timers, commits, outbox);
        NotificationPolicy notifications = new NotificationPolicy(settings.notices(), commits, outbox);
        quarantines = new QuarantineRecorder(jobs, commits, notifications);
        applications = new ApplicationRegistry(context, jobs, sizes);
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
                lifecycle);
        PendingRuns pending = new PendingRuns(commits);
        MissedRunReporter misses = new MissedRunReporter(jobs, commits, notifications, outbox);
        queue = new QueueDispatcher(context, jobs, commits, runs, records.all(StoredKinds.POOLS));
        commits.onJobWrite(queue::jobChanged);
        commits.onJobWrite(retention::jobChanged);
        quarantine.onSlotsFreed(fault -> {
            quarantines.store(fault);
            queue.jobChanged(fault.owner().job());
        });
        admission = new RunAdmission(context, jobs, commits, runs, pending, queue);
        chainTimeouts = new ChainTimeoutEnforcer(
                jobs, commits, runs, (id, now) -> admission.dropQueued(id, DropReason.CHAIN_TIMEOUT, now));
        periods = new PeriodRegistry(takeover.records(StoredKinds.PERIOD_JOINS).values(), jobs, commits, misses);
        BackfillRegistry registry = new BackfillRegistry(
                commits, takeover.records(StoredKinds.BACKFILLS), takeover.records(StoredKinds.BACKFILL_PLANS));
        backfills = new BackfillRunner(registry, jobs, commits, admission);
        outcomeMaintenance = new OutcomeMaintenanceWriter(takeover, commits);
        outcomes = new OutcomeRecorder(takeover, jobs, commits, runs.numbers(), outcomeMaintenance);
        chains = new ChainRunner(takeover, jobs, commits, sizes, admission, lifecycle, periods, backfills, outcomes);
        jobs.connect(chains);
        heads = new HeadStatusRecorder(jobs, commits, runs);
        workspaces = new WorkspaceRemover(context, members, commits, applications);
        duplicates = new BackfillInstantRemover(registry, jobs, admission, chains::beingRepaired);

        tasks = new TaskCoordinator(
                context,
                takeover,
                jobs,
                commits,
                sizes,
                runs,
                new TaskAdmission(runs, queue),
                new StepCanceller(commits, runs, admission, chains),
                notifications,
                records.all(StoredKinds.DISMISSALS),
                tickets,
                uids);
        stalls = new StallMonitor(
                context, jobs, members, commits, runs, applications, admission, tasks, backfills, notifications);
        commits.onJobWrite(stalls::jobChanged);
        BiConsumer<JobEntry, JobDefinition> beforeEdit = stalls::beforeEdit;
        jobs.beforeChange(beforeEdit.andThen(new KubernetesJobRecorder(jobs, members, timers, commits)::beforeEdit));
        firing = new Firing(context, jobs, commits, admission, pending, misses);
        ChangeLog changes = new ChangeLog(layout.keys(), commits, sizes);
        removal = new Removal(
                layout.keys(),
                jobs,
                records,
                commits,
                sizes,
                runs,
                pending,
                admission,
                outbox,
                retention,
                changes,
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
        maintenance = new MaintenanceHandler(records, jobs, commits, admission, firing, changes, outbox);
        RecordRequests recordRequests = new RecordRequests(
                records,
                jobs,
                sizes,
                changes,
                new KubernetesSaveRule(members),
                List.of(
                        new SecretHooks(members),
                        new PoolHooks(jobs, queue, runs.orphans()),
                        new CordonHooks(maintenance),
                        new DismissalHooks(jobs, records),
                        new CalendarHooks(commits, jobs, firing)));
        JobDeclarer declarer =
                new JobDeclarer(jobs, saving, commits, job -> recordRequests.problems(job, Caller.NOBODY));
        workers = new WorkerCoordinator(
                context, applications, jobs, timers, commits, runs, changes, declarer, admission, tasks.gate());
        AccessRequests accounts = new AccessRequests(
                context.layout().keys(),
                commits,
                changes,
                records,
                takeover.records(StoredKinds.ACCOUNTS).values());
        senders = new SenderChecker(accounts, records);
        requests = requests(
                accounts,
                sizes,
                records,
                recordRequests,
                new ServerSaveRule(members, accounts),
                registry,
                changes,
                takeover,
                new MissRecorder(
                        jobs, commits, misses, new IncompleteChainReporter(jobs, commits, notifications, misses)));
        load(takeover);
        alerts = new Alerts(
                context, jobs, commits, notifications, new BlockedWorkRule(context, members, runs)::describe);
        days = new DayClosing(layout.keys(), jobs, commits, takeover.days(), context.electedAt());
        hours = new HourCloser(
                layout.keys(), jobs, commits, takeover.single(StoredKinds.CLOSED_HOURS), context.electedAt());
    }

    private Requests requests(
            AccessRequests accounts,
            SizeLimits sizes,
            ManagedRecords records,
            RecordRequests recordRequests,
            ServerSaveRule servers,
            BackfillRegistry registry,
            ChangeLog changes,
            Takeover takeover,
            MissRecorder misses) {
        Layout layout = context.layout();
        ChangeTargets targets = new ChangeTargets(jobs, removal);
        KeyQuotaPolicy keys = new KeyQuotaPolicy(memory, context.settings().jobsHeap());
        Replies replies = new Replies(commits, targets, keys);
        HookRequests hooks =
                new HookRequests(replies, jobs, commits, admission, changes, takeover.records(StoredKinds.HOOK_LOGS));
        connectListeners(hooks, misses);
        BackfillRequests backfillRequests =
                new BackfillRequests(jobs, runs.placement(), sizes, registry, backfills, changes);
        CommandHandlers handlers = new CommandHandlers(replies);
        accounts.register(handlers);
        recordRequests.register(handlers);
        new SuspensionRequests(records, jobs, maintenance, replies, changes).register(handlers);
        Restoring restoring = new Restoring(layout.jobs(), jobs, commits, sizes, saving);
        new JobRequests(
                        layout.keys().paused(),
                        replies,
                        jobs,
                        commits,
                        sizes,
                        admission,
                        saving,
                        restoring,
                        removal,
                        changes,
                        tasks)
                .register(handlers, recordRequests, servers);
        new ChainRunRequests(replies, jobs, chains.resumer(), chains.joinHolds(), changes, commits).register(handlers);
        new ChainRunCanceller(jobs, commits, runs, admission, chains, changes).register(handlers);
        new RunRequests(replies, jobs, commits, sizes, admission, retention, outbox, changes).register(handlers);
        new CancelRequests(replies, jobs, commits, runs, admission, backfillRequests, applications, changes)
                .register(handlers);
        new QueueRequests(jobs, records.all(StoredKinds.POOLS), admission, replies, changes).register(handlers);
        hooks.register(handlers);
        backfillRequests.register(handlers);
        handlers.onDeferred(
                Event.ChangeTasks.class,
                (command, now) -> tasks.handle(command, outcome -> handlers.answer(command, outcome), now));
        handlers.onDeferred(
                Event.ChangeFailedTasks.class, (command, now) -> handlers.answer(command, tasks.handle(command, now)));
        return new Requests(memory, keys, jobs, replies, targets, new Permissions(jobs, removal), handlers);
    }

    /** Those that may write in further parts of a step come last, so that the others' records are in the outcome's batch. */
    private void connectListeners(HookRequests hooks, MissRecorder misses) {
        runs.lifecycle()
                .connect(List.of(
                        runs.bookkeeping(),
                        outcomes,
                        stalls.listener(),
                        new RepairRecorder(jobs, commits),
                        new QueuedRequestRecorder(memory, commits),
                        hooks,
                        workers,
                        backfills,
                        tasks.listener(),
                        tasks.itemListener(),
                        tasks.pipelineListener(),
                        workspaces,
                        chainTimeouts,
                        chains,
                        misses,
                        removal,
                        heads));
    }

    private void load(Takeover takeover) {
        memory.load(takeover.requests());
        for (Stored<Job> stored : takeover.jobs()) {
            commits.known(stored.value().name(), stored.version());
            heads.load(jobs.add(stored.value(), KeptExecutions.unknown()));
            retention.jobChanged(stored.value().name());
        }
        takeover.broken().forEach(commits::known); // a job saved under this name replaces the record
        for (Execution execution : takeover.executions()) {
            jobs.find(execution.job()).ifPresent(entry -> entry.add(execution));
        }
        for (OrphanedRun run : takeover.records(StoredKinds.ORPHANED_RUNS).values()) {
            if (!jobs.owns(run.execution())) {
                runs.orphans().load(run, context.electedAt());
            }
        }
        tasks.load(takeover);
        queue.load(takeover.records(StoredKinds.QUEUED_RUNS).values(), context.electedAt());
        takeover.records(StoredKinds.QUEUED_RUNS).values().forEach(queued -> chainTimeouts.queued(queued.run()));
    }

    private void prune(JobEntry entry) {
        retention.review(entry);
    }

    private void notified(Execution execution) {
        runs.superseded().notified(execution);
    }
}
