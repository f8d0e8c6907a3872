package io.dkron.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.DkronProcess;
import io.dkron.tests.support.SharedServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Jobs that print without end. */
@ResourceLock(SharedServer.ONE_AT_A_TIME)
class OutputIT {
    private static final Duration LONG = Duration.ofSeconds(60);

    @TempDir
    private static Path base;

    private static DkronProcess server;

    @BeforeAll
    static void start() {
        server = SharedServer.get();
    }

    @AfterAll
    static void deleteJobs() {
        for (String job : List.of("flood", "other", "service", "service-kept")) {
            server.api().post("/v1/jobs/" + job + "/cancel");
            server.api().delete("/v1/jobs/" + job);
        }
    }

    private static String begin(Api api, ObjectNode job) {
        api.save(job);
        String name = job.path("name").asText();
        assertThat(api.post("/v1/jobs/" + name, "", "Prefer", "respond-async").status())
                .isEqualTo(202);
        await().atMost(LONG).until(() -> api.executions(name).size() == 1);
        return "/v1/jobs/" + name + "/executions/"
                + api.executions(name).get(0).path("id").asText();
    }

    private static long bytes(Path directory) throws IOException {
        Process du = new ProcessBuilder("du", "-sk", directory.toString()).start();
        return Long.parseLong(new String(du.getInputStream().readAllBytes()).split("\\s")[0]) << 10;
    }

    private static long printed(Path runs) {
        try (Stream<Path> files = Files.walk(runs)) {
            return files.filter(file -> file.endsWith("output"))
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Tag("F27")
    @Test
    void aJobThatPrintsWithoutEndTakesBoundedSpaceAndOthersRun() throws IOException {
        Api api = server.api();
        Path runs = server.data().resolve("runs");
        String flood = begin(api, Api.shell("flood", "@manually", "yes"));
        await("1 GB").atMost(LONG).until(() -> printed(runs) > 1L << 30);
        begin(api, Api.base("other"));
        await().atMost(LONG)
                .until(() -> api.executions("other").get(0).path("success").asBoolean());
        assertThat(api.post(flood + "/cancel").status()).isEqualTo(202);
        await().atMost(LONG)
                .until(() ->
                        api.executions("flood").get(0).path("state").asText().equals("cancelled"));
        JsonNode execution = api.executions("flood").get(0);
        assertThat(execution.path("output").asText()).endsWith("y\ny\n");
        assertThat(execution.path("output_size").asLong()).isGreaterThan(1L << 30);
        assertThat(bytes(runs)).isLessThan(100L << 20);
    }

    @Test
    void whatAServicePrintsAfterTheEndOfItsJobIsInItsOutputWithAndWithoutKeepLogs() throws IOException {
        List<String> names = List.of("service", "service-kept");
        try {
            List<String> executions = new ArrayList<>();
            for (String name : names) {
                ObjectNode job = Api.shell(
                        name,
                        "@manually",
                        "echo begun; nohup setsid sh -c 'echo $$ >" + pid(name)
                                + "; while :; do echo tick; sleep 0.1; done' &");
                if (name.equals("service-kept")) {
                    job.putObject("keep_logs");
                }
                executions.add(begin(server.api(), job));
            }
            for (String name : names) {
                await().atMost(LONG)
                        .until(() -> server.api()
                                .executions(name)
                                .get(0)
                                .path("success")
                                .asBoolean());
            }
            executions.forEach(OutputIT::awaitMore);
            if (Distribution.longRuns()) { // LeftBehindTest restarts a node too
                server.kill();
                server.start();
                executions.forEach(OutputIT::awaitMore);
            }
        } finally {
            for (String name : names) {
                service(pid(name)).ifPresent(ProcessHandle::destroyForcibly);
            }
        }
    }

    private static Path pid(String name) {
        return base.resolve(name + ".pid");
    }

    private static void awaitMore(String execution) {
        int before = server.api().get(execution + "/output").bytes().length;
        await("more output").atMost(LONG).untilAsserted(() -> {
            String now = server.api().get(execution + "/output").text();
            assertThat(now).startsWith("begun\n").endsWith("tick\n");
            assertThat(now.length()).isGreaterThan(before + 10);
        });
    }

    private static Optional<ProcessHandle> service(Path pid) throws IOException {
        return Files.exists(pid)
                ? ProcessHandle.of(Long.parseLong(Files.readString(pid).strip()))
                : Optional.empty();
    }
}
