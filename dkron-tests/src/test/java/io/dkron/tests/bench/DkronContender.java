package io.dkron.tests.bench;

import static java.time.temporal.ChronoUnit.SECONDS;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.ManyJobs;
import io.dkron.tests.support.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** One server of the distribution, whose jobs do nothing: in the server itself, or in a worker. */
final class DkronContender implements Contender {
    private static final Duration LONGEST_SILENCE = Duration.ofSeconds(60);
    private static final int MOST_ASKED = 1_000;
    private static final int ABOVE_ANY_RATE = 25_000; // executions a second
    private static final int STORED_PER_SECOND = 2_000; // at least, on a cold server
    private static final int WARM_JOBS = 3_000;

    private final Optional<OwnPostgres> postgres;
    private final Optional<NoopWorker> worker;
    private final Cluster cluster;
    private final Node server;
    private final List<String> recurring = new ArrayList<>();
    private Instant due = Instant.EPOCH;
    private long expected;
    private int stored;

    /**
     * @param postgres where it keeps its records; empty: its embedded store
     * @param inWorker whether the no-op is a method of a worker, in a JVM of its own
     */
    DkronContender(Path base, Optional<OwnPostgres> postgres, boolean inWorker) {
        this.postgres = postgres;
        List<String> flags =
                new ArrayList<>(List.of("--max-runs=1000000")); // more than the usual 10,000 are due at once
        flags.add("--metrics-jobs=0"); // the count of executions is read often
        postgres.ifPresent(store -> flags.addAll(List.of(store.flags())));
        cluster = Cluster.of(base, 1, 0, Optional.empty(), flags.toArray(String[]::new));
        cluster.start();
        server = cluster.leader();
        worker = inWorker ? Optional.of(NoopWorker.start(server.url())) : Optional.empty();
    }

    private ObjectNode job(String schedule) {
        ObjectNode job = Api.JSON.createObjectNode().put("schedule", schedule);
        job.put("misfire_grace", "10m"); // however long it takes, all run
        ObjectNode config =
                job.put("executor", worker.isPresent() ? "worker" : "noop").putObject("executor_config");
        worker.ifPresent(unused -> config.put("app", NoopWorker.APP).put("method", NoopWorker.METHOD));
        return job;
    }

    private ManyJobs store(int count, ObjectNode job) {
        stored++;
        return ManyJobs.stored(server.url(), "bench-" + stored, count, job);
    }

    @Override
    public void store(int count) {
        expected = ran() + count;
        due = Instant.now().truncatedTo(SECONDS).plusSeconds(4 + count / STORED_PER_SECOND);
        store(count, job("@at " + due));
        if (Instant.now().isAfter(due)) {
            throw new IllegalStateException("the server was too slow to store " + count + " jobs before " + due);
        }
        Clock.sleepUntil(due.minusMillis(500));
    }

    @Override
    public double run() {
        awaitRuns();
        return Duration.between(due, Instant.now()).toMillis() / 1e3;
    }

    private void awaitRuns() {
        long ran = ran();
        Instant last = Instant.now();
        while (ran < expected) {
            // To ask takes processor time too, so it asks often only near the end.
            long pause = (expected - ran) * 1_000 / ABOVE_ANY_RATE;
            Clock.sleepUntil(Instant.now().plusMillis(Math.max(50, pause)));
            long now = ran();
            if (now > ran) {
                ran = now;
                last = Instant.now();
            } else if (Instant.now().isAfter(last.plus(LONGEST_SILENCE))) {
                throw new IllegalStateException(
                        "nothing ran for " + LONGEST_SILENCE + ", " + (expected - ran) + " no-ops before the last");
            }
        }
    }

    /** A job is skipped while its last run is open, so a server that falls behind builds up no backlog. */
    @Override
    public void warmUp(Duration length) {
        Instant end = Instant.now().plus(length);
        ManyJobs jobs = store(WARM_JOBS, job("@every 1s").put("concurrency", "forbid"));
        Clock.sleepUntil(end);
        jobs.close();
        AtomicLong last = new AtomicLong(-1);
        await("the last runs to end")
                .atMost(LONGEST_SILENCE)
                .pollInterval(Duration.ofMillis(500))
                .until(this::ran, now -> last.getAndSet(now) == now);
    }

    /** By jobs that a second of the clock starts, every five seconds. */
    @Override
    public Lateness together(int count, int times) {
        Instant from = Instant.now().truncatedTo(SECONDS).plusSeconds(5);
        expected = ran() + (long) count * times;
        try (ManyJobs jobs = store(count, job("*/5 * * * * *").put("starts_at", from.toString()))) {
            awaitRuns();
            jobs.all("disable");
            return lateness(jobs.names(), from);
        }
    }

    @Override
    public boolean every(int count) {
        recurring.addAll(store(count - recurring.size(), job("@every 1s")).names());
        return true;
    }

    @Override
    public long ran() {
        return await("the count of ended executions")
                .pollDelay(Duration.ZERO)
                .atMost(LONGEST_SILENCE)
                .until(() -> server.metric("dkron_executions_total{result=\"success\"}"), Optional::isPresent)
                .orElseThrow()
                .longValue();
    }

    @Override
    public Lateness late(Instant since) {
        return lateness(recurring.subList(0, Math.min(recurring.size(), MOST_ASKED)), since);
    }

    private Lateness lateness(List<String> jobs, Instant since) {
        if (worker.isPresent()) {
            return worker.get().lateSince(since); // the server knows only when a run was claimed
        }
        DoubleStream.Builder late = DoubleStream.builder();
        try (Wire wire = new Wire(URI.create(server.url()))) {
            for (String job : jobs) {
                byte[] executions =
                        wire.send("GET", "/v1/jobs/" + job + "/executions", "").body();
                for (JsonNode execution : Api.JSON.readTree(executions)) {
                    Instant scheduled =
                            Instant.parse(execution.path("scheduled_at").asText());
                    if (!scheduled.isBefore(since)
                            && execution.path("state").asText().equals("success")) {
                        Instant started =
                                Instant.parse(execution.path("started_at").asText());
                        late.add(Duration.between(scheduled, started).toNanos() / 1e6);
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        double[] sorted = late.build().sorted().toArray();
        return sorted.length == 0
                ? new Lateness(Double.NaN, Double.NaN)
                : new Lateness(sorted[(sorted.length - 1) / 2], sorted[(int) (0.99 * (sorted.length - 1))]);
    }

    @Override
    public List<Long> processes() {
        return Stream.of(Optional.of(server.pid()), postgres.map(OwnPostgres::pid), worker.map(NoopWorker::pid))
                .flatMap(Optional::stream)
                .toList();
    }

    @Override
    public void close() {
        worker.ifPresent(NoopWorker::close);
        cluster.close();
        server.wipe();
        postgres.ifPresent(OwnPostgres::close);
    }
}
