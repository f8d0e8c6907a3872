package io.dkron.tests.upgrade;

import static io.dkron.tests.upgrade.ReleasedData.answers;
import static io.dkron.tests.upgrade.ReleasedData.assertContains;
import static io.dkron.tests.upgrade.ReleasedData.assertJobs;
import static io.dkron.tests.upgrade.ReleasedData.by;
import static io.dkron.tests.upgrade.ReleasedData.unpack;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.DkronProcess;
import io.dkron.tests.support.Node;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Data directories as released versions left them open whole. Beside each lies what that version answered on it: all of it
 * is still answered, whatever else is new. The usual run starts the distribution on the newest format only, and
 * leaves the others to {@link ReleasedDataInProcessIT}.
 */
@ResourceLock(Cluster.ONE_AT_A_TIME)
class ReleasedDataIT {
    private static final String KEEP_REVISIONS = "--audit-kept=876000h";
    private static final String HOOK_TOKEN = "sample value 1"; // the value of the secret db-password

    @TempDir
    Path base;

    static List<String> formatsOfASingleServer() {
        return Distribution.longRuns()
                ? List.of(
                        "format-1",
                        "format-5",
                        "format-5-features",
                        "format-5-tasks",
                        "format-5-rocksdb",
                        "format-5-outcomes")
                : List.of("format-5-outcomes");
    }

    @ParameterizedTest
    @MethodSource("formatsOfASingleServer")
    void ofASingleServer(String format) throws IOException {
        unpack(format, "one", base.resolve("data"));
        JsonNode expected = answers(format, "one");
        try (DkronProcess server = started("one")) {
            Client client = new Client(server.api(), expected);
            assertHolds(client, expected);
            client.post("/v1/jobs", Api.base("new").toString());
            server.kill();
            server.start();
            client = new Client(server.api(), expected);
            assertHolds(client, expected);
            assertThat(client.get("/v1/jobs/new").path("name").asText()).isEqualTo("new");
            assertSecretOpens(client, expected);
            assertWorkGoesOn(client, expected);
            assertTasksGoOn(client, expected);
        }
    }

    @WholeRun
    @ParameterizedTest
    @ValueSource(
            strings = {
                "format-1",
                "format-5",
                "format-5-features",
                "format-5-tasks",
                "format-5-rocksdb",
                "format-5-outcomes"
            })
    void ofThreeServers(String format) throws IOException {
        JsonNode expected = answers(format, "cluster");
        try (Cluster cluster = Cluster.of(base, 3, 0, Optional.empty(), flags(format))) {
            for (Node server : cluster.servers()) {
                unpack(format, server.name(), server.data());
            }
            cluster.servers().forEach(Node::launch);
            cluster.servers().forEach(Node::awaitReady);
            for (Node server : cluster.servers()) {
                assertHolds(new Client(server.api(), expected), expected);
            }
            Client client = new Client(cluster.servers().get(0).api(), expected);
            assertSecretOpens(client, expected);
            assertWorkGoesOn(client, expected);
            assertTasksGoOn(client, expected);
        }
    }

    /** Revisions are kept for ever here, so that the test does not depend on today's date. */
    private DkronProcess started(String name) {
        return DkronProcess.in(base).named(name).with(KEEP_REVISIONS).start();
    }

    private static String[] flags(String format) throws IOException {
        return Stream.concat(Stream.of(KEEP_REVISIONS), ReleasedData.flags(format).stream())
                .toArray(String[]::new);
    }

    /** Calls a server with the login of the recorded answers, if they have one. */
    private record Client(Api api, JsonNode answers) {
        JsonNode get(String path) {
            return successful(api.send("GET", path, new byte[0], login()));
        }

        void post(String path, String body) {
            successful(api.post(path, body, login()));
        }

        private String[] login() {
            byte[] login = answers.path("login").asText().getBytes(StandardCharsets.UTF_8);
            return login.length == 0
                    ? new String[0]
                    : new String[] {
                        "Authorization", "Basic " + Base64.getEncoder().encodeToString(login)
                    };
        }

        private static JsonNode successful(Api.Answer answer) {
            assertThat(answer.status()).as("%s", answer).isBetween(200, 299);
            return answer.json();
        }
    }

    /** The API never shows a secret's value, but the job that uses it prints its length. */
    private static void assertSecretOpens(Client client, JsonNode expected) {
        JsonNode before = expected.at("/executions/month-end");
        if (before.isMissingNode()) {
            return; // format 1 has no secrets
        }
        client.post("/v1/jobs/month-end", "");
        Set<String> ids = by("id", before).keySet();
        await("the job to print what it printed before")
                .atMost(Duration.ofSeconds(60))
                .untilAsserted(
                        () -> assertThat(ReleasedData.outputsExcept(ids, client.get("/v1/jobs/month-end/executions")))
                                .containsOnly(ReleasedData.SECRET_LENGTH));
    }

    /** The recorded answers show little of the application, the queued run and the webhook, so these are used. */
    private static void assertWorkGoesOn(Client client, JsonNode expected) {
        if (!expected.path("more").has("/v1/pools")) {
            return; // all of these are features that older data lack
        }
        JsonNode app = client.get("/v1/apps/billing");
        assertThat(app.path("version").asText()).isEqualTo("1");
        assertThat(app.path("jobs").toString()).contains("billing-invoices");

        client.post("/v1/queue/" + client.get("/v1/queue").at("/0/id").asText() + "/start", "");
        awaitOutputs(client, "waits", "waited\n");

        // The failed step prints its parent's result: the stored one, then that of the parameter's default.
        String failed = expected.at("/executions/load/0/chain_run").asText();
        client.post("/v1/chain-runs/" + failed + "/resume", "");
        Client.successful(client.api().post("/v1/hooks/extract", "{}", "X-Gitlab-Token", HOOK_TOKEN));
        awaitOutputs(client, "load", "exit status 3\n7\n", "exit status 3\n7\n", "exit status 3\n5\n");
    }

    /** Ended tasks expire, so only the scheduled ones are listed here. One of them is run, at the head of its partition. */
    private static void assertTasksGoOn(Client client, JsonNode expected) {
        if (!ReleasedData.hasTasks(expected)) {
            return;
        }
        JsonNode list = client.get("/v1/jobs/remind/tasks?limit=100");
        assertThat(list.at("/counts/scheduled").asInt()).isEqualTo(ReleasedData.SCHEDULED_TASKS);
        assertThat(list.path("tasks")).hasSize(ReleasedData.SCHEDULED_TASKS);

        client.post("/v1/jobs/remind/tasks?replace", """
                [{"key": "order-0", "partition": "p0", "payload": ["now"]}]""");

        await("the task to run").atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
            assertThat(client.get("/v1/jobs/remind/executions").findValuesAsText("output"))
                    .containsOnlyOnce("[\"now\"]");
            assertThat(client.get("/v1/jobs/remind/tasks")
                            .at("/counts/scheduled")
                            .asInt())
                    .isEqualTo(ReleasedData.SCHEDULED_TASKS - 1);
        });
    }

    /** These jobs have no tags, so they run on every node. */
    private static void awaitOutputs(Client client, String job, String... outputs) {
        JsonNode node = client.answers().at("/executions/load/0/node_name");
        await("the runs of " + job)
                .atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(client.get("/v1/jobs/" + job + "/executions"))
                        .filteredOn(execution -> execution.path("node_name").equals(node))
                        .extracting(execution -> execution.path("output").asText())
                        .containsExactlyInAnyOrder(outputs));
    }

    /** Since format 2 the store has accounts, too: earlier versions ignore them. */
    @WholeRun
    @Test
    void accountsKeepWhatTheyMayDo() throws IOException {
        unpack("format-2", "one", base.resolve("data"));
        try (DkronProcess server = DkronProcess.in(base).named("one").start()) {
            assertThat(server.api().get("/v1/jobs").status()).isEqualTo(401);
            assertThat(jobs(server, "Bearer dkron_hC6GccriAmuDvpHHW2o_KK8zUHL2LHtvy23xH-PCJaw"))
                    .containsExactly("billing-1", "sales-1");
            assertThat(jobs(server, "Bearer dkron_LEF0KUAhxskY_QpzbQtB0Rk6drsHjqxDTjesqDXqyu0"))
                    .containsExactly("billing-1");
            assertThat(jobs(server, "Basic YW5uYTpjb3JyZWN0IGhvcnNl")).hasSize(2); // anna:correct horse
        }
    }

    /** Format 3 has the last use of tokens, beside secrets and the history of changes. */
    @WholeRun
    @Test
    void secretsHistoryAndUsesOfTokensAreKept() throws IOException {
        unpack("format-3", "one", base.resolve("data"));
        String[] admin = {"Authorization", "Bearer dkron_x2SsRkUffbFqDL2zxMpzzbcVxUCqYtz6LAxwTIOAoGM"};
        try (DkronProcess server = started("one")) {
            Function<String, JsonNode> get =
                    path -> server.api().send("GET", path, new byte[0], admin).json();
            assertThat(by("name", get.apply("/v1/tokens"))
                            .get("used")
                            .path("last_used_at")
                            .asText())
                    .isEqualTo("2026-12-25T06:00:00Z");
            assertThat(get.apply("/v1/jobs/opener/revisions")
                            .at("/0/changes/0/before")
                            .asText())
                    .isEqualTo("anna");
            assertThat(server.api().post("/v1/jobs/opener", "", admin).status()).isIn(200, 202);
            await("the job to print its secret in capitals")
                    .atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThat(
                                    get.apply("/v1/jobs/opener/executions").findValuesAsText("output"))
                            .containsExactly("OPEN SESAME"));
        }
    }

    /** Format 4 has calendars, alerts and tallies. Reports depend on today's date: {@code TallyPagesTest} reads those. */
    @WholeRun
    @Test
    void calendarsAndAlertsAreKept() throws IOException {
        unpack("format-4", "one", base.resolve("data"));
        try (DkronProcess server = DkronProcess.in(base).named("one").start()) {
            assertThat(server.api().get("/v1/calendars/de").text()).contains("2027-03-26", "SAT", "salaries");
            assertThat(server.api()
                            .get("/v1/jobs/salaries")
                            .json()
                            .path("on_excluded")
                            .asText())
                    .isEqualTo("before");
            Map<String, JsonNode> alerts =
                    by("job", server.api().get("/v1/alerts").json());
            assertThat(alerts.get("unplaced").at("/acknowledged/note").asText()).isEqualTo("known");
            assertThat(alerts.get("slow").path("closed_at").asText()).isEqualTo("2026-12-25T12:26:23.383697614Z");
        }
    }

    /** The calendars jp and pl were saved with Jollyday 1.9.3, in which 23 December is still a holiday in Japan. Some past days of Poland differ too. */
    @Test
    void holidaysAreKeptWithAWarningUntilTheCalendarIsSavedAgain() throws IOException {
        unpack("format-5-holidays", "one", base.resolve("data"));
        try (DkronProcess server = DkronProcess.in(base).named("one").start()) {
            Api api = server.api();
            String path = "/v1/calendars/jp";
            String body = "{\"holidays\":\"JP\"}";
            String warning = "the holiday data for JP have changed";
            assertThat(api.get("/v1/calendars").header("Warning").orElseThrow()).endsWith(": jp, pl\"");
            assertThat(api.post(path + "/validate", body).text()).contains(warning);
            Api.Answer kept = api.get(path + "?year=2027");
            assertThat(kept.text()).contains("2027-12-23").doesNotContain("2027-02-23");
            assertThat(kept.header("Warning").orElseThrow()).contains(warning);

            Api.Answer saved = api.send("PUT", path, body.getBytes(StandardCharsets.UTF_8));

            assertThat(saved.header("Warning").orElseThrow()).contains(warning);
            await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                Api.Answer corrected = api.get(path + "?year=2027");
                assertThat(corrected.text()).contains("2027-02-23").doesNotContain("2027-12-23");
                assertThat(corrected.header("Warning")).isEmpty();
            });
        }
    }

    /** Format 5 has a checksum in each commit of the store. The server was killed, so the last ones are verified. */
    @WholeRun
    @Test
    void commitsWithChecksumsAreAccepted() throws IOException {
        unpack("format-5-killed", "one", base.resolve("data"));
        try (DkronProcess server = DkronProcess.in(base).named("one").start()) {
            assertThat(by("name", server.api().get("/v1/jobs").json())).containsOnlyKeys("first", "second", "third");
            assertThat(server.api().executions("third").findValuesAsText("output"))
                    .containsExactly("third\n");
            assertThat(server.printed()).contains("store opened").doesNotContain("store commit unreadable");
        }
    }

    private static List<String> jobs(DkronProcess server, String authorization) {
        Api.Answer answer = server.api().send("GET", "/v1/jobs", new byte[0], "Authorization", authorization);
        return answer.json().findValuesAsText("name");
    }

    private static void assertHolds(Client client, JsonNode expected) {
        expected.path("more")
                .properties()
                .forEach(route -> assertContains(route.getKey(), route.getValue(), client.get(route.getKey())));
        assertJobs(expected, client.get("/v1/jobs"), job -> client.get("/v1/jobs/" + job + "/executions"));
    }
}
