package io.dkron.tests.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Api.Answer;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.Node;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Runs that senders and backfills ask for, through any of three servers. */
@ResourceLock(Cluster.ONE_AT_A_TIME)
@ResourceLock(SharedCluster.USED)
class HooksAndBackfillsIT {
    private static final String SECRET = "a secret of the hook";
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    @TempDir
    Path folder;

    private final Cluster cluster = SharedCluster.get();
    private final Api api = cluster.followers().get(0).api();

    @AfterEach
    void remove() {
        api.delete("/v1/jobs/asked");
        api.delete("/v1/secrets/asked");
    }

    private ObjectNode job(String schedule, String script) {
        ObjectNode job = Api.shell("asked", schedule, script + " >> " + folder.resolve("out"));
        job.put("timezone", "UTC").putObject("tags").put("server", "true:1");
        return job;
    }

    private void saveHook(String verify) {
        saveHook(verify, job -> {});
    }

    private void saveHook(String verify, Consumer<ObjectNode> change) {
        assertThat(api.send("PUT", "/v1/secrets/asked", ("{\"value\":\"" + SECRET + "\"}").getBytes(UTF_8))
                        .status())
                .isEqualTo(204);
        ObjectNode job = job("@manually", "printf '%s|%s' \"$DKRON_TRIGGER\" \"$DKRON_PARAM_REF\"");
        job.set("params", Api.parse("{\"ref\":{\"type\":\"string\",\"default\":\"\"}}"));
        job.set(
                "hook",
                Api.parse("{\"secret\":\"asked\",\"verify\":\"" + verify
                        + "\",\"params\":{\"ref\":\"/ref\"},\"when\":{\"/action\":\"published\"}}"));
        change.accept(job);
        api.save(job);
        await("all servers to have the job")
                .atMost(TIMEOUT)
                .until(() -> cluster.servers().stream()
                        .allMatch(server -> server.api().get("/v1/jobs/asked").status() == 200));
    }

    private static String signature(String body) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(SECRET.getBytes(UTF_8), "HmacSHA256"));
        return "sha256=" + HexFormat.of().formatHex(mac.doFinal(body.getBytes(UTF_8)));
    }

    private Answer deliver(String body) throws GeneralSecurityException {
        return api.post("/v1/hooks/asked", body, "X-Hub-Signature-256", signature(body));
    }

    @Test
    void p33OneDeliverySentToThreeServersStartsOneRunWithItsTextUnchanged()
            throws GeneralSecurityException, IOException {
        saveHook("github");
        String hostile = "a\"b' $(touch " + folder + "/ran) `id`\n${secret:asked} ${param:ref} ü";
        String body = Api.JSON
                .createObjectNode()
                .put("action", "published")
                .put("ref", hostile)
                .toString();
        String signature = signature(body);

        List<CompletableFuture<Answer>> sent = cluster.servers().stream()
                .map(server -> CompletableFuture.supplyAsync(
                        () -> server.api()
                                .post(
                                        "/v1/hooks/asked",
                                        body,
                                        "X-Hub-Signature-256",
                                        signature,
                                        "X-GitHub-Delivery",
                                        server.name()),
                        task -> new Thread(task).start()))
                .toList();

        assertThat(sent.stream().map(CompletableFuture::join))
                .allSatisfy(
                        answer -> assertThat(answer.status()).as(answer.text()).isEqualTo(202))
                .extracting(answer -> answer.json().path("outcome").asText())
                .containsExactlyInAnyOrder("started", "repeated", "repeated");
        await("the run")
                .atMost(TIMEOUT)
                .until(() -> api.job("asked").path("success_count").asInt() == 1);
        assertThat(api.executions("asked")).hasSize(1);
        assertThat(Files.readString(folder.resolve("out"))).isEqualTo("hook|" + hostile);
        assertThat(folder.resolve("ran")).doesNotExist();
        assertThat(api.get("/v1/jobs/asked/deliveries?consistent").json().findValuesAsText("id"))
                .containsExactlyInAnyOrderElementsOf(
                        cluster.servers().stream().map(Node::name).toList());
    }

    @Test
    void wrongDeliveriesStartNothingAndTellNothingAboutTheJob() throws GeneralSecurityException {
        saveHook("github");

        Answer wrong = api.post("/v1/hooks/asked", "not JSON", "X-Hub-Signature-256", signature("other"));
        Answer unknown = api.post("/v1/hooks/other", "not JSON", "X-Hub-Signature-256", signature("other"));

        assertThat(wrong.status()).isEqualTo(401);
        assertThat(unknown.text()).isEqualTo(wrong.text().replace("asked", "other"));
        assertThat(deliver("not JSON").status()).isEqualTo(400);
        assertThat(deliver("{\"action\":\"published\",\"ref\":[]}").status()).isEqualTo(400);
        assertThat(deliver("{\"action\":\"deleted\"}").json().path("outcome").asText())
                .isEqualTo("ignored");
        assertThat(api.get("/v1/jobs/asked/deliveries").json().findValuesAsText("outcome"))
                .containsExactly("ignored", "invalid", "invalid");
        assertThat(api.executions("asked")).isEmpty();
    }

    private JsonNode remind(String event) {
        Answer answer =
                api.post("/v1/hooks/asked", "{\"action\":\"published\"}", "X-Gitlab-Token", SECRET, "x-event", event);
        assertThat(answer.status()).as(answer.text()).isEqualTo(202);
        return answer.json();
    }

    @Test
    void withDedupeAnEqualBodyIsARepetition() {
        saveHook("token", job -> job.withObject("/hook").put("dedupe", "1h"));
        remind("a");
        await("the run")
                .atMost(TIMEOUT)
                .until(() -> api.job("asked").path("success_count").asInt() == 1);

        assertThat(remind("a").path("detail").asText()).contains("hook.dedupe");
    }

    @Test
    void withoutDedupeEachDeliveryWithTheRightHeaderStartsARun() {
        saveHook("token", job -> job.withObject("/hook").putObject("when").put("header:X-Event", "a"));

        assertThat(List.of(remind("a"), remind("b"), remind("a")))
                .extracting(answer -> answer.path("outcome").asText())
                .containsExactly("started", "ignored", "started");
        await("both runs")
                .atMost(TIMEOUT)
                .until(() -> api.job("asked").path("success_count").asInt() == 2);
    }

    @Test
    void aSkippedDeliveryCanBeAccepted() {
        saveHook("token", job -> job.put("disabled", true).withObject("/hook").put("accept_skipped", true));

        assertThat(remind("a").path("outcome").asText()).isEqualTo("skipped");
        assertThat(api.executions("asked")).isEmpty();
    }

    @Test
    void aBodyThatIsTooLargeIsLogged() throws IOException {
        saveHook("github");
        Node server = cluster.servers().get(0);
        URI url = URI.create(server.url());

        // Only its start is sent, since the server closes the connection.
        try (Socket socket = new Socket(url.getHost(), url.getPort())) {
            socket.getOutputStream()
                    .write(("POST /v1/hooks/asked HTTP/1.1\r\nHost: " + url.getAuthority()
                                    + "\r\nContent-Length: 2000000\r\n\r\n{")
                            .getBytes(UTF_8));
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(server.printed())
                            .containsPattern("webhook refused job=asked .*the body is larger than"));
        }
    }

    @Test
    void guessingATokenIsThrottledForThatJobOnly() {
        saveHook("token");
        assertThat(IntStream.range(0, 40)
                        .map(i -> api.post("/v1/hooks/missing", "{}", "X-Gitlab-Token", "old")
                                .status()))
                .containsOnly(401, 429);
        assertThat(api.post("/v1/hooks/asked", "{}", "Authorization", "Bearer " + SECRET)
                        .status())
                .isEqualTo(202);

        List<Answer> guesses = IntStream.range(0, 40)
                .mapToObj(i -> api.post("/v1/hooks/asked", "{}", "Authorization", "Bearer " + i))
                .toList();

        assertThat(guesses).extracting(Answer::status).containsOnly(401, 429);
        assertThat(guesses)
                .filteredOn(answer -> answer.status() == 429)
                .allMatch(answer -> answer.header("Retry-After").isPresent());
    }

    @Test
    void p32ABackfillRunsEachDateOnceInOrder() throws IOException {
        api.save(job("0 0 6 1 1 *", "echo $DKRON_TRIGGER $DKRON_SCHEDULED_DATE"));
        String range = "{\"from\":\"2020-01-01\",\"to\":\"2022-01-01\"}";
        assertThat(api.post("/v1/jobs/asked/backfills?dry_run", range).json().path("instants"))
                .hasSize(3);
        assertThat(api.post("/v1/jobs/asked/backfills", "{\"from\":1,\"parallel\":0}")
                        .wrongFields())
                .containsExactly("from", "to", "parallel");

        Answer created = api.post("/v1/jobs/asked/backfills", range, "Idempotency-Key", "once");
        Answer repeated = cluster.leader().api().post("/v1/jobs/asked/backfills", range, "Idempotency-Key", "once");

        assertThat(created.status()).as(created.text()).isEqualTo(201);
        assertThat(repeated.header("Location")).isEqualTo(created.header("Location"));
        JsonNode ended = await("the backfill")
                .atMost(TIMEOUT)
                .until(
                        () -> api.get(created.header("Location").orElseThrow()).json(),
                        now -> now.path("state").asText().equals("finished"));
        assertThat(ended.path("succeeded").asInt()).isEqualTo(3);
        assertThat(Files.readAllLines(folder.resolve("out")))
                .containsExactly("backfill 2020-01-01", "backfill 2021-01-01", "backfill 2022-01-01");
        assertThat(api.job("asked").path("success_count").asInt()).isZero();
        assertThat(api.delete("/v1/jobs/asked/backfills/none").status()).isEqualTo(404);
    }
}
