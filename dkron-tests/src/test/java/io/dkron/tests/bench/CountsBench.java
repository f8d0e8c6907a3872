package io.dkron.tests.bench;

import static java.time.temporal.ChronoUnit.SECONDS;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.ManyJobs;
import io.dkron.tests.support.Node;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * What one save or run costs a single server, in counts that depend little on the machine: {@code CountsBench [NAME...]}.
 * Runs do nothing. Each load is run twice to warm up, once to count, and once under {@code strace}.
 */
public final class CountsBench {
    private static final List<String> ALL = List.of(
            "save", "manual", "worker", "scheduled", "history", "large", "workers", "tasks", "worker-tasks", "idle");
    private static final int ALONE = 1_000;
    private static final int TOGETHER = 5_000;
    private static final int PARALLEL = 400;
    private static final int IDLE_SECONDS = 10;
    private static final int HISTORY = 20;
    private static final int STEADY_JOBS = 150;
    private static final int STEADY_SECONDS = 10;

    private final Node server;
    private final WorkMeter meter;
    private int prepared;

    /** Prepares a load, and returns the part of it that counts. */
    private interface Scenario {
        WorkMeter.Work prepare();
    }

    private CountsBench(Node server, WorkMeter meter) {
        this.server = server;
        this.meter = meter;
    }

    /** See the class. */
    public static void main(String[] args) throws Exception {
        List<String> names = args.length > 0 ? List.of(args) : ALL;
        if (!ALL.containsAll(names)) {
            System.err.println("usage: counts [NAME...], with names of " + ALL);
            System.exit(2);
        }
        String[] flags = {"--max-runs=1000000", "--metrics-jobs=0"};
        try (Cluster cluster = Cluster.of(Files.createTempDirectory("dkron-bench"), 1, 0, Optional.empty(), flags)) {
            Node server = cluster.start().leader();
            System.out.println(
                    "| each | forced writes | commits | wake-ups | kB written | kB allocated | processor, ms |");
            System.out.println("|---".repeat(7) + "|");
            try (WorkMeter meter = new WorkMeter(server)) {
                CountsBench bench = new CountsBench(server, meter);
                for (String name : names) {
                    bench.measure(name);
                }
            }
            server.terminate();
            server.wipe();
        }
        System.exit(0); // clients of the JDK keep threads
    }

    private void measure(String name) throws Exception {
        Optional<NoopWorker> worker =
                name.startsWith("worker") ? Optional.of(NoopWorker.start(server.url())) : Optional.empty();
        ObjectNode job = Api.JSON.createObjectNode().put("executor", worker.isPresent() ? "worker" : "noop");
        worker.ifPresent(any ->
                job.putObject("executor_config").put("app", NoopWorker.APP).put("method", NoopWorker.METHOD));
        try {
            switch (name) {
                case "save" -> row("save, alone", ALONE, this::saves);
                case "manual" -> row("manual run, alone", ALONE, () -> manualRuns(job));
                case "worker" -> row("a worker's manual run, alone", ALONE, () -> manualRuns(job));
                case "scheduled" -> row("scheduled run, 5,000 at once", TOGETHER, () -> firings(job));
                case "history" -> withHistory(job);
                case "large" ->
                    row(
                            "the same, with a definition of 4 kB",
                            TOGETHER,
                            () -> firings(job.put("description", "x".repeat(4_000))));
                case "workers" -> row("a worker's scheduled run, 5,000 at once", TOGETHER, () -> firings(job));
                case "tasks" -> row("task, 5,000 at once", TOGETHER, () -> tasks(job));
                case "worker-tasks" -> row("a worker's task, 5,000 at once", TOGETHER, () -> tasks(job));
                default ->
                    row(
                            "idle second",
                            IDLE_SECONDS,
                            () -> () -> Clock.sleepUntil(Instant.now().plusSeconds(IDLE_SECONDS)));
            }
        } finally {
            worker.ifPresent(NoopWorker::close);
        }
    }

    private void row(String what, int count, Scenario scenario) throws Exception {
        scenario.prepare().run();
        scenario.prepare().run();
        WorkMeter.Counts counts = meter.count(scenario.prepare());
        double forced = meter.forcedWrites(scenario.prepare());
        System.out.printf(
                Locale.ROOT,
                "| %s | %.3f | %.3f | %.1f | %.1f | %.0f | %.2f |%n",
                what,
                forced / count,
                counts.commits() / count,
                counts.wakeUps() / count,
                counts.written() / count / 1e3,
                counts.allocated() / count / 1e3,
                counts.processorSeconds() / count * 1e3);
    }

    private String newName() {
        prepared++;
        return "counted-" + prepared;
    }

    private WorkMeter.Work saves() {
        String prefix = newName() + "-";
        return () -> oneByOne((wire, n) -> wire.send("POST", "/v1/jobs", Bench.job(prefix + n, "@every 10h"))
                        .status()
                == 201);
    }

    private WorkMeter.Work manualRuns(ObjectNode job) {
        String name = newName();
        server.api().save(job.deepCopy().put("name", name).put("schedule", "@manually"));
        return () ->
                oneByOne((wire, n) -> wire.send("POST", "/v1/jobs/" + name, "").status() / 100 == 2);
    }

    private void oneByOne(Load.Request request) throws InterruptedException {
        Load.Result result = Load.run(URI.create(server.url()), 1, ALONE, request);
        if (result.failed() > 0) {
            throw new IllegalStateException(result + "; see " + server.console());
        }
    }

    private WorkMeter.Work firings(ObjectNode job) {
        long expected = succeeded() + TOGETHER;
        Instant due = Instant.now().truncatedTo(SECONDS).plusSeconds(8);
        ManyJobs.stored(server.url(), newName(), TOGETHER, job.deepCopy().put("schedule", "@at " + due));
        Clock.sleepUntil(due.minusMillis(500));
        if (Instant.now().isAfter(due)) {
            throw new IllegalStateException("the server was too slow to store the jobs before " + due);
        }
        return () -> await("the runs to end")
                .atMost(Duration.ofMinutes(2))
                .pollDelay(Duration.ofSeconds(1))
                .pollInterval(Duration.ofMillis(500))
                .until(() -> succeeded() >= expected);
    }

    /** A job's record has its last 20 runs, and its oldest execution is deleted for each new one. */
    private void withHistory(ObjectNode job) throws Exception {
        String prefix = newName();
        ObjectNode often = job.deepCopy().put("schedule", "* * * * * *");
        often.putObject("keep").put("runs", HISTORY);
        long full = succeeded() + (long) HISTORY * STEADY_JOBS;
        ManyJobs.stored(server.url(), prefix, STEADY_JOBS, often);
        await("full histories").atMost(Duration.ofMinutes(2)).until(() -> succeeded() >= full);
        row("scheduled run with a full history, 150 a second", STEADY_JOBS * STEADY_SECONDS, () -> {
            Instant from = Instant.now().truncatedTo(SECONDS).plusMillis(1_500);
            Clock.sleepUntil(from);
            return () -> Clock.sleepUntil(from.plusSeconds(STEADY_SECONDS));
        });
        IntStream.range(0, STEADY_JOBS).forEach(n -> server.api().delete("/v1/jobs/" + prefix + "-" + n));
    }

    private long succeeded() {
        return server.metric("dkron_executions_total{result=\"success\"}")
                .orElse(0.0)
                .longValue();
    }

    private WorkMeter.Work tasks(ObjectNode job) {
        NoopTasks tasks =
                new NoopTasks(server, newName(), NoopTasks.job(PARALLEL).setAll(job));
        tasks.toggle(server);
        tasks.add(server, TOGETHER, n -> Instant.EPOCH);
        return () -> {
            tasks.toggle(server);
            tasks.awaitSucceeded(server, TOGETHER);
        };
    }
}
