package io.dkron.tests.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpServer;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.Command;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.Node;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Calendars and expectations on three servers, whose leader is killed, and an agent, which is stopped. The usual run has
 * the change of leader in {@code AlertsTest} and {@code CalendarsTest}, and a real server in {@code WorkDaysPagesIT}.
 */
@WholeRun
@ResourceLock(Cluster.ONE_AT_A_TIME)
class WorkDaysIT {
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private record Told(String key, String text, Instant at) {}

    private final List<Told> told = new CopyOnWriteArrayList<>();
    private final AtomicInteger beats = new AtomicInteger();
    private HttpServer webhook;
    private Node follower;
    private Api api;

    @AutoClose
    private Cluster cluster;

    @BeforeEach
    void start(@TempDir Path base) throws IOException {
        webhook = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        webhook.createContext("/", exchange -> {
            try (exchange) {
                if (exchange.getRequestMethod().equals("GET")) {
                    beats.incrementAndGet();
                } else {
                    told.add(new Told(
                            exchange.getRequestHeaders().getFirst("Idempotency-Key"),
                            new String(exchange.getRequestBody().readAllBytes(), UTF_8),
                            Instant.now()));
                }
                exchange.sendResponseHeaders(204, -1);
            }
        });
        webhook.start();
        String url = "http://127.0.0.1:" + webhook.getAddress().getPort();
        cluster = Cluster.of(
                        base,
                        3,
                        1,
                        Optional.empty(),
                        "--notify-routes=status=alert -> " + url,
                        "--webhook-payload={{.Headline}}",
                        "--heartbeat-url=" + url)
                .start();
        follower = cluster.followers().get(0);
        api = follower.api();
    }

    @AfterEach
    void stop() {
        webhook.stop(0);
    }

    /** As a receiver should, it takes a message that comes again for the same. */
    private List<String> messages() {
        Set<String> keys = new HashSet<>();
        return told.stream()
                .filter(each -> keys.add(each.key()))
                .map(each -> each.text().replaceFirst("(: \\w+).*", "$1"))
                .map(text -> text.replace("Started: stuck", "Resolved: stuck")) // if its first run takes over 5 s
                .toList();
    }

    private void awaitMessages(String... all) {
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(messages()).containsExactly(all));
    }

    private static ObjectNode onAgent(String name, String schedule, String command) {
        ObjectNode job =
                Api.shell(name, schedule, command).put("misfire", "all").put("misfire_grace", "10m");
        job.putObject("tags").put("role", "web");
        return job;
    }

    private Command.Outcome dkron(String... words) {
        return Command.attempt(Stream.of(
                        List.of(Distribution.home() + "/bin/dkron"),
                        List.of(words),
                        List.of("--server", follower.url()))
                .flatMap(List::stream)
                .toArray(String[]::new));
    }

    @Test
    void nothingRunsInARangeAndEachBrokenExpectationIsToldOnce() throws IOException {
        ObjectNode off = onAgent("off", "@every 1s", "true").put("disabled", true);
        off.putObject("expect").put("start_within", "1s");
        api.save(off);
        theLeaderDiesInTheRangeJustBeforeALimit();
        theAgentIsStopped();
        await().atMost(PATIENCE).until(() -> beats.get() > 0);
        assertThat(dkron("report", "--search", "sleeper").output())
                .containsPattern("sleeper +0 +1 +0 +0 +0 +100% .* 0%");
        System.out.println("messages: " + told);
    }

    private void theLeaderDiesInTheRangeJustBeforeALimit() throws IOException {
        Path wake = cluster.base().resolve("wake");
        ObjectNode sleeper = onAgent(
                "sleeper",
                "@manually",
                "sh -c 'until [ -e " + wake + " ] || [ ! -d " + cluster.base() + " ]; do sleep 0.2; done'");
        sleeper.putObject("expect").put("longest", "10s");
        assertThat(api.post("/v1/jobs?runoncreate", sleeper.toString()).status())
                .isEqualTo(201);
        Instant limit = Instant.parse(
                        api.executions("sleeper").at("/0/started_at").asText())
                .plusSeconds(10);
        Instant from = limit.truncatedTo(ChronoUnit.SECONDS).minusSeconds(2);
        Instant to = from.plusSeconds(5);
        assertThat(api.send(
                                "PUT",
                                "/v1/calendars/pause",
                                "{\"ranges\":[{\"from\":\"%s\",\"to\":\"%s\"}]}"
                                        .formatted(from, to)
                                        .getBytes(UTF_8))
                        .status())
                .isEqualTo(201);
        Instant first =
                Instant.parse(api.save(onAgent("tick", "@every 1s", "date +%T").put("exclude", "pause"))
                        .path("next")
                        .asText());
        assertThat(api.delete("/v1/calendars/pause").text()).contains("in-use", "tick");
        api.save(Api.shell("strict", "@every 1s", "true").put("misfire", "skip").put("misfire_grace", "1ms"));
        Node leader = cluster.leader();
        follower = cluster.serversBut(leader).get(0);
        api = follower.api();
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> Instant.now().isAfter(limit.minusSeconds(1)));
        leader.kill();

        List<String> due = Stream.iterate(first, at -> at.plusSeconds(1))
                .filter(at -> at.isBefore(from) || !at.isBefore(to))
                .limit(12)
                .map(Instant::toString)
                .toList();
        String firstRuns = "/v1/jobs/tick/executions?_sort=scheduled_at&_order=ASC&_start=0&_end=12";
        await().atMost(PATIENCE).untilAsserted(() -> {
            JsonNode runs = api.get(firstRuns).json();
            assertThat(runs.findValuesAsText("scheduled_at")).isEqualTo(due);
            assertThat(runs.findValuesAsText("state")).containsOnly("success");
        });
        System.out.println("range from " + from + ", processes at "
                + api.get(firstRuns).json().findValuesAsText("started_at") + ", limit " + limit);
        api.delete("/v1/jobs/tick");
        assertThat(api.get("/v1/jobs/strict/missed").json().findValuesAsText("reason"))
                .as("the new leader ran all the time")
                .doesNotContain("down");

        api.delete("/v1/jobs/strict");
        awaitMessages("Alert: sleeper");
        assertThat(told.get(0).at()).isAfter(limit.minusSeconds(1));
        assertThat(api.post("/v1/alerts/sleeper/longest/acknowledge").status()).isEqualTo(204);
        Command.Outcome alerts = dkron("alerts");
        assertThat(alerts.exit()).isOne();
        assertThat(alerts.output()).contains("sleeper", "acknowledged by");
        Files.createFile(wake);
        awaitMessages("Alert: sleeper", "Resolved: sleeper");
    }

    private void theAgentIsStopped() {
        Node agent = cluster.agents().get(0);
        agent.terminate();
        ObjectNode job = onAgent("stuck", "@every 2s", "true").put("misfire", "once");
        job.putObject("expect").put("start_within", "10s");
        System.out.println("stuck is due at " + api.save(job).path("next"));
        awaitMessages("Alert: sleeper", "Resolved: sleeper", "Alert: stuck");
        agent.start();
        awaitMessages("Alert: sleeper", "Resolved: sleeper", "Alert: stuck", "Resolved: stuck");
    }
}
