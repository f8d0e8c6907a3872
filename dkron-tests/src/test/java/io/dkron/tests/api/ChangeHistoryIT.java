package io.dkron.tests.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.LoginServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Who changed what, and how to go back. */
@ResourceLock(LoginServer.ONE_AT_A_TIME)
class ChangeHistoryIT {
    private static String job(String name, String command, String team) {
        return "{\"name\":\"" + name + "\",\"schedule\":\"@manually\",\"executor\":\"shell\","
                + "\"executor_config\":{\"command\":\"" + command + "\"},\"metadata\":{\"team\":\"" + team + "\"}}";
    }

    private static Api.Answer as(String token, String method, String path, String body) {
        return LoginServer.get()
                .api()
                .send(method, path, body.getBytes(StandardCharsets.UTF_8), "Authorization", "Bearer " + token);
    }

    private static String newToken(String name, String grant) {
        String body = "{\"name\":\"" + name + "\",\"grants\":[\"" + grant + "\"]}";
        return as(LoginServer.admin(), "POST", "/v1/tokens", body)
                .json()
                .path("token")
                .asText();
    }

    @Test
    void aJobIsRestoredFromItsHistoryAlsoAfterItWasDeleted() {
        String deploy = newToken("history-deploy", "edit");
        String path = "/v1/jobs/history-a";
        assertThat(as(deploy, "POST", "/v1/jobs", job("history-a", "echo one", "x"))
                        .status())
                .isEqualTo(201);
        assertThat(as(LoginServer.admin(), "PUT", path, job("history-a", "echo two", "x"))
                        .status())
                .isEqualTo(201);
        JsonNode revisions = as(deploy, "GET", path + "/revisions", "").json();
        assertThat(revisions.findValuesAsText("action")).containsExactly("changed", "created");
        assertThat(revisions.get(1).path("caller").asText()).isEqualTo("token:history-deploy");
        assertThat(revisions.get(1).path("login").asText()).isEqualTo("token");
        assertThat(revisions.get(1).path("address").asText()).isNotEmpty();
        assertThat(revisions.get(0).path("changes")).hasSize(1);
        assertThat(revisions.get(0).at("/changes/0/before").asText()).isEqualTo("echo one");
        assertThat(revisions.get(0).at("/job/executor_config/command").asText()).isEqualTo("echo two");

        String changes = LoginServer.dkron("", "job", "history", "history-a", "--changes")
                .output();
        assertThat(changes)
                .contains("created by token:history-deploy")
                .contains("- executor_config.command: \"echo one\"")
                .contains("+ executor_config.command: \"echo two\"");

        assertThat(as(deploy, "DELETE", path, "").status()).isEqualTo(200);
        String first = revisions.get(1).path("id").asText();
        assertThat(LoginServer.dkron("", "job", "restore", "history-a", first).ok())
                .isTrue();
        assertThat(as(deploy, "GET", path, "")
                        .json()
                        .at("/executor_config/command")
                        .asText())
                .isEqualTo("echo one");
        assertThat(as(deploy, "GET", path + "/revisions?_end=2", "").json().findValuesAsText("action"))
                .containsExactly("created", "deleted");
        assertThat(as(deploy, "POST", path + "/toggle", "")
                        .json()
                        .path("disabled")
                        .asBoolean())
                .isTrue();
        String second = revisions.get(0).path("id").asText();
        JsonNode restored = as(deploy, "POST", path + "/revisions/" + second + "/restore", "")
                .json();
        assertThat(restored.at("/executor_config/command").asText()).isEqualTo("echo two");
        assertThat(restored.path("disabled").asBoolean()).isTrue();
        as(deploy, "DELETE", path, "");
        assertThat(as(deploy, "POST", path + "/revisions/" + first + "/restore", "")
                        .json()
                        .path("disabled")
                        .asBoolean())
                .isTrue();
        assertThat(as(deploy, "POST", path + "/revisions/17/restore", "").status())
                .isEqualTo(404);
        assertThat(as(newToken("history-read", "run"), "POST", path + "/revisions/" + first + "/restore", "")
                        .status())
                .isEqualTo(403);
    }

    @Test
    void whoMaySeeSomeJobsSeesNoOtherDefinitionInTheirHistory() {
        String admin = LoginServer.admin();
        as(admin, "POST", "/v1/jobs", job("history-b", "echo sales-secret", "sales"));
        as(admin, "POST", "/v1/jobs", job("history-b", "echo billing", "billing"));
        String billing = newToken("history-billing", "edit:team=billing");
        Api.Answer seen = as(billing, "GET", "/v1/jobs/history-b/revisions", "");
        assertThat(seen.json()).hasSize(1);
        assertThat(seen.text()).doesNotContain("sales");
        String hidden = as(admin, "GET", "/v1/jobs/history-b/revisions", "")
                .json()
                .get(1)
                .path("id")
                .asText();
        assertThat(as(billing, "POST", "/v1/jobs/history-b/revisions/" + hidden + "/restore", "")
                        .status())
                .isEqualTo(404);
        as(admin, "DELETE", "/v1/jobs/history-b", "");
        assertThat(as(newToken("history-other", "edit:team=other"), "GET", "/v1/jobs/history-b/revisions", "")
                        .status())
                .isEqualTo(404);
    }

    @Test
    void anAdminSeesEachChange() {
        String admin = LoginServer.admin();
        String made = newToken("history-audit", "edit");
        as(made, "POST", "/v1/jobs", job("history-c", "true", "x"));
        as(made, "POST", "/v1/jobs/history-c/toggle", "");
        as(made, "POST", "/v1/jobs/history-c/run", "");
        Api.Answer mine = as(admin, "GET", "/v1/audit?caller=token:history-audit", "");
        assertThat(mine.json().findValuesAsText("action")).containsExactly("disabled", "created");
        assertThat(mine.header("X-Total-Count")).contains("2");
        assertThat(as(admin, "GET", "/v1/audit?job=history-c&_end=1", "").json().findValuesAsText("action"))
                .isEqualTo(List.of("disabled"));
        Api.Answer all = as(admin, "GET", "/v1/audit", "");
        assertThat(all.text()).contains("grants edit").doesNotContain(made);
        assertThat(as(admin, "GET", "/v1/audit?since=never", "").status()).isEqualTo(400);
    }

    @Test
    void anAdminSeesRunsAndLogins() {
        String admin = LoginServer.admin();
        String runner = newToken("history-runner", "edit");
        as(admin, "POST", "/v1/jobs", job("history-e", "true", "x"));
        as(runner, "POST", "/v1/jobs/history-e/run", "");
        as(runner, "DELETE", "/v1/jobs/history-e/executions", "");
        JsonNode used = as(admin, "GET", "/v1/audit?job=history-e&caller=token:history-runner", "")
                .json();
        assertThat(used.findValuesAsText("kind")).containsExactly("executions", "run");

        as(admin, "PUT", "/v1/users/history-user", "{\"password\":\"correct horse\",\"grants\":[\"read\"]}");
        Api api = LoginServer.get().api();
        String basic = Base64.getEncoder().encodeToString("history-user:wrong-one".getBytes(StandardCharsets.UTF_8));
        assertThat(api.send("GET", "/v1/jobs", new byte[0], "Authorization", "Basic " + basic)
                        .status())
                .isEqualTo(401);
        for (String password : List.of("wrong-two", "correct horse")) {
            String body = "{\"name\":\"history-user\",\"password\":\"" + password + "\"}";
            api.send("POST", "/v1/login", body.getBytes(StandardCharsets.UTF_8));
        }
        await().atMost(60, TimeUnit.SECONDS).untilAsserted(() -> {
            assertThat(as(admin, "GET", "/v1/audit?kind=login", "").json())
                    .filteredOn(each -> each.path("name").asText().equals("history-user"))
                    .hasSize(2)
                    .allSatisfy(each -> assertThat(each.toString())
                            .contains("\"action\":\"failed\"", "\"login\":\"password\"", "\"address\":\"127.")
                            .doesNotContain("wrong-"));
            assertThat(as(admin, "GET", "/v1/audit?kind=session&caller=history-user", "")
                            .json())
                    .hasSize(1);
        });
        as(admin, "DELETE", "/v1/users/history-user", "");
        as(admin, "DELETE", "/v1/jobs/history-e", "");
    }

    @Test
    void theAuditFileHasWhatTheApiShowsAlsoAfterRotationAndRestart() throws IOException {
        String admin = LoginServer.admin();
        Path file = LoginServer.auditFile();
        as(admin, "POST", "/v1/jobs", job("history-d", "echo 'a\\nb'", "x"));
        await().atMost(20, TimeUnit.SECONDS)
                .until(() -> !lines(file, "history-d").isEmpty());
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        Path rotated = Files.move(file, file.resolveSibling("audit.jsonl.1"));
        as(admin, "POST", "/v1/jobs/history-d/toggle", "");
        if (Distribution.longRuns()) { // ChangeWriterTest restarts too
            LoginServer.get().terminate();
            LoginServer.get().start();
        }
        as(admin, "DELETE", "/v1/jobs/history-d", "");
        await().atMost(20, TimeUnit.SECONDS)
                .until(() -> lines(file, "history-d").size() >= 2);
        List<JsonNode> written = new ArrayList<>(lines(rotated, "history-d"));
        written.addAll(lines(file, "history-d"));
        Collections.reverse(written);
        assertThat(as(admin, "GET", "/v1/audit?job=history-d", "").json())
                .hasSize(3)
                .containsExactlyElementsOf(written);
    }

    private static List<JsonNode> lines(Path file, String name) throws IOException {
        List<JsonNode> found = new ArrayList<>();
        for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
            JsonNode change = new ObjectMapper().readTree(line);
            if (change.path("name").asText().equals(name)) {
                found.add(change);
            }
        }
        return found;
    }
}
