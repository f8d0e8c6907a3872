package io.dkron.tests.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.DkronProcess;
import io.dkron.tests.support.ManyJobs;
import io.dkron.tests.support.Shared;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server with a heap of 256 MB and many jobs: so many in profile {@code long}, a fiftieth of them else. */
@Order(Shared.LAST)
class ManyJobsIT {
    private static DkronProcess server;
    private static Api api;

    @BeforeAll
    static void start(@TempDir Path base) {
        server = DkronProcess.in(base).env("DKRON_JAVA_OPTS", "-Xmx256m").start();
        api = new Api(server.url(), Duration.ofMinutes(4));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static int count(int whole) {
        return Distribution.longRuns() ? whole : whole / 50;
    }

    private static ObjectNode job(String schedule) {
        ObjectNode job = Api.JSON.createObjectNode();
        job.put("name", "").put("schedule", schedule).put("executor", "shell");
        job.putObject("executor_config").put("command", "true");
        return job;
    }

    @WholeRun
    @Test
    @DisplayName("F13: of 5,000 jobs due at one second each has a record of it, and has run")
    void f13WhatFallsDueAtOneSecondAllRuns() {
        int count = count(5_000);
        try (ManyJobs jobs = ManyJobs.stored(server.url(), "f13", count, job("@manually"))) {
            Instant due = dueAtOneSecond(jobs);
            await("the second " + due)
                    .atMost(Duration.between(Instant.now(), due).abs().plusSeconds(60))
                    .until(() -> Instant.now().isAfter(due));
            await(count + " runs of " + due)
                    .atMost(Duration.ofSeconds(240))
                    .pollInterval(Duration.ofSeconds(1))
                    .untilAsserted(() -> assertThat(succeeded()).isEqualTo(count));
            assertThat(ended(due)).isEqualTo(count);
        }
        assertThat(server.alive()).isTrue();
    }

    /**
     * Gives all jobs one second that is still to come when the last is stored. They are due once: a slow machine would
     * pile up further firings.
     */
    private static Instant dueAtOneSecond(ManyJobs jobs) {
        Duration ahead = Duration.ofSeconds(20);
        while (true) {
            Instant due = Instant.now().plus(ahead).truncatedTo(ChronoUnit.SECONDS);
            jobs.store(job("@at " + due));
            if (Instant.now().isBefore(due)) {
                return due;
            }
            ahead = ahead.multipliedBy(2);
        }
    }

    private static int succeeded() {
        int succeeded = 0;
        for (JsonNode job : api.get("/v1/jobs?q=f13-").json()) {
            boolean done = job.path("status").asText().equals("success")
                    && job.path("next").asText().startsWith("0001-");
            succeeded += done ? 1 : 0;
        }
        return succeeded;
    }

    /** How many of the jobs have ended the run of that instant. */
    private static int ended(Instant due) {
        int ended = 0;
        for (JsonNode job : api.get("/v1/jobs?q=f13-").json()) {
            for (JsonNode execution : api.executions(job.path("name").asText())) {
                ended += execution.path("scheduled_at").asText().equals(due.toString())
                                && execution.path("state").asText().equals("success")
                        ? 1
                        : 0;
            }
        }
        return ended;
    }

    @Test
    @DisplayName(
            "F78: 100,000 jobs are exported and restored in a heap of 256 MB, a line each, and go on to fire meanwhile;"
                    + " what is wrong with some is said of each")
    void f78ManyJobsAreExportedAndRestored() {
        int count = count(100_000);
        api.save(job("@every 1s").put("name", "due"));
        try (ManyJobs jobs = ManyJobs.stored(server.url(), "f78", count, job("@daily"))) {
            Api.Answer export = api.get("/v1/jobs?q=f78-");
            Set<String> names = new HashSet<>();
            export.json().forEach(job -> names.add(job.path("name").asText()));
            // Not by AssertJ's comparison in any order, which takes the square of time.
            assertThat(names).isEqualTo(new HashSet<>(jobs.names()));
            assertThat(export.header("X-Total-Count")).hasValue(Integer.toString(count));
            assertThat(api.get("/v1/jobs?q=f78-&_start=" + (count - 30) + "&_end=" + count)
                            .json())
                    .hasSize(30);
            JsonNode lines = jobs.restore(export.text());
            assertThat(lines).hasSize(count);
            refusesWhatIsWrong(export.text());
            int before = api.job("due").path("success_count").asInt();
            await("jobs to fire beside them")
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> api.job("due").path("success_count").asInt() >= before + 2);
        }
        api.delete("/v1/jobs/due");
        assertThat(server.alive()).isTrue();
        assertThat(server.printed()).doesNotContain("OutOfMemoryError");
    }

    private static void refusesWhatIsWrong(String export) {
        String wrong = export.replace("\"name\":\"f78-7\"", "\"name\":\"F78\"")
                .replaceFirst("(\"name\":\"f78-9\".*?\"schedule\":)\"@daily\"", "$1\"whenever\"");
        Api.Answer refused = api.post("/v1/restore", wrong);
        assertThat(refused.status()).isEqualTo(400);
        assertThat(refused.wrongFields()).hasSize(2).allMatch(field -> field.matches("jobs\\[\\d+]\\..+"));
        Api.Answer lonely = api.post(
                "/v1/restore",
                export.replace("\"name\":\"f78-8\"", "\"name\":\"f78-new\"")
                        .replaceFirst("(\"name\":\"f78-11\".*?\"parent_job\":)\"\"", "$1\"f78-none\""));
        assertThat(lonely.status()).isEqualTo(400);
        assertThat(lonely.wrongFields()).hasSize(1).allMatch(field -> field.endsWith("].parent_job"));
        assertThat(api.get("/v1/jobs/f78-new").status()).as("nothing is stored").isEqualTo(404);
        String large =
                "{\"name\":\"f78-large\",\"schedule\":\"@daily\",\"metadata\":{\"a\":\"" + "x".repeat(2 << 20) + "\"}}";
        Api.Answer tooLarge = api.post("/v1/restore", "[" + job("@daily").put("name", "f78-x") + "," + large + "]");
        assertThat(tooLarge.status()).isEqualTo(413);
        assertThat(tooLarge.text()).contains("jobs[1] is larger than 1048576 bytes");
    }

    @Test
    @DisplayName("F78: more jobs than the server's memory holds are refused, and it stays up")
    void f78MoreJobsThanTheMemoryHoldsAreRefused() {
        String tooMany = IntStream.range(0, 150_000)
                .mapToObj(i -> "{\"name\":\"f78-" + i + "\",\"schedule\":\"@daily\"}")
                .collect(Collectors.joining(",", "[", "]"));
        Api.Answer refused = api.post("/v1/restore", tooMany);
        assertThat(refused.status()).isEqualTo(413);
        assertThat(refused.text()).contains("does not have enough memory").contains("-Xmx");
        assertThat(api.get("/v1/jobs/f78-1").status()).isEqualTo(404);
    }
}
