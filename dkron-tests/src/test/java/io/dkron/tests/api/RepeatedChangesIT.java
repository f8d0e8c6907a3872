package io.dkron.tests.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.tests.support.Api;
import io.dkron.tests.support.Api.Answer;
import io.dkron.tests.support.SharedServer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Each kind of change, sent again with its {@code Idempotency-Key}: nothing is done, and the answer is the first one. */
@ResourceLock(SharedServer.ONE_AT_A_TIME)
class RepeatedChangesIT {
    private static final List<String> NAMES = List.of("again-child", "again");
    private final Api api = SharedServer.get().api();
    private final String key = UUID.randomUUID().toString();

    @BeforeEach
    void save() {
        api.save(Api.shell("again", "@every 1h", "sleep 30"));
    }

    @AfterEach
    void remove() {
        api.post("/v1/jobs/again/cancel");
        NAMES.forEach(name -> api.delete("/v1/jobs/" + name));
    }

    private Answer send(String method, String path, String body, String... more) {
        String[] headers = java.util.stream.Stream.concat(
                        java.util.stream.Stream.of("Idempotency-Key", key), java.util.stream.Stream.of(more))
                .toArray(String[]::new);
        return api.send(method, path, body.getBytes(StandardCharsets.UTF_8), headers);
    }

    /** Sends it twice; the second answer is the first, and says so. */
    private Answer twice(String method, String path, String body, String... more) {
        Answer first = send(method, path, body, more);
        assertThat(first.status()).as(first.toString()).isBetween(200, 202);
        assertThat(first.header("Idempotent-Replayed")).isEmpty();
        Answer second = send(method, path, body, more);
        assertSame(first, second);
        return first;
    }

    private static void assertSame(Answer first, Answer second) {
        assertThat(second.status()).as(second.toString()).isEqualTo(first.status());
        assertThat(second.text()).isEqualTo(first.text());
        assertThat(second.header("Idempotent-Replayed")).hasValue("true");
        for (String header : List.of("ETag", "Location", "Dkron-Execution-Group", "Content-Type")) {
            assertThat(second.header(header)).as(header).isEqualTo(first.header(header));
        }
    }

    @Test
    void aSaveDoesNotUndoWhatCameAfterIt() {
        String job = Api.base("again").put("owner", "first").toString();
        Answer first = twice("POST", "/v1/jobs", job);
        api.save(Api.base("again").put("owner", "second"));
        Answer later = send("POST", "/v1/jobs", job);
        assertThat(later.header("ETag")).isEqualTo(first.header("ETag"));
        assertThat(later.json().path("owner").asText()).isEqualTo("first");
        assertThat(api.job("again").path("owner").asText()).isEqualTo("second");
        api.delete("/v1/jobs/again");
        assertThat(send("POST", "/v1/jobs", job).json().path("owner").asText()).isEqualTo("first");
        assertThat(api.get("/v1/jobs/again").status()).isEqualTo(404);
    }

    @Test
    void aPatch() {
        twice("PATCH", "/v1/jobs/again", "{\"owner\":\"me\"}");
        api.delete("/v1/jobs/again");
        Answer gone = send("PATCH", "/v1/jobs/again", "{\"owner\":\"me\"}");
        assertThat(gone.status()).isEqualTo(200);
        assertThat(gone.json().path("name").asText()).isEqualTo("again");
        assertThat(api.send("PATCH", "/v1/jobs/again", "{}".getBytes(StandardCharsets.UTF_8))
                        .status())
                .isEqualTo(404);
    }

    @Test
    void aToggle() {
        assertThat(twice("POST", "/v1/jobs/again/toggle", "")
                        .json()
                        .path("disabled")
                        .asBoolean())
                .isTrue();
        assertThat(api.job("again").path("disabled").asBoolean()).isTrue();
    }

    @Test
    void aRunAndItsCancellation() {
        twice("POST", "/v1/jobs/again", "", "Prefer", "respond-async");
        assertThat(api.executions("again")).hasSize(1);
        String id = api.executions("again").get(0).path("id").asText();
        Answer first = api.post("/v1/jobs/again/executions/" + id + "/cancel", "", "Idempotency-Key", "c" + key);
        Answer second = api.post("/v1/jobs/again/executions/" + id + "/cancel", "", "Idempotency-Key", "c" + key);
        assertThat(first.status()).isEqualTo(202);
        assertThat(second.status()).as(second.toString()).isEqualTo(202);
        assertThat(second.header("Idempotent-Replayed")).hasValue("true");
        assertThat(second.json().path("id").asText()).isEqualTo(id);
    }

    @Test
    void theCancellationOfAll() {
        api.post("/v1/jobs/again", "", "Prefer", "respond-async");
        api.post("/v1/jobs/again", "", "Prefer", "respond-async");
        assertThat(send("POST", "/v1/jobs/again/cancel", "").json()).hasSize(2);
        Answer second = send("POST", "/v1/jobs/again/cancel", "");
        assertThat(second.status()).as(second.toString()).isEqualTo(202);
        assertThat(second.json()).hasSize(2);
    }

    @Test
    void theDeletionOfExecutions() {
        twice("DELETE", "/v1/jobs/again/executions", "");
    }

    @Test
    void aDeletionAlsoWhereAnotherJobHasTheNameNow() {
        Answer first = twice("DELETE", "/v1/jobs/again", "");
        assertThat(first.json().path("name").asText()).isEqualTo("again");
        api.save(Api.base("again").put("owner", "another"));
        assertSame(first, send("DELETE", "/v1/jobs/again", ""));
        assertThat(api.job("again").path("owner").asText()).isEqualTo("another");
    }

    @Test
    void aDeletionWithDependents() {
        api.save(Api.base("again-child").put("schedule", "").put("parent_job", "again"));
        Answer first = twice("DELETE", "/v1/jobs/again?cascade=true", "");
        assertThat(first.json().path("dependent_jobs").toString()).isEqualTo("[\"again-child\"]");
    }

    @Test
    void aCascadeTakesOnlyAsManyFollowersAsWereCounted() {
        api.save(Api.base("again-child").put("schedule", "").put("parent_job", "again"));
        api.save(Api.base("again-grandchild").put("schedule", "").put("parent_job", "again-child"));

        assertThat(api.delete("/v1/jobs/again?cascade=true&followers=1").status())
                .isEqualTo(412);
        assertThat(api.get("/v1/jobs/again-grandchild").status()).isEqualTo(200);
        assertThat(api.delete("/v1/jobs/again?cascade=true&followers=2").status())
                .isEqualTo(200);
        assertThat(api.get("/v1/jobs/again-grandchild").status()).isEqualTo(404);
    }

    @Test
    void aRunAndABulkActionLeaveAJobThatWasCreatedAgain() {
        String uid = api.get("/v1/jobs/again?explain").json().path("uid").asText();
        assertThat(api.get("/v1/jobs/again").header("Dkron-Job-Uid")).contains(uid);
        api.delete("/v1/jobs/again");
        api.save(Api.base("again"));

        assertThat(api.post("/v1/jobs/again/run", "", "Dkron-Job-Uid", uid).status())
                .isEqualTo(412);
        for (String action : List.of("run", "disable", "delete")) {
            String body =
                    "{\"action\":\"%s\",\"names\":[\"again\"],\"uids\":{\"again\":\"%s\"}}".formatted(action, uid);
            assertThat(api.post("/v1/jobs/bulk", body).json().at("/0/status").asInt())
                    .isEqualTo(412);
        }
        assertThat(api.job("again").path("disabled").asBoolean()).isFalse();
        assertThat(api.executions("again")).isEmpty();
    }

    @Test
    void aBulkAndARestore() {
        twice("POST", "/v1/jobs/bulk", "{\"action\":\"disable\",\"names\":[\"again\"]}");
        Answer first = api.post("/v1/restore", "[" + Api.base("again") + "]", "Idempotency-Key", "r" + key);
        assertSame(first, api.post("/v1/restore", "[" + Api.base("again") + "]", "Idempotency-Key", "r" + key));
    }

    @Test
    void aProblemNamesTheRequestThatItIsOf() {
        int requests = Boolean.getBoolean("dkron.tests.long") ? 50_000 : 400; // one of 10,000 was once an empty 200
        java.util.stream.IntStream.range(0, requests).parallel().forEach(i -> {
            String path = "/v1/jobs/none-" + i + "/toggle";
            Answer answer = api.post(path, "");
            assertThat(answer.json().path("instance").asText()).as("%s", answer).isEqualTo(path);
        });
    }
}
