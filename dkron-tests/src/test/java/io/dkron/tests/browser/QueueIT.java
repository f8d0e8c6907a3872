package io.dkron.tests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Command.Outcome;
import io.dkron.tests.support.LoginServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Pools and the queue in the API, the command and the dashboard. The only slot of a pool is taken until a file exists. */
@ResourceLock(Chromium.ONE_AT_A_TIME)
@ResourceLock(LoginServer.ONE_AT_A_TIME)
class QueueIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String POOL = "/v1/pools/line";

    private final String admin = LoginServer.admin();

    @TempDir
    Path folder;

    /** @param body JSON with single quotes */
    private static Api.Answer as(String token, String method, String path, String body) {
        return send(token, method, path, body, "respond-async");
    }

    private static Api.Answer send(String token, String method, String path, String body, String prefer) {
        byte[] json = body.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        return LoginServer.get().api().send(method, path, json, "Authorization", "Bearer " + token, "Prefer", prefer);
    }

    private Api.Answer save(String name, String command, String more) {
        return as(
                admin,
                "POST",
                "/v1/jobs",
                "{'name':'" + name + "','schedule':'@manually','executor':'shell',"
                        + "'executor_config':{'shell':'true','command':'" + command + "'}," + more + "}");
    }

    private String enqueue(String job) {
        Api.Answer answer = as(admin, "POST", "/v1/jobs/" + job + "/run", "");
        assertThat(answer.status()).isEqualTo(202);
        assertThat(answer.header("Dkron-Execution-Group")).isEmpty();
        return answer.header("Dkron-Queue-Id").orElseThrow();
    }

    private JsonNode read(String path) {
        return as(admin, "GET", path, "").json();
    }

    private void freeSlot() throws IOException {
        Files.writeString(folder.resolve("free"), "");
    }

    @BeforeEach
    void aFullPool() {
        assertThat(as(admin, "PUT", POOL, "{'slots':1}").status()).isEqualTo(201);
        save("line-theirs", "until [ -e " + folder.resolve("free") + " ]; do sleep 0.1; done", "'pools':{'line':1}");
        save("line-mine", "true", "'pools':{'line':1},'queue_limit':2");
        as(admin, "POST", "/v1/jobs/line-theirs/run", "");
    }

    @AfterEach
    void cleanUp() throws IOException {
        freeSlot();
        await().atMost(TIMEOUT).until(() -> read(POOL).path("used").asInt() == 0);
        Stream.of(
                        "jobs/line-mine",
                        "jobs/line-theirs",
                        "jobs/line-filed",
                        "pools/line",
                        "pools/filed",
                        "tokens/line",
                        "users/line")
                .forEach(path -> as(admin, "DELETE", "/v1/" + path, ""));
    }

    @Test
    void aCallerWithAScopeSeesForeignJobsOnlyAsCounts() {
        String team = as(admin, "POST", "/v1/tokens", "{'name':'line','grants':['run:*-mine']}")
                .json()
                .path("token")
                .asText();
        String foreign = enqueue("line-theirs");
        String own = enqueue("line-mine");

        Api.Answer queue = as(team, "GET", "/v1/queue", "");
        Api.Answer pool = as(team, "GET", POOL, "");

        assertThat(queue.json())
                .extracting(run -> run.path("id").asText() + " " + run.path("position") + " " + run.path("waits_for"))
                .containsExactly(own + " 2 [\"pool:line\"]");
        assertThat(queue.header("Dkron-Hidden-Count")).contains("1");
        assertThat(as(team, "GET", "/v1/queue?job=none", "").header("Dkron-Hidden-Count"))
                .contains("1");
        assertThat(pool.text())
                .contains("\"used\":1", "\"waiting\":2", "\"hidden_running\":1")
                .doesNotContain("theirs");
        assertThat(as(team, "GET", "/v1/queue/" + foreign, "").status()).isEqualTo(404);
        assertThat(as(team, "DELETE", "/v1/queue/" + foreign, "").status()).isEqualTo(404);
        assertThat(as(team, "POST", "/v1/queue/" + own + "/start", "").status()).isEqualTo(403);
        assertThat(as(team, "DELETE", "/v1/queue/" + own, "").status()).isEqualTo(204);
        assertThat(read("/v1/jobs/line-mine/missed").findValuesAsText("reason")).containsExactly("cancelled");

        as(admin, "DELETE", "/v1/queue/" + foreign, "");
        assertThat(as(team, "GET", "/v1/queue/" + own, "").header("Dkron-Drop-Reason"))
                .contains("cancelled");
        assertThat(as(team, "GET", "/v1/queue/" + foreign, "").header("Dkron-Drop-Reason"))
                .isEmpty();
    }

    @Test
    void aManualRunIsAnsweredWhenItHasEndedOrWasDropped() throws IOException {
        Supplier<Api.Answer> run = () -> send(admin, "POST", "/v1/jobs/line-mine/run", "", "wait=60");
        ExecutorService clients = Executors.newCachedThreadPool();
        CompletableFuture<Api.Answer> dropped = CompletableFuture.supplyAsync(run, clients);
        await().atMost(TIMEOUT).until(() -> read("/v1/queue").size() == 1);
        CompletableFuture<Api.Answer> ended = CompletableFuture.supplyAsync(run, clients);
        await().atMost(TIMEOUT).until(() -> read("/v1/queue").size() == 2);
        clients.shutdown();

        assertThat(run.get().status()).isEqualTo(429);
        assertThat(as(admin, "GET", "/metrics", "").text())
                .contains(
                        "dkron_queue_runs 2",
                        "dkron_pool_slots_used{pool=\"line\"} 1",
                        "dkron_pool_queued_runs{pool=\"line\"} 2");
        as(admin, "DELETE", "/v1/queue/" + read("/v1/queue").at("/0/id").asText(), "");
        assertThat(dropped.join().text()).contains("run-dropped", "it was cancelled");
        freeSlot();

        assertThat(ended.join().status()).isEqualTo(200);
        assertThat(ended.join().json().path("success_count").asInt()).isEqualTo(1);
        assertThat(read("/v1/jobs/line-mine/executions").findValuesAsText("queue_id"))
                .containsExactly(ended.join().header("Dkron-Queue-Id").orElseThrow());
    }

    @Test
    void aQueuedRunOfAnEphemeralJobKeepsItsOutcome() throws IOException {
        save("line-mine", "true", "'pools':{'line':1},'ephemeral':true");
        Supplier<Api.Answer> run = () -> LoginServer.get()
                .api()
                .post(
                        "/v1/jobs/line-mine/run",
                        "",
                        "Authorization",
                        "Bearer " + admin,
                        "Prefer",
                        "wait=60",
                        "Idempotency-Key",
                        "line-once");
        CompletableFuture<Api.Answer> waiting = CompletableFuture.supplyAsync(run);
        await().atMost(TIMEOUT).until(() -> read("/v1/queue").size() == 1);
        String id = read("/v1/queue").at("/0/id").asText();
        freeSlot();

        assertThat(waiting.join().json().path("success_count").asInt()).isEqualTo(1);
        String group = waiting.join().header("Dkron-Execution-Group").orElseThrow();
        Api.Answer again = run.get();
        assertThat(again.status()).isEqualTo(200);
        assertThat(again.header("Dkron-Queue-Id")).contains(id);
        assertThat(again.header("Dkron-Execution-Group")).contains(group);
        assertThat(as(admin, "GET", "/v1/queue/" + id, "").header("Dkron-Execution-Group"))
                .contains(group);
    }

    @Test
    void cancellingAJobTellsOfItsQueuedRunsAndDropsThemOnRequest() {
        enqueue("line-mine");
        enqueue("line-mine");

        Api.Answer refused = as(admin, "POST", "/v1/jobs/line-mine/cancel", "");
        assertThat(refused.text()).contains("not-running", "2 runs in the queue", "cancel?queued");
        assertThat(refused.header("Dkron-Queued-Count")).contains("2");
        assertThat(LoginServer.dkron("", "job", "cancel", "line-mine").toString())
                .contains("use --queued");
        assertThat(dkron("job", "cancel", "line-mine", "--queued").lines()).containsExactly("2 queued runs dropped");

        enqueue("line-theirs");
        enqueue("line-theirs");
        assertThat(dkron("job", "cancel", "line-theirs"))
                .contains("cancelling", "left; to drop queued runs, use --queued");
    }

    @Test
    void aBackfillWaitsForItsPoolUntilTheJobIsCancelled() {
        as(admin, "PATCH", "/v1/jobs/line-mine", "{'schedule':'@yearly'}");
        as(admin, "POST", "/v1/jobs/line-mine/backfills", "{'from':'2020-01-01','to':'2022-12-31'}");
        await().atMost(TIMEOUT).until(() -> read("/v1/queue").size() == 1);

        assertThat(dkron("job", "backfill", "line-mine")).contains("waits for pool:line");
        assertThat(as(admin, "POST", "/v1/jobs/line-mine/cancel", "").text())
                .contains("1 run in the queue and 1 running backfill", "cancel?queued");
        assertThat(dkron("job", "cancel", "line-mine", "--queued").lines())
                .containsExactly("1 queued run dropped", "1 backfill stopped");
    }

    @Test
    void aQueuedStepSaysWhatItWaitsFor() {
        save("line-filed", "true", "'retries':0");
        as(admin, "PATCH", "/v1/jobs/line-mine", "{'schedule':'','parent_job':'line-filed'}");
        as(admin, "POST", "/v1/jobs/line-filed/run", "");

        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(read("/v1/chain-runs?job=line-mine").findValuesAsText("message"))
                                .containsExactly("waits in the queue for pool:line"));
    }

    @Test
    void badInputIsNamedAndChangesNothing() {
        assertThat(as(admin, "PUT", POOL, "{'slots':0,'jobs':[''],'size':2}").wrongFields())
                .containsExactly("slots", "jobs", "size");
        assertThat(as(admin, "PUT", "/v1/pools/A", "{}").wrongFields()).containsExactly("name", "slots");
        assertThat(save("line-mine", "true", "'pools':{'line':2,'none':1}").wrongFields())
                .containsExactly("pools.line", "pools.none");
        assertThat(save("line-mine", "true", "'pools':{'line':0},'overlap':'wait','priority':101")
                        .wrongFields())
                .containsExactly("overlap", "pools.line", "priority");
        assertThat(as(admin, "DELETE", POOL, "").status()).isEqualTo(409);
        assertThat(read(POOL).path("slots").asInt()).isEqualTo(1);
    }

    @Test
    void theCommandAppliesAPoolWithItsJobAndShowsTheQueue() throws IOException {
        String file = Files.writeString(folder.resolve("jobs.yaml"), """
                - {name: line-filed, schedule: '@manually', executor: shell, executor_config: {command: 'true'},
                   pools: {filed: 2, line: 1}, overlap: queue}
                - {kind: pool, name: filed, slots: 2}
                """).toString();

        assertThat(dkron("apply", "-f", file).lines()).containsExactly("pool filed created", "line-filed created");
        assertThat(dkron("apply", "-f", file).lines()).containsExactly("pool filed unchanged", "line-filed unchanged");
        assertThat(read("/v1/jobs/line-filed").path("concurrency").asText()).isEqualTo("forbid");
        String id = dkron("job", "run", "--no-wait", "--queue", "line-filed")
                .replace("line-filed queued, id ", "")
                .strip();
        assertThat(dkron("queue", "list", "--pool", "filed")).contains(id, "pool:line");
        assertThat(dkron("pool", "list")).containsPattern("line +1 +1 +1 +- +line-theirs");
        assertThat(dkron("queue", "start", id)).startsWith("line-filed started");
    }

    private static String dkron(String... arguments) {
        Outcome outcome = LoginServer.dkron("", arguments);
        assertThat(outcome.exit()).as(outcome.toString()).isZero();
        return outcome.output();
    }

    @Test
    void thePageShowsWhatWaitsAndChangesQueueAndPool() {
        enqueue("line-mine");
        enqueue("line-theirs");
        enqueue("line-mine");
        LoginServer.dkron("correct horse\n", "user", "add", "line", "--role", "admin");
        try (Visitor visitor = new Visitor(LoginServer.get().url(), 1440, ColorScheme.LIGHT)) {
            visitor.open("/ui/queue");
            visitor.at("input[name=name]").fill("line");
            visitor.at("input[name=password]").fill("correct horse");
            visitor.at(".login button[type=submit]").click();
            Locator runs = visitor.at(".queue-list tbody tr");
            assertThat(runs).hasCount(3);
            assertThat(runs.first()).containsText("pool line");
            visitor.findsItAccessible();
            visitor.photograph("queue-1440");
            visitor.page.setViewportSize(390, 1400);
            visitor.needsNoSidewaysScrolling();
            visitor.photograph("queue-390");

            visitor.open("/ui/jobs/line-mine");
            Locator waiting = visitor.at(".history tr.queued");
            assertThat(waiting).containsText(new String[] {"waits for pool line", "waits for pool line"});
            visitor.needsNoSidewaysScrolling();
            visitor.findsItAccessible();
            visitor.open("/ui/jobs/line-theirs");
            assertThat(waiting).hasCount(1);
            String added = enqueue("line-theirs");
            assertThat(waiting).hasCount(2);
            visitor.photograph("job-queued-390");
            as(admin, "DELETE", "/v1/queue/" + added, "");
            waiting.locator("a").last().click();
            assertThat(runs).hasCount(1);
            visitor.open("/ui/queue");

            runs.nth(1).locator("button:has-text('Cancel')").click();
            visitor.at("dialog[open] button:has-text('Cancel the run')").click();
            assertThat(runs).hasCount(2);
            visitor.at("button[aria-label='Edit: line']").click();
            visitor.at("dialog[open] input[name=slots]").fill("2");
            visitor.at("dialog[open] button[type=submit]").click();
            assertThat(runs).hasCount(0);

            visitor.open("/ui/jobs/line-mine/edit#queue");
            visitor.at("[data-field=pools] input").nth(1).fill("2");
            visitor.page
                    .getByRole(
                            AriaRole.BUTTON,
                            new Page.GetByRoleOptions().setName("Save").setExact(true))
                    .click();
            await().atMost(TIMEOUT)
                    .until(() -> read("/v1/jobs/line-mine").at("/pools/line").asInt() == 2);
            visitor.page.waitForURL(url -> !url.contains("/edit")); // do not close the window while it navigates
            assertThat(visitor.complaintsButRequests()).isEmpty();
        }
    }
}
