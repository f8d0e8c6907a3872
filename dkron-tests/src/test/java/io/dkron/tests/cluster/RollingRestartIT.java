package io.dkron.tests.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dkron.core.store.StoreServer;
import io.dkron.core.store.StoreServerSource;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.Node;
import io.dkron.tests.support.PythonWorker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * A scheduled pipeline, its backfills and a webhook go through a restart of every node, and no run fails, is missing or
 * happens twice. No job has retries. Each run appends a line to the file that is named like its job.
 *
 * <pre>
 *                    ┌ left (s1, pool) ──┐
 * root (any server) ─┼ right (s2, pool) ─┼─ join (s3)        hooked (the last node, pool)
 *                    └ app-step (worker) ┘
 * </pre>
 *
 * A second round has {@code stop-jobs=wait}. The shared cluster does not fit: it gives a node up sooner than a server restarts.
 */
@WholeRun
@ResourceLock(Cluster.ONE_AT_A_TIME)
class RollingRestartIT {
    private static final List<String> PIPELINE = List.of("root", "left", "right", "app-step", "join");
    private static final String TOKEN = "the token of the webhook";
    private static final int PERIOD_SECONDS = 3;
    private static final int BACKFILL_INSTANTS = 4;

    private final List<String> backfilled = new ArrayList<>();
    private Cluster cluster;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    @Test
    void onTheEmbeddedStore() throws Exception {
        run();
    }

    @Test
    void onEtcd() throws Exception {
        StoreServerSource etcd = ServiceLoader.load(StoreServerSource.class).stream()
                .map(ServiceLoader.Provider::get)
                .filter(source -> source.backend().equals("etcd"))
                .findFirst()
                .orElseThrow();
        try (StoreServer store = etcd.create()) {
            store.start();
            run("--backend=etcd", "--backend-machine=" + store.machine());
        }
    }

    private void run(String... storeFlags) throws Exception {
        // On a busy machine a restart can take longer than the default minute.
        String[] flags = Stream.concat(
                        Stream.of(
                                "--encrypt=" + SharedCluster.KEY,
                                "--misfire-grace=5m",
                                "--agent-lost-after=5m",
                                "--executions-kept=100000"),
                        Stream.of(storeFlags))
                .toArray(String[]::new);
        try (Cluster own = Cluster.of(folder.resolve("cluster"), 3, 1, Optional.empty(), flags);
                WebhookSender sender = new WebhookSender(own.servers(), "hooked", TOKEN)) {
            cluster = own.withDefaultJvmFlags();
            cluster.start();
            Process worker = startWorker();
            try {
                restartAllUnderLoad(sender);
            } finally {
                worker.destroyForcibly();
            }
        }
    }

    private void restartAllUnderLoad(WebhookSender sender) throws Exception {
        saveJobs();
        JsonNode scheduled = api().save(root("*/" + PERIOD_SECONDS + " * * * * *"));
        sender.start();
        eventually("the first chain run").until(() -> !lines("join").isEmpty());

        for (Node node : cluster.nodes()) {
            // The backfill's first runs end while the node is down, so their followers find it absent.
            Files.createFile(hold());
            startBackfill();
            restart(node, sender);
        }
        for (Node node : cluster.nodes()) {
            startBackfill();
            restart(node, sender);
        }

        awaitNewRuns(sender);
        sender.finish();
        api().save(root("@manually"));
        awaitIdle();
        List<String> instants = new ArrayList<>(backfilled);
        instants.addAll(instants(Instant.parse(scheduled.path("next").asText()), newestInstant()));
        for (String job : PIPELINE) {
            assertRanOnceForEach(job, instants);
        }
        assertRanOnceForEach("hooked", sender.accepted());
        assertThat(states("/v1/chain-runs?limit=100")).containsOnly("success");
        assertThat(get("/v1/backfills"))
                .hasSize(backfilled.size() / BACKFILL_INSTANTS)
                .allMatch(backfill -> backfill.path("succeeded").asInt() == BACKFILL_INSTANTS);
        assertThat(get("/v1/pools/db").path("free").asInt()).isEqualTo(2);
        assertThat(sender.unexpected()).isEmpty();
    }

    private void restart(Node node, WebhookSender sender) throws IOException {
        assertThat(node.terminate()).as("exit code of " + node).isZero();
        Files.deleteIfExists(hold());
        awaitNewRuns(sender);
        node.launch("--stop-jobs=wait"); // for the second round
        cluster.awaitWhole();
    }

    private void awaitNewRuns(WebhookSender sender) {
        Instant now = Instant.now();
        int accepted = sender.accepted().size();
        eventually("a scheduled run").until(this::newestInstant, now::isBefore);
        eventually("an accepted delivery").until(() -> sender.accepted().size() > accepted);
    }

    private void startBackfill() {
        Instant from = Instant.parse("2020-01-01T00:00:00Z").plus(Duration.ofDays(backfilled.size()));
        Instant to = from.plusSeconds((BACKFILL_INSTANTS - 1L) * PERIOD_SECONDS);
        Api.Answer answer = api().change(
                        "/v1/jobs/root/backfills",
                        "{\"from\":\"%s\",\"to\":\"%s\",\"chain\":true,\"parallel\":2}".formatted(from, to));
        assertThat(answer.status()).as(answer.text()).isEqualTo(201);
        backfilled.addAll(instants(from, to));
    }

    private void awaitIdle() {
        eventually("all runs to end").untilAsserted(() -> {
            assertThat(states("/v1/backfills")).containsOnly("finished");
            assertThat(states("/v1/chain-runs?limit=100")).doesNotContain("running");
            assertThat(get("/v1/queue")).isEmpty();
            assertThat(get("/v1/busy")).isEmpty();
        });
    }

    private void assertRanOnceForEach(String job, List<String> expected) throws IOException {
        // An order that meets a stopping node goes to another one, and the first choice stays recorded (P11).
        List<JsonNode> executions = get("/v1/jobs/" + job + "/executions")
                .valueStream()
                .filter(execution -> !execution.has("replacement")
                        || !execution.path("reason").asText().equals("not-started"))
                .toList();
        assertThat(executions)
                .filteredOn(execution -> !execution.path("state").asText().equals("success"))
                .as("unsuccessful executions of " + job)
                .isEmpty();
        assertThat(get("/v1/jobs/" + job + "/missed"))
                .as("missed runs of " + job)
                .isEmpty();
        assertThat(lines(job)).as("what %s wrote", job).containsExactlyInAnyOrderElementsOf(expected);
        assertThat(executions).as("executions of " + job).hasSameSizeAs(expected);
    }

    private Process startWorker() {
        String servers = cluster.servers().stream().map(Node::url).collect(Collectors.joining(","));
        Map<String, String> settings = Map.of("DKRON_SERVERS", servers, "DKRON_APP", "app");
        return PythonWorker.start("recording.py", folder.resolve("app-step"), settings, folder.resolve("worker.log"));
    }

    private void saveJobs() {
        send("PUT", "/v1/pools/db", "{\"slots\":2}");
        send("PUT", "/v1/secrets/hook", "{\"value\":\"" + TOKEN + "\"}");
        api().save(root("@manually"));
        api().save(step("left", "sleep 0.3", """
                {"parent_job": "root", "tags": {"host": "s1"}, "pools": {"db": 1}}"""));
        api().save(step("right", "sleep 0.3", """
                {"parent_job": "root", "tags": {"host": "s2"}, "pools": {"db": 1}}"""));
        eventually("the worker's job")
                .until(() -> api().get("/v1/jobs/app-step").status() == 200);
        api().save(((ObjectNode) api().job("app-step")).put("parent_job", "root"));
        String parentsRan = "for job in left right app-step; do grep -q $DKRON_SCHEDULED_AT $job || exit 1; done";
        api().save(step("join", parentsRan, """
                {"needs": [{"job": "left"}, {"job": "right"}, {"job": "app-step"}], "tags": {"host": "s3"}}"""));
        String lastNode = "{\"role\": \"web\"}";
        api().save(job("hooked", "echo $DKRON_PARAM_N >> hooked", """
                {"tags": %s, "pools": {"db": 1}, "queue_limit": 1000, "params": {"n": {"type": "string"}},
                 "hook": {"secret": "hook", "verify": "token", "params": {"n": "/n"}}}""".formatted(lastNode)));
        eventually("all servers to have the webhook")
                .until(() -> cluster.servers().stream().allMatch(server -> server.status("/v1/jobs/hooked") == 200));
    }

    /** The default misfire policy would run only the newest of the instants that fall into an election. */
    private ObjectNode root(String schedule) {
        return step("root", "while [ $DKRON_TRIGGER = backfill ] && [ -e hold ]; do sleep 0.2; done", """
                {"timezone": "UTC", "misfire": "all", "tags": {"server": "true:1"}}""")
                .put("schedule", schedule);
    }

    private ObjectNode step(String name, String work, String fields) {
        return job(name, work + "; echo $DKRON_SCHEDULED_AT >> " + name, fields);
    }

    private ObjectNode job(String name, String script, String fields) {
        return Api.shell(name, "@manually", "cd '" + folder + "'; " + script).setAll(Api.parse(fields));
    }

    private Path hold() {
        return folder.resolve("hold");
    }

    private static List<String> instants(Instant first, Instant last) {
        return Stream.iterate(first, at -> !at.isAfter(last), at -> at.plusSeconds(PERIOD_SECONDS))
                .map(Instant::toString)
                .toList();
    }

    private Instant newestInstant() throws IOException {
        return Instant.parse(Collections.max(lines("root")));
    }

    private List<String> lines(String job) throws IOException {
        Path file = folder.resolve(job);
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }

    private List<String> states(String path) {
        return get(path).valueStream().map(each -> each.path("state").asText()).toList();
    }

    private JsonNode get(String path) {
        return send("GET", path, "").json();
    }

    private Api.Answer send(String method, String path, String body) {
        Api.Answer answer = api().send(method, path, body.getBytes(UTF_8));
        assertThat(answer.status()).as("%s %s: %s", method, path, answer).isBetween(200, 299);
        return answer;
    }

    private Api api() {
        return cluster.leader().api();
    }

    private ConditionFactory eventually(String what) {
        return await(what + "; files in " + folder)
                .atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofMillis(250));
    }
}
