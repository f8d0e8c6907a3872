package io.dkron.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.sun.net.httpserver.HttpExchange;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DkronClientTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    @AutoClose
    private final ScriptedServer first = new ScriptedServer();

    @AutoClose
    private final ScriptedServer second = new ScriptedServer();

    private final DkronClient client = DkronClient.builder(first.url() + ", " + second.url() + "/")
            .token("t0ken\n")
            .build();

    @Test
    void anEventPrintsNoData() {
        assertThat(new Event("job", JsonMap.of(Map.of("command", "backup")))).hasToString("event job");
    }

    @Test
    void aChangeIsRepeatedAtEveryServerUnderOneKey() {
        first.then(HttpExchange::close).then(502, "<html>Bad Gateway");
        second.thenProblem(503, "no-leader").then(202, "{}", "Dkron-Execution-Group", "1767247200000000001");

        assertThat(client.run("a", Map.of("limit", 5))).hasValue(1767247200000000001L);
        String key = first.headers("Idempotency-Key").get(0);
        assertThat(key).isNotBlank();
        assertThat(first.headers("Idempotency-Key")).containsExactly(key, key);
        assertThat(first.headers("Dkron-Key-Retention")).containsExactly("short", "short");
        assertThat(second.headers("Idempotency-Key")).containsExactly(key, key);
        assertThat(second.seen.get(1).body()).isEqualTo("{\"params\":{\"limit\":5}}");

        client.run("a");
        assertThat(first.seen).as("the client stays with the server that works").hasSize(2);
        assertThat(second.headers("Idempotency-Key").get(2)).isNotEqualTo(key);
        assertThat(second.headers("Authorization")).containsOnly("Bearer t0ken");
    }

    @Test
    void aTaskIsReplacedUnderOneKeyAndItsPayloadIsSentUnchanged() {
        first.thenProblem(503, "too-late");
        second.then(200, "{\"key\":\"a+b@c\",\"state\":\"scheduled\",\"due_at\":\"2030-01-01T00:00:00Z\"}");
        TaskRequest request = TaskRequest.of("a+b@c")
                .withDelay(Duration.ofHours(1))
                .withPayloadJson("[19.90,0.12345678901234567890123]")
                .withReplace();

        assertThat(client.addTask("remind", request).dueAt()).contains(Instant.parse("2030-01-01T00:00:00Z"));

        assertThat(second.seen.get(0).line()).isEqualTo("PUT /v1/jobs/remind/tasks/a%2Bb%40c?replace=true");
        assertThat(second.seen.get(0).body())
                .isEqualTo("{\"payload\":[19.90,0.12345678901234567890123],\"in\":\"3600s\",\"key\":\"a+b@c\"}");
        assertThat(second.headers("Idempotency-Key")).isEqualTo(first.headers("Idempotency-Key"));
    }

    @Test
    void anInvalidTaskIsRefusedWithoutAServer() {
        TaskRequest task = TaskRequest.of("a");

        assertThatIllegalArgumentException().isThrownBy(() -> TaskRequest.of("a/b"));
        assertThatIllegalArgumentException().isThrownBy(() -> task.withPayloadJson("1,\"in\":\"1h\""));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> task.withPayloadJson('"' + "ü".repeat(32 * 1024) + '"'))
                .withMessageContaining("64 KiB");
    }

    @Test
    void queuedRunsAreCancelledAndALostOneIsSettled() {
        first.then(202, "[{\"id\":\"1-n\",\"job_name\":\"a\",\"state\":\"lost\"}]")
                .then(202, "{}");

        client.cancelAll("a").forEach(client::settle);

        assertThat(first.seen)
                .extracting(ScriptedServer.Seen::line)
                .containsExactly("POST /v1/jobs/a/cancel?queued", "POST /v1/jobs/a/executions/1-n/cancel?settle");
    }

    @Test
    void theLostRunsOfAJobAreSettled() {
        first.then(200, "[{\"id\":\"1-n\",\"job_name\":\"a\",\"state\":\"failed\"}]");

        assertThat(client.settleAll("a", true)).extracting(Execution::id).containsExactly("1-n");
        assertThat(first.seen)
                .extracting(ScriptedServer.Seen::line)
                .containsExactly("POST /v1/jobs/a/settle?retry=true");
    }

    @Test
    void aResponseThatStallsCountsAsNone() {
        first.thenStall("{\"na");
        second.then(200, "{\"name\":\"a\"}");

        ApiResponse response = client.send(ApiRequest.of("GET", "/v1/jobs/a").withTimeout(Duration.ofSeconds(1)));

        assertThat(response.object().string("name")).contains("a");
    }

    @Test
    void everyServerIsTriedOnceEvenWithoutTime() {
        first.thenProblem(503, "no-leader");
        second.thenProblem(503, "store-unavailable");
        DkronClient hurried = DkronClient.builder(first.url(), second.url())
                .retryFor(Duration.ZERO)
                .build();

        assertThatExceptionOfType(DkronException.class)
                .isThrownBy(hurried::jobs)
                .matches(e -> e.type().equals("store-unavailable") && e.isTransient());
        assertThat(first.seen).hasSize(1);
    }

    @Test
    void aRefusalIsNotRepeatedAndNamesTheWrongFields() {
        first.then(400, """
                {"type":"urn:dkron:problem:validation","detail":"invalid","errors":[{"field":"timezone","message":"unknown"}]}""");
        first.thenProblem(503, "paused");

        assertThatExceptionOfType(DkronException.class)
                .isThrownBy(() -> client.create(Job.named("a")))
                .withMessageContaining("timezone: unknown")
                .matches(e -> e.status() == 400 && e.type().equals("validation"));
        assertThatExceptionOfType(DkronException.class).isThrownBy(() -> client.save(Job.named("a")));
        assertThat(first.headers("If-None-Match")).containsExactly("*", null);
        assertThat(second.seen).isEmpty();
    }

    @Test
    void aRequestWithoutRetriesIsSentOnceAndTheNextGoesElsewhere() {
        first.then(HttpExchange::close);
        second.then(200, "{}");
        ApiRequest once = ApiRequest.of("POST", "/v1/tokens").withoutRetries();

        assertThatExceptionOfType(DkronException.class).isThrownBy(() -> client.send(once));
        assertThat(second.seen).isEmpty();
        assertThat(client.send(once).status()).isEqualTo(200);
    }

    @Test
    void aSaveKeepsUnknownFieldsAndAsksForTheRevisionThatWasRead() {
        first.then(200, "{\"name\":\"a\",\"later\":{\"x\":[1]}}", "ETag", "\"7\"", "Dkron-Job-Uid", "u1");

        client.save(client.job("a").orElseThrow().withDisabled(true));

        assertThat(first.headers("If-Match")).containsExactly(null, "\"7\"");
        assertThat(first.headers("Dkron-Job-Uid")).containsExactly(null, "u1");
        assertThat(first.seen.get(1).body()).isEqualTo("{\"name\":\"a\",\"later\":{\"x\":[1]},\"disabled\":true}");
    }

    @Test
    void onlyTheApiCanSayThatAJobIsMissing() {
        first.thenProblem(404, "job-not-found").then(404, "a proxy's page").then(200, "<html>");

        assertThat(client.job("a")).isEmpty();
        assertThatExceptionOfType(DkronException.class).isThrownBy(() -> client.job("a"));
        assertThatExceptionOfType(DkronException.class).isThrownBy(() -> client.job("a"));
    }

    @Test
    void namesStayWithinTheirPartOfTheUrl() {
        first.then(200, "[]");

        client.executions("../a b?c");
        client.jobs(Map.of("metadata[team]", "a&b"));

        assertThat(first.seen)
                .extracting(ScriptedServer.Seen::line)
                .containsExactly("GET /v1/jobs/..%2Fa%20b%3Fc/executions", "GET /v1/jobs?metadata%5Bteam%5D=a%26b");
        assertThatIllegalArgumentException().isThrownBy(() -> client.job(".."));
        assertThatIllegalArgumentException().isThrownBy(() -> client.job(""));
    }

    @Test
    void eventsContinueAfterTheLastWholeOneAtAnotherServer() {
        first.then(200, ": hello\n\nid: 1\nevent: job\ndata: {\"name\":\ndata: \"a\"}\n\nid: 2\nevent: job\ndata: {");
        first.thenProblem(503, "no-leader");
        second.thenStall("id: 2\nevent: reset\ndata: {}\n\n");

        try (EventStream events = client.events(Map.of())) {
            assertThat(events.next(LONG).orElseThrow().data().string("name")).contains("a");
            assertThat(events.next(LONG).orElseThrow().type()).isEqualTo("reset");
            assertThat(events.next(Duration.ofMillis(10))).isEmpty();
        }
        assertThat(second.headers("Last-Event-ID")).containsExactly("1");
    }

    @Test
    void aStreamThatBreaksBeforeItsFirstEventSaysThatSomeMayBeLost() {
        first.then(200, ": hello\n\n").thenStall(": hello\n\n");

        try (EventStream events = client.events(Map.of())) {
            assertThat(events.next(LONG).orElseThrow().type()).isEqualTo("reset");
        }
    }

    @Test
    void closingAStreamEndsTheWaitOfItsReader() {
        first.thenStall(": hello\n\n");
        EventStream events = client.events(Map.of());
        CompletableFuture<Optional<Event>> next = CompletableFuture.supplyAsync(() -> events.next(Duration.ofDays(1)));

        events.close();

        assertThat(next).succeedsWithin(LONG).isEqualTo(Optional.empty());
    }

    @Test
    void aRefusedStreamThrows() {
        first.thenProblem(403, "forbidden");

        assertThatExceptionOfType(DkronException.class)
                .isThrownBy(() -> client.events(Map.of()))
                .matches(e -> e.type().equals("forbidden"));
    }

    @Test
    void outputIsFollowedAcrossABrokenConnection() throws IOException {
        first.then(200, "id: 2\nevent: output\ndata: {\"text\":\"ä\"}\n\n");
        first.then(200, """
                id: 3\nevent: output\ndata: {"base64":"/w=="}\n
                event: end\ndata: {"state":"success","group":"12"}\n
                """);
        ByteArrayOutputStream output = new ByteArrayOutputStream();

        Execution ended = client.follow(new Execution(JsonMap.of(Map.of("job_name", "a", "id", "1-n"))), output);

        assertThat(output.toByteArray()).containsExactly(0xc3, 0xa4, 0xff);
        assertThat(ended.group()).isEqualTo(12);
        assertThat(first.headers("Last-Event-ID")).containsExactly(null, "2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " , ", "localhost:8080", "ftp://a", "http://", "http://a?b", "http://u:secret@a"})
    void badAddressesAreRefusedWithoutShowingCredentials(String address) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> DkronClient.builder(address))
                .withMessageNotContaining("secret");
    }

    @Test
    void aBadTokenIsRefusedWithoutShowingIt() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> DkronClient.builder(first.url()).token("secret\nX: y"))
                .withMessageNotContaining("secret");
    }
}
