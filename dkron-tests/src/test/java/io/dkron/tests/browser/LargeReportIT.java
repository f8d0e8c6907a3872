package io.dkron.tests.browser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.DkronProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A report over 10,000 jobs and 400 days, in the default heap. It prints how long each took. */
@WholeRun
class LargeReportIT {
    @Test
    void allRunsAreCounted(@TempDir Path base) throws IOException {
        ReportedPast.write(base.resolve("data"), 10_000, 399, "Platform");
        try (Stream<Path> files = Files.walk(base.resolve("data/store"))) {
            System.out.println("report: store of "
                    + (files.mapToLong(file -> file.toFile().length()).sum() >> 20) + " MB");
        }
        try (DkronProcess server = DkronProcess.in(base).start()) {
            for (String query : List.of(
                    "400d&group=owner",
                    "400d",
                    "200d",
                    "200d",
                    "200d&_end=200",
                    "200d&format=csv",
                    "7d&_end=200",
                    "7d&sort=slowdown&_end=6",
                    "7d&group=day",
                    "30d&group=day",
                    "365d&group=month")) {
                long begun = System.nanoTime();
                Api.Answer answer = server.api().get("/v1/reports?range=" + query);
                System.out.println("report: " + query + " in " + (System.nanoTime() - begun) / 1_000_000 + " ms");
                assertThat(answer.status()).isEqualTo(200);
            }
            assertThat(server.api()
                            .get("/v1/reports?range=400d&group=owner")
                            .json()
                            .at("/total/ran")
                            .asLong())
                    .isEqualTo(3_990_000);
            for (int round = 0; round < 2; round++) {
                ticks(server.api(), "/v1/isleader");
                ticks(server.api(), "/v1/reports?range=400d&group=owner");
            }
        }
    }

    /** Prints how late a job starts while this path is asked for again and again. */
    private static void ticks(Api api, String path) {
        api.save(Api.shell("tick", "@every 1s", "true"));
        await().atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(100))
                .until(() -> api.get(path).status() == 200
                        && api.job("tick").path("success_count").asInt() >= 15);
        List<Long> late = new ArrayList<>();
        for (JsonNode run : api.executions("tick")) {
            late.add(Duration.between(
                            Instant.parse(run.path("scheduled_at").asText()),
                            Instant.parse(run.path("started_at").asText()))
                    .toMillis());
        }
        System.out.println("report: beside " + path + ", ticks late by "
                + late.stream().sorted().toList() + " ms");
        api.delete("/v1/jobs/tick");
    }
}
