package io.dkron.core.engine;

import io.dkron.core.engine.Scenario.Option;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.JobStatus;
import io.dkron.core.maintenance.Suspension;
import io.dkron.core.queue.QueuedRun;
import io.dkron.core.store.MemoryStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Runs one scenario: its workloads under faults, a recovery, a replacement of machines, then until all runs have ended. All checkers watch. */
final class SimulationRunner {
    private static final Duration FAULTY_TIME = Duration.ofMinutes(5);
    private static final Duration RECOVERY_TIME = Duration.ofMinutes(2);
    private static final Duration MAX_WAIT = Duration.ofMinutes(30);

    final SimulatedCluster cluster;
    final JobGenerator generator;
    final LateChangeWorkload lateChanges;

    private final Scenario scenario;
    private final Simulation simulation;
    private final HistoryChecker history;
    private final SimulatedClient client;
    private final JobWorkload jobs;
    private final BackfillChecker backfills;
    private final ProgressChecker progress;
    private final StallChecker stalls;
    private final List<Workload> workloads = new ArrayList<>();

    SimulationRunner(Scenario scenario, SimulatedCluster.Sabotage sabotage) {
        this.scenario = scenario;
        cluster = new SimulatedCluster(scenario, sabotage);
        simulation = cluster.simulation;
        history = cluster.history;
        client = new SimulatedClient(cluster);
        generator = new JobGenerator(cluster, workloads);
        jobs = new JobWorkload(cluster, client, generator);

        backfills = new BackfillChecker(history);
        JoinChecker joins = new JoinChecker(history);
        MaintenanceChecker maintenance = new MaintenanceChecker(history, cluster::engineTime);
        WorkerChecker workers = new WorkerChecker(cluster);
        LateChangeChecker changes = new LateChangeChecker(cluster.layout.keys(), history::violation);
        ChainOverlapChecker turns = new ChainOverlapChecker(history, joins, generator::intended);
        TaskChecker tasks = new TaskChecker(cluster, generator::intended);
        RepeatChecker repeats = new RepeatChecker(history, generator::intended);
        progress = new ProgressChecker(cluster, joins, repeats);
        stalls = new StallChecker(cluster, backfills);
        int slots = scenario.has(Option.NODE_SLOTS) ? NodeSlotWorkload.SLOTS : Integer.MAX_VALUE;
        history.checkers.addAll(List.of(
                new RetentionChecker(cluster), // first, since it marks the groups that the others cannot judge
                backfills,
                joins,
                maintenance,
                workers,
                changes,
                new PlacementChecker(history, slots, generator::intended),
                new IndependentJoinChecker(history, joins),
                new InputChecker(history, joins, generator::intended),
                new CompletenessChecker(history, joins),
                turns,
                tasks,
                new TaskSlotChecker(history, tasks),
                new OutcomeChecker(history),
                repeats,
                progress,
                stalls,
                new VerdictChecker(cluster),
                new GraceChecker(cluster)));
        history.queue.awaitsChain = turns::mayWait;
        history.queue.checksOrder = !scenario.has(Option.NODE_SLOTS);

        lateChanges = new LateChangeWorkload(cluster, changes);
        add(Option.POOLS, new PoolWorkload(cluster));
        add(Option.NODE_SLOTS, new NodeSlotWorkload(cluster));
        add(Option.PIPELINES, new ResumeWorkload(cluster, joins));
        add(Option.BACKFILLS, new BackfillWorkload(cluster, backfills));
        add(Option.WEBHOOKS, new WebhookWorkload(cluster));
        add(Option.RERUNS, new RerunWorkload(cluster, joins)); // adds to the parameters of webhooks
        add(Option.MAINTENANCE, new MaintenanceWorkload(cluster, maintenance));
        add(Option.WORKERS, new WorkerWorkload(cluster, workers));
        add(Option.LATE_CHANGES, lateChanges);
        add(Option.TASKS, new TaskWorkload(cluster, tasks)); // drains only once the others hold nothing back
        add(Option.ON_LOST, new LostRunWorkload(cluster));
        workloads.add(jobs); // last, since jobs refer to the pools and secrets of the others
    }

    private void add(Option option, Workload workload) {
        if (scenario.has(option)) {
            workloads.add(workload);
        }
    }

    void run() {
        simulation.runFor(Duration.ofSeconds(3));
        workloads.forEach(Workload::setUp);
        runWithFaults();
        recover();
        replaceMachines();
        drain();
        client.check();
        history.checkDelivered();
        history.pendingRuns.checkNoneLeft();
        history.checkers.forEach(Checker::finish);
        checkLeaderIsIdle();
        workloads.forEach(Workload::verify);
    }

    private void runWithFaults() {
        cluster.network.faulty = true;
        cluster.store.fates(() -> cluster.network.faulty && simulation.oneIn(scenario.has(Option.RESTARTS) ? 60 : 300)
                ? MemoryStore.Fate.values()[1 + simulation.random.nextInt(3)]
                : MemoryStore.Fate.NORMAL);
        Mischief mischief = new Mischief(cluster);
        ForeignWriter foreign = new ForeignWriter(cluster, client);
        if (scenario.has(Option.FOREIGN_WRITES)) {
            foreign.start();
        }
        if (scenario.has(Option.EDITS)) {
            client.start(generator);
        }
        workloads.forEach(this::keepActing);
        simulation.runFor(FAULTY_TIME);

        client.stopped = true;
        foreign.stopped = true;
        mischief.stop();
        cluster.network.faulty = false;
        if (scenario.has(Option.FOREIGN_WRITES)) { // a takeover reads what no commit met
            cluster.servers.forEach(SimulatedServer::kill);
            cluster.servers.forEach(SimulatedServer::start);
        }
    }

    private void keepActing(Workload workload) {
        simulation.after(simulation.millis(1, 5_000), () -> cluster.network.faulty, () -> {
            workload.act();
            keepActing(workload);
        });
    }

    /** The schedules go on, so what waits has to get its turn under load. Backfills yield, and need not. */
    private void recover() {
        simulation.runFor(RECOVERY_TIME);
        workloads.forEach(Workload::release);
        history.checkNothingStandsStill(cluster.engineTime());
        Set<String> starving = waiting();
        simulation.runUntil(MAX_WAIT, () -> {
            starving.retainAll(waiting());
            return starving.isEmpty();
        });
        starving.forEach(history::violation);
    }

    /** The violation for each run that waits, should it never get its turn. */
    private Set<String> waiting() {
        Set<String> waiting = new TreeSet<>();
        history.queue.waiting().stream()
                .filter(run -> run.lane() != QueuedRun.Lane.BACKFILL)
                // A resumed follower needs its slots in a gap between the chain runs of its root, and there may be
                // none.
                .filter(run -> run.run().trigger() != Trigger.DEPENDENT || !history.queue.awaitsChain.test(run.run()))
                .filter(run -> run.run().trigger() != Trigger.HOOK
                        || Optional.ofNullable(
                                        history.jobs().get(run.run().job().value()))
                                .flatMap(Suspension::afterFailures)
                                .isEmpty())
                .forEach(run -> waiting.add("P28 starves: " + run.run()));
        history.executions().values().stream()
                .filter(execution -> execution.state() == ExecutionState.WAITING)
                .forEach(execution -> waiting.add("P29 starves: " + execution));
        return waiting;
    }

    /** Most seeds end their schedules early. That is cheaper, and shows that no alert depends on a later firing. */
    private void replaceMachines() {
        boolean idle = scenario.seed() % 4 == 0;
        MachineReplacement replacement = new MachineReplacement(cluster, progress, idle);
        replacement.prepare();
        workloads.forEach(Workload::occupy);
        simulation.runFor(simulation.millis(3_000, 13_000));
        replacement.replace();
        long deadline = simulation.nanos() + ProgressChecker.LIMIT.toNanos();
        stalls.watchUntil(deadline);
        simulation.runFor(Duration.ofSeconds(20));
        if (!idle && !simulation.oneIn(4)) {
            jobs.endSchedules();
        }
        simulation.runFor(Duration.ofNanos(deadline - simulation.nanos()));
        progress.checkNothingIsBlockedInSilence();
        replacement.followAlerts();
        progress.checkNothingIsBlockedInSilence(); // now that no alert is open, nothing may be blocked
        replacement.removeNodes();
    }

    private void drain() {
        cluster.jobsFail = false;
        jobs.endSchedules();
        workloads.forEach(Workload::release);
        simulation.runUntil(
                MAX_WAIT,
                () -> history.queue.waiting().isEmpty()
                        && history.queue.orphans().findAny().isEmpty()
                        && backfills.active().isEmpty()
                        && history.jobs().values().stream()
                                .allMatch(job -> job.state().live().isEmpty()));
        simulation.runFor(
                Duration.ofMinutes(6)); // for messages; less than clocks were set back, which must not delay them
    }

    private void checkLeaderIsIdle() {
        cluster.agents.stream()
                .filter(agent -> cluster.raftLeader.load(agent.node.name) != 0)
                .forEach(agent -> history.violation("load is left on " + agent.node.name));
        history.jobs().values().forEach(job -> {
            if (job.state().status() == JobStatus.RUNNING || !job.state().live().isEmpty()) {
                history.violation("still running: " + job.state());
            }
        });
        if (!List.copyOf(cluster.raftLeader.readModel.values())
                .equals(List.copyOf(history.jobs().values()))) {
            history.violation("read model " + cluster.raftLeader.readModel.values() + " but stored "
                    + history.jobs().values());
        }
        history.executions().forEach((key, e) -> {
            if (!history.jobs().containsKey(e.job().value())) {
                history.violation("left over: " + key);
            }
        });
    }
}
