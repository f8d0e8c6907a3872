package io.dkron.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dkron.core.store.StoreServer;
import io.dkron.core.store.StoreServerSource;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.Command;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.DkronProcess;
import io.dkron.tests.support.Node;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * A backup of the embedded store, taken under load, is restored through a follower into two servers on etcd with
 * another keyspace and cluster key. {@code -Ddkron.tests.stores=redis} chooses another store.
 */
@ResourceLock(Cluster.ONE_AT_A_TIME)
class BackupIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final int BUSY_JOBS = 5;
    private static final int SERVERS = 2; // a job without tags runs on each

    /** What the load does not change. */
    private static final List<String> STABLE = List.of(
            "/v1/jobs/report",
            "/v1/jobs/report/executions",
            "/v1/jobs/report/revisions",
            "/v1/jobs/report/report",
            "/v1/calendars/holidays",
            "/v1/secrets",
            "/v1/users");

    @TempDir
    Path base;

    private String token = "";

    @Test
    void aBackupUnderLoadGivesTheSameDataOnAnotherBackend() throws Exception {
        Path file = base.resolve("dkron.backup");
        List<JsonNode> expected;
        int acknowledged;
        Path oldKey = base.resolve("old.key");
        try (DkronProcess source =
                DkronProcess.in(Files.createDirectory(base.resolve("old"))).start()) {
            fill(source);
            expected = read(source.api());
            acknowledged = backUpUnderLoad(source, file);
            Files.copy(source.data().resolve("secrets.key"), oldKey);
        }
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");

        StoreServerSource backend = backend();
        try (StoreServer store = backend.create()) {
            store.start();
            try (Cluster target = cluster(backend, store).start()) {
                Node follower = target.followers().get(0);
                Files.copy(oldKey, target.leader().data().resolve("secrets.key"));
                Command.Outcome refused = dkron(follower.url(), "restore", file.toString());
                assertThat(refused.exit()).isEqualTo(1);
                assertThat(refused.output()).contains("(db)", "these servers lack: " + follower.name() + ".");
                Files.copy(oldKey, follower.data().resolve("secrets.key"));

                Command.Outcome restored = dkron(follower.url(), "restore", file.toString());

                assertThat(restored.ok()).as(restored.output()).isTrue();
                for (Node server : target.servers()) {
                    assertThat(server.api().get("/v1/jobs").status()).isEqualTo(401);
                    assertThat(read(server.api())).isEqualTo(expected);
                    assertConsistent(server.api(), acknowledged);
                }
                assertThatJobsRunWithTheirSecrets(follower.api());
                assertThat(get(follower.api(), "/v1/audit?kind=cluster").findValuesAsText("action"))
                        .contains("backup restored");
                Command.Outcome again = dkron(follower.url(), "backup", file.toString());
                assertThat(again.ok()).as(again.output()).isTrue();
                assertThat(dkron(follower.url(), "restore", file.toString()).output())
                        .contains("--replace");
            }
        }
    }

    private void fill(DkronProcess source) throws IOException {
        Api api = source.api();
        send(api, "PUT", "/v1/secrets/db", "{\"value\":\"open sesame\"}");
        send(api, "PUT", "/v1/calendars/holidays", "{\"days\":[\"2031-01-01\"]}");
        ObjectNode report = Api.shell("report", "@manually", "test \"$PASSWORD\" = 'open sesame' && echo right");
        report.withObject("executor_config").put("env_secrets", "PASSWORD=db");
        api.save(report);
        api.save(report.put("owner", "finance"));
        send(api, "POST", "/v1/jobs/report/run", "");
        await().atMost(TIMEOUT)
                .until(() -> api.job("report").path("success_count").asInt() == 1);
        for (int i = 0; i < BUSY_JOBS; i++) {
            api.save(Api.shell("busy" + i, "@every 1s", "sleep 1"));
        }
        token = Files.readString(source.data().resolve("access.key")).strip();
        token = send(api, "POST", "/v1/access/init", "").json().path("token").asText();
        send(api, "PUT", "/v1/users/anna", "{\"password\":\"a long password of anna\",\"grants\":[\"read\"]}");
    }

    /** Creates jobs one after the other meanwhile. @return how many were acknowledged before the backup began */
    private int backUpUnderLoad(DkronProcess source, Path file) {
        AtomicBoolean loading = new AtomicBoolean(true);
        AtomicInteger created = new AtomicInteger();
        CompletableFuture<Void> load = CompletableFuture.runAsync(
                () -> {
                    while (loading.get()) {
                        send(
                                source.api(),
                                "POST",
                                "/v1/jobs",
                                Api.base("load" + created.get()).toString());
                        created.incrementAndGet();
                    }
                },
                task -> new Thread(task).start());
        try {
            await().atMost(TIMEOUT).until(() -> created.get() > 200 || load.isDone());
            await().atMost(TIMEOUT)
                    .until(() -> get(source.api(), "/v1/jobs/busy0")
                                    .path("success_count")
                                    .asInt()
                            > 0);
            int before = created.get();
            Command.Outcome outcome = dkron(source.url(), "backup", file.toString());
            assertThat(outcome.ok()).as(outcome.output()).isTrue();
            assertThat(created.get()).as("jobs after the backup").isGreaterThan(before);
            return before;
        } finally {
            loading.set(false);
            load.join();
        }
    }

    /** Each of these pairs is written in one commit, under keys that a scan reaches at different times. */
    private void assertConsistent(Api api, int acknowledged) {
        List<String> created = get(api, "/v1/jobs?q=load&_end=100000").findValuesAsText("name");
        assertThat(created)
                .hasSizeGreaterThanOrEqualTo(acknowledged)
                .containsExactlyInAnyOrderElementsOf(IntStream.range(0, created.size())
                        .mapToObj(i -> "load" + i)
                        .toList());
        assertThat(get(api, "/v1/jobs/load" + (created.size() - 1) + "/revisions")
                        .findValuesAsText("action"))
                .containsExactly("created");
        assertThat(send(api, "GET", "/v1/audit?job=load" + created.size(), "").json())
                .isEmpty();
    }

    private void assertThatJobsRunWithTheirSecrets(Api api) {
        int before = get(api, "/v1/jobs/busy0").path("success_count").asInt();
        send(api, "POST", "/v1/jobs/report/run", "");
        await().atMost(TIMEOUT).untilAsserted(() -> {
            assertThat(get(api, "/v1/jobs/report").path("success_count").asInt())
                    .isEqualTo(1 + SERVERS);
            assertThat(get(api, "/v1/jobs/busy0").path("success_count").asInt()).isGreaterThan(before);
        });
        assertThat(get(api, "/v1/jobs/busy0/missed").findValuesAsText("reason")).contains("rollback");
    }

    private List<JsonNode> read(Api api) {
        return STABLE.stream().map(path -> get(api, path + "?consistent")).toList();
    }

    private JsonNode get(Api api, String path) {
        return send(api, "GET", path, "").json();
    }

    private Api.Answer send(Api api, String method, String path, String body) {
        String[] headers = token.isEmpty() ? new String[0] : new String[] {"Authorization", "Bearer " + token};
        Api.Answer response = api.send(method, path, body.getBytes(StandardCharsets.UTF_8), headers);
        assertThat(response.status()).as("%s %s: %s", method, path, response).isBetween(200, 299);
        return response;
    }

    private Command.Outcome dkron(String url, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                "env",
                "DKRON_TOKEN=" + token,
                Distribution.home().resolve("bin/dkron").toString()));
        command.addAll(List.of(arguments));
        command.add("--server=" + url);
        return Command.attempt(command.toArray(String[]::new));
    }

    private static StoreServerSource backend() {
        String wanted = System.getProperty("dkron.tests.stores", "etcd").split(",")[0];
        return ServiceLoader.load(StoreServerSource.class).stream()
                .map(ServiceLoader.Provider::get)
                .filter(source -> source.backend().equals(wanted))
                .findFirst()
                .orElseThrow();
    }

    private Cluster cluster(StoreServerSource backend, StoreServer store) {
        List<String> flags = new ArrayList<>(backend.flags());
        flags.addAll(List.of(
                "--backend=" + backend.backend(),
                "--backend-machine=" + store.machine(),
                "--keyspace=restored",
                "--encrypt=" + SharedCluster.KEY));
        return Cluster.of(base, SERVERS, 0, Optional.empty(), flags.toArray(String[]::new));
    }
}
