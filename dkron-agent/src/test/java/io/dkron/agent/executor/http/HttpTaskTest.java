package io.dkron.agent.executor.http;

import static io.dkron.agent.run.TestNode.PAYLOAD;
import static io.dkron.agent.run.TestNode.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.agent.executor.call.BadConfigException;
import io.dkron.agent.run.TestNode;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunReport;
import io.dkron.core.execution.RunVariables;
import io.dkron.core.job.HeaderLines.Header;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The requests of tasks, as a server gets them. */
class HttpTaskTest {
    private static final Instant NOW = Instant.parse("2021-02-25T15:02:10Z");

    @TempDir
    private Path directory;

    private Site site;
    private TestNode node;

    @BeforeEach
    void start() throws IOException {
        site = new Site().page("/ok", 200, "").page("/broken", 500, "");
        node = new TestNode(
                directory, TestNode.settings(directory), InstantSource.fixed(NOW), new HttpExecutor(Map.of()));
    }

    @AfterEach
    void stop() throws InterruptedException {
        node.close();
        site.close();
    }

    private RunOrder order(String path, String... more) {
        return TestNode.order(
                "http",
                Stream.concat(Stream.of("url", site.url(path)), Stream.of(more)).toArray(String[]::new));
    }

    private RunReport task(String path, String... more) {
        return node.run(TestNode.task(order(path, more), PAYLOAD));
    }

    @Test
    void thePayloadIsPostedAsJson() {
        assertThat(task("/ok").state()).isEqualTo(ExecutionState.SUCCESS);

        assertThat(site.last().method()).isEqualTo("POST");
        assertThat(site.last().body()).isEqualTo(PAYLOAD);
        assertThat(site.last().headers().get("Content-Type")).containsExactly("application/json");
        assertThat(site.last().headers().get("Dkron-Task-Key")).containsExactly(TestNode.TASK_KEY);
        assertThat(site.last().headers().get("webhook-signature")).isNull();
    }

    @Test
    void theJobsOwnMethodTypeAndBodyWin() {
        task("/ok", "method", "PUT", "headers", "[\"content-type: text/plain\"]");
        assertThat(site.last().method()).isEqualTo("PUT");
        assertThat(site.last().headers().get("Content-Type")).containsExactly("text/plain");

        task("/ok", "body", "own ${param:v}");
        assertThat(site.last().body()).isEqualTo("own value");
        assertThat(site.last().headers().get("Content-Type")).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET", "HEAD"})
    void aMethodWithoutBodyRunsOnlyTasksWithoutPayload(String method) {
        assertThat(task("/ok", "method", method).error()).contains(method + " cannot send the task's payload");
        assertThat(site.asked).isEmpty();
        assertThat(node.run(TestNode.task(order("/ok", "method", method), "")).state())
                .isEqualTo(ExecutionState.SUCCESS);
    }

    @Test
    void onlyRedirectsThatKeepTheBodyAreFollowed() {
        site.redirect("/moved", 301, "/ok").redirect("/again", 307, "/ok");

        assertThat(task("/moved").error()).contains("the redirect 301 would drop the request's body");
        assertThat(task("/moved", "expectCode", "301").state()).isEqualTo(ExecutionState.SUCCESS);
        assertThat(site.asked).extracting(Site.Asked::target).containsOnly("/moved");
        assertThat(task("/again").state()).isEqualTo(ExecutionState.SUCCESS);
        assertThat(site.last().target()).isEqualTo("/ok");
        assertThat(site.last().body()).isEqualTo(PAYLOAD);
    }

    @ParameterizedTest
    @ValueSource(ints = {301, 302})
    void aPostWithoutPayloadIsNotTurnedIntoAGet(int status) {
        site.redirect("/moved", status, "/ok");

        assertThat(node.run(TestNode.task(order("/moved"), "")).error())
                .contains(status + " would turn the POST into a GET");
        assertThat(node.run(TestNode.task(order("/moved", "method", "DELETE"), ""))
                        .error())
                .contains(status + " would turn the DELETE into a GET");
        assertThat(node.run(TestNode.task(order("/moved", "expectCode", "3xx"), ""))
                        .state())
                .isEqualTo(ExecutionState.SUCCESS);
        assertThat(site.asked).extracting(Site.Asked::target).containsOnly("/moved");
    }

    @Test
    void otherRedirectsWithoutABodyAreFollowed() {
        site.redirect("/done", 303, "/ok").redirect("/moved", 302, "/ok");

        node.run(TestNode.task(order("/done"), ""));
        node.run(TestNode.task(order("/moved", "method", "GET"), ""));
        node.run(order("/moved", "method", "POST"));

        assertThat(site.asked)
                .extracting(Site.Asked::target)
                .containsExactly("/done", "/ok", "/moved", "/ok", "/moved", "/ok");
    }

    @Test
    void aFinalStatusForbidsTheRetryOfAnyRun() {
        site.redirect("/moved", 302, "/ok");

        assertThat(task("/broken", "finalCode", "404, 5xx").details().forbidsRetry())
                .isTrue();
        assertThat(task("/moved", "finalCode", "3xx").details().forbidsRetry()).isTrue();
        assertThat(node.run(order("/broken", "method", "GET", "expectCode", "200", "finalCode", "500"))
                        .details()
                        .forbidsRetry())
                .isTrue();
        assertThat(Stream.of(task("/broken"), task("/broken", "finalCode", "4xx"), task("/ok", "finalCode", "200")))
                .extracting(RunReport::details)
                .containsOnly(RunDetails.NONE);
        assertThat(task("/ok", "finalCode", "gone").error()).startsWith("finalCode must be codes");
    }

    @Test
    void bothKeysSignDuringARotation() {
        node.run(TestNode.task(order("/ok", "signingSecret", "whsec_AAAA"), "{}"));
        String current = site.last().headers().get("webhook-signature").get(0);

        node.run(TestNode.task(
                order("/ok", "signingSecret", "whsec_AAAA", "previousSigningSecret", "${secret:x}"), "{}"));

        assertThat(site.last().headers().get("webhook-signature"))
                .containsExactly(current + " v1,FqmBSjHXTv86nA0ly0EAlc3HoBIkeH2OoFoQQ0EJKs0=");
        assertThat(task("/ok", "previousSigningSecret", "no key!").error()).startsWith("previousSigningSecret must be");
    }

    @Test
    void only2xxSucceedsUnlessTheJobSaysOtherwise() {
        assertThat(task("/broken").error()).endsWith("500, expected 2xx");
        assertThat(task("/broken", "expectCode", "500").state()).isEqualTo(ExecutionState.SUCCESS);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "429 | 120 | 120",
                "503 | Thu, 25 Feb 2021 15:03:40 GMT | 90",
                "503 | Thursday, 25-Feb-21 15:03:40 GMT | 90",
                "503 | Sunday, 06-Nov-94 08:49:37 GMT |",
                "503 | Thu Feb 25 15:03:40 2021 | 90",
                "503 | Mon Mar  1 15:03:40 2021 | 86400",
                "503 | Thu Feb 99 15:03:40 2021 |",
                "503 | 99999999999999999999999 | 86400",
                "503 | Thu, 25 Feb 2021 15:00:00 GMT |",
                "503 | -5 |",
                "503 | soon |",
                "202 | 120 |"
            })
    void retryAfterOfAFailedResponseIsReportedForTasks(int status, String header, String seconds) {
        site.page("/busy", exchange -> {
            exchange.getResponseHeaders().add("Retry-After", header);
            Site.send(exchange, status, "");
        });

        assertThat(task("/busy").details().values().get(RunDetails.RETRY_AFTER)).isEqualTo(seconds);
        assertThat(node.run(order("/busy", "method", "POST", "expectCode", "2xx"))
                        .details())
                .isEqualTo(RunDetails.NONE);
    }

    @Test
    void theSignatureIsThatOfTheReferenceLibraries() throws BadConfigException {
        Map<String, String> run =
                Map.of(RunVariables.TASK_KEY, "k", RunVariables.TASK_ID, "msg_p5jXN8AQM9LWM0D4loKWxJek");
        RunOrder order = order("/ok", "signingSecret", "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw\n")
                .with(new RunVariables(new TreeMap<>(run), new TreeMap<>(), new TreeMap<>(), "{\"test\": 2432232314}"));

        assertThat(TaskRequests.of(order, NOW).headers())
                .contains(new Header("webhook-signature", "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE="));
    }

    @Test
    void aTaskIsSignedWithAStoredSecretAndOtherRunsAreNot() {
        node.run(TestNode.task(order("/ok", "signingSecret", "${secret:x}", "headers", "[\"Webhook-Id: own\"]"), "{}"));
        assertThat(site.last().headers().get("webhook-id")).containsExactly("0a1b");
        assertThat(site.last().headers().get("webhook-timestamp")).containsExactly("1614265330");
        assertThat(site.last().headers().get("webhook-signature"))
                .containsExactly("v1,FqmBSjHXTv86nA0ly0EAlc3HoBIkeH2OoFoQQ0EJKs0=");

        node.run(order("/ok", "method", "POST", "signingSecret", "whsec_AAAA"));
        assertThat(site.last().headers().get("webhook-signature")).isNull();
    }

    @Test
    void neitherSecretNorPayloadIsShown() {
        assertThat(text(task(
                        "/ok", "signingSecret", "whsec_AAAA", "previousSigningSecret", "whsec_BBBB", "debug", "true")))
                .contains("signingSecret")
                .doesNotContain("AAAA", "BBBB", "echo");
        assertThat(task("/ok", "signingSecret", "whsec_no key!").error())
                .isEqualTo("signingSecret must be whsec_ followed by a key in base64");
        assertThat(site.asked).hasSize(1);
    }
}
