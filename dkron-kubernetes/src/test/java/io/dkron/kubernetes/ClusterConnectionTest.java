package io.dkron.kubernetes;

import static io.dkron.kubernetes.FakeApiServer.EMPTY_LIST;
import static io.dkron.kubernetes.FakeApiServer.respond;
import static io.dkron.kubernetes.FakeApiServer.respondAndFallSilent;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterConnectionTest extends ConnectionFixture {
    private static final Duration SHORT = Duration.ofSeconds(1);
    private static final RunJob JOB = new RunJob(
            new JobBuilder().withNewMetadata().withUid("job").endMetadata().build());

    @BeforeEach
    void logIn() throws IOException {
        configure("token: old");
    }

    private void throttleOnce(String header, String body) {
        server.handler = exchange -> {
            server.handler = next -> respond(next, 200, EMPTY_LIST);
            exchange.getResponseHeaders().add("Retry-After", header);
            respond(exchange, 429, body);
        };
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2 | Too many requests
            0 | {"kind": "Status", "apiVersion": "v1", "code": 429, "details": {"retryAfterSeconds": 2}}
            """)
    void noCallIsSentBeforeTheDelayOfA429HasPassed(String header, String body) throws Exception {
        throttleOnce(header, body);

        assertThat(failure()).matches(ApiException::isTemporary);

        assertThat(Duration.ofNanos(call().nanos() - server.requests.get(0).nanos()))
                .isGreaterThanOrEqualTo(Duration.ofSeconds(2));
    }

    @Test
    void theDelayHasALimit() throws Exception {
        cluster = connect(new ConnectionTimeouts(NEVER, NEVER, NEVER, Duration.ofMillis(100)));
        throttleOnce("999999999999999999", "");
        failure();

        await().until(() -> call().authorization().equals("Bearer old"));
    }

    @Test
    void aStoppedRunDoesNotWaitForTheDelay() throws Exception {
        throttleOnce("Fri, 01 Jan 2100 00:00:00 GMT", "");
        failure();

        assertThatThrownBy(() -> cluster.until(() -> true).in("batch").job("report"))
                .hasMessageContaining("too many requests");
        assertThat(server.requests).hasSize(1);
    }

    @Test
    void aCallWithoutAResponseFails() throws Exception {
        cluster = connect(new ConnectionTimeouts(SHORT, NEVER, NEVER, NEVER));
        server.handler = exchange -> {};

        await().until(() -> failure().isUnanswered());
    }

    @Test
    void aCallWhoseResponseBreaksOffSilentlyFails() throws Exception {
        cluster = connect(new ConnectionTimeouts(SHORT, NEVER, NEVER, NEVER));
        server.handler = exchange -> respondAndFallSilent(exchange, "{\"items\": [");

        await().untilAsserted(() -> assertThat(failure())
                .hasMessageContaining("not completed in time")
                .matches(ApiException::isUnanswered));
    }

    private static String pod(String name, int version) {
        return """
                {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "%s", "uid": "%s", "resourceVersion": "%d", \
                "creationTimestamp": "2026-01-01T00:00:0%dZ", "labels": {"%s": "job"}}}""".formatted(name, name, version, version, PodWatcher.JOB_UID);
    }

    private static String event(String type, String object) {
        return "{\"type\": \"" + type + "\", \"object\": " + object + "}\n";
    }

    /**
     * The server has no WebSockets, so the client falls back to plain HTTP. Each watch falls silent after its events.
     *
     * @param events by the version that a watch starts at
     */
    private void serve(Supplier<String> list, Map<String, String> events) {
        server.handler = exchange -> {
            if (!query(exchange).contains("watch=true")) {
                respond(exchange, 200, list.get());
            } else if (exchange.getRequestHeaders().containsKey("Upgrade")) {
                respond(exchange, 200, "");
            } else {
                respondAndFallSilent(
                        exchange,
                        events.getOrDefault(query(exchange).replaceFirst(".*resourceVersion=(\\d+).*", "$1"), ""));
            }
        };
    }

    private static String query(HttpExchange exchange) {
        return exchange.getRequestURI().getQuery();
    }

    private List<String> knownPods() {
        return cluster.watcher("batch").known(JOB).stream()
                .map(pod -> pod.getMetadata().getName())
                .toList();
    }

    @Test
    void aSilentWatchIsResumedAtItsLastVersionWithTheCurrentLogin() throws Exception {
        cluster = connect(new ConnectionTimeouts(NEVER, NEVER, SHORT, NEVER));
        serve(
                () -> EMPTY_LIST,
                Map.of(
                        "1", event("ADDED", pod("first", 2)) + event("BOOKMARK", pod("", 3)),
                        "3", event("ADDED", pod("second", 4)) + event("DELETED", pod("first", 5))));

        cluster.watcher("batch").open();
        configure("token: new");

        await().until(() -> knownPods().equals(List.of("second")));
        await().until(() -> server.last().authorization().equals("Bearer new"));
        assertThat(server.requests)
                .filteredOn(request -> !request.uri().contains("watch=true"))
                .hasSize(1);
    }

    @Test
    void thePodsAreListedAgainWhenTheVersionHasExpired() throws Exception {
        AtomicReference<String> list = new AtomicReference<>(EMPTY_LIST.replace("[]", "[" + pod("first", 1) + "]"));
        serve(
                () -> list.getAndSet(EMPTY_LIST.replace("1", "7").replace("[]", "[" + pod("second", 7) + "]")),
                Map.of("1", event("ERROR", "{\"apiVersion\": \"v1\", \"kind\": \"Status\", \"code\": 410}")));

        cluster.watcher("batch").open();

        await().until(() -> knownPods().equals(List.of("second")));
    }

    @Test
    void aForbiddenWatchFailsAtOnceAndCanBeOpenedLater() throws Exception {
        server.handler = exchange -> respond(exchange, query(exchange).contains("watch=true") ? 403 : 200, EMPTY_LIST);
        assertThatThrownBy(cluster.watcher("batch")::open)
                .isInstanceOfSatisfying(
                        ApiException.class,
                        refusal -> assertThat(refusal.isTemporary()).isFalse());

        serve(() -> EMPTY_LIST, Map.of("1", event("ADDED", pod("first", 2))));
        cluster.watcher("batch").open();

        await().until(() -> knownPods().equals(List.of("first")));
    }
}
