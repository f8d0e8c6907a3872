package io.dkron.core.engine;

import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The last fault of a simulation: agents and workers go for ever, and others take their places. Some only seem to go. */
final class MachineReplacement {
    private static final int MAX_AGENTS = 3;
    private static final int MAX_COMMANDS = 50; // for one job
    private static final Pattern COMMAND = Pattern.compile("dkron job (settle|cancel) (\\S+) ?(\\S*)$");
    private static final Duration LONG_RUN = Duration.ofSeconds(110);

    private final SimulatedCluster cluster;
    private final Simulation simulation;
    private final ProgressChecker checker;
    private final List<SimulatedAgent> agents;
    private final List<SimulatedWorker> workers;
    private final boolean idle;

    /** @param idle the agents go without long runs, and their successors come late */
    MachineReplacement(SimulatedCluster cluster, ProgressChecker checker, boolean idle) {
        this.idle = idle;
        this.cluster = cluster;
        this.simulation = cluster.simulation;
        this.checker = checker;
        agents = cluster.agents.stream()
                .skip(Math.max(cluster.servers.size(), cluster.agents.size() - MAX_AGENTS))
                .toList();
        workers = List.copyOf(cluster.workers);
    }

    private Stream<SimulatedNode> machines() {
        return Stream.concat(
                agents.stream().map(agent -> agent.node), workers.stream().map(worker -> worker.process));
    }

    /** From now on, runs on most of those machines last until they are lost and found again. */
    void prepare() {
        machines().filter(any -> !simulation.oneIn(4)).forEach(machine -> machine.runsTake = LONG_RUN);
        if (idle) {
            agents.forEach(agent -> agent.node.runsTake = Duration.ZERO);
        }
    }

    void replace() {
        machines().forEach(machine -> machine.runsTake = Duration.ZERO);
        agents.forEach(this::replace);
        workers.forEach(this::replace);
        checker.start();
    }

    private void replace(SimulatedAgent agent) {
        SimulatedNode node = agent.node;
        switch (simulation.random.nextInt(idle ? 3 : 0, 7)) {
            case 0 -> pause(node);
            case 1 -> restart(agent, untilLost());
            case 2 -> {
                checker.diskLost(node.name);
                agent.wipe();
                restart(agent, simulation.millis(1_000, 100_000));
            }
            default -> {
                Duration gap = idle ? simulation.millis(100_000, 110_000) : simulation.millis(0, 15_000);
                simulation.after(gap, () -> cluster.agents.add(agent.successor()));
                if ((agent.replaceable || idle) && simulation.oneIn(2)) {
                    node.draining = true;
                    node.later(simulation.millis(1_000, 10_000), () -> leave(agent));
                } else {
                    agent.wipe();
                    destroy(node);
                }
            }
        }
    }

    private void replace(SimulatedWorker worker) {
        if (simulation.oneIn(3)) {
            pause(worker.process);
            return;
        }
        worker.startSuccessor(simulation.millis(0, 15_000));
        if (simulation.oneIn(2)) {
            worker.leave(simulation.millis(0, 10_000), () -> destroy(worker.process));
        } else {
            destroy(worker.process);
        }
    }

    /** Before or after a {@code lost_after} of 30 seconds has passed too. */
    private Duration untilLost() {
        return cluster.settings.lostAfter().plus(simulation.millis(5_000, 40_000));
    }

    private void pause(SimulatedNode node) {
        node.paused = true;
        node.changed();
        simulation.after(untilLost(), node::resume);
    }

    private void restart(SimulatedAgent agent, Duration after) {
        agent.node.kill();
        simulation.after(after, () -> {
            agent.node.up = true;
            agent.node.changed();
            agent.started();
        });
    }

    private void leave(SimulatedAgent agent) {
        agent.interrupt();
        if (agent.busy()) {
            agent.node.later(Duration.ofSeconds(1), () -> leave(agent));
        } else {
            agent.node.left = true;
            destroy(agent.node);
        }
    }

    private static void destroy(SimulatedNode node) {
        node.kill();
        node.gone = true;
    }

    /** Does what the alerts say until they have closed. A repeat may wait for the same node, and then needs another command. */
    void followAlerts() {
        for (int i = 0; i < MAX_COMMANDS && !checker.alerts().isEmpty(); i++) {
            checker.alerts().values().forEach(this::follow);
            simulation.runFor(Duration.ofSeconds(2));
        }
        checker.alerts().values().forEach(text -> cluster.history.violation("P46 its command frees nothing: " + text));
    }

    private void follow(String alert) {
        Matcher command = COMMAND.matcher(alert);
        if (!command.find()) {
            cluster.history.violation("P46 an alert without a command: " + alert);
            return;
        }
        JobName job = new JobName(command.group(2));
        Optional<ExecutionId> id = ExecutionId.parse(command.group(3));
        boolean retry = alert.contains("--retry") && simulation.oneIn(2);
        cluster.sendAndWait((now, request) -> command.group(1).equals("settle")
                ? new Event.SettleRuns(now, request, job, id, retry)
                : new Event.CancelExecutions(now, request, job, id));
    }

    /** As after a day. That ends the lost runs which block nothing, and so have no alert. */
    void removeNodes() {
        List<SimulatedNode> gone = agents.stream()
                .map(agent -> agent.node)
                .filter(node -> node.gone)
                .toList();
        for (SimulatedNode node : gone) {
            node.removed = true;
            cluster.raftLeader.step(new Event.MemberRemoved(cluster.engineTime(), node.name));
        }
    }
}
