package io.dkron.tests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.Command;
import io.dkron.tests.support.DkronProcess;
import io.dkron.tests.support.Node;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Data directories as released versions left them open whole. Beside each lies what that version answered on it: all of it
 * is still answered, whatever else is new. A release that changes a format adds its data here, under the format's number.
 */
@ResourceLock(Cluster.ONE_AT_A_TIME)
class ReleasedDataIT {
    /** What a job keeps when it has run since. */
    private static final Set<String> OF_THE_DEFINITION = Set.of(
            "name", "schedule", "timezone", "executor", "executor_config", "tags", "metadata", "processors", "retries");

    @TempDir
    Path base;

    @ParameterizedTest
    @ValueSource(strings = "format-1")
    void ofASingleServer(String format) throws IOException {
        unpack(format, "one", base.resolve("data"));
        try (DkronProcess server = DkronProcess.in(base).named("one").start()) {
            assertHolds(server.api(), answers(format, "one"));
            server.api().save(Api.base("new"));
            server.kill();
            server.start();
            assertHolds(server.api(), answers(format, "one"));
            assertThat(server.api().get("/v1/jobs/new").status()).isEqualTo(200);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = "format-1")
    void ofThreeServers(String format) throws IOException {
        try (Cluster cluster = Cluster.of(base, 3, 0, Optional.empty())) {
            for (Node server : cluster.servers()) {
                unpack(format, server.name(), server.data());
            }
            cluster.start();
            for (Node server : cluster.servers()) {
                assertHolds(server.api(), answers(format, "cluster"));
            }
        }
    }

    /** Since format 2 the store has accounts, too: earlier versions ignore them. */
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
    @Test
    void secretsHistoryAndUsesOfTokensAreKept() throws IOException {
        unpack("format-3", "one", base.resolve("data"));
        String[] admin = {"Authorization", "Bearer dkron_x2SsRkUffbFqDL2zxMpzzbcVxUCqYtz6LAxwTIOAoGM"};
        try (DkronProcess server =
                DkronProcess.in(base).named("one").with("--audit-kept=876000h").start()) {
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

    /** Format 5 has a checksum in each commit of the store. The server was killed, so the last ones are verified. */
    @Test
    void commitsWithChecksumsAreAccepted() throws IOException {
        unpack("format-5", "one", base.resolve("data"));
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

    private static void unpack(String format, String name, Path data) throws IOException {
        Files.createDirectories(data);
        Path archive = data.resolveSibling(name + ".tar.xz");
        try (InputStream in = ReleasedDataIT.class.getResourceAsStream(format + "/" + name + ".tar.xz")) {
            Files.copy(in, archive, StandardCopyOption.REPLACE_EXISTING);
        }
        Command.run("tar", "-xJf", archive.toString(), "--strip-components=1", "-C", data.toString());
    }

    private static JsonNode answers(String format, String name) throws IOException {
        try (InputStream in = ReleasedDataIT.class.getResourceAsStream(format + "/" + name + ".json")) {
            return Api.JSON.readTree(in);
        }
    }

    private static void assertHolds(Api api, JsonNode expected) {
        Map<String, JsonNode> jobs = by("name", api.get("/v1/jobs").json());
        for (JsonNode job : expected.path("jobs")) {
            String name = job.path("name").asText();
            assertThat(jobs).containsKey(name);
            boolean firedSince = !job.path("next").asText().startsWith("0001")
                    && Instant.parse(job.path("next").asText()).isBefore(Instant.now());
            assertFields(name, job, jobs.get(name), firedSince);

            Map<String, JsonNode> executions = by("id", api.executions(name));
            for (JsonNode execution : expected.path("executions").path(name)) {
                String id = execution.path("id").asText();
                assertThat(executions).as(name).containsKey(id);
                assertFields(id, execution, executions.get(id), false);
            }
        }
    }

    private static Map<String, JsonNode> by(String field, JsonNode list) {
        Map<String, JsonNode> found = new HashMap<>();
        list.forEach(each -> found.put(each.path(field).asText(), each));
        return found;
    }

    private static void assertFields(String what, JsonNode expected, JsonNode found, boolean definitionAlone) {
        expected.fields().forEachRemaining(field -> {
            if (!definitionAlone || OF_THE_DEFINITION.contains(field.getKey())) {
                assertThat(found.get(field.getKey()))
                        .as("%s of %s", field.getKey(), what)
                        .isEqualTo(field.getValue());
            }
        });
    }
}
