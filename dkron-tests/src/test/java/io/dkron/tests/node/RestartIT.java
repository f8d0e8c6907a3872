package io.dkron.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.DkronProcess;
import io.dkron.tests.support.Gate;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Stops, kills and returns of a node: of one for all tests, but where it needs settings of its own. */
@Tag("short")
@EnabledOnOs(value = OS.LINUX, disabledReason = "elsewhere the outcome of a run is unknown after a restart")
class RestartIT {
    private static final Duration LONG = Duration.ofSeconds(60);

    @TempDir
    private static Path all;

    @TempDir
    Path base;

    private static DkronProcess server;

    @BeforeAll
    static void start() {
        server = DkronProcess.in(all)
                .with("--misfire-grace=60s", "--executions-kept=1000")
                .start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    /** Starts a job that waits for a file, so that the test decides when it ends. */
    private static void startWaiting(Api api, String job, Path file, int exit) {
        api.save(Api.shell(job, "@manually", "echo begin; " + new Gate(file).awaited() + "; echo end; exit " + exit));
        assertThat(api.post("/v1/jobs/" + job, "", "Prefer", "respond-async").status())
                .isEqualTo(202);
        await(job + " to begin").atMost(LONG).until(() -> busy(api, job).equals("begin\n"));
    }

    /** What a job that runs has written so far; nothing if none of that name runs. */
    private static String busy(Api api, String job) {
        for (JsonNode execution : api.get("/v1/busy").json()) {
            if (execution.path("job_name").asText().equals(job)) {
                return execution.path("output").asText();
            }
        }
        return "";
    }

    private static JsonNode ended(Api api, String job) {
        await("the execution of " + job + " to end")
                .atMost(LONG)
                .until(() ->
                        !api.executions(job).get(0).path("finished_at").asText().startsWith("0001"));
        return api.executions(job).get(0);
    }

    @Tag("C150")
    @Test
    void f04F14F15RunsThePhaseOfEveryAndAPauseSurviveAKillAndDataIsForItsOwnerOnly() throws IOException {
        startWaiting(server.api(), "across", base.resolve("later"), 7);
        startWaiting(server.api(), "meanwhile", base.resolve("now"), 0);
        String next = server.api().save(Api.base("phase")).path("next").asText();
        server.api().post("/v1/pause");
        server.kill();
        Files.createFile(base.resolve("now"));
        server.start();
        assertThat(server.api().job("phase").path("next").asText()).isEqualTo(next);
        assertThat(server.api().get("/v1/pause").text()).isEqualTo("{\"paused\":true}");
        server.api().post("/v1/unpause");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(server.data())))
                .isEqualTo("rwx------");
        assertThat(busy(server.api(), "across")).isEqualTo("begin\n");
        assertThat(server.api().job("across").path("status").asText()).isEqualTo("running");
        JsonNode meanwhile = ended(server.api(), "meanwhile");
        assertThat(meanwhile.path("success").asBoolean()).isTrue();
        assertThat(meanwhile.path("output").asText()).isEqualTo("begin\nend\n");
        Files.createFile(base.resolve("later"));
        assertThat(ended(server.api(), "across").path("output").asText()).isEqualTo("exit status 7\nbegin\nend\n");
        assertThat(server.api().executions("across")).hasSize(1);
    }

    @Test
    void f28AStopLeavesRunningProcessesRunningAndEndsWhatIsWatched() throws Exception {
        startWaiting(server.api(), "stays", base.resolve("go"), 0);
        HttpResponse<InputStream> watched = HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create(server.url() + "/v1/events"))
                                .build(),
                        HttpResponse.BodyHandlers.ofInputStream());
        assertThat(watched.headers().firstValue("X-Accel-Buffering")).contains("no");
        assertThat(server.terminate()).isZero();
        assertThat(new String(watched.body().readAllBytes(), StandardCharsets.UTF_8))
                .contains(": since");
        assertThat(server.printed()).doesNotContain("CWWKE1102W"); // the container gave up waiting for the stream
        server.start();
        Files.createFile(base.resolve("go"));
        assertThat(ended(server.api(), "stays").path("output").asText()).isEqualTo("begin\nend\n");
    }

    @WholeRun
    @Test
    void f41AStopThatWaitsKillsAfterItsLimitAndALeaveDrainsAndEnds() {
        try (DkronProcess waits = DkronProcess.in(base)
                .with("--stop-jobs=wait", "--drain-timeout=1s", "--kill-grace=1s")
                .start()) {
            startWaiting(waits.api(), "never", base.resolve("no"), 0);
            assertThat(waits.terminate()).isEqualTo(1);
            waits.start();
            JsonNode execution = ended(waits.api(), "never");
            assertThat(execution.path("success").asBoolean()).isFalse();
            assertThat(execution.path("output").asText()).contains("begin");
            Api.Answer answer = waits.api().post("/v1/leave");
            assertThat(answer.status()).isEqualTo(200);
            assertThat(answer.text()).isEqualTo("{}");
            assertThat(waits.awaitEnd()).isZero();
        }
    }

    @WholeRun
    @Test
    void f05FiringsOfAGapRunOnceOrAreRecordedAsMissed() {
        server.api().save(Api.shell("gap", "@every 1s", "true"));
        await().atMost(LONG).until(() -> server.api().executions("gap").size() >= 2);
        server.kill();
        Instant back = Instant.now().plusSeconds(3);
        await().atMost(LONG).until(() -> Instant.now().isAfter(back));
        server.start();
        Api api = server.api();
        await().atMost(LONG).until(() -> !api.get("/v1/jobs/gap/missed").text().equals("[]"));
        api.post("/v1/jobs/gap/toggle");
        JsonNode missed = api.get("/v1/jobs/gap/missed").json();
        assertThat(missed.get(missed.size() - 1).path("reason").asText()).isEqualTo("down");
        assertThat(api.job("gap").path("missed_count").asInt()).isPositive();
    }
}
