package io.dkron.server;

import io.dkron.agent.executor.http.EnvironmentProxies;
import io.dkron.agent.gossip.LeaderClaim;
import io.dkron.agent.gossip.Peer;
import io.dkron.agent.gossip.SelfMember;
import io.dkron.agent.node.LifeCycle;
import io.dkron.agent.pem.OutboundTls;
import io.dkron.core.backup.BackupException;
import io.dkron.core.cluster.Fence;
import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.cluster.Trust;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.engine.Effect;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.OutcomeRepository;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.history.ChangeRepository;
import io.dkron.core.job.ContainerConfig;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.queue.QueueSnapshot;
import io.dkron.core.store.ExecutionRepository;
import io.dkron.core.store.Layout;
import io.dkron.core.store.Store;
import io.dkron.core.verdict.OutcomeMaintainer;
import io.dkron.core.verdict.VerdictReader;
import io.dkron.raft.RaftOperations;
import io.dkron.server.leader.ChainRunCleanup;
import io.dkron.server.leader.Dispatcher;
import io.dkron.server.leader.Election;
import io.dkron.server.leader.EngineClock;
import io.dkron.server.leader.EngineLoop;
import io.dkron.server.leader.Engines;
import io.dkron.server.leader.ExecutionLists;
import io.dkron.server.leader.HistoryCleanup;
import io.dkron.server.leader.LeaderAuthority;
import io.dkron.server.leader.MigrationGate;
import io.dkron.server.leader.OutcomeCleanup;
import io.dkron.server.leader.Performers;
import io.dkron.server.leader.PreviousDayWatch;
import io.dkron.server.leader.Processing;
import io.dkron.server.leader.StoreWriter;
import io.dkron.server.leader.Takeovers;
import io.dkron.server.leader.WholeOutputs;
import io.dkron.server.metrics.ServerMetrics;
import io.dkron.server.notify.ChannelTester;
import io.dkron.server.notify.Notifier;
import io.dkron.server.notify.ServerAlerter;
import io.dkron.server.secret.SecretDirectory;
import io.dkron.server.service.model.CatalogJob;
import io.dkron.server.service.model.ReadModel;
import io.dkron.server.service.output.NodeOutputs;
import io.dkron.server.store.StoreGuard;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The parts with which this server leads: the engine, the writer of its commits, and those that perform its decisions.
 * It leads as soon as the election allows it and the store answers. Safe for many threads.
 */
final class LeaderComponents {
    private static final Logger LOG = System.getLogger(LeaderComponents.class.getName());
    private static final Duration STOP_WITHIN = Duration.ofSeconds(10);
    private static final Duration TRANSFER_WITHIN = Duration.ofSeconds(5);

    private final ServerParts parts;
    private final String node;
    private final StoreGuard guard;
    private final ReadModel model;
    private final EngineClock clock;
    private final ServerMetrics metrics;
    private final Trust trust;
    private final EngineLoop loop;
    private final StoreWriter writer;
    private final Takeovers takeovers;
    private final Dispatcher dispatcher;
    private final Notifier notifier;
    private final HistoryCleanup history;
    private final ChainRunCleanup chainRuns;
    private final AtomicInteger outbox = new AtomicInteger();

    /**
     * @param guard the store
     * @param copy the engine shares its jobs, and runs get its secrets
     * @param outputs outputs of runs, wherever they are
     * @param backUp writes the backup before a migration
     */
    LeaderComponents(
            ServerParts parts,
            Layout layout,
            StoreGuard guard,
            ReadSide copy,
            EngineClock clock,
            ServerMetrics metrics,
            NodeOutputs outputs,
            Consumer<LeaderRecord> backUp) {
        this.parts = parts;
        this.guard = guard;
        this.model = copy.model();
        this.clock = clock;
        this.metrics = metrics;
        Settings settings = parts.settings();
        node = SelfMember.name(settings);
        Election election = parts.cluster().election();
        trust = new Trust(election.lease());
        Performers performers = new Performers();
        loop = new EngineLoop(
                () -> parts.engines().engine(settings, node, layout),
                clock,
                System::nanoTime,
                performers,
                parts.answers());
        MigrationGate gate = new MigrationGate(
                () -> parts.cluster().peers().all(),
                this::transferTo,
                stored -> backUp(stored, layout, backUp),
                System::nanoTime);
        takeovers =
                new Takeovers(guard, election, layout, node, this::clusterId, parts.agent()::fence, model, clock, gate);
        writer = new StoreWriter(guard, takeovers, trust, System::nanoTime, loop::tell, metrics::electionFailed);
        dispatcher = new Dispatcher(
                parts.agent().calls(),
                order -> withSecrets(order, copy.secrets()),
                new LeaderAuthority(trust, election, writer::eligible, System::nanoTime),
                parts.workers(),
                clock,
                loop::tell,
                metrics::dispatched,
                parts.agent().telemetry().traces());
        notifier = new Notifier(new Notifier.Parts(
                settings,
                new EnvironmentProxies(System.getenv()),
                node,
                layout.executions(guard),
                name -> model.jobs().find(name).map(found -> found.job().definition()),
                name -> model.jobs().find(name).map(found -> found.dependents()).orElse(List.of()),
                parts.threads(),
                parts.later(),
                metrics,
                parts.agent().telemetry().traces(),
                loop::tell));
        chainRuns = new ChainRunCleanup(guard, layout, this::leads, parts.workers(), clock, loop::tell);
        history = new HistoryCleanup(
                new ChangeRepository(guard, layout.keys()), settings, this::leads, parts.workers(), clock, loop::tell);
        perform(performers, layout.executions(guard), outputs);
        performers.on(Effect.ReadRecords.class, read -> read(read, guard));
    }

    ChannelTester channelTester() {
        return notifier.tester();
    }

    ServerAlerter alerter() {
        return notifier.alerter();
    }

    private void read(Effect.ReadRecords read, Store store) {
        try {
            parts.workers().execute(() -> loop.tell(read.from(store)));
        } catch (RejectedExecutionException e) {
            loop.tell(read.failed("the node stops"));
        }
    }

    private void perform(Performers performers, ExecutionRepository stored, NodeOutputs outputs) {
        ExecutionLists lists = new ExecutionLists(stored, parts.workers(), loop::tell);
        Processing processing = new Processing(
                node,
                parts.agent()::processor,
                new WholeOutputs(outputs, parts.settings().bytes(Setting.OUTPUT_MAX)),
                OutboundTls.of(parts.settings()),
                EngineThreads.growingBy(parts.later(), parts.threads()),
                parts.later(),
                clock,
                loop::tell,
                metrics::processorFailed);
        performers
                .on(Effect.Commit.class, writer::commit)
                .on(Effect.Reload.class, r -> {
                    takeovers.reload(r);
                    writer.take(r.reason(), r.atOnce());
                })
                .on(Effect.Dispatch.class, dispatcher::dispatch)
                .on(Effect.AskAgent.class, dispatcher::ask)
                .on(Effect.LocateRuns.class, dispatcher::locate)
                .on(Effect.Cancel.class, dispatcher::cancel)
                .on(Effect.DeleteWorkspace.class, dispatcher::deleteWorkspace)
                .on(Effect.Acknowledge.class, dispatcher::acknowledge)
                .on(Effect.Process.class, effect -> {
                    metrics.runs().beforeProcessors(effect.execution());
                    processing.process(effect);
                })
                .on(Effect.ListExecutions.class, lists::list)
                .on(Effect.ReadExecution.class, lists::read)
                .on(Effect.Notify.class, notifier::tell)
                .on(Effect.NoticeDropped.class, d -> metrics.notified(d.channel(), ServerMetrics.Told.DROPPED))
                .on(Effect.OutboxSize.class, size -> outbox.set(size.waiting()))
                .on(Effect.Publish.class, this::publish);
    }

    /** What changed is read from the commits themselves, as on every other server. */
    private void publish(Effect.Publish effect) {
        model.share(effect.jobs());
        if (effect.complete()) {
            takeovers
                    .lead()
                    .map(lead -> new LeaderClaim(lead.fence(), parts.identity().id()))
                    .ifPresent(lead -> parts.cluster().peers().claim(Optional.of(lead)));
            parts.agent().led();
        }
    }

    /** Starts the threads. This server leads only after it was elected. */
    void start(LifeCycle life, VitalLoops loops) {
        life.start("store writer", () -> loops.begin("store-writer", writer), writer::stop);
        life.start("notifications", () -> {}, notifier::stop);
        life.start("engine", () -> loops.begin("engine", loop), () -> loop.stop(STOP_WITHIN));
        life.repeat("chain runs", parts.later(), ChainRunCleanup.INTERVAL, chainRuns, () -> {});
        life.repeat("history", parts.later(), HistoryCleanup.EACH, history, () -> {});
    }

    /** @param verdicts gives a new reader for each call */
    OutcomeCleanup outcomeCleanup(Layout layout, Supplier<VerdictReader> verdicts) {
        OutcomeMaintainer.Source source = new OutcomeMaintainer.Source(
                new OutcomeRepository(guard, layout.keys()),
                () -> model.jobs().unordered().stream().map(CatalogJob::job).toList(),
                name -> model.jobs().find(name).map(CatalogJob::job),
                (name, wanted) -> OutcomeCleanup.isStored(layout.jobs(guard), name, wanted),
                verdicts);
        return new OutcomeCleanup(
                new OutcomeMaintainer(source, Engines.outcomeLimit(parts.settings()), loop::tell),
                () -> leads() && model.loaded(),
                parts.workers(),
                clock);
    }

    /** @param verdicts gives a new reader for each call */
    PreviousDayWatch previousDayWatch(Supplier<QueueSnapshot> queue, Supplier<VerdictReader> verdicts) {
        return new PreviousDayWatch(
                new PreviousDayWatch.Source(() -> leads() && model.loaded(), queue, verdicts),
                parts.workers(),
                loop::tell);
    }

    EngineLoop loop() {
        return loop;
    }

    Takeovers takeovers() {
        return takeovers;
    }

    StoreWriter writer() {
        return writer;
    }

    /** How many notifications wait in the outbox. */
    int outbox() {
        return outbox.get();
    }

    boolean leads() {
        return writer.trouble().isEmpty();
    }

    /** Whether a commit is of this node's present leadership. */
    boolean committed(LeaderRecord commit) {
        return commit.node().equals(node) && leads();
    }

    /** The fence of this node's leadership; empty while it does not lead. */
    Optional<Fence> fence() {
        return leads() ? takeovers.lead().map(LeaderRecord::fence) : Optional.empty();
    }

    private Optional<String> clusterId() {
        return parts.cluster().peers().self().clusterId();
    }

    /** Receives the results of elections. */
    Election.Candidate candidate() {
        return new Election.Candidate() {
            @Override
            public void elected(String reason) {
                metrics.leadAcquired();
                clock.elected();
                guard.writing(true);
                writer.elected(reason);
            }

            @Override
            public void deposed(String reason) {
                if (writer.eligible()) {
                    metrics.leadLost();
                }
                if (writer.eligible() || parts.cluster().peers().lead().isPresent()) {
                    takeovers.othersLed();
                }
                writer.deposed(reason);
                guard.writing(false);
                parts.cluster().peers().claim(Optional.empty());
            }
        };
    }

    /** Writes a heartbeat to the store if the last commit is older than this. @param age see {@link Election#beat} */
    void beat(Duration age) {
        if (leads()
                && trust.left(System.nanoTime())
                                .compareTo(parts.cluster().election().lease().minus(age))
                        < 0) {
            loop.tell(Event.Beat::new);
        }
    }

    /** Notes that another server leads: this one was not down, if firings are missed when it takes over. */
    void watchLeader() {
        if (!writer.eligible() && parts.cluster().peers().lead().isPresent()) {
            takeovers.othersLed();
        }
    }

    /** Transfers the leadership if this machine's clock differs from that of most servers (protocol P17). */
    void watchClock() {
        if (writer.eligible() && !clock.eligible() && transfer()) {
            LOG.log(
                    Level.WARNING,
                    "leadership transferred: the clock of this machine differs from that of most servers");
        }
    }

    /**
     * Transfers the leadership if the jobs do not fit into this server's memory. Called seldom, since the next leader
     * may have no more memory.
     */
    void watchMemory() {
        if (writer.eligible() && model.tooMuch().isPresent() && transfer()) {
            LOG.log(Level.WARNING, "leadership transferred: the jobs do not fit into the memory of this server");
        }
    }

    /** With an external store, several servers can try at once. Those that come too late have met no error. */
    private void backUp(LeaderRecord stored, Layout layout, Consumer<LeaderRecord> backUp) {
        try {
            backUp.accept(stored);
        } catch (BackupException e) {
            if (StoredKinds.LEADER.find(guard, layout.keys(), StoredKind.SINGLE).equals(Optional.of(stored))) {
                throw e;
            }
            throw new StoreWriter.OvertakenException("another server took the leadership during the backup");
        }
    }

    /** With an external store, those servers take the leadership by themselves. */
    private void transferTo(List<String> servers) {
        parts.cluster().raft().ifPresent(raft -> {
            for (String server : servers) {
                RaftOperations.Answer answer =
                        raft.promote(server).toCompletableFuture().join();
                if (answer.change() == RaftOperations.Change.DONE || !writer.eligible()) {
                    return;
                }
                LOG.log(Level.INFO, "leadership not transferred to={0} reason=\"{1}\"", server, answer.detail());
            }
        });
    }

    private boolean transfer() {
        return parts.cluster().election().handOver(TRANSFER_WITHIN);
    }

    /** Starts no more runs, and transfers the leadership. */
    void resign() {
        loop.quiet();
        dispatcher.quiet();
        if (writer.eligible()) {
            transfer();
        }
    }

    /** Stops the election. That closes an embedded store, and fails the commit in flight. */
    void stopElection() {
        guard.closing();
        parts.cluster().election().stop();
    }

    private RunOrder withSecrets(RunOrder order, SecretDirectory secrets) {
        if (!ContainerConfig.isContainerExecutor(order.executor())) {
            return secrets.filled(order);
        }
        return secrets.filledForContainer(
                order,
                parts.cluster().peers().named(order.key().node()).map(Peer::member),
                model.jobs().find(order.job()).map(found -> found.job().definition()));
    }
}
