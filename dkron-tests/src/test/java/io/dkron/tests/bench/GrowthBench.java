package io.dkron.tests.bench;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.ManyJobs;
import io.dkron.tests.support.Node;
import io.dkron.tests.support.Vitals;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** What more jobs cost a cluster of three servers. Prints a table with a line for each number of jobs. */
final class GrowthBench {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int TICKS = 5;

    private GrowthBench() {}

    static void run(Path base) throws InterruptedException {
        System.out.println(
                "| jobs | heap in use | PSS | first page | save | firing late | failover | restart |\n|---|---|---|---|---|---|---|---|");
        try (Cluster cluster = Cluster.of(base, 3, 0, Optional.empty()).start()) {
            int stored = 0;
            for (int jobs : new int[] {1_000, 10_000, 100_000}) {
                ManyJobs.stored(
                        cluster.leader().url(), "to-" + jobs, jobs - stored, Api.shell("", "@every 10h", "true"));
                stored = jobs;
                measure(cluster, jobs);
            }
        }
    }

    private static void measure(Cluster cluster, int jobs) throws InterruptedException {
        Node leader = cluster.leader();
        System.out.printf(
                Locale.ROOT,
                "| %,d | %d MB | %d MB | %.1f ms | %.1f ms | %.0f ms |",
                jobs,
                Vitals.of(leader.pid()).heap() >> 20,
                Memory.pss(leader.pid()),
                median(
                        leader,
                        (wire, n) -> wire.send("GET", "/v1/jobs?_start=0&_end=20", "")
                                        .status()
                                == 200),
                median(
                        leader,
                        (wire, n) -> wire.send("POST", "/v1/jobs", Bench.job("saved", "@every " + (n + 1) + "h"))
                                        .status()
                                == 201),
                late(leader.api()));
        Api other = cluster.serversBut(leader).get(0).api();
        long killed = System.nanoTime();
        leader.kill();
        await("a save at the next leader")
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(20))
                .until(() ->
                        other.post("/v1/jobs", Bench.job("saved", "@manually")).status() == 201);
        long saved = System.nanoTime();
        leader.start();
        System.out.printf(
                Locale.ROOT, " %.1f s | %.1f s |%n", (saved - killed) / 1e9, (System.nanoTime() - saved) / 1e9);
        cluster.awaitWhole();
    }

    /** In milliseconds; NaN if a request failed. */
    private static double median(Node server, Load.Request request) throws InterruptedException {
        Load.Result result = Load.run(URI.create(server.url()), 1, 200, request);
        return result.failed() > 0 ? Double.NaN : result.millis(0.5);
    }

    /** Milliseconds from the due instant of a job to its start, the median. */
    private static double late(Api api) {
        api.save(Api.base("tick").put("schedule", "@every 1s").put("executor", "noop"));
        await("some firings")
                .atMost(PATIENCE)
                .until(() -> api.job("tick").path("recent").size() > TICKS);
        List<Double> late = new ArrayList<>();
        for (JsonNode run : api.executions("tick")) {
            if (run.path("success").asBoolean()) {
                late.add(Duration.between(
                                        Instant.parse(run.path("scheduled_at").asText()),
                                        Instant.parse(run.path("started_at").asText()))
                                .toNanos()
                        / 1e6);
            }
        }
        api.delete("/v1/jobs/tick");
        return new Samples(late).median();
    }
}
