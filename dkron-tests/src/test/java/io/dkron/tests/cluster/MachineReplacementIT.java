package io.dkron.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.HeldWork;
import io.dkron.tests.support.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * On three servers with default settings, all agents and workers are replaced under new names and with empty disks: first
 * by SIGTERM, then by kill -9. Each time, every job has a run in progress and another that follows it. Each job exists
 * once for each value of {@code on_lost}.
 */
@WholeRun
@ResourceLock(Cluster.ONE_AT_A_TIME)
class MachineReplacementIT {
    private static final List<String> TASK_JOBS = List.of("retry_tasks", "wait_tasks", "app-retry", "app-wait");

    /** Their second run waits in the cluster. */
    private static final List<String> QUEUEING = concat(TASK_JOBS, List.of("retry_pool", "wait_pool"));

    /** Their second run is requested after the first has ended. */
    private static final List<String> OTHERS = List.of("retry_forbid", "wait_forbid", "retry_extract", "wait_extract");

    private static final List<String> JOBS = concat(QUEUEING, OTHERS);

    private final List<Machines> started = new ArrayList<>();
    private Cluster cluster;
    private HeldWork work;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    private record Machines(List<Node> agents, List<Process> workers) {}

    @BeforeEach
    void startServers() {
        cluster = Cluster.of(folder.resolve("cluster"), 3, 0, Optional.empty()).withDefaultJvmFlags();
        work = new HeldWork(folder, cluster.node("s1"));
        cluster.start();
    }

    @AfterEach
    void stopAll() {
        work.close();
        for (Machines machines : started) {
            machines.workers().forEach(Process::destroyForcibly);
            machines.agents().forEach(Node::close);
        }
        cluster.close();
    }

    @Test
    void workGoesOnWhenEveryMachineIsReplaced() throws IOException {
        Machines first = startMachines("first");
        saveJobs("retry");
        saveJobs("wait");

        startRound("term");
        Machines second = startMachines("second");
        terminate(first);
        finishRound("retry", "term");
        finishRound("wait", "term");
        assertThat(work.alerts()).isEmpty();

        startRound("kill");
        second.workers().forEach(Process::destroyForcibly);
        work.killMachines(second.agents());
        startMachines("third");
        finishRound("retry", "term", "kill");
        freeWhatWaits();
        finishRound("wait", "term", "kill");
        work.eventually("the alerts to close")
                .untilAsserted(() -> assertThat(work.alerts()).isEmpty());
        assertFiles("retry", "term", "kill");
    }

    private Machines startMachines(String generation) throws IOException {
        Machines machines = new Machines(new ArrayList<>(), new ArrayList<>());
        started.add(machines);
        for (String name : List.of(generation + "-1", generation + "-2")) {
            machines.agents()
                    .add(cluster.guest(name, false, "--replaceable", "--drain-timeout=2s", "--tag=role=web")
                            .launch());
            machines.workers().add(startWorker(name));
        }
        for (Node agent : machines.agents()) {
            agent.awaitReady();
            awaitStatus(agent, "alive");
        }
        return machines;
    }

    private Process startWorker(String name) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                "java",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                HoldingWorker.class.getName(),
                folder.toString()));
        cluster.servers().forEach(server -> command.add(server.url()));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("worker-" + name + ".log").toFile())
                .start();
    }

    private void terminate(Machines machines) {
        machines.workers().forEach(Process::destroy);
        machines.agents()
                .forEach(agent -> ProcessHandle.of(agent.pid()).orElseThrow().destroy());
        for (Node agent : machines.agents()) {
            agent.awaitEnd();
            awaitStatus(agent, "left");
        }
        work.eventually("the workers to exit")
                .until(() -> machines.workers().stream().noneMatch(Process::isAlive));
    }

    private void awaitStatus(Node agent, String status) {
        work.eventually(agent + " to be " + status)
                .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                .until(() -> Cluster.members(cluster.leader(), status).contains(agent.name()));
    }

    private void saveJobs(String onLost) {
        String field = "'on_lost': '" + onLost + "'";
        work.send("PUT", "/v1/pools/" + onLost, "{'slots': 1}");
        work.saveJob(onLost + "_forbid", field + ", 'concurrency': 'forbid'");
        work.saveJob(onLost + "_pool", field + ", 'pools': {'" + onLost + "': 1}");
        work.saveJob(onLost + "_extract", field);
        work.saveFollower(onLost + "_load", onLost + "_extract");
        work.saveTaskJob(onLost + "_tasks", field);
        work.eventually("the workers' job").until(() -> cluster.node("s1").status("/v1/jobs/app-" + onLost) == 200);
    }

    private void startRound(String round) throws IOException {
        work.hold(JOBS, round, job -> start(job, round));
        QUEUEING.forEach(job -> start(job, round + "-next"));
    }

    private void start(String job, String label) {
        if (TASK_JOBS.contains(job)) {
            work.addTask(job, label);
        } else {
            work.run(job, label);
        }
    }

    private void freeWhatWaits() throws IOException {
        for (String job : with("wait", JOBS)) {
            work.eventually(job + " to be lost").until(() -> work.states(job).contains("lost"));
        }
        work.eventually("the alerts")
                .untilAsserted(() -> assertThat(work.alerts()).containsOnlyKeys(with("wait", JOBS)));
        for (String job : with("wait", JOBS)) {
            assertThat(work.written(job)).as(job).endsWith("term-next done", "kill started");
            work.followAlert(work.alerts().get(job));
        }
    }

    /** @param rounds all so far */
    private void finishRound(String onLost, String... rounds) {
        String round = rounds[rounds.length - 1];
        if (onLost.equals("retry")) {
            for (String job : List.of("retry_forbid", "retry_load")) {
                work.eventually(job + " to be done")
                        .until(() -> work.written(job).contains(round + " done"));
            }
        }
        for (String job : with(onLost, OTHERS)) {
            work.awaitIdle(job);
            work.run(job, round + "-next");
        }
        assertFiles(onLost, rounds);
    }

    private void assertFiles(String onLost, String... rounds) {
        List<String> interrupted = new ArrayList<>();
        List<String> follower = new ArrayList<>();
        for (String round : rounds) {
            List<String> repeat = onLost.equals("retry") ? List.of(round + " started", round + " done") : List.of();
            List<String> complete = concat(repeat, List.of(round + "-next started", round + "-next done"));
            interrupted.add(round + " started");
            interrupted.addAll(complete);
            follower.addAll(complete);
        }
        for (String job : with(onLost, JOBS)) {
            work.awaitWritten(job, interrupted);
            work.awaitIdle(job);
        }
        work.awaitWritten(onLost + "_load", follower);
        work.awaitIdle(onLost + "_load");
    }

    private static List<String> with(String onLost, List<String> jobs) {
        return jobs.stream().filter(job -> job.contains(onLost)).toList();
    }

    private static List<String> concat(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
