package io.dkron.tests.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.SharedServer;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** What a newcomer does first, as the README has it. */
@ResourceLock(SharedServer.ONE_AT_A_TIME)
@Tag("short")
class QuickStartIT {
    private static final Pattern JOB = Pattern.compile("curl localhost:8080/v1/jobs -d '([^']+)'");

    @Test
    void theFirstJobRunsEveryTenSecondsAndItsOutputIsKept() throws IOException {
        Matcher readme = JOB.matcher(Files.readString(Distribution.root().resolve("README.md")));
        assertThat(readme.find()).as("a job in the README").isTrue();
        Api api = SharedServer.get().api();
        // curl -d declares a form, and the README's line must work.
        Api.Answer created = api.post("/v1/jobs", readme.group(1), "Content-Type", "application/x-www-form-urlencoded");
        assertThat(created.status()).as(created.text()).isEqualTo(201);
        assertThat(created.header("Location")).hasValue("/v1/jobs/job1");

        await("a successful execution, and the next ten seconds after it")
                .atMost(Duration.ofSeconds(60))
                .until(() -> succeededTenSecondsBeforeTheNext(api));

        JsonNode newest = api.executions("job1").get(0);
        assertThat(newest.path("output").asText()).matches("(?s).*\\d\\d:\\d\\d:\\d\\d.*");
        assertThat(newest.path("node_name").asText()).isEqualTo("node1");
        JsonNode job = api.job("job1");
        assertThat(job.path("success_count").asInt()).isPositive();
        assertThat(job.path("error_count").asInt()).isZero();
        assertThat(job.path("status").asText()).isIn("success", "running");
        assertThat(api.get("/ui/jobs/job1").text()).contains("<title");
        assertThat(api.delete("/v1/jobs/job1").status()).isEqualTo(200);
    }

    private static boolean succeededTenSecondsBeforeTheNext(Api api) {
        JsonNode newest = api.executions("job1").path(0);
        return newest.path("success").asBoolean()
                && Instant.parse(newest.path("scheduled_at").asText())
                        .plusSeconds(10)
                        .equals(Instant.parse(api.job("job1").path("next").asText()));
    }
}
