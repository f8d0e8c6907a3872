package io.dkron.tests.bench;

import static java.time.temporal.ChronoUnit.SECONDS;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** One server of the distribution, with tasks that do nothing: in the server itself, or in a worker. */
final class TaskContender implements Contender {
    private static final int PARALLEL = 400; // as many as db-scheduler fetches ahead
    private static final int WARM_BURST = 5_000;
    private static final int SECONDS_APART = 5;

    private final Optional<OwnPostgres> postgres;
    private final Optional<NoopWorker> worker;
    private final Cluster cluster;
    private final Node server;
    private final ObjectNode job = NoopTasks.job(PARALLEL);
    private final NoopTasks tasks;
    private long expected;

    /** For the arguments, see {@link DkronContender}. */
    TaskContender(Path base, Optional<OwnPostgres> postgres, boolean inWorker) {
        this.postgres = postgres;
        cluster = Cluster.of(
                base, 1, 0, Optional.empty(), postgres.map(OwnPostgres::flags).orElse(new String[0]));
        server = cluster.start().leader();
        worker = inWorker ? Optional.of(NoopWorker.start(server.url())) : Optional.empty();
        if (inWorker) {
            job.put("executor", "worker")
                    .putObject("executor_config")
                    .put("app", NoopWorker.APP)
                    .put("method", NoopWorker.METHOD);
        }
        tasks = new NoopTasks(server, "once", job);
    }

    @Override
    public void store(int count) {
        expected = ran() + count;
        tasks.toggle(server);
        tasks.add(server, count, n -> Instant.EPOCH);
    }

    @Override
    public double run() {
        long start = System.nanoTime();
        tasks.toggle(server);
        tasks.awaitSucceeded(server, expected);
        return (System.nanoTime() - start) / 1e9;
    }

    @Override
    public void warmUp(Duration length) {
        Instant end = Instant.now().plus(length);
        while (Instant.now().isBefore(end)) {
            store(WARM_BURST);
            run();
        }
    }

    @Override
    public Lateness together(int count, int times) {
        ObjectNode keeping = job.deepCopy();
        keeping.putObject("keep").put("runs", count * times);
        NoopTasks timed = new NoopTasks(server, "together", keeping);
        Instant from = Instant.now().truncatedTo(SECONDS).plusSeconds(SECONDS_APART);
        timed.add(server, count * times, n -> from.plusSeconds((long) (n / count) * SECONDS_APART));
        timed.awaitSucceeded(server, (long) count * times);
        return worker.map(its -> its.lateSince(from)).orElseGet(() -> {
            Samples late = timed.lateness(server, from);
            return new Lateness(late.median(), late.quantile(0.99));
        });
    }

    /** A task runs once. */
    @Override
    public boolean every(int count) {
        return false;
    }

    @Override
    public long ran() {
        return tasks.succeeded(server);
    }

    @Override
    public Lateness late(Instant since) {
        throw new UnsupportedOperationException("tasks do not recur");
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
