package io.dkron.tests.workers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.dkron.tests.support.LoginServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * What every implementation of a worker must do. Each declares the methods of {@code workers/cases.py}, and takes its
 * settings from the environment.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class WorkerCases {
    private static final Duration LONG = Duration.ofSeconds(60);

    private final String app;
    private final List<Process> started = new ArrayList<>();
    private WorkerClient admin;
    private Map<String, String> settings;
    private Path gate;
    private Path log;

    WorkerCases(String app) {
        this.app = app;
    }

    /** @param gate the file that lets the method {@code gated} end */
    abstract Process launch(Map<String, String> environment, Path gate, Path log) throws IOException;

    @BeforeAll
    void startWorker(@TempDir Path folder) throws IOException {
        admin = WorkerClient.admin();
        gate = folder.resolve("gate");
        log = folder.resolve("worker.log");
        String unreachable = LoginServer.get().url().replaceFirst(":\\d+$", ":1");
        settings = Map.of(
                "DKRON_SERVERS",
                unreachable + "," + LoginServer.get().url(),
                "DKRON_TOKEN",
                WorkerClient.forApp(app).token(),
                "DKRON_APP",
                app);
        start(Map.of());
        await("the worker, past a server that is down").atMost(LONG).until(() -> workers() == 1);
    }

    @AfterAll
    void stopWorkers() {
        started.forEach(Process::destroyForcibly);
        WorkerClient.remove(app);
    }

    @Test
    void aMethodGetsItsParametersAndInstantAndHandsItsResultOn() {
        run("echo", "{'params':{'text':'a $b'},'at':'2026-01-02T03:04:05Z'}");

        assertThat(awaitState("echo", "success").path("output").asText()).isEqualTo("ü a $b 2026-01-02T03:04:05Z\n");
        assertThat(awaitState("follower", "success").path("output").asText()).isEqualTo("a $b");
    }

    @Test
    void anExceptionFailsTheAttemptWithItsTraceAndTheRetrySucceeds() {
        run("flaky", "");

        assertThat(awaitState("flaky", "success").path("attempt").asInt()).isEqualTo(2);
        assertThat(awaitState("flaky", "failed").path("output").asText()).contains("first attempt", "flaky");
    }

    @Test
    void aTaskBringsItsKeyAndPayload() {
        String task = job("task") + "/tasks/a@b+c=d:1";

        admin.expect(201, "PUT", task, "{'payload':['first','ü']}");

        await("the task's success")
                .atMost(LONG)
                .until(() -> admin.get(task).path("state").asText().equals("success"));
        assertThat(admin.get(task).at("/result/seen").asText()).isEqualTo("a@b+c=d:1 ü");
    }

    @Test
    void theWorkerEnforcesTheTimeout() {
        run("slow", "");

        assertThat(awaitState("slow", "failed").path("reason").asText()).isEqualTo("timeout");
    }

    @Test
    void aCancellationReachesTheMethod() {
        String execution = runGated();

        admin.expect(202, "POST", job("gated") + "/executions/" + execution + "/cancel", "");

        assertThat(awaitState("gated", "cancelled").has("worker")).isTrue();
    }

    @Test
    void anInvalidDeclarationFailsTheStart() throws Exception {
        assertEnds(start(Map.of("SCHEDULE", "sometimes")), "sometimes");
    }

    @Test
    void aTokenOfAnotherApplicationFailsTheStart() throws Exception {
        assertEnds(start(Map.of("DKRON_APP", "another")), "work:another");
    }

    @Test
    @Order(Order.DEFAULT + 1)
    void atShutdownTheRunningMethodFinishesAndTheWorkerLeaves() throws Exception {
        Process worker = started.get(0);
        runGated();

        worker.destroy();
        assertThat(worker.waitFor(1, TimeUnit.SECONDS))
                .as("ended before its run")
                .isFalse();
        Files.createFile(gate);

        awaitState("gated", "success");
        assertThat(worker.waitFor(LONG.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(workers()).isZero();
    }

    private Process start(Map<String, String> changed) throws IOException {
        Map<String, String> environment = new HashMap<>(settings);
        environment.putAll(changed);
        started.add(launch(environment, gate, log));
        return started.get(started.size() - 1);
    }

    private void assertEnds(Process worker, String printed) throws Exception {
        assertThat(worker.waitFor(LONG.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(worker.exitValue()).isNotZero();
        assertThat(log).content().contains(printed);
    }

    private int workers() {
        return admin.send("GET", "/v1/apps/" + app, "").json().path("workers").size();
    }

    private String job(String method) {
        return "/v1/jobs/" + app + "-" + method;
    }

    private void run(String method, String body) {
        admin.expect(202, "POST", job(method) + "/run", body);
    }

    /** Returns the execution's id, once it is claimed. */
    private String runGated() {
        run("gated", "");
        return await("the claim")
                .atMost(LONG)
                .until(
                        () -> admin.get("/v1/apps/" + app)
                                .at("/runs/0/execution")
                                .asText(),
                        id -> !id.isEmpty());
    }

    private JsonNode awaitState(String method, String state) {
        return await(method + " in the state " + state)
                .atMost(LONG)
                .until(
                        () -> admin.get(job(method) + "/executions").findParents("state").stream()
                                .filter(execution ->
                                        execution.path("state").asText().equals(state))
                                .toList(),
                        found -> !found.isEmpty())
                .get(0);
    }
}
