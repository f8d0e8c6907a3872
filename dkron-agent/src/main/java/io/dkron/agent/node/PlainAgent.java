package io.dkron.agent.node;

import io.dkron.agent.gossip.Gossip;
import io.dkron.agent.gossip.GossipConfig;
import io.dkron.agent.gossip.GossipHost;
import io.dkron.agent.gossip.Peer;
import io.dkron.agent.gossip.SelfMember;
import io.dkron.agent.log.VisibleText;
import io.dkron.agent.process.DaemonThreads;
import io.dkron.agent.process.RepeatedTask;
import io.dkron.agent.report.LeaderReports;
import io.dkron.agent.report.ReportChannel;
import io.dkron.agent.rpc.ReportClient;
import io.dkron.agent.rpc.RpcClients;
import io.dkron.agent.rpc.RpcSecurity;
import io.dkron.agent.telemetry.Telemetry;
import io.dkron.agent.time.ClockOffsets;
import io.dkron.agent.time.LeaderClock;
import io.dkron.agent.time.Offset;
import io.dkron.agent.web.AgentView;
import io.dkron.agent.web.AgentWeb;
import io.dkron.core.cluster.Member;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.execution.RunReport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/**
 * A node that only runs jobs, in a JVM of its own: finds the runs from before its restart again, joins the cluster,
 * runs what leaders order, and reports to the present leader. Started once, stopped once.
 */
public final class PlainAgent implements AgentView, AutoCloseable {
    private static final Logger LOG = System.getLogger(PlainAgent.class.getName());
    private static final int THREADS = 24;
    private static final Duration REPORT_WITHIN = Duration.ofSeconds(5);
    private final Settings settings;

    private final NodeData.Identity identity;
    private final String version;
    private final IntConsumer exit;
    private final ScheduledThreadPoolExecutor workers = threads();
    private final LeaderClock clock = new LeaderClock(InstantSource.system(), System::nanoTime);
    private final RpcSecurity security;
    private final RpcClients clients;
    private final Telemetry telemetry;
    private final AgentNode node;
    private final LifeCycle life = new LifeCycle("agent");
    private volatile Optional<Gossip> gossip = Optional.empty();
    private volatile Optional<LeaderReports> reports = Optional.empty();
    private volatile Optional<ClockOffsets> offsets = Optional.empty();
    private volatile Optional<AgentWeb> web = Optional.empty();
    private volatile boolean stopping;

    /** The cluster does not accept this node, so no leader would acknowledge its results. */
    private volatile boolean refused;

    /**
     * Does nothing yet.
     *
     * @param settings of an agent, with {@code data-dir} as it was opened
     * @param exit asked to end the process with a code, from any thread; must return at once
     * @throws UncheckedIOException when a certificate cannot be used
     */
    public PlainAgent(Settings settings, NodeData.Identity identity, String version, IntConsumer exit) {
        this.settings = Objects.requireNonNull(settings, "settings");
        this.identity = Objects.requireNonNull(identity, "identity");
        this.version = Objects.requireNonNull(version, "version");
        this.exit = Objects.requireNonNull(exit, "exit");
        this.security = RpcSecurity.from(settings);
        this.clients = new RpcClients(workers, security);
        this.telemetry = Telemetry.of(settings, name(), version);
        this.node = new AgentNode(
                AgentSettings.from(settings, security),
                new AgentNode.Host(this::report, List.of(), this::leave, workers, workers, clock, telemetry.traces()));
    }

    private static ScheduledThreadPoolExecutor threads() {
        ScheduledThreadPoolExecutor threads =
                new ScheduledThreadPoolExecutor(THREADS, DaemonThreads.numbered("dkron-agent"));
        threads.setRemoveOnCancelPolicy(true);
        // At a limit on processes no thread can be started, and a pool that tries it fails whoever submits a task.
        threads.prestartAllCoreThreads();
        return threads;
    }

    /**
     * Starts everything; joins in the background.
     *
     * @throws RuntimeException when a port or the journal cannot be opened; parts that were started before are stopped
     */
    public void start() {
        try {
            life.add("threads", workers::shutdownNow);
            life.add("RPC connections", clients);
            life.add("telemetry", telemetry);
            node.start();
            life.add("node", node::stop);
            join();
            follow();
            watchWarnings();
            telemetry.start(this::metrics);
            if (settings.isGiven(Setting.HTTP_ADDR) || settings.isGiven(Setting.HTTP_PORT)) {
                AgentWeb listening = AgentWeb.start(settings, name(), this);
                web = Optional.of(listening);
                life.add("HTTP", listening);
            }
        } catch (IOException e) {
            close();
            throw new UncheckedIOException(e.getMessage(), e);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private void join() throws IOException {
        Gossip joined = Gossip.start(GossipConfig.from(settings), known(), new Ending());
        gossip = Optional.of(joined);
        life.add("gossip", joined);
        clients.onDisproved(joined::judgeAgain);
    }

    /** This node as others see it. */
    private Peer known() {
        Member member = SelfMember.of(settings, identity.id(), version, node.rpcPort(), node.journalId());
        TreeMap<String, String> attributes = new TreeMap<>(RpcSecurity.attributes(settings));
        attributes.put(
                Peer.EXECUTORS, String.join(",", node.plugins().executors().keySet()));
        attributes.put(Peer.TASKS, "yes");
        return new Peer(member, identity.starts(), Optional.empty(), attributes);
    }

    private void follow() {
        Gossip peers = gossip.orElseThrow();
        life.add("RPC addresses", peers.onChange(() -> clients.follow(peers)));
        LeaderReports toLeader = new LeaderReports(
                peers,
                server -> new ReportClient(
                        name(), () -> Optional.of(clients.channel(RpcClients.address(server.member()))), REPORT_WITHIN),
                results -> Optional.of("an agent does not lead"));
        reports = Optional.of(toLeader);
        ClockOffsets clocks =
                new ClockOffsets(peers, clients, workers, InstantSource.system(), System::nanoTime, clock);
        offsets = Optional.of(clocks);
        life.add("clock comparison", clocks);
        clocks.start();
        life.add("reports to the leader", toLeader.onLead(node.reporter()::restart));
    }

    private void watchWarnings() {
        Runnable check = new NodeWarningChecker(settings, gossip.orElseThrow(), InstantSource.system());
        Future<?> checks = workers.scheduleWithFixedDelay(
                new RepeatedTask("warnings", check), 0, NodeWarningChecker.INTERVAL.toSeconds(), TimeUnit.SECONDS);
        life.add("warnings", () -> checks.cancel(false));
    }

    private CompletionStage<Optional<String>> report(List<RunReport> results) {
        Optional<ReportChannel> leader = reports.map(r -> r);
        return leader.isPresent()
                ? leader.get().deliver(results)
                : CompletableFuture.completedStage(Optional.of("the node starts"));
    }

    /** The name of this node. */
    public String name() {
        return SelfMember.name(settings);
    }

    /** Where HTTP really listens; empty when it does not. */
    public Optional<Integer> httpPort() {
        return web.map(AgentWeb::port);
    }

    /** Takes over settings that were read again. */
    public void reload(Settings fresh) {
        gossip.ifPresent(peers -> new Reload(peers, security, version).apply(fresh));
    }

    /** An operator asks this node to leave for good. The answer is sent first. */
    private Optional<String> leave(String reason) {
        LOG.log(Level.INFO, "node leaves reason=\"{0}\"", VisibleText.of(reason));
        Thread leaving = new Thread(() -> exit.accept(stop(true) ? 1 : 0), "dkron-leave");
        leaving.setDaemon(true);
        leaving.start();
        return Optional.empty();
    }

    /** Stops as the settings say. @return whether a run was killed */
    public boolean stop() {
        return stop(handsOver());
    }

    private boolean handsOver() {
        return settings.bool(Setting.REPLACEABLE) && !refused;
    }

    /** @param forGood waits for all runs, and until their results are acknowledged */
    private boolean stop(boolean forGood) {
        stopping = true;
        if (node.state() != LifeCycle.State.RUNNING) {
            close();
            return false;
        }
        gossip.ifPresent(g -> g.leaving(forGood));
        boolean killed = handsOver() ? node.drainForReplacement() : node.drainAndReport(forGood);
        close();
        return killed;
    }

    /** Stops everything at once that is not stopped yet; runs are treated as the settings say. */
    @Override
    public synchronized void close() {
        stopping = true;
        life.stop();
    }

    @Override
    public Peer self() {
        return gossip.map(Gossip::self).orElseThrow(() -> new IllegalStateException("the node has not joined"));
    }

    @Override
    public List<Peer> members() {
        return gossip.map(Gossip::all).orElse(List.of());
    }

    @Override
    public List<String> notReady() {
        List<String> reasons = new ArrayList<>();
        if (stopping) {
            reasons.add("the node stops");
        }
        if (gossip.filter(Gossip::joined).isEmpty()) {
            reasons.add("not joined yet");
        }
        if (gossip.flatMap(Gossip::leader).isEmpty()) {
            reasons.add("no leader is known");
        }
        reasons.addAll(pluginIssues());
        return reasons;
    }

    @Override
    public Optional<String> commandTrouble() {
        return node.commandTrouble();
    }

    @Override
    public List<String> pluginIssues() {
        return node.plugins().troubles();
    }

    @Override
    public int running() {
        return node.runner().running();
    }

    @Override
    public int unreported() {
        return node.unreported();
    }

    @Override
    public Map<String, Offset> clocks() {
        return offsets.map(ClockOffsets::offsets).orElse(Map.of());
    }

    /** Ends the process if the cluster refuses this node. */
    private final class Ending implements GossipHost {
        @Override
        public void fatal(String reason) {
            LOG.log(Level.ERROR, "node ends reason=\"{0}\"", VisibleText.of(reason));
            refused = true;
            exit.accept(1);
        }

        @Override
        public boolean believes(Peer peer) {
            return clients.believes(peer);
        }

        @Override
        public void reaped(Peer peer) {
            LOG.log(
                    Level.INFO,
                    "member forgotten node={0}",
                    VisibleText.of(peer.member().name()));
        }
    }
}
