package io.dkron.tests.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Command;
import io.dkron.tests.support.Manual;
import io.dkron.tests.support.SharedServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands and programs of {@code docs/4-applications/clients.md}, as printed. They install the newest packages of PyPI and npm. */
@WholeRun
@ResourceLock(SharedServer.ONE_AT_A_TIME)
class GeneratedClientsIT {
    private static final String PAGE = "4-applications/clients.md";

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({"python, hello.py", "typescript, hello.ts"})
    void aGeneratedClientCreatesAJobRunsItAndSchedulesATask(String language, String file) throws IOException {
        Api api = SharedServer.get().api();
        String job = "hello-" + language;
        Files.writeString(
                folder.resolve(file), here(Manual.blocks(PAGE, language).get(0)));
        try {
            run(Manual.blockWith(PAGE, "sh", "openapi.json"));
            assertThat(run(Manual.blockWith(PAGE, "sh", file))).endsWith("hello\n\norder-17 scheduled\n");

            assertThat(api.executions(job).findValuesAsText("output")).containsExactly("hello\n");
            JsonNode task = api.get("/v1/jobs/" + job + "/tasks/order-17").json();
            assertThat(task.path("payload")).hasToString("{\"order\":17}");
            assertThat(Instant.parse(task.path("at").asText()))
                    .isAfter(Instant.now().plus(Duration.ofHours(71)));
        } finally {
            api.delete("/v1/jobs/" + job + "/tasks/order-17");
            api.delete("/v1/jobs/" + job);
        }
    }

    /** Line by line, since each program has its own time limit. Returns the output of the last one. */
    private String run(String block) {
        String output = "";
        for (String line : here(block).lines().toList()) {
            output = Command.run("env", "-C", folder.toString(), "bash", "-c", line);
        }
        return output;
    }

    private static String here(String text) {
        return text.replace("http://localhost:8080", SharedServer.get().url());
    }
}
