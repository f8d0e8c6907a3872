package io.dkron.server.rpc;

import io.dkron.agent.gossip.Peer;
import io.dkron.agent.gossip.Peers;
import io.dkron.agent.node.AgentNode;
import io.dkron.agent.node.AgentSettings;
import io.dkron.agent.node.LifeCycle;
import io.dkron.agent.report.LeaderReports;
import io.dkron.agent.rpc.ReportClient;
import io.dkron.agent.rpc.ReportService;
import io.dkron.agent.rpc.RpcClients;
import io.dkron.agent.run.Agent;
import io.dkron.agent.telemetry.Telemetry;
import io.dkron.core.cluster.Fence;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.run.Reports;
import io.dkron.core.execution.RunReport;
import io.dkron.core.executor.ConfigKey;
import io.dkron.core.processor.Processor;
import io.dkron.server.leader.AgentCalls;
import io.dkron.server.leader.OwnAgent;
import io.dkron.server.service.output.NodeOutputs;
import io.grpc.BindableService;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ScheduledExecutorService;

/** A server's own agent, on the server's threads. Leader and agent of the same node need no network. */
public final class AgentPart implements OwnAgent {
    private static final String BUSY = "too many events wait at the leader";

    private static final Duration REPORT_WITHIN = Duration.ofSeconds(10);

    private final AgentSettings settings;
    private final String name;
    private final Peers peers;
    private final RpcClients clients;
    private final ScheduledExecutorService workers;
    private final ScheduledExecutorService runWorkers;
    private final RemoteCalls calls;
    private final Telemetry telemetry;
    private volatile Optional<AgentNode> node = Optional.empty();
    private volatile Optional<AutoCloseable> watch = Optional.empty();
    private volatile Map<String, List<ConfigKey>> executorKeys = Map.of();

    /**
     * @param name the name of this node
     * @param peers the members of the cluster; may still be empty
     * @param clients connections to them
     * @param workers threads that may block
     * @param runWorkers start the runs and do their executors' work
     */
    public AgentPart(
            AgentSettings settings,
            String name,
            Peers peers,
            RpcClients clients,
            ScheduledExecutorService workers,
            ScheduledExecutorService runWorkers,
            Telemetry telemetry) {
        this.telemetry = Objects.requireNonNull(telemetry, "telemetry");
        this.settings = Objects.requireNonNull(settings, "settings");
        this.name = Objects.requireNonNull(name, "name");
        this.peers = Objects.requireNonNull(peers, "peers");
        this.clients = Objects.requireNonNull(clients, "clients");
        this.workers = Objects.requireNonNull(workers, "workers");
        this.runWorkers = Objects.requireNonNull(runWorkers, "runWorkers");
        calls = new RemoteCalls(name, new LocalCalls(name, this::agent), peers, clients, workers);
    }

    @Override
    public void start(Reports reports, List<BindableService> services, InstantSource clock) {
        LeaderReports toLeader = new LeaderReports(peers, this::server, results -> taken(reports, name, results));
        List<BindableService> offered = new ArrayList<>(services);
        offered.add(
                new ReportService(reports::leads, reports::leader, (from, results) -> taken(reports, from, results)));
        AgentNode made = new AgentNode(
                settings,
                new AgentNode.Host(
                        toLeader,
                        offered,
                        reason -> {
                            reports.leave();
                            return Optional.empty();
                        },
                        workers,
                        runWorkers,
                        clock,
                        telemetry.traces()));
        made.start();
        node = Optional.of(made);
        watch = Optional.of(toLeader.onLead(made.reporter()::restart));
    }

    private ReportClient server(Peer peer) {
        return new ReportClient(
                name, () -> Optional.of(clients.channel(RpcClients.address(peer.member()))), REPORT_WITHIN);
    }

    @Override
    public Optional<String> commandTrouble() {
        return node.flatMap(AgentNode::commandTrouble);
    }

    @Override
    public List<String> troubles() {
        return node.map(started -> started.plugins().troubles()).orElse(List.of());
    }

    @Override
    public Telemetry telemetry() {
        return telemetry;
    }

    @Override
    public void led() {
        node.ifPresent(n -> n.reporter().restart());
    }

    @Override
    public Optional<Fence> fence() {
        return node.filter(n -> n.state() == LifeCycle.State.RUNNING).flatMap(AgentNode::fence);
    }

    @Override
    public String journalId() {
        return running().journalId();
    }

    @Override
    public int rpcPort() {
        return running().rpcPort();
    }

    @Override
    public AgentCalls calls() {
        return calls;
    }

    @Override
    public NodeOutputs outputs() {
        return new AgentOutputs(name, this::agent);
    }

    @Override
    public Optional<Processor> processor(String processor) {
        return Optional.ofNullable(running().plugins().processors().get(processor));
    }

    @Override
    public Map<String, List<ConfigKey>> executors() {
        if (executorKeys.isEmpty()) { // each save asks for them, and plug-ins are loaded only at the start
            Map<String, List<ConfigKey>> keys = new TreeMap<>();
            running().plugins().executors().forEach((each, executor) -> keys.put(each, executor.keys()));
            executorKeys = Collections.unmodifiableMap(keys);
        }
        return executorKeys;
    }

    @Override
    public Map<String, List<ConfigKey>> processors() {
        Map<String, List<ConfigKey>> keys = new TreeMap<>();
        running().plugins().processors().forEach((each, processor) -> {
            List<ConfigKey> all = new ArrayList<>(processor.keys());
            all.add(Processor.FORWARD);
            keys.put(each, all);
        });
        return keys;
    }

    @Override
    public int stop(boolean waitForRuns) throws Exception {
        node.filter(n -> n.state() == LifeCycle.State.RUNNING).ifPresent(n -> n.drainAndReport(waitForRuns));
        boolean killed = node.isPresent() && node.get().stop();
        if (watch.isPresent()) {
            watch.get().close();
        }
        calls.close();
        return killed ? 1 : 0;
    }

    private Agent agent() {
        return running().runner();
    }

    private AgentNode running() {
        return node.orElseThrow(() -> new IllegalStateException("the agent has not started"));
    }

    /** Passes results on. @return why they were not taken; empty if they were */
    private static Optional<String> taken(Reports reports, String from, List<RunReport> results) {
        return reports.event(now -> new Event.Reported(now, from, results)) ? Optional.empty() : Optional.of(BUSY);
    }
}
