package io.dkron.tests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Command;
import io.dkron.tests.support.LoginServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The alerts of lost and overdue runs and their remedies, in the API, the command line and the dashboard. */
@ResourceLock(Chromium.ONE_AT_A_TIME)
@ResourceLock(LoginServer.ONE_AT_A_TIME)
class LostRunsIT {
    private static final String JOB = "/v1/jobs/spot-mail";
    private static final String WORKERS = "/v1/apps/spot/workers/";
    private static final String ALERTS = "/v1/alerts?open&kind=run_lost&search=spot-";
    private static final String POOL = "'pools':{'spot':1},'concurrency':'allow'";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final String admin = LoginServer.admin();
    private final Visitor visitor = new Visitor(LoginServer.get().url());
    private final List<String> tokens = new ArrayList<>();

    @BeforeEach
    void createPool() {
        ok("PUT", "/v1/pools/spot", "{'slots':2}");
    }

    @AfterEach
    void cleanUp() {
        visitor.close();
        as(admin, "DELETE", WORKERS + "a", "");
        as(admin, "DELETE", WORKERS + "b", "");
        as(admin, "DELETE", JOB + "/tasks/first", "");
        as(admin, "DELETE", JOB + "/tasks/second", "");
        as(admin, "POST", JOB + "/cancel?settle&queued", "");
        as(admin, "DELETE", JOB, "");
        as(admin, "DELETE", "/v1/pools/spot", "");
        tokens.forEach(name -> as(admin, "DELETE", "/v1/tokens/" + name, ""));
    }

    @Test
    void settlingLeavesOtherRunsAloneAndIsSafeToRepeat() {
        startOn("a", POOL);
        startOn("b", POOL);
        lose("a");
        assertThat(dkron(0, "status")).contains("Lost run:", "dkron job settle spot-mail");
        assertThat(dkron(1, "alerts")).contains("run_lost", "pool spot");

        for (String query : List.of("execution=", "execution=x", "retry=no")) {
            assertThat(as(admin, "POST", JOB + "/settle?" + query, "").status())
                    .as(query)
                    .isEqualTo(400);
        }
        String running = get(JOB + "/executions").findParents("state").stream()
                .filter(run -> run.path("state").asText().equals("running"))
                .findFirst()
                .orElseThrow()
                .path("id")
                .asText();
        assertThat(dkron(1, "job", "settle", "spot-mail", running)).contains("has no lost execution");
        assertThat(states()).containsExactlyInAnyOrder("lost", "running");

        JsonNode settled =
                ok("POST", JOB + "/settle", "", "Idempotency-Key", "spot-1").json();
        assertThat(settled.findValuesAsText("reason")).containsExactly("outcome-unknown");
        assertThat(states()).containsExactlyInAnyOrder("failed", "running");
        assertThat(get(JOB + "/executions/" + running).has("cancelled_by")).isFalse();
        awaitAlerts(0);

        lose("b");
        assertThat(ok("POST", JOB + "/settle", "", "Idempotency-Key", "spot-1")
                        .json()
                        .findValues("id"))
                .isEqualTo(settled.findValues("id"));
        assertThat(states()).containsExactlyInAnyOrder("failed", "lost");

        register("a", POOL);
        assertThat(dkron(0, "job", "settle", "spot-mail", "--retry")).contains("settled " + running);
        claim("a");
        assertThat(get(JOB + "/executions").findValuesAsText("lost_attempts")).containsExactly("1");
    }

    @Test
    void theAlertOfADeletedJobObeysItsGrantsAndIsSettledFromThePage() {
        startOn("a", POOL);
        ok("DELETE", JOB, "");
        open("/ui/alerts");
        lose("a");

        String stranger = token("spot-stranger", "run:other-*");
        String reader = token("spot-reader", "read:spot-*");
        for (String path : List.of(ALERTS, "/v1/overview")) {
            assertThat(as(reader, "GET", path, "").text()).contains("dkron job settle spot-mail");
            assertThat(as(stranger, "GET", path, "").text()).doesNotContain("spot-mail");
        }
        assertThat(as(reader, "GET", "/metrics", "").text()).contains("dkron_alerts_open{kind=\"run_lost\"} 1");
        assertThat(as(stranger, "GET", "/metrics", "").text()).contains("dkron_alerts_open{kind=\"run_lost\"} 0");
        assertThat(as(reader, "GET", ALERTS, "").json().findValuesAsText("may_settle"))
                .containsExactly("false");
        assertThat(as(reader, "POST", JOB + "/settle", "").status()).isEqualTo(403);
        assertThat(as(stranger, "POST", JOB + "/settle", "").status()).isEqualTo(404);
        assertThat(dkron(1, "job", "settle", "spot-mail", "--retry"))
                .contains("Nothing was settled", "its job was deleted");

        String button = "tr[data-alert^='spot-mail run_lost'] button";
        assertThat(visitor.at(button)).hasText(new String[] {"Settle runs"});
        visitor.findsItAccessible();
        visitor.photograph("lost-deleted");
        visitor.at(button).click();
        assertThat(visitor.at("dialog[open] input")).hasCount(0);
        submit();
        assertThat(visitor.at(button)).hasCount(0);
        assertThat(get("/v1/pools/spot").path("running")).isEmpty();
        visitor.open("/ui/audit");
        assertThat(visitor.at("main")).containsText("Settled a run of spot-mail");
    }

    @WholeRun
    @Test
    void aLostTaskRunsAgainFromTheOverviewAndIsRetriedAfterACancellation() {
        String tasks = "'tasks':{'parallel':1}";
        register("a", tasks);
        ok("PUT", JOB + "/tasks/first", "{'payload':'order-17'}");
        claim("a");
        ok("PUT", JOB + "/tasks/second", "{}");
        lose("a");
        register("b", tasks);

        open("/ui/jobs/spot-mail");
        assertThat(visitor.at(".reasons li:has-text('Due tasks are waiting')"))
                .containsText("dkron job settle spot-mail");
        assertThat(visitor.at(".reasons .settle")).isVisible();
        assertThat(dkron(0, "task", "list", "spot-mail", "--state", "running")).containsPattern("first +lost");
        visitor.photograph("lost-job");
        visitor.open("/ui/");
        visitor.at("[aria-labelledby=h-lost] li:has-text('spot-mail') .settle").click();
        visitor.page.getByLabel("Run them again").check();
        visitor.findsItAccessible();
        visitor.photograph("lost-settle");
        submit();
        String run = claim("b");
        awaitTask("running");
        assertThat(get(JOB + "/tasks/first").has("lost")).isFalse();

        ok("DELETE", JOB + "/tasks/second", "");
        ok("POST", JOB + "/cancel", "");
        ok("POST", WORKERS + "b/reports", "{'reports':[{'id':'" + run + "','state':'cancelled'}]}");
        awaitTask("cancelled");
        visitor.open("/ui/jobs/spot-mail?tab=tasks&state=cancelled");
        visitor.at("button[data-focus^='list retry']").click(); // only the first task has one
        submit();
        claim("b");
        awaitTask("running");
        assertThat(get(JOB + "/tasks/first").path("payload").asText()).isEqualTo("order-17");
        assertThat(visitor.complaintsButRequests()).isEmpty();
    }

    @WholeRun
    @Test
    void runsThatDoNotStopAreSettledByTheirIdsWithAWarning() {
        String fields = POOL + ",'timeout':'1s'";
        Map<String, String> runs = Map.of("a", startOn("a", fields), "b", startOn("b", fields));
        Runnable stayAlive = () -> runs.forEach((worker, run) ->
                ok("POST", WORKERS + worker + "/poll", "{'slots':1,'wait_ms':0,'running':['" + run + "']}"));
        List<String> ids = get(JOB + "/executions").findValuesAsText("id");
        open("/ui/");
        await().atMost(TIMEOUT.multipliedBy(3))
                .pollInterval(Duration.ofSeconds(2))
                .until(() -> {
                    stayAlive.run();
                    return get(JOB + "/executions").findValuesAsText("overdue").equals(List.of("timeout", "timeout"));
                });

        assertThat(visitor.at("[aria-labelledby=h-stalled] li:has-text('spot-mail')"))
                .containsText("has not stopped after its timeout");
        assertThat(dkron(0, "status")).contains("Stalled:", "dkron job settle spot-mail ");
        assertThat(as(token("spot-stranger", "run:other-*"), "GET", "/v1/overview", "")
                        .text())
                .doesNotContain("spot-mail");
        assertThat(ok("POST", JOB + "/settle", "").json()).isEmpty();
        stayAlive.run();
        assertThat(dkron(0, "job", "settle", "spot-mail", ids.get(0))).contains("warning: it still runs");
        assertThat(states()).containsExactlyInAnyOrder("failed", "running");

        stayAlive.run();
        visitor.open("/ui/jobs/spot-mail");
        visitor.at(".reasons .settle").click();
        assertThat(visitor.at("dialog[open]")).containsText("still runs, and settling does not stop it");
        visitor.photograph("overdue-settle");
        submit();
        assertThat(get("/v1/pools/spot").path("running")).isEmpty();
    }

    @Test
    void aLiveOrUnknownNodeIsNotRemoved() {
        assertThat(dkron(1, "node", "remove", get("/v1/members").at("/0/Name").asText()))
                .contains("has not failed", "dkron leave");
        assertThat(dkron(1, "node", "remove", "nobody")).contains("there is no node nobody");
    }

    private void register(String worker, String fields) {
        ok("PUT", WORKERS + worker, "{'tasks':true,'jobs':[{'name':'mail'," + fields + "}]}");
    }

    private String startOn(String worker, String fields) {
        register(worker, fields);
        ok("POST", JOB + "/run", "", "Prefer", "respond-async");
        return claim(worker);
    }

    private String claim(String worker) {
        String run = await().atMost(TIMEOUT)
                .until(
                        () -> ok("POST", WORKERS + worker + "/poll", "{'slots':1}")
                                .json()
                                .at("/offers/0/id")
                                .asText(),
                        id -> !id.isEmpty());
        ok("POST", WORKERS + worker + "/claims", "{'token':'" + UUID.randomUUID() + "','runs':['" + run + "']}");
        return run;
    }

    /** The runs of a worker that leaves are lost at once. */
    private void lose(String worker) {
        ok("DELETE", WORKERS + worker, "");
        awaitAlerts(1);
    }

    private void awaitAlerts(int count) {
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(get(ALERTS)).hasSize(count));
    }

    private void awaitTask(String state) {
        await().atMost(TIMEOUT)
                .until(() -> get(JOB + "/tasks/first").path("state").asText(), state::equals);
    }

    private List<String> states() {
        return get(JOB + "/executions").findValuesAsText("state");
    }

    private void open(String page) {
        visitor.open(page);
        visitor.at("input[name=password]").fill(admin);
        visitor.page.keyboard().press("Enter");
        assertThat(visitor.at("#account")).isVisible();
    }

    private void submit() {
        visitor.at("dialog[open] button[type=submit]").click();
        assertThat(visitor.at("dialog[open]")).hasCount(0);
    }

    private String token(String name, String grant) {
        tokens.add(name);
        return ok("POST", "/v1/tokens", "{'name':'" + name + "','grants':['" + grant + "']}")
                .json()
                .path("token")
                .asText();
    }

    private static String dkron(int exit, String... arguments) {
        Command.Outcome outcome = LoginServer.dkron("", arguments);
        assertThat(outcome.exit()).as(outcome.output()).isEqualTo(exit);
        return outcome.output();
    }

    private JsonNode get(String path) {
        return ok("GET", path, "").json();
    }

    private Api.Answer ok(String method, String path, String body, String... headers) {
        Api.Answer answer = as(admin, method, path, body, headers);
        assertThat(answer.status()).as(answer.toString()).isBetween(200, 204);
        return answer;
    }

    /** @param body JSON with single quotes */
    private static Api.Answer as(String token, String method, String path, String body, String... headers) {
        String[] all = Stream.concat(Stream.of("Authorization", "Bearer " + token), Stream.of(headers))
                .toArray(String[]::new);
        return LoginServer.get()
                .api()
                .send(method, path, body.replace('\'', '"').getBytes(UTF_8), all);
    }
}
