package io.dkron.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.DkronProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** A server on a machine that does not cooperate. It logs to a pipe that nobody reads. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class HostFaultsIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    static Path folder;

    private static DkronProcess server;

    private final Api api = server.api();

    @BeforeAll
    static void start() throws IOException {
        server = DkronProcess.in(folder)
                .through("sh", "-c", "mkfifo pipe && exec \"$@\" 1<>pipe 2>&1", "sh")
                .env("DKRON_JAVA_OPTS", "-Djava.io.tmpdir=" + Files.createDirectory(folder.resolve("tmp")))
                .with("--audit-file=" + folder.resolve("audit"))
                .build();
        server.start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    @Order(1)
    void aFormIsRestoredAfterTheTemporaryFolderWasRemoved() throws IOException {
        Path temporary = folder.resolve("tmp");
        Files.move(temporary, folder.resolve("removed"));
        Files.createFile(temporary);
        Api.Answer refused = restoreFromForm();
        Files.delete(temporary);

        assertThat(restoreFromForm().text()).contains("success create restored");
        assertThat(refused.status()).isEqualTo(503);
        assertThat(refused.text()).contains(temporary + " is missing and cannot be created");
    }

    private Api.Answer restoreFromForm() {
        String file = "[" + Api.base("restored") + " ".repeat(10_000) + "]"; // small parts stay in memory
        String body = "--B\r\nContent-Disposition: form-data; name=\"file\"\r\n\r\n" + file + "\r\n--B--\r\n";
        return api.post("/v1/restore", body, "Content-Type", "multipart/form-data; boundary=B");
    }

    @Test
    @Order(2)
    void aStalledLogReaderStopsNoWorkAndNoShutdown() {
        for (int status : new int[] {0, 1}) { // standard output, then standard error
            String name = "loud" + status;
            ObjectNode job = Api.shell(name, "@manually", "seq 200000; exit " + status);
            job.putObject("processors").putObject("log");
            api.save(job);
            api.post("/v1/jobs/" + name + "/run");

            JsonNode run = await().atMost(TIMEOUT)
                    .until(() -> api.executions(name).path(0), found -> found.has("processor_errors"));
            assertThat(run.path("processor_errors").toString()).contains("has stalled");
            assertThat(run.path("output").asText()).endsWith("200000\n");
        }

        api.save(Api.shell("failing", "@every 1s", "exit 1")); // each failure is logged
        await().atMost(TIMEOUT)
                .until(() -> api.job("failing").path("error_count").asInt() >= 2);
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(folder.resolve("audit")).content().contains("loud1", "failing"));
        assertThat(api.get("/metrics").text()).contains("dkron_log_lines_dropped_total 0");
        assertThat(server.terminate()).isZero();
    }
}
