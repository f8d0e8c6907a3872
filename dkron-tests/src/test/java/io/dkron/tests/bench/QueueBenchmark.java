package io.dkron.tests.bench;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** What an admission costs with few and with many waiting runs, and how soon a freed slot is used again. */
final class QueueBenchmark {
    private static final int JOBS = 1_000;
    private static final int SAMPLES = 500;
    private static final int WARM_UP = 20;
    private static final int STARTS = 200;
    private static final String POOL = ",\"pools\":{\"bench\":1}";

    private final URI server;
    private final Bench.PrintLine out;

    QueueBenchmark(URI server, Bench.PrintLine out) {
        this.server = server;
        this.out = out;
    }

    void run() throws IOException, InterruptedException {
        try (Wire wire = new Wire(server)) {
            wire.send("PUT", "/v1/pools/bench", "{\"slots\":1}");
            save(wire, "queue-blocker", "sleep 3600", POOL);
            enqueue(wire, "queue-blocker");
            for (int i = 0; i < JOBS; i++) {
                save(wire, "queue-" + i, "true", POOL + ",\"priority\":0");
            }
            for (int i = 0; i < 4; i++) {
                admissions(wire); // so that the first figure is not that of cold code
            }
        }
        int waiting = 0;
        for (int wanted : new int[] {1_000, 100_000}) {
            fill(waiting, wanted);
            waiting = wanted;
            try (Wire wire = new Wire(server)) { // the server closes a connection that is idle during the fill
                out.line(waiting + " waiting: admission " + Bench.quantiles(admissions(wire)));
                out.line(waiting + " waiting: end of a command to start of the next "
                        + Bench.quantiles(handovers(wire)));
                out.line(waiting + " waiting: manual run to start of its command "
                        + Bench.quantiles(manualStarts(wire)));
            }
        }
        try (Wire wire = new Wire(server)) {
            for (int i = 0; i < JOBS; i++) {
                wire.send("DELETE", "/v1/jobs/queue-" + i, "");
            }
            wire.send("POST", "/v1/jobs/queue-blocker/cancel", "");
            wire.send("DELETE", "/v1/jobs/queue-blocker", "");
            wire.send("DELETE", "/v1/pools/bench", "");
        }
    }

    private void fill(int from, int to) throws InterruptedException {
        Load.Result result = Load.run(server, 32, to - from, (wire, n) -> enqueue(wire, "queue-" + (from + n) % JOBS));
        out.line("filled to " + to + ", 32 connections: " + result);
    }

    /** Milliseconds until a run is stored in the queue and answered. */
    private static List<Double> admissions(Wire wire) throws IOException {
        save(wire, "queue-probe", "true", POOL + ",\"queue_limit\":" + SAMPLES);
        List<Double> millis = new ArrayList<>();
        for (int i = 0; i < SAMPLES; i++) {
            long before = System.nanoTime();
            if (!enqueue(wire, "queue-probe")) {
                throw new IOException("a run was refused; the server needs a heap of 1 GB or more");
            }
            millis.add((System.nanoTime() - before) / 1e6);
        }
        wire.send("DELETE", "/v1/jobs/queue-probe", "");
        return millis;
    }

    /** Runs with the highest priority pass the slot on, until the next blocker gets it. */
    private static List<Double> handovers(Wire wire) throws IOException {
        Path stamps = Files.createTempFile("bench", ".stamps");
        try {
            String stamp = "date +%s%N >> " + stamps;
            save(wire, "queue-timed", stamp + "; " + stamp, POOL + ",\"priority\":100,\"queue_limit\":1000");
            for (int i = 0; i < WARM_UP + STARTS; i++) {
                enqueue(wire, "queue-timed");
            }
            enqueue(wire, "queue-blocker");
            wire.send("POST", "/v1/jobs/queue-blocker/cancel", "");
            List<String> lines = Bench.awaitLines(stamps, 2 * (WARM_UP + STARTS));
            wire.send("DELETE", "/v1/jobs/queue-timed", "");
            return IntStream.range(WARM_UP, lines.size() / 2)
                    .mapToObj(i -> (Long.parseLong(lines.get(2 * i)) - Long.parseLong(lines.get(2 * i - 1))) / 1e6)
                    .toList();
        } finally {
            Files.delete(stamps);
        }
    }

    private static List<Double> manualStarts(Wire wire) throws IOException {
        Path stamps = Files.createTempFile("bench", ".stamps");
        try {
            save(wire, "queue-manual", "date +%s%N >> " + stamps, "");
            List<Double> millis = new ArrayList<>();
            for (int i = 0; i < WARM_UP + STARTS; i++) {
                long before = ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now());
                wire.send("POST", "/v1/jobs/queue-manual/run", "");
                millis.add((Long.parseLong(Bench.awaitLines(stamps, i + 1).get(i)) - before) / 1e6);
            }
            wire.send("DELETE", "/v1/jobs/queue-manual", "");
            return millis.subList(WARM_UP, millis.size());
        } finally {
            Files.delete(stamps);
        }
    }

    private static void save(Wire wire, String name, String command, String more) throws IOException {
        wire.send(
                "POST",
                "/v1/jobs",
                "{\"name\":\"" + name + "\",\"schedule\":\"@manually\",\"executor\":\"shell\",\"executor_config\":"
                        + "{\"shell\":\"true\",\"command\":\"" + command + "\"}" + more + "}");
    }

    private static boolean enqueue(Wire wire, String job) throws IOException {
        return wire.send("POST", "/v1/jobs/" + job + "/run", "", "Prefer: respond-async")
                        .status()
                == 202;
    }
}
