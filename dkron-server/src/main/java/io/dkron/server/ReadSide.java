package io.dkron.server;

import io.dkron.agent.gossip.Peers;
import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.config.Setting;
import io.dkron.core.engine.ChainRunRepository;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.kind.RecordCache;
import io.dkron.core.store.BatchListener;
import io.dkron.core.store.Layout;
import io.dkron.core.verdict.VerdictProvider;
import io.dkron.server.access.AccessDirectory;
import io.dkron.server.access.AccessFactory;
import io.dkron.server.access.AccessService;
import io.dkron.server.access.CatchUpGate;
import io.dkron.server.access.StaleAccountsRule;
import io.dkron.server.audit.AuditFeed;
import io.dkron.server.backup.CommitFeed;
import io.dkron.server.cluster.Clusters;
import io.dkron.server.live.LiveHub;
import io.dkron.server.live.MaintenanceEvents;
import io.dkron.server.live.OutputHub;
import io.dkron.server.metrics.ServerMetrics;
import io.dkron.server.secret.SecretDirectory;
import io.dkron.server.secret.SecretService;
import io.dkron.server.service.execution.KnownExecutions;
import io.dkron.server.service.memory.Heap;
import io.dkron.server.service.memory.ReadRoom;
import io.dkron.server.service.model.AppliedIndex;
import io.dkron.server.service.model.CatalogJob;
import io.dkron.server.service.model.GroupWaits;
import io.dkron.server.service.model.JsonEvents;
import io.dkron.server.service.model.ReadModel;
import io.dkron.server.service.pipeline.PlanningGate;
import io.dkron.server.service.queue.QueueCache;
import io.dkron.server.service.route.LeaderRoute;
import io.dkron.server.situation.ChainRunCache;
import io.dkron.server.store.StoreGuard;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * What this server knows of the store: its copy of the jobs, lists of executions, and those who wait for changes of
 * both.
 *
 * @param live events of the whole cluster, for watchers
 * @param outputs output of runs as it is printed, for watchers
 * @param waits clients that wait for the end of a run group
 * @param applied the newest commit that the copy shows
 * @param model the jobs
 * @param reading memory for outputs that are read from the store
 * @param lists executions of jobs, without their outputs
 * @param accounts who has access
 * @param secrets of jobs
 * @param records of the kinds that are cached
 * @param queue the queued runs
 * @param chainRuns the current one of each pipeline
 * @param commits for backups
 * @param audits get the records of what people changed
 */
record ReadSide(
        LiveHub live,
        OutputHub outputs,
        GroupWaits waits,
        AppliedIndex applied,
        ReadModel model,
        ReadRoom reading,
        KnownExecutions lists,
        AccessDirectory accounts,
        SecretDirectory secrets,
        RecordCache records,
        QueueCache queue,
        ChainRunCache chainRuns,
        CommitFeed commits,
        List<AuditFeed> audits) {
    private static final int LISTS_SHARE = 32; // of the heap
    private static final Duration SHARED_LASTS = Duration.ofSeconds(2); // Dkron 1.x may write to such a store too

    /**
     * Follows the store from the moment it starts.
     *
     * @param guard the store
     * @param leads whether a commit is of this node's present leadership
     * @param changed called after each change of the copy
     */
    static ReadSide of(
            ServerParts parts,
            Layout layout,
            StoreGuard guard,
            ServerMetrics metrics,
            Predicate<LeaderRecord> leads,
            Runnable changed) {
        Executor wakers = work -> wake(parts.answers(), work);
        LiveHub live = new LiveHub(wakers);
        OutputHub outputs = new OutputHub(wakers);
        GroupWaits waits = new GroupWaits(parts.answers());
        AppliedIndex applied = new AppliedIndex(parts.workers(), parts.limits());
        ReadModel model = new ReadModel(new ReadModel.Parts(
                layout, guard, Heap.forStoredJobs(), live, outputs, waits, applied, metrics, leads, new JsonEvents()));
        ReadRoom reading = Heap.readRoom();
        KnownExecutions lists = new KnownExecutions(
                layout,
                layout.executions(guard),
                reading,
                Runtime.getRuntime().maxMemory() / LISTS_SHARE,
                Clusters.embedded(parts.settings()) ? Duration.ofNanos(Long.MAX_VALUE) : SHARED_LASTS,
                System::nanoTime);
        AccessDirectory accounts = new AccessDirectory(layout.keys(), guard);
        Peers peers = parts.cluster().peers();
        RecordCache records = new RecordCache(layout.keys(), guard, StoredKinds.all());
        SecretDirectory secrets = new SecretDirectory(
                records,
                parts.settings(),
                () -> peers.all().stream().filter(p -> p.member().server()).count() <= 1);
        List<AuditFeed> audits = AuditFeed.of(parts.settings(), layout.keys(), guard, parts.threads());
        CommitFeed commits = new CommitFeed(layout.keys(), guard);
        QueueCache queue = new QueueCache(layout.keys(), guard); // after the lists, where those whom it wakes look
        ChainRunCache chainRuns = new ChainRunCache(new ChainRunRepository(guard, layout.keys()));
        BatchListener listener = lists.andThen(accounts)
                .andThen(records)
                .andThen(queue)
                .andThen(chainRuns)
                .andThen(commits);
        for (AuditFeed audit : audits) {
            listener = listener.andThen(audit.listener());
        }
        // The model comes after those: it reports the batch as applied.
        parts.cluster()
                .listener(listener.andThen(model)
                        .andThen(new MaintenanceEvents(layout.keys(), live))
                        .andThen(BatchListener.of(changed)));
        return new ReadSide(
                live, outputs, waits, applied, model, reading, lists, accounts, secrets, records, queue, chainRuns,
                commits, audits);
    }

    /** Accounts and secrets, to be changed on their way to the leader. */
    AccessService access(ServerParts parts, LeaderRoute leader, CatchUpGate gate) {
        SecretService secretService = new SecretService(secrets, model.jobs(), leader, InstantSource.system());
        StaleAccountsRule staleness = new StaleAccountsRule(
                parts.cluster()::removed,
                parts.cluster()::copyAge,
                parts.settings().duration(Setting.ACCOUNTS_MAX_AGE));
        LeaderRoute guarded = PortGuard.refusingOpenLogin(
                leader, parts.settings(), parts.cluster().peers(), accounts::controlled);
        return AccessFactory.create(
                parts.settings(), accounts, gate, staleness, secretService, guarded, parts.answers());
    }

    /** What the leader computes plans and previews from. */
    PlanningGate.Source forPlanning(
            StoreGuard store, Layout layout, BooleanSupplier leads, Supplier<VerdictProvider> verdicts) {
        return new PlanningGate.Source(
                name -> model.jobs().find(name).map(CatalogJob::job).filter(job -> leads.getAsBoolean()),
                records,
                id -> StoredKinds.BACKFILL_PLANS.find(store, layout.keys(), id),
                verdicts);
    }

    /** Wakes a watcher, unless the node stops. */
    private static void wake(Executor answers, Runnable ready) {
        try {
            answers.execute(ready);
        } catch (RejectedExecutionException e) {
            System.getLogger(ReadSide.class.getName()).log(Level.DEBUG, "watcher not woken, the node stops", e);
        }
    }

    /** Uids of the jobs whose logs are kept; empty while the jobs are not loaded. */
    Optional<Set<String>> jobsThatKeepLogs() {
        return model.loaded()
                ? Optional.of(model.jobs().all().stream()
                        .map(CatalogJob::job)
                        .filter(job -> job.definition().keepLogs().isPresent())
                        .map(job -> job.state().uid())
                        .collect(Collectors.toSet()))
                : Optional.empty();
    }
}
