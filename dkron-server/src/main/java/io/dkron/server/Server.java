package io.dkron.server;

import io.dkron.agent.gossip.Peers;
import io.dkron.agent.gossip.SelfMember;
import io.dkron.agent.node.LifeCycle;
import io.dkron.agent.pem.OutboundTls;
import io.dkron.agent.process.ProcessBridge;
import io.dkron.agent.process.RepeatedTask;
import io.dkron.agent.time.ClockService;
import io.dkron.agent.web.HealthStatus;
import io.dkron.core.access.Caller;
import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.cluster.Member;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.engine.ChainRunRepository;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.NodeFilter;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.maintenance.Suspension;
import io.dkron.core.store.Layout;
import io.dkron.core.verdict.ResumePreparer;
import io.dkron.core.verdict.VerdictReader;
import io.dkron.server.access.AccessService;
import io.dkron.server.access.CatchUpGate;
import io.dkron.server.audit.LoginAudit;
import io.dkron.server.backup.BackupService;
import io.dkron.server.backup.BackupStatus;
import io.dkron.server.backup.MigrationBackup;
import io.dkron.server.backup.RestoreService;
import io.dkron.server.backup.Restores;
import io.dkron.server.cluster.Clusters;
import io.dkron.server.cluster.Membership;
import io.dkron.server.hook.HookReceiver;
import io.dkron.server.leader.AgentReports;
import io.dkron.server.leader.Election;
import io.dkron.server.leader.OutcomeCleanup;
import io.dkron.server.leader.OutputCleanup;
import io.dkron.server.leader.PreviousDayWatch;
import io.dkron.server.live.LiveHub;
import io.dkron.server.metrics.JobMetrics;
import io.dkron.server.metrics.ServerMetrics;
import io.dkron.server.metrics.TaskMetrics;
import io.dkron.server.notify.ChannelTester;
import io.dkron.server.notify.Heartbeat;
import io.dkron.server.rpc.DirectRoute;
import io.dkron.server.rpc.ForwardService;
import io.dkron.server.rpc.LeaderBarrier;
import io.dkron.server.rpc.MemberOutputs;
import io.dkron.server.rpc.OperatorService;
import io.dkron.server.rpc.PeerChannels;
import io.dkron.server.rpc.RemoteRoute;
import io.dkron.server.service.cluster.ClusterService;
import io.dkron.server.service.cluster.ClusterService.LeaveAnswer;
import io.dkron.server.service.cluster.StoreService;
import io.dkron.server.service.execution.ExecutionService;
import io.dkron.server.service.job.HistoryService;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.job.RecordService;
import io.dkron.server.service.job.ReportingService;
import io.dkron.server.service.memory.Heap;
import io.dkron.server.service.output.ClientWriters;
import io.dkron.server.service.output.NodeOutputs;
import io.dkron.server.service.output.OutputFollower;
import io.dkron.server.service.pipeline.BackfillService;
import io.dkron.server.service.pipeline.ChainRunService;
import io.dkron.server.service.pipeline.PlanningGate;
import io.dkron.server.service.queue.ManualRunService;
import io.dkron.server.service.queue.PlacementService;
import io.dkron.server.service.queue.QueueMetrics;
import io.dkron.server.service.queue.QueueService;
import io.dkron.server.service.route.Consistency;
import io.dkron.server.service.route.Deadlines;
import io.dkron.server.service.route.LaggingAnswers;
import io.dkron.server.service.route.LeaderRoute;
import io.dkron.server.service.route.SettlingRoute;
import io.dkron.server.service.route.StallWatch;
import io.dkron.server.service.task.TaskBacklogReader;
import io.dkron.server.service.task.TaskService;
import io.dkron.server.service.worker.WorkerOutputs;
import io.dkron.server.service.worker.WorkerService;
import io.dkron.server.situation.JobFactsReader;
import io.dkron.server.situation.SituationService;
import io.dkron.server.store.StoreGuard;
import io.dkron.server.warning.WarningService;
import io.grpc.BindableService;
import io.grpc.Channel;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * A server, assembled from its parts without a container, so that tests can do the same. Once started, it leads as soon
 * as the election and the store allow it. While the store is unavailable, requests get an answer that says why.
 */
public final class Server {
    private static final Logger LOG = System.getLogger(Server.class.getName());
    private static final Duration BEAT_LOOK = Duration.ofMillis(500);
    private static final Duration MEMORY_EACH = Duration.ofSeconds(10);
    private static final Duration LOOK_EACH = Duration.ofMillis(100);
    private static final Duration QUIET_LOOK_EACH = Duration.ofMillis(500);
    private static final Duration ENGINE_STUCK = Duration.ofSeconds(10);
    private static final Duration ENGINE_GONE = Duration.ofSeconds(30);
    private static final Duration ANSWER_FIRST = Duration.ofMillis(300);

    private final ServerParts parts;
    private final LifeCycle life = new LifeCycle("server");
    private final ServerMetrics metrics;
    private final ClockWatch clocks;
    private final Optional<PeerChannels> channels;
    private final ReadSide copy;
    private final LeaderComponents leading;
    private final OutcomeCleanup outcomes;
    private final Membership membership;
    private final VitalLoops loops;
    private final ServerReadiness readiness;
    private final JobService jobs;
    private final RecordService records;
    private final DirectRoute direct;
    private final WorkerService workers;
    private final QueueService queue;
    private final ManualRunService manualRuns;
    private final SituationService situations;
    private final HookReceiver hooks;
    private final BackfillService backfills;
    private final TaskService tasks;
    private final ReportingService reports;
    private final Restores restores;
    private final BackupComponents backups;
    private final UpkeepComponents upkeep;
    private final StoreService store;
    private final AccessService access;
    private final LoginAudit logins;
    private final ExecutionService executions;
    private final ClusterService cluster;
    private final PlacementService placement;
    private final NodeOutputs outputs;
    private final LaggingAnswers lagging = new LaggingAnswers();
    private final PlanningGate planning;
    private final LeaderBarrier barrier;
    private final StallWatch stalls = new StallWatch(System::nanoTime);
    private final Deadlines deadlines;
    private final CaughtUp caughtUp;
    private volatile Duration pauseOfChecks = LOOK_EACH;
    private volatile int killed;
    private volatile boolean leaving;
    private volatile boolean keepsVote;

    public Server(ServerParts parts) {
        this.parts = parts;
        Settings settings = parts.settings();
        metrics = new ServerMetrics(
                parts.version(),
                new JobMetrics(settings.integer(Setting.METRICS_JOBS)),
                parts.agent().telemetry().traces());
        Layout layout = Layout.json(settings.string(Setting.KEYSPACE)).forLeaders();
        Election election = parts.cluster().election();
        Peers peers = parts.cluster().peers();
        channels = parts.cluster().clients().map(clients -> new PeerChannels(peers, clients));
        clocks = new ClockWatch(parts.cluster(), parts.later());
        deadlines = new Deadlines(stalls, clocks.agent(), this::position);
        StoreGuard guard = new StoreGuard(election.store(), System::nanoTime, metrics::committed);
        copy = ReadSide.of(parts, layout, guard, metrics, this::committedHere, deadlines::followCopy);
        parts.cluster().onForgotten(this::forgotten);
        outputs = new WorkerOutputs(
                new MemberOutputs(
                        SelfMember.name(settings),
                        parts.agent().outputs(),
                        name -> channels.flatMap(to -> to.node(name)),
                        System::nanoTime),
                this::workers);
        leading = new LeaderComponents(
                parts, layout, guard, copy, clocks.engine(), metrics, outputs, this::backUpBeforeMigration);
        membership = new Membership(
                parts.cluster(), parts.agent(), copy.model(), leading.writer(), clocks::offsets, parts.workers());
        planning = new PlanningGate(
                copy.forPlanning(
                        guard, layout, leading::leads, () -> situations().verdicts()),
                clocks.engine(),
                parts.answers());
        loops = new VitalLoops(parts.loops(), this::stopping, this::end);
        Supplier<Optional<String>> storeTrouble =
                () -> copy.commits().incomplete().or(guard::trouble).or(this::troubleOfDamagedStore);
        CatchUpGate gate = new CatchUpGate(storeTrouble);
        if (!Clusters.embedded(settings)) {
            gate.open(); // the accounts are read from the store that all servers share
        }
        RemoteRoute.Parts routing = new RemoteRoute.Parts(
                leading::leads,
                planning.before(leading.loop()::ask),
                this::leaderElsewhere,
                copy.applied(),
                lagging,
                parts.answers(),
                parts.limits(),
                System::nanoTime,
                election::silence,
                storeTrouble,
                clocks.agent(),
                this::patience);
        LeaderRoute route = new SettlingRoute(new RemoteRoute(routing), stalls, parts.answers());
        direct = new DirectRoute(routing);
        workers = new WorkerService(
                route, direct, parts.agent().telemetry().traces().on());
        barrier = new LeaderBarrier(new LeaderBarrier.Parts(
                leading::leads,
                election::confirm,
                this::leaderElsewhere,
                copy.applied(),
                parts.workers(),
                parts.limits()));
        // Gossip knows the leader even while this server takes no part in elections, for instance with a full disk.
        caughtUp = new CaughtUp(
                barrier,
                () -> leading.leads()
                        || election.trouble().isEmpty() && leaderElsewhere().isPresent(),
                gate);
        readiness = new ServerReadiness(
                guard,
                leading.writer(),
                parts.cluster(),
                copy.model(),
                clocks.engine(),
                life,
                this::stuck,
                caughtUp::trouble,
                copy.commits()::incomplete,
                parts.agent()::troubles,
                parts.agent()::commandTrouble);
        jobs = new JobService(copy.model(), route);
        records = new RecordService(copy.records(), route);
        backfills = new BackfillService(copy.records(), guard, layout.keys(), route);
        tasks = new TaskService(copy.records(), guard, layout.keys(), route, copy.model()::unsettled);
        hooks = new HookReceiver(
                jobs,
                copy.secrets(),
                route,
                job -> StoredKinds.HOOK_LOGS.find(guard, layout.keys(), job.value()),
                InstantSource.system(),
                System::nanoTime);
        reports = new ReportingService(guard, layout.keys());
        restores = new Restores(
                jobs,
                settings.path(Setting.DATA_DIR).orElseGet(() -> Path.of(System.getProperty("java.io.tmpdir"))),
                Heap.forJobs(),
                Restores.Patience.real());
        store = new StoreService(
                route,
                new HistoryService(guard, layout, route),
                new ChainRunService(
                        new ChainRunRepository(guard, layout.keys()),
                        route,
                        records -> new ResumePreparer(verdictReader()).confirm(records),
                        parts.workers()));
        backups = BackupComponents.of(
                parts, new BackupComponents.Context(guard, copy, leading, barrier, store.history(), clocks.engine()));
        access = copy.access(parts, route, gate);
        upkeep = new UpkeepComponents(parts, guard, copy, access, backups.backups());
        upkeep.register(metrics);
        logins = new LoginAudit(store.history()::note, access.authentication()::isUser);
        executions = new ExecutionService(new ExecutionService.Parts(
                copy.model(),
                layout.executions(guard),
                copy.lists(),
                copy.reading(),
                Heap.readRoom(),
                route,
                copy.waits(),
                outputs,
                copy.outputs(),
                parts.limits(),
                (int) settings.bytes(Setting.OUTPUT_LIMIT),
                new ChainRunRepository(guard, layout.keys())::find));
        cluster = new ClusterService(membership, readiness, settings.string(Setting.BACKEND), this::leave);
        placement = new PlacementService(
                membership::outlook,
                () -> new NodeFilter(cluster.region(), records.all(StoredKinds.CORDONS)),
                copy.model(),
                records);
        metrics.add(out -> placement.writeMetrics(out, clocks.engine().instant()));
        ServerGauges.register(metrics, jobs, records, copy.model(), readiness, cluster, leading);
        ServerGauges.registerMaintenance(metrics, records);
        metrics.gauge(
                "dkron_store_damaged",
                "1 if damage was found in this server's store.",
                () -> parts.cluster().storeDamaged() ? 1 : 0);
        JobFactsReader facts = new JobFactsReader(jobs, records, placement, backfills, clocks.engine());
        queue = new QueueService(
                copy.queue(), copy.model(), records, store.chainRuns().stored(), () -> facts.read(Caller.SYSTEM));
        manualRuns = new ManualRunService(
                copy.queue(), copy.model(), records.leader(), executions, parts.answers(), parts.limits());
        metrics.add(out -> QueueMetrics.write(out, queue.snapshot()));
        TaskBacklogReader backlogs =
                new TaskBacklogReader(tasks, () -> guard.trouble().isEmpty(), clocks.engine());
        metrics.tasks(
                () -> new TaskMetrics(backlogs.backlogs(1), clocks.engine().instant()));
        situations = new SituationService(
                facts,
                queue,
                placement,
                executions,
                store.history(),
                backlogs,
                copy.chainRuns(),
                settings.integer(Setting.EXECUTIONS_KEPT));
        outcomes = leading.outcomeCleanup(layout, this::verdictReader);
    }

    /**
     * Starts everything; leads as soon as the store allows.
     *
     * @throws IllegalStateException when a part does not start
     */
    public void start() {
        life.begin();
        copy.audits().forEach(audit -> life.start("audit", audit::start, audit::stop)); // stop last
        every("stalls", StallWatch.EACH, this::watchStalls, stalls::close);
        leading.start(life, loops);
        life.start(
                "agent",
                () -> parts.agent()
                        .start(new AgentReports(leading.loop(), copy.outputs(), cluster), services(), clocks.agent()),
                this::stopAgent);
        OutputFollower follower = new OutputFollower(
                copy.outputs(), source -> copy.model().unended(source.job(), source.id()), outputs, parts.answers());
        life.start("cluster", () -> parts.cluster().start(parts.self()), parts.cluster()::stop);
        MemberNews news = new MemberNews(membership, leading.loop(), metrics, copy.live());
        AtomicReference<AutoCloseable> watching = new AtomicReference<>();
        life.start(
                "members",
                () -> watching.set(parts.cluster().peers().onChange(() -> {
                    leading.watchLeader();
                    news.run();
                })),
                () -> watching.get().close());
        life.start("election", () -> parts.cluster().election().start(leading.candidate()), this::stopElection);
        life.start("clock offsets", clocks::start, clocks::stop);
        every(
                "clocks",
                ClockWatch.EACH,
                () -> {
                    clocks.look();
                    leading.watchClock();
                },
                () -> {});
        // One task for these brief checks, since each task wakes two threads. Stalls are watched apart: a slow check
        // must not count as one.
        List<Runnable> checks = List.of(
                new RepeatedTask("copy", caughtUp),
                new RepeatedTask("live output", follower),
                new RepeatedTask("polls", direct::watchLeader),
                new RepeatedTask("pace", () -> pauseOfChecks = nextPauseOfChecks()));
        PacedTask paced = new PacedTask(parts.later(), () -> checks.forEach(Runnable::run), () -> pauseOfChecks);
        life.start("checks", paced::start, paced::stop);
        every("outcomes", OutcomeCleanup.INTERVAL, outcomes, () -> {});
        every(
                "previous days",
                PreviousDayWatch.INTERVAL,
                leading.previousDayWatch(queue::snapshot, this::verdictReader),
                () -> {});
        every(
                "kept logs",
                OutputCleanup.EACH,
                new OutputCleanup(parts.agent().calls(), leading::fence, this::aliveMembers, copy::jobsThatKeepLogs),
                () -> {});
        every("failed logins", LoginAudit.WINDOW, logins::endWindow, () -> {});
        every("uses of tokens", AccessService.USES_EACH, access::saveUses, () -> {});
        Optional.of(settings().string(Setting.HEARTBEAT_URL))
                .filter(url -> !url.isEmpty())
                .map(url ->
                        new Heartbeat(URI.create(url), OutboundTls.of(settings()), this::canRecord, System::nanoTime))
                .ifPresent(beat -> every("heartbeat", Heartbeat.LOOK_EACH, beat, beat::close));
        every("memory", MEMORY_EACH, leading::watchMemory, () -> {});
        parts.cluster()
                .election()
                .beat()
                .ifPresent(age -> every("beats", BEAT_LOOK, () -> leading.beat(age), () -> {}));
        upkeep.start(life, leading.alerter(), this::notificationsHeld);
        // Stops first: runs have to end while the other nodes can still store their results.
        life.start("runs", () -> {}, this::stopAgent);
        life.running();
        parts.agent().telemetry().start(() -> warnings().addMetrics(metrics.collect(job -> true), Caller.SYSTEM));
    }

    /** A single server that leads has no other leader to notice, so it checks often only while output is watched. */
    private Duration nextPauseOfChecks() {
        boolean quiet = caughtUp.trouble().isEmpty()
                && copy.outputs().watched().isEmpty()
                && parts.cluster().peers().all().stream()
                                .filter(peer -> peer.member().server())
                                .count()
                        <= 1;
        return quiet ? QUIET_LOOK_EACH : LOOK_EACH;
    }

    private void backUpBeforeMigration(LeaderRecord stored) {
        MigrationBackup.write(parts.settings(), backups.backups(), stored);
    }

    private VerdictReader verdictReader() {
        return situations.verdicts().reader();
    }

    /** Repeats the work while the server runs. @param end called after the last time */
    private void every(String part, Duration each, Runnable work, Runnable end) {
        life.repeat(part, parts.later(), each, work, end);
    }

    /**
     * Starts no new runs, ends running ones as configured, stores their results, and stops everything. A second call
     * returns the same.
     *
     * @return how many runs were killed
     */
    public int stop() {
        readiness.draining();
        direct.close();
        if (life.state() == LifeCycle.State.RUNNING) {
            parts.cluster().leaving(leaving);
            logins.endWindow();
            access.saveLastUses();
        }
        if (life.state().compareTo(LifeCycle.State.STOPPING) < 0) { // later, gossip may be closed
            leading.resign();
        }
        life.stop();
        return killed;
    }

    public JobService jobs() {
        return jobs;
    }

    public QueueService queue() {
        return queue;
    }

    public ManualRunService manualRuns() {
        return manualRuns;
    }

    public SituationService situations() {
        return situations;
    }

    public WorkerService workers() {
        return workers;
    }

    public RecordService records() {
        return records;
    }

    public HookReceiver hooks() {
        return hooks;
    }

    public TaskService tasks() {
        return tasks;
    }

    public BackfillService backfills() {
        return backfills;
    }

    public ReportingService reports() {
        return reports;
    }

    public BackupService backups() {
        return backups.backups();
    }

    public BackupStatus.Source backupStatus() {
        return upkeep.backupStatus();
    }

    public WarningService warnings() {
        return upkeep.warnings();
    }

    public RestoreService backupRestores() {
        return backups.restores();
    }

    public Restores restores() {
        return restores;
    }

    public ChannelTester channelTester() {
        return leading.channelTester();
    }

    public StoreService store() {
        return store;
    }

    public AccessService access() {
        return access;
    }

    /** Whether this server's copy of the store has a user or token. */
    boolean hasAccounts() {
        return copy.accounts().controlled();
    }

    public ExecutionService executions() {
        return executions;
    }

    public PlacementService placement() {
        return placement;
    }

    public ClusterService cluster() {
        return cluster;
    }

    public Consistency consistency() {
        return barrier;
    }

    public Deadlines deadlines() {
        return deadlines;
    }

    public LaggingAnswers lagging() {
        return lagging;
    }

    public ClientWriters writers() {
        return new ClientWriters(parts.answers());
    }

    public LiveHub live() {
        return copy.live();
    }

    public ServerMetrics metrics() {
        return metrics;
    }

    public Settings settings() {
        return parts.settings();
    }

    /** Whether the engine makes progress and no vital thread has ended. */
    public boolean alive() {
        return life.state() != LifeCycle.State.RUNNING
                || leading.loop().turnedWithin(ENGINE_GONE) && loops.lost().isEmpty();
    }

    private boolean canRecord() {
        return leading.leads()
                && alive()
                && readiness.storeUp() == 1
                && readiness.held() == 0
                // A rehearsal with the settings of production must not hide an outage there.
                && !notificationsHeld();
    }

    private boolean notificationsHeld() {
        return Suspension.holdsNotifications(
                records.all(StoredKinds.SUSPENSIONS).values());
    }

    private void watchStalls() {
        stalls.run();
        deadlines.followCopy();
    }

    /** The position of the newest commit in this server's copy; 0 for none. */
    private long position() {
        return copy.model().leader().map(LeaderRecord::position).orElse(0L);
    }

    /** A client would otherwise be told only that there is no leader, and wait for one. */
    private Optional<String> troubleOfDamagedStore() {
        return parts.cluster().storeDamaged() ? parts.cluster().election().trouble() : Optional.empty();
    }

    private Duration patience() {
        return readiness.stopping() ? RemoteRoute.PATIENCE_AT_STOP : RemoteRoute.PATIENCE;
    }

    private boolean stopping() {
        return life.state() == LifeCycle.State.STOPPING || life.state() == LifeCycle.State.STOPPED;
    }

    public LoginAudit logins() {
        return logins;
    }

    public HealthStatus health() {
        return new HealthStatus(parts.agent().troubles(), Optional.of(leading.leads()));
    }

    /** Vital threads that have ended or make no progress, a sentence each. */
    private List<String> stuck() {
        List<String> stuck = new ArrayList<>(loops.lost());
        if (stuck.isEmpty()
                && life.state() == LifeCycle.State.RUNNING
                && !leading.loop().turnedWithin(ENGINE_STUCK)) {
            stuck.add("the engine has made no progress for " + ENGINE_STUCK.toSeconds() + " s");
        }
        return stuck;
    }

    /** Ends the process after a fatal error, in order as far as possible. A supervisor such as systemd restarts it. */
    private void end(String reason) {
        LOG.log(Level.ERROR, "node exits reason=\"{0}\"", reason);
        ProcessBridge.because(reason);
        Thread stopper = parts.threads().newThread(() -> {
            try {
                stop();
            } finally {
                parts.exit().accept(1);
            }
        });
        try {
            stopper.start();
        } catch (OutOfMemoryError e) { // at a limit on processes; the launcher's own thread then stops the node
            parts.exit().accept(1);
        }
    }

    /** Handles requests that other servers forward to this one. */
    ForwardService forwarding() {
        return new ForwardService(
                planning.before((request, event) -> leading.loop().ask(request, event, parts.workers())),
                copy.applied()::get,
                barrier::confirmedIndex,
                new Deadlines(stalls, clocks.engine(), this::position));
    }

    /** The RPC services of this server, besides those of its agent. */
    private List<BindableService> services() {
        List<BindableService> services = new ArrayList<>(parts.cluster().services());
        services.add(forwarding());
        services.add(backups.rpc());
        services.add(upkeep.secretKeys());
        services.add(new OperatorService(cluster, store));
        services.add(new ClockService(InstantSource.system(), clocks.engine()));
        return services;
    }

    private List<String> aliveMembers() {
        return membership.members().stream()
                .filter(Member::alive)
                .map(Member::name)
                .toList();
    }

    private void forgotten(String member) {
        leading.loop().tell(now -> new Event.MemberRemoved(now, member));
    }

    private void stopElection() {
        if (leaving) { // while the others still answer this server as a member
            parts.cluster().leave().ifPresent(why -> {
                keepsVote = true;
                LOG.log(Level.WARNING, "node left, but the cluster still counts it as a server reason=\"{0}\"", why);
            });
        }
        leading.stopElection();
    }

    private Optional<Channel> leaderElsewhere() {
        return channels.flatMap(PeerChannels::leader);
    }

    private boolean committedHere(LeaderRecord commit) {
        return leading.committed(commit);
    }

    private void stopAgent() throws Exception {
        killed = Math.max(killed, parts.agent().stop(leaving));
    }

    private CompletionStage<LeaveAnswer> leave() {
        leaving = true;
        return CompletableFuture.supplyAsync(
                () -> {
                    int forced = stop();
                    // The process ends after the answer was sent.
                    parts.later()
                            .schedule(
                                    () -> parts.exit().accept(forced > 0 ? 1 : 0),
                                    ANSWER_FIRST.toMillis(),
                                    TimeUnit.MILLISECONDS);
                    return keepsVote ? LeaveAnswer.STILL_VOTER : LeaveAnswer.LEFT;
                },
                parts.workers());
    }
}
