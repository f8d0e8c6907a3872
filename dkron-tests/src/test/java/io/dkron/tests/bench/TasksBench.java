package io.dkron.tests.bench;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.Node;
import io.dkron.tests.support.Vitals;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** What a backlog of tasks costs: {@code TasksBench embedded|postgres SERVERS SIZE...}. Prints a line for each size. */
public final class TasksBench {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final int BURST = 10_000;
    private static final int SINGLE = 2_000;
    private static final int PARTITIONS = 10;
    private static final int PARTITIONED = 2_000;
    private static final int STEADY = 500;
    private static final Duration STEADY_INTERVAL = Duration.ofMillis(10);
    private static final Duration AT_REST = Duration.ofSeconds(15);

    private final Cluster cluster;
    private final Optional<OwnPostgres> postgres;
    private final NoopTasks tasks;
    private final NoopTasks steady;
    private final Instant later = Instant.now().plus(Duration.ofDays(1));
    private int waiting;

    private TasksBench(Cluster cluster, Optional<OwnPostgres> postgres) {
        this.cluster = cluster;
        this.postgres = postgres;
        tasks = new NoopTasks(cluster.leader(), "backlog", NoopTasks.job(400));
        ObjectNode job = NoopTasks.job(10);
        job.putObject("keep").put("runs", STEADY);
        steady = new NoopTasks(cluster.leader(), "steady", job);
    }

    /** See the class. */
    public static void main(String[] args) throws IOException {
        if (!String.join(" ", args).matches("(embedded|postgres) [13]( [1-9]\\d{3,6})+")) {
            System.err.println("usage: tasks embedded|postgres 1|3 SIZE..., with growing sizes from 1000");
            System.exit(2);
        }
        Optional<OwnPostgres> postgres = args[0].equals("postgres") ? Optional.of(new OwnPostgres()) : Optional.empty();
        String[] flags = postgres.map(OwnPostgres::flags).orElse(new String[0]);
        Cluster cluster = Cluster.of(
                Files.createTempDirectory("dkron-bench"), Integer.parseInt(args[1]), 0, Optional.empty(), flags);
        try (cluster) {
            TasksBench bench = new TasksBench(cluster.start(), postgres);
            System.out.println("| waiting | added/s: in batches; singly | executions/s: all at once; in " + PARTITIONS
                    + " partitions | late: p50, p99 | heap in use | disk | failover |\n" + "|---".repeat(7) + "|");
            bench.executions(BURST, 0); // so that the first line is not that of cold code
            for (String size : List.of(args).subList(2, args.length)) {
                bench.measure(Integer.parseInt(size));
            }
            bench.purge();
        } finally {
            postgres.ifPresent(OwnPostgres::close);
        }
        cluster.servers().forEach(Node::wipe);
        System.exit(0); // clients of the JDK keep threads
    }

    private void measure(int size) throws IOException {
        Node leader = cluster.leader();
        int single = Math.min(SINGLE, (size - waiting) / 2);
        // Spread over a day, as reminders are, so that they do not arrive in the order of the index.
        double batches = tasks.add(leader, size - waiting - single, n -> later.plusSeconds(n * 7_919L % 86_400));
        double singly = tasks.put(leader, 16, single, later);
        waiting = size;
        cells("| %,d | %,.0f; %,.0f |", size, batches, singly);
        cells(" %,.0f; %,.0f |", executions(BURST, 0), executions(PARTITIONED, PARTITIONS));
        Samples late = lateness(leader);
        cells(" %.0f, %.0f ms |", late.median(), late.quantile(0.99));
        cells(" %d MB | %,d MB |", Vitals.of(leader.pid()).heap() >> 20, disk(leader) >> 20);
        cells(" %.1f s |%n", failover(leader));
        long left = tasks.count(cluster.leader(), "scheduled").orElseThrow();
        if (left != size) {
            throw new IllegalStateException(left + " tasks are scheduled, not " + size);
        }
    }

    /** Waits until the leader has stopped committing, and its disk has not shrunk for a while. */
    private void purge() throws IOException {
        Node leader = cluster.leader();
        long start = System.nanoTime();
        long least = disk(leader);
        double commits = 0;
        tasks.delete(leader);
        long changed = System.nanoTime();
        while (System.nanoTime() - changed < AT_REST.toNanos()) {
            Clock.sleepUntil(Instant.now().plusSeconds(1));
            long size = disk(leader);
            double count = leader.metric("dkron_store_commit_seconds_count").orElseThrow();
            if (size < least || count > commits + 5) { // the leader of an external store renews its lease
                changed = System.nanoTime();
            }
            least = Math.min(least, size);
            commits = count;
        }
        cells(
                "%nafter the job was deleted: %,d MB of disk, at rest after %.0f s%n",
                disk(leader) >> 20, (changed - start) / 1e9);
    }

    private static void cells(String format, Object... values) {
        System.out.printf(Locale.ROOT, format, values);
        System.out.flush();
    }

    /** How many a second, from when the job is enabled until the last success is stored. */
    private double executions(int count, int partitions) {
        Node leader = cluster.leader();
        long expected = tasks.succeeded(leader) + count;
        tasks.toggle(leader);
        tasks.add(leader, count, n -> Instant.EPOCH, n -> partitions == 0 ? "" : "p" + n % partitions);
        long start = System.nanoTime();
        tasks.toggle(leader);
        tasks.awaitSucceeded(leader, expected);
        return count * 1e9 / (System.nanoTime() - start);
    }

    private Samples lateness(Node leader) {
        long expected = steady.succeeded(leader) + STEADY;
        Instant first = Instant.now().plusSeconds(2);
        steady.add(leader, STEADY, n -> first.plus(STEADY_INTERVAL.multipliedBy(n)));
        Clock.sleepUntil(first.plus(STEADY_INTERVAL.multipliedBy(STEADY)));
        steady.awaitSucceeded(leader, expected);
        return steady.lateness(leader, first);
    }

    private long disk(Node leader) throws IOException {
        try (Stream<Path> files = Files.walk(postgres.map(OwnPostgres::tables).orElse(leader.data()))) {
            return files.map(Path::toFile).mapToLong(File::length).sum();
        } catch (UncheckedIOException e) { // a segment of the log was deleted during the walk
            if (e.getCause() instanceof NoSuchFileException) {
                return disk(leader);
            }
            throw e;
        }
    }

    /** Seconds from the kill of the leader until a task that was stored before has succeeded. A lone server is restarted. */
    private double failover(Node leader) {
        long before = tasks.succeeded(leader);
        Instant due = Instant.now().plusSeconds(2);
        tasks.add(leader, 1, n -> due);
        Clock.sleepUntil(due.minusMillis(100));
        long killed = System.nanoTime();
        leader.kill();
        Node other = cluster.serversBut(leader).stream().findFirst().orElseGet(leader::launch);
        await("a task after the failover")
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(20))
                .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                .until(() -> tasks.count(other, "success").orElse(0L) > before);
        double seconds = (System.nanoTime() - killed) / 1e9;
        cluster.restore();
        return seconds;
    }
}
