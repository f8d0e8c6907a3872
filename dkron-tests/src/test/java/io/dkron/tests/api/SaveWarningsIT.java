package io.dkron.tests.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.tests.support.Api;
import io.dkron.tests.support.Command;
import io.dkron.tests.support.LoginServer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Each way to save a job says when it cannot work, and succeeds all the same. */
@ResourceLock(LoginServer.ONE_AT_A_TIME)
class SaveWarningsIT {
    private static final String PATH = "/v1/jobs/idle";

    private final String admin = LoginServer.admin();

    @AfterEach
    void cleanUp() {
        send(200, "DELETE", PATH, "");
    }

    /** @param body JSON with single quotes */
    private Api.Answer send(int status, String method, String path, String body) {
        byte[] json = body.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        Api.Answer answer = LoginServer.get().api().send(method, path, json, "Authorization", "Bearer " + admin);
        assertThat(answer.status()).as(answer.toString()).isEqualTo(status);
        return answer;
    }

    private String warnings(int status, String method, String path, String body) {
        return String.join("\n", send(status, method, path, body).headers().allValues("Warning"));
    }

    private static String dkron(String input, String line) {
        Command.Outcome outcome = LoginServer.dkron(input.replace('\'', '"'), line.split(" "));
        assertThat(outcome.exit()).as(outcome.output()).isZero();
        return outcome.output();
    }

    private static String job(String more) {
        return "{'name':'idle','schedule':'@manually','executor':'shell','executor_config':{'command':'true'}," + more
                + "}";
    }

    @Test
    void variablesThatNoRunGetsAreAcceptedAndDaysAreNoChange() {
        String job = job("'timeout':'1d12h','keep':{'age':'7d'}")
                .replace("'true'", "'echo $DKRON_FROM_LOAD_ROWS $DKRON_PARAM_DAY','shell':'true'");

        assertThat(dkron(job, "apply -f -")).contains("reads DKRON_FROM_LOAD_ROWS", "reads DKRON_PARAM_DAY");
        assertThat(dkron(job, "apply -f -")).contains("unchanged").doesNotContain("updated");
        assertThat(warnings(201, "PUT", PATH + "?strict", job)).contains("DKRON_FROM_LOAD_ROWS", "DKRON_PARAM_DAY");
        assertThat(send(200, "GET", PATH, "").json().at("/keep/age").asText()).isEqualTo("168h");
    }

    @Test
    void noNodeAndNoMailServer() {
        String job = job("'tags':{'role':'mainframe:1'},'owner_email':'ops@example.com'");
        String applied = dkron(job, "apply -f -");
        String revision =
                send(200, "GET", PATH + "/revisions", "").json().at("/0/id").asText();

        assertThat(List.of(
                        applied,
                        send(200, "PUT", PATH + "?dry_run&strict", job)
                                .json()
                                .path("warnings")
                                .toString(),
                        warnings(201, "PUT", PATH + "?strict", job),
                        warnings(200, "POST", "/v1/restore?strict", "[" + job + "]"),
                        dkron("", "job restore idle " + revision)))
                .allSatisfy(text -> assertThat(text)
                        .containsOnlyOnce("no node matches the tags role=mainframe")
                        .containsOnlyOnce("no mail server is set"));
        assertThat(warnings(200, "PATCH", PATH, "{'tags':null,'owner_email':null}"))
                .isEmpty();
    }

    @Test
    void tasksAfterTheExpiry() {
        Instant end = Instant.now().plus(Duration.ofDays(2)).truncatedTo(ChronoUnit.SECONDS);
        String job = job("'tasks':{},'expires_at':'" + end + "'");
        send(201, "PUT", PATH, job);
        try {
            assertThat(warnings(201, "PUT", PATH + "/tasks/a", "{'at':'" + end + "'}"))
                    .isEmpty();
            assertThat(expireAt(end.minusSeconds(1))).contains("scheduled tasks will not start");
            assertThat(expireAt(Instant.parse("1600-01-01T00:00:00Z"))).contains("scheduled tasks will not start");
            assertThat(warnings(202, "POST", PATH + "/task-changes", "{'change':'retry-failed'}"))
                    .contains("its tasks will not start");
            assertThat(expireAt(Instant.parse("9999-01-01T00:00:00Z"))).isEmpty();
            assertThat(expireAt(end)).isEmpty();

            assertThat(warnings(201, "PUT", PATH + "/tasks/b", "{'in':'3d'}"))
                    .contains("expires at " + end, "task b will not start");
            String three = "[{'key':'c','in':'1d'},{'key':'d','in':'3d'},{'key':'e','in':'4d'}]";
            assertThat(warnings(200, "POST", PATH + "/tasks", three)).contains("task d and 1 more will not start");
            assertThat(dkron("", "task add idle f --in 3d")).contains("task f will not start", "added task f");
            assertThat(send(200, "PUT", PATH + "?dry_run", job)
                            .json()
                            .at("/field_warnings/0/field")
                            .asText())
                    .isEqualTo("expires_at");
        } finally {
            List.of("a", "b", "c", "d", "e", "f").forEach(key -> send(200, "DELETE", PATH + "/tasks/" + key, ""));
        }
        assertThat(expireAt(end)).isEmpty();
    }

    private String expireAt(Instant time) {
        return warnings(200, "PATCH", PATH + "?strict", "{'expires_at':'" + time + "'}");
    }
}
