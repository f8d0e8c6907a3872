package io.dkron.agent.node;

import io.dkron.agent.journal.Journal;
import io.dkron.agent.plugin.PluginLoader;
import io.dkron.agent.plugin.Plugins;
import io.dkron.agent.report.ReportChannel;
import io.dkron.agent.report.Reporter;
import io.dkron.agent.rpc.MemberService;
import io.dkron.agent.rpc.RpcServer;
import io.dkron.agent.run.Runner;
import io.dkron.agent.telemetry.TracedExecutor;
import io.dkron.agent.telemetry.Traces;
import io.dkron.agent.time.ClockService;
import io.dkron.core.cluster.Fence;
import io.grpc.BindableService;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/**
 * What every node does: keeps a journal, runs what leaders order, reports the results, answers RPC. Started once,
 * stopped once; a server builds one too, with executors of its own. {@link #start} and {@link #stop} exclude each
 * other.
 *
 * <p>The host's executors must have threads to spare: runs that block inside the node occupy one each, and the node needs
 * eight. They are not shut down here.
 */
public final class AgentNode {
    /** How long a node that leaves for good waits for its last results to be acknowledged. */
    private static final Duration LAST_REPORTS = Duration.ofSeconds(30);

    /** The same for a node that comes back, and can report the rest then. */
    private static final Duration LAST_REPORTS_AFTER_WAIT = Duration.ofSeconds(10);

    /** Short, since a node that leaves its processes running is meant to restart quickly, with or without a leader. */
    private static final Duration LAST_REPORTS_BEFORE_RESTART = Duration.ofSeconds(1);

    private static final Logger LOG = System.getLogger(AgentNode.class.getName());
    private static final long LOOK_NANOS = Duration.ofMillis(50).toNanos();

    /**
     * What the host brings.
     *
     * @param reports the way to the leader
     * @param services offered on the RPC port beside the member's own
     * @param leave begins to leave, given the reason; returns why the node cannot
     * @param workers for journal, reports and RPC
     * @param runWorkers start the runs and do their executors' work
     */
    public record Host(
            ReportChannel reports,
            List<BindableService> services,
            Function<String, Optional<String>> leave,
            ScheduledExecutorService workers,
            ScheduledExecutorService runWorkers,
            InstantSource clock,
            Traces traces) {
        /** Without traces, and with one executor for everything. */
        public Host(
                ReportChannel reports,
                List<BindableService> services,
                Function<String, Optional<String>> leave,
                ScheduledExecutorService workers,
                InstantSource clock) {
            this(reports, services, leave, workers, workers, clock, Traces.NONE);
        }

        public Host {
            Objects.requireNonNull(reports, "reports");
            services = List.copyOf(services);
            Objects.requireNonNull(leave, "leave");
            Objects.requireNonNull(workers, "workers");
            Objects.requireNonNull(runWorkers, "runWorkers");
            Objects.requireNonNull(clock, "clock");
        }
    }

    /** The parts of a running node. */
    private record Parts(Plugins plugins, Journal journal, Runner runner, Reporter reporter, RpcServer rpc) {}

    private final AgentSettings settings;
    private final Host host;
    private final LifeCycle life = new LifeCycle("node");
    private Optional<Parts> parts = Optional.empty();
    private boolean drained;
    private boolean killed;

    public AgentNode(AgentSettings settings, Host host) {
        this.settings = Objects.requireNonNull(settings, "settings");
        this.host = Objects.requireNonNull(host, "host");
    }

    public LifeCycle.State state() {
        return life.state();
    }

    /**
     * Starts everything; runs from before are found again, and their results are reported first.
     *
     * @throws RuntimeException when a part does not start; those before it are stopped then
     */
    public synchronized void start() {
        life.begin();
        try {
            parts = Optional.of(build());
            life.running();
        } catch (RuntimeException e) {
            life.stop();
            throw e;
        }
    }

    private Parts build() {
        Plugins installed = PluginLoader.load(settings.plugins(), settings.furtherPlugins());
        life.add("plug-ins", installed);
        Plugins withContainers = settings.containers()
                .map(containers -> containers.addedTo(installed))
                .orElse(installed);
        Plugins plugins = settings.kubernetes()
                .map(kubernetes -> kubernetes.addedTo(withContainers, settings.plugins(), life))
                .orElse(withContainers);
        Journal journal = Journal.open(settings.journal(), host.clock());
        life.add("journal", journal);
        Reporter reporter = new Reporter(journal, host.reports(), host.workers(), host.clock());
        life.add("reports", reporter::stop);
        Runner runner = new Runner(
                journal,
                TracedExecutor.all(plugins.executors(), host.traces()),
                settings.runner(),
                host.workers(),
                host.runWorkers(),
                host.clock(),
                reporter::wake);
        runner.start();
        runner.prepareCommands();
        reporter.wake();
        List<BindableService> services = new ArrayList<>(host.services());
        services.add(new MemberService(runner, host.leave()));
        services.add(new ClockService(InstantSource.system(), host.clock()));
        RpcServer rpc = RpcServer.start(settings.rpc(), services, host.workers(), settings.security());
        life.add("RPC", rpc);
        return new Parts(plugins, journal, runner, reporter, rpc);
    }

    /** What this node can run and where outputs can go. @throws IllegalStateException unless it is running */
    public Plugins plugins() {
        return running().plugins();
    }

    /** The runs of this node. @throws IllegalStateException unless it is running */
    public Runner runner() {
        return running().runner();
    }

    /** Why commands are refused at present; empty if they are not, or the node has not started. */
    public Optional<String> commandTrouble() {
        return parts.flatMap(started -> started.runner().commandTrouble());
    }

    /** The highest fence that this node was ever shown. @throws IllegalStateException unless it is running */
    public Optional<Fence> fence() {
        return running().journal().fence();
    }

    /** The random id of this node's journal. @throws IllegalStateException unless it is running */
    public String journalId() {
        return running().journal().id();
    }

    /** Brings results to the leader. @throws IllegalStateException unless it is running */
    public Reporter reporter() {
        return running().reporter();
    }

    /** The port that RPC listens on. @throws IllegalStateException unless it is running */
    public int rpcPort() {
        return running().rpc().port();
    }

    private Parts running() {
        return parts.orElseThrow(() -> new IllegalStateException("node is " + state()));
    }

    /** Stops as the settings say. @return whether a run was killed */
    public boolean stop() {
        return stop(settings.stopMode());
    }

    /**
     * Takes no new runs, and ends those in progress as the mode says. Everything else goes on: results are reported,
     * output is read. A second call does nothing.
     *
     * @return whether a run was killed
     * @throws IllegalStateException unless it is running
     */
    public synchronized boolean drain(Runner.StopMode mode) {
        if (!drained) {
            drained = true;
            killed = running().runner().stop(mode);
        }
        return killed;
    }

    /**
     * Drains, and gives a leader a bounded time to store the last results. Call it while the node is still a member.
     *
     * @param forGood waits for all runs, whatever the settings say
     * @return whether a run was killed
     * @throws IllegalStateException unless it is running
     */
    public boolean drainAndReport(boolean forGood) {
        Runner.StopMode mode = forGood ? Runner.StopMode.WAIT : settings.stopMode();
        boolean anyKilled = drain(mode);
        Duration atStop = mode == Runner.StopMode.WAIT ? LAST_REPORTS_AFTER_WAIT : LAST_REPORTS_BEFORE_RESTART;
        awaitLastReports(forGood ? LAST_REPORTS : atStop, forGood);
        return anyKilled;
    }

    /**
     * As {@link #drainAndReport} for good, on a node whose journal ends with it: the results also get the part of
     * {@code drain-timeout} that the runs did not use.
     */
    boolean drainForReplacement() {
        long begun = System.nanoTime();
        boolean anyKilled = drain(Runner.StopMode.WAIT);
        if (!awaitAcknowledged(LAST_REPORTS)) {
            Duration left = settings.runner().drainTimeout().minusNanos(System.nanoTime() - begun);
            LOG.log(Level.WARNING, "node waits until drain-timeout for a leader results=" + unreported());
            awaitLastReports(left, true);
        }
        return anyKilled;
    }

    private void awaitLastReports(Duration atMost, boolean forGood) {
        if (!awaitAcknowledged(atMost)) {
            LOG.log(
                    forGood ? Level.WARNING : Level.INFO,
                    "node {0} with results that no leader acknowledged results={1}",
                    forGood ? "leaves" : "stops",
                    Integer.toString(unreported()));
        }
    }

    /** How many results are not acknowledged. @throws IllegalStateException unless it is running */
    public int unreported() {
        return running().journal().unreported().size();
    }

    /** Waits for as long at most until a leader has acknowledged every result. @return whether it has */
    private boolean awaitAcknowledged(Duration atMost) {
        long end = System.nanoTime() + atMost.toNanos();
        while (unreported() > 0) {
            if (System.nanoTime() - end > 0 || Thread.currentThread().isInterrupted()) {
                return false;
            }
            LockSupport.parkNanos(LOOK_NANOS);
        }
        return true;
    }

    /**
     * Stops: takes no new runs, treats those in progress as the mode says, then stops the rest. A second call does
     * nothing.
     *
     * @return whether a run was killed
     */
    public synchronized boolean stop(Runner.StopMode mode) {
        if (parts.isPresent()) {
            life.add("runs", () -> drain(mode)); // the last part stops first
        }
        life.stop();
        return killed;
    }
}
