package io.dkron.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.ManyJobs;
import io.dkron.tests.support.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Many firings on three servers and three agents, none of which starts a process. */
@ResourceLock(Cluster.ONE_AT_A_TIME)
@WholeRun
class ManyFiringsIT {
    private static final Duration EVERY = Duration.ofSeconds(5);

    @Test
    @DisplayName("F75: 2,000 jobs, each 5 s, for ten minutes: every instant has its run")
    void f75NothingIsLeftOutUnderManyFirings(@TempDir Path base) {
        // Not the shared cluster: its small disk would not hold the executions.
        try (Cluster cluster = Cluster.of(base, 3, 3, Optional.empty(), "--executions-kept=1000")) {
            fire(cluster.start(), 2_000, Duration.ofMinutes(10));
        }
    }

    private static void fire(Cluster cluster, int count, Duration time) {
        Map<String, Long> processes = processes(cluster);
        ObjectNode job = Api.base("").put("schedule", "@every 5s").put("executor", "noop");
        job.putObject("tags").put("role", "web:1");
        Map<Instant, List<Duration>> late = new TreeMap<>();
        try (ManyJobs jobs = ManyJobs.stored(cluster.leader().url(), "f75", count, job)) {
            Instant end = Instant.now().plus(time);
            await("the time to pass")
                    .atMost(time.plusSeconds(60))
                    .pollInterval(Duration.ofMillis(500))
                    .until(() -> Instant.now().isAfter(end));
            jobs.all("disable");
            Api api = cluster.leader().api();
            for (String name : jobs.names()) {
                gather(late, api, name, time);
            }
        }
        List<Duration> rounds = late.values().stream()
                .map(ManyFiringsIT::ofHundredThe99th)
                .sorted()
                .toList();
        Duration usual = rounds.get(rounds.size() / 2); // the machine may be busy now and then
        System.out.println("f75: in the median round, 99 of 100 runs began within " + usual.toMillis() + " ms");
        assertThat(processes(cluster)).isEqualTo(processes);
    }

    private static Map<String, Long> processes(Cluster cluster) {
        assertThat(cluster.nodes()).allMatch(Node::alive);
        return cluster.nodes().stream().collect(Collectors.toMap(Node::name, Node::pid, (a, b) -> a, TreeMap::new));
    }

    private static Duration ofHundredThe99th(List<Duration> late) {
        return late.stream().sorted().toList().get(late.size() * 99 / 100);
    }

    /** How late each run of a job began, by its instant; that none is left out. */
    private static void gather(Map<Instant, List<Duration>> late, Api api, String job, Duration time) {
        JsonNode runs = api.get("/v1/jobs/" + job + "/executions?_sort=scheduled_at&_order=ASC")
                .json();
        assertThat(runs.size()).as(job).isGreaterThanOrEqualTo((int) (time.toSeconds() / EVERY.toSeconds()) - 1);
        Instant last = Instant.MIN;
        for (JsonNode run : runs) {
            Instant due = Instant.parse(run.path("scheduled_at").asText());
            if (!last.equals(Instant.MIN) && !last.plus(EVERY).equals(due)) {
                fail("%s at %s, after %s; missed: %s", job, due, last, api.get("/v1/jobs/" + job + "/missed"));
            }
            last = due;
            late.computeIfAbsent(due, any -> new ArrayList<>())
                    .add(Duration.between(
                            due, Instant.parse(run.path("started_at").asText())));
        }
        assertThat(api.job(job).path("missed_count").asInt()).as(job).isZero();
    }
}
