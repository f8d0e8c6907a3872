package io.dkron.core.engine;

import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.cluster.TargetSelector;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Notification.Channel;
import io.dkron.core.execution.RunReport;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.job.Timetable;
import io.dkron.core.store.Layout;
import io.dkron.core.store.Limits;
import io.dkron.core.store.MemoryStore;
import io.dkron.core.store.Store;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Servers and agents in virtual time. The servers share a store as Raft would give it to them, elect one of those that
 * reach a majority, and tell the last one of it late. Every effect takes time and can fail in every way it may; the
 * store, the agents' journals, and what they started outlive the processes.
 */
final class SimulatedCluster {
    /** A rule that is not kept, to see that it would be noticed. */
    enum Sabotage {
        NONE,
        /** The store takes batches of leads that are over. */
        FENCE,
        /** Agents take orders of leads that are over. */
        AGENT_FENCE,
        /** An order without an answer is taken for one that did not arrive. */
        BINDING,
        /** The journal of an agent keeps its id when the agent starts, so that an old copy is taken for it. */
        JOURNAL_NAMES,
        /** A result counts again when it is repeated. */
        RESULT_ONCE,
        /** What is left to do of a step in parts is not stored. */
        TODO,
        /** What is to be told is not stored with what it tells of. */
        OUTBOX,
        /** The record of a pending run stays when the run starts. */
        PENDING,
        /** A member that is away is taken for one that left for good. */
        MEMORY,
        /** A worker's claim is not stored. */
        CLAIM,
        /** A worker starts what it is offered, before its claim is granted. */
        OFFER,
        /** Nodes do not announce their slots. */
        NODE_SLOTS,
        /** A member that takes nothing new is taken for one that is away. */
        DRAINING,
        /** Agents list their running processes as ended. */
        FOUND,
        /** Agents ignore cancellations. */
        CANCEL
    }

    private static final Duration FORWARD = Duration.ofSeconds(10);
    private static final Duration KNOWN = Duration.ofSeconds(5);
    private static final Duration LONG = Duration.ofSeconds(150);

    final Scenario scenario;
    final Simulation simulation;
    final SimulatedNetwork network;
    final MemoryStore store;
    final Layout layout = Layout.json("dkron");
    final Timetable.Factory timetables = new ScheduleTimetables(java.time.ZoneOffset.UTC);
    final HistoryChecker history;
    final List<SimulatedServer> servers = new ArrayList<>();
    final List<SimulatedAgent> agents = new ArrayList<>();
    final List<SimulatedWorker> workers = new ArrayList<>();
    final EngineSettings settings;
    final SimulatedKubernetes kubernetes = new SimulatedKubernetes(this);
    final Sabotage sabotage;
    /** So that few jobs are enough to have full batches wait. */
    private final boolean smallBatches;

    UnaryOperator<Store> storeFilter = UnaryOperator.identity(); // for sabotages of other tests
    boolean jobsFail = true;
    boolean stopAtDispatch;
    boolean rolledBack; // until the next takeover
    Duration runsTake = Duration.ZERO; // at least
    SimulatedServer raftLeader;
    long elections;
    private final Map<String, Integer> refused = new HashMap<>();
    private int suspicions;
    private boolean hadLeader;
    private long uids;

    SimulatedCluster(long seed, int serverCount, int agentCount, Sabotage sabotage) {
        this(seed, serverCount, agentCount, Limits.NONE, sabotage);
    }

    SimulatedCluster(long seed, int serverCount, int agentCount, Limits limits, Sabotage sabotage) {
        this(new Scenario(seed, serverCount, agentCount, limits, Set.of(Scenario.Option.NOTIFICATIONS)), sabotage);
    }

    SimulatedCluster(Scenario scenario, Sabotage sabotage) {
        this.scenario = scenario;
        store = new MemoryStore(scenario.limits());
        simulation = new Simulation(
                scenario.seed(), Simulation.START.minusSeconds(scenario.has(Scenario.Option.PERIODS) ? 120 : 0));
        network = new SimulatedNetwork(simulation);
        history = new HistoryChecker(layout, timetables, store, this::shouldBeWaitedFor, this::wasThere);
        this.sabotage = sabotage;
        smallBatches = sabotage == Sabotage.NONE && scenario.seed() % 7 == 3;
        settings = settings("any");
        history.expectsNotices = scenario.has(Scenario.Option.NOTIFICATIONS);
        for (int i = 1; i <= scenario.servers() + scenario.agents(); i++) {
            boolean server = i <= scenario.servers();
            SimulatedNode node = new SimulatedNode(simulation, (server ? "server" : "agent") + i, server);
            agents.add(new SimulatedAgent(
                    this, node, node.name, !server && scenario.has(Scenario.Option.REPLACEABLE) && i % 3 != 0));
            if (server) {
                servers.add(new SimulatedServer(this, node));
            }
        }
        servers.forEach(SimulatedServer::start);
        election();
    }

    /**
     * Whether a node that could run the job is there or expected back, and whoever leads knows that by now: a leader that
     * stood still or was cut off has to hear first of a node that was removed and is there again.
     *
     * @param leader who decided; its commit may have arrived after it was deposed
     */
    boolean shouldBeWaitedFor(String leader, JobDefinition job) {
        boolean informed = servers.stream()
                .filter(s -> s.leads || s.node.name.equals(leader))
                .allMatch(s -> s.node.unchanged().compareTo(KNOWN) > 0);
        return informed
                && agents.stream()
                        .filter(a -> !a.node.removed && !a.node.left)
                        .filter(a -> a.node.unchanged().compareTo(KNOWN) > 0)
                        .anyMatch(a -> !TargetSelector.matching(job.tags(), List.of(a.member(MemberStatus.ALIVE)), "")
                                .isEmpty());
    }

    /** Whether nothing has been in the way of that node for long. */
    private boolean wasThere(String name) {
        return agents.stream()
                .map(agent -> agent.node)
                .anyMatch(node -> node.name.equals(name)
                        && node.works()
                        && node.unchanged().compareTo(LONG) > 0);
    }

    EngineSettings settings(String name) {
        NoticeRules unbounded = new NoticeRules( // the checker wants every message; OutboxTest has the bound
                EnumSet.of(Channel.PRE_WEBHOOK, Channel.WEBHOOK),
                NoticeRules.NONE.pauses(),
                NoticeRules.NONE.atOnce(),
                Integer.MAX_VALUE);
        EngineSettings usual = EngineSettings.of(name)
                .keeping(scenario.has(Scenario.Option.SHORT_RETENTION) ? 3 : 60)
                .telling(scenario.has(Scenario.Option.NOTIFICATIONS) ? unbounded : NoticeRules.NONE);
        return smallBatches ? Bench.batching(usual, 4) : usual;
    }

    /** A receiver of messages refuses one now and then, but takes it the third time. */
    boolean receives(Effect.Notify message) {
        if (network.faulty && simulation.oneIn(4) && refused.merge(message.key(), 1, Integer::sum) < 3) {
            return false;
        }
        history.delivered(message.key());
        return true;
    }

    String uid() {
        return "u" + ++uids;
    }

    SimulatedAgent agent(String name) {
        return agents.stream().filter(a -> a.node.name.equals(name)).findFirst().orElseThrow();
    }

    /** The store, seen through by the history. */
    Store observed() {
        Store seen = storeFilter.apply(history.observing(store));
        return sabotage == Sabotage.FENCE
                        || sabotage == Sabotage.RESULT_ONCE
                        || sabotage == Sabotage.TODO
                        || sabotage == Sabotage.OUTBOX
                        || sabotage == Sabotage.PENDING
                        || sabotage == Sabotage.CLAIM
                ? new SabotagedStore(seen, layout, sabotage)
                : seen;
    }

    private void election() {
        simulation.after(simulation.millis(200, 600), this::election);
        if (raftLeader != null && mayLead(raftLeader)) {
            suspicions = 0;
            return;
        }
        if (raftLeader != null && ++suspicions < 3) {
            return;
        }
        suspicions = 0;
        if (raftLeader != null) {
            SimulatedServer old = raftLeader;
            raftLeader = null;
            if (old.node.up) {
                old.deposed();
            }
        }
        List<SimulatedServer> able = servers.stream().filter(this::mayLead).toList();
        if (!able.isEmpty()) {
            raftLeader = able.get(simulation.random.nextInt(able.size()));
            elections++;
            raftLeader.elected(hadLeader ? Reason.NO_LEADER : Reason.DOWN);
            hadLeader = true;
        }
    }

    private boolean mayLead(SimulatedServer server) {
        long peers = servers.stream()
                .filter(o -> o.node.works() && network.connected(server.node, o.node))
                .count();
        return server.node.works() && 2 * peers > servers.size() && server.eligible();
    }

    /** A server that says it leads and can be reached from there. */
    private Optional<SimulatedServer> leaderSeenFrom(SimulatedNode node) {
        List<SimulatedServer> claiming = servers.stream()
                .filter(s -> s.leads && s.node.works() && network.connected(node, s.node))
                .toList();
        return claiming.isEmpty()
                ? Optional.empty()
                : Optional.of(claiming.get(simulation.random.nextInt(claiming.size())));
    }

    /** An agent reports to whichever leader it sees, directly or through another server. */
    void report(SimulatedAgent agent, List<RunReport> reports) {
        leaderSeenFrom(agent.node)
                .ifPresent(leader -> network.<Boolean>call(
                        agent.node,
                        leader.node,
                        () -> {
                            leader.reported(agent.node.name, reports);
                            return true;
                        },
                        ok -> {},
                        failed -> {}));
    }

    /**
     * Asks any server, which forwards to the leader it sees; the answer may get lost. A forwarded request is dropped after
     * its deadline: a copy that a repetition has overtaken must not do what that one was refused. For the same reason a call
     * comes once at most, as on any connection: who repeats it is the client.
     */
    void ask(Function<Instant, Event.Command> event, Consumer<Outcome> then) {
        SimulatedServer entry = servers.get(simulation.random.nextInt(servers.size()));
        if (!entry.node.works()) {
            return;
        }
        long sent = simulation.nanos();
        boolean[] heard = {false};
        leaderSeenFrom(entry.node)
                .ifPresentOrElse(
                        leader -> network.<Boolean>call(
                                entry.node,
                                leader.node,
                                () -> {
                                    if (heard[0] || simulation.nanos() - sent > FORWARD.toNanos()) {
                                        return false; // its client repeats it by now
                                    }
                                    heard[0] = true;
                                    leader.ask(event, outcome -> answer(leader, entry, outcome, then));
                                    return true;
                                },
                                ok -> {},
                                failed -> {}),
                        () -> then.accept(new Outcome.NoLeader(Duration.ofSeconds(1))));
    }

    private void answer(SimulatedServer leader, SimulatedServer entry, Outcome outcome, Consumer<Outcome> then) {
        if (network.reaches(leader.node, entry.node) && !(network.faulty && simulation.oneIn(40))) {
            simulation.after(simulation.millis(0, 4), () -> then.accept(outcome));
        }
    }

    /**
     * Disables the job, and repeats the request as a client does: an idle leader learns only by its next commit that
     * another server has raised the term.
     *
     * @param answers gets the outcome of each attempt
     */
    void disable(Request request, JobName job, Consumer<Outcome> answers) {
        ask(now -> new Event.Toggle(now, request, job, Condition.NONE, Optional.of(Boolean.TRUE)), outcome -> {
            answers.accept(outcome);
            if (outcome instanceof Outcome.Unavailable || outcome instanceof Outcome.NoLeader) {
                simulation.after(Duration.ofSeconds(1), () -> disable(request, job, answers));
            }
        });
    }

    /** Sends a new request once. */
    void send(BiFunction<Instant, Request, Event.Command> command) {
        Request request = Request.system(uid(), false);
        ask(now -> command.apply(now, request), outcome -> {});
    }

    /** Sends a request now, soon after, and much later, whatever the answers are. */
    void sendRepeatedly(Function<Instant, Event.Command> command) {
        for (int millis : new int[] {0, 2_000, 60_000}) {
            simulation.after(simulation.millis(0, millis), () -> ask(command, outcome -> {}));
        }
    }

    /** Repeats a new request until a leader has decided it. Only for times without faults. */
    Outcome sendAndWait(BiFunction<Instant, Request, Event.Command> command) {
        Request request = Request.system(uid(), false);
        List<Outcome> answers = new ArrayList<>();
        for (int i = 0; i < 60 && answers.isEmpty(); i++) {
            ask(now -> command.apply(now, request), outcome -> {
                if (!(outcome instanceof Outcome.Unavailable || outcome instanceof Outcome.NoLeader)) {
                    answers.add(outcome);
                }
            });
            simulation.runUntil(Duration.ofSeconds(1), () -> !answers.isEmpty());
        }
        return answers.stream().findFirst().orElseThrow(() -> new IllegalStateException("no leader answers"));
    }

    /** Saves and runs a job, and returns how many of its executions start at once. */
    long probe(JobDefinition job) {
        runsTake = Duration.ofSeconds(10);
        sendAndWait((now, request) -> new Event.Save(now, request, job, List.of(), Condition.NONE, true, false));
        long running = executions(job.name().value()).stream()
                .filter(execution -> execution.state() == ExecutionState.RUNNING)
                .count();
        simulation.runFor(Duration.ofSeconds(30));
        return running;
    }

    Optional<Job> anyJob(Predicate<JobDefinition> wanted) {
        List<Job> found = history.jobs().values().stream()
                .filter(job -> wanted.test(job.definition()))
                .toList();
        return found.isEmpty() ? Optional.empty() : Optional.of(simulation.any(found));
    }

    /** One of the two agents that are away most often. Some jobs run only there. */
    SimulatedNode anyRestartingAgent() {
        return agents.get(agents.size() - 1 - simulation.random.nextInt(2)).node;
    }

    /** The time of whoever leads, else of any. */
    Instant engineTime() {
        return raftLeader == null ? simulation.now() : raftLeader.now();
    }

    Optional<Job> stored(String name) {
        return layout.jobs(store).find(new JobName(name)).map(s -> s.value());
    }

    List<Execution> executions(String name) {
        return layout.executions(store).list(new JobName(name));
    }
}
