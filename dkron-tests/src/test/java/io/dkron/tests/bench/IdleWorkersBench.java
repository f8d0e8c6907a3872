package io.dkron.tests.bench;

import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.Node;
import io.dkron.tests.support.Vitals;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** What workers that get no runs cost one server: {@code IdleWorkersBench [WORKERS]}. Each keeps a poll open. */
public final class IdleWorkersBench {
    private static final int WORKERS_OF_AN_APP = 10;
    private static final Duration SETTLE = Duration.ofSeconds(10);
    private static final Duration MEASURED = Duration.ofSeconds(20);
    private static final String REGISTRATION = "{\"jobs\":[{\"name\":\"noop\"}]}";

    private IdleWorkersBench() {}

    /** See the class. */
    public static void main(String[] args) throws IOException, InterruptedException {
        int count = args.length > 0 ? Integer.parseInt(args[0]) : 1_000;
        try (Cluster cluster = Cluster.of(Files.createTempDirectory("dkron-bench"), 1, 0, Optional.empty())) {
            Node server = cluster.start().leader();
            System.out.println("| idle workers | heap in use | PSS | of a core |\n|---|---|---|---|");
            measure(server, 0);
            CountDownLatch registered = new CountDownLatch(count);
            List<Thread> workers = IntStream.range(0, count)
                    .mapToObj(n -> new Thread(() -> work(URI.create(server.url()), n, registered), "worker-" + n))
                    .toList();
            workers.forEach(worker -> worker.setDaemon(true));
            workers.forEach(Thread::start);
            if (!registered.await(2, TimeUnit.MINUTES)) {
                throw new IllegalStateException(registered.getCount() + " workers did not register");
            }
            measure(server, count);
            if (!workers.stream().allMatch(Thread::isAlive)) {
                throw new IllegalStateException("some workers failed, so the last row is wrong");
            }
            Thread.setDefaultUncaughtExceptionHandler((thread, lostServer) -> {}); // it is stopped next
        }
        System.exit(0); // clients of the JDK keep threads
    }

    private static void measure(Node server, int workers) {
        Clock.sleepUntil(Instant.now().plus(SETTLE));
        double before = ProcessorTime.of(List.of(server.pid()));
        Clock.sleepUntil(Instant.now().plus(MEASURED));
        double share = (ProcessorTime.of(List.of(server.pid())) - before) * 100 / MEASURED.toSeconds();
        long pss = Memory.pss(server.pid());
        System.out.printf(
                Locale.ROOT,
                "| %,d | %d MB | %d MB | %.1f %% |%n",
                workers,
                Vitals.of(server.pid()).heap() >> 20,
                pss,
                share);
    }

    private static void work(URI server, int number, CountDownLatch registered) {
        String path = "/v1/apps/app-" + number / WORKERS_OF_AN_APP + "/workers/worker-" + number;
        try (Wire wire = new Wire(server)) {
            require(wire.send("PUT", path, REGISTRATION));
            registered.countDown();
            while (true) {
                require(wire.send("POST", path + "/poll", "{\"slots\":10}"));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void require(Wire.Reply reply) {
        if (reply.status() != 200) {
            throw new IllegalStateException(reply.status() + " " + new String(reply.body(), StandardCharsets.UTF_8));
        }
    }
}
