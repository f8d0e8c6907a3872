package io.dkron.tests.bench;

import static org.awaitility.Awaitility.await;

import io.dkron.core.time.Nanos;
import io.dkron.tests.support.Api;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/**
 * Servers with Dkron's API, one after the other: {@code CompareBench URL COMMAND [URL COMMAND]}. Each command starts a
 * server in a new directory. Prints a table, for two servers with the ratio of the first to the second.
 */
public final class CompareBench {
    private static final int BURST_SECONDS = 2;
    private static final int BURSTS = 5;

    private final URI server;
    private final Path directory;
    private final Map<String, Double> figures = new LinkedHashMap<>();

    private CompareBench(URI server) throws IOException {
        this.server = server;
        this.directory = Files.createTempDirectory("dkron-bench");
    }

    /** See the class. */
    public static void main(String[] args) throws IOException, InterruptedException {
        if (args.length != 2 && args.length != 4) {
            System.err.println("usage: compare URL COMMAND [URL COMMAND]");
            System.exit(2);
        }
        Map<String, Double> first = new CompareBench(URI.create(args[0])).measure(args[1]);
        if (args.length == 2) {
            first.forEach((what, value) -> System.out.printf(Locale.ROOT, "| %s | %,.1f |%n", what, value));
            return;
        }
        Map<String, Double> second = new CompareBench(URI.create(args[2])).measure(args[3]);
        System.out.println("| what | first | second | ratio |\n|---|---|---|---|");
        first.forEach((what, value) -> System.out.printf(
                Locale.ROOT,
                "| %s | %,.1f | %,.1f | %.2f |%n",
                what,
                value,
                second.get(what),
                value / second.get(what)));
    }

    private Map<String, Double> measure(String command) throws IOException, InterruptedException {
        Path log = directory.resolve("log");
        long before = System.nanoTime();
        Process process = new ProcessBuilder("sh", "-c", "exec " + command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            await("the server to lead, see " + log)
                    .atMost(Duration.ofMinutes(2))
                    .pollInterval(Duration.ofMillis(20))
                    .failFast("the server ended, see " + log, () -> !process.isAlive())
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(this::leads);
            figures.put("start until it leads, s", (System.nanoTime() - before) / 1e9);
            figures.put("cold: resident memory, MB", (double) Memory.resident(process.pid()));
            load();
            figures.put("resident memory at the end, MB", (double) Memory.resident(process.pid()));
            return figures;
        } finally {
            process.destroy();
            if (!process.waitFor(1, TimeUnit.MINUTES)) {
                process.destroyForcibly().waitFor();
            }
        }
    }

    private boolean leads() throws IOException {
        try (Wire wire = new Wire(server)) {
            return wire.send("GET", "/v1/isleader", "").status() == 200;
        }
    }

    private void load() throws IOException, InterruptedException {
        create("cold: ", 16, 1_000);
        runNow("cold: ", 8);
        shellRuns();
        burst(100);
        burst(200);
        runNow("", 1);
        runNow("", 8);
        create("", 1, 400);
        create("", 16, 2_500);
        create("", 64, 2_500);
        String job = "/v1/jobs/job-16-1000-0";
        gets(job, 16, 20_000);
        figures.put("one job read/s, 16 connections", gets(job, 16, 40_000).perSecond());
        figures.put("list of 6,400 jobs, ms", gets("/v1/jobs", 1, 20).millis(0.5));
        figures.put(
                "its first page, ms", gets("/v1/jobs?_start=0&_end=20", 1, 40).millis(0.5));
    }

    /** @throws IllegalStateException if a request fails, since errors may be fast */
    private Load.Result send(int connections, int count, Load.Request request) throws InterruptedException {
        Load.Result result = Load.run(server, connections, count, request);
        if (result.failed() > 0) {
            throw new IllegalStateException(server + ": " + result + ", after " + figures);
        }
        return result;
    }

    private Load.Result gets(String path, int connections, int count) throws InterruptedException {
        return send(connections, count, (wire, n) -> wire.send("GET", path, "").status() == 200);
    }

    private static boolean save(Wire wire, String job) throws IOException {
        return wire.send("POST", "/v1/jobs", job).status() == 201;
    }

    private void delete(String prefix, int count) throws InterruptedException {
        send(
                8,
                count,
                (wire, n) -> wire.send("DELETE", "/v1/jobs/" + prefix + n, "").status() == 200);
    }

    private void create(String state, int connections, int count) throws InterruptedException {
        String prefix = "job-" + connections + "-" + count + "-";
        figures.put(
                state + "creations/s, connections: " + connections,
                send(connections, count, (wire, n) -> save(wire, Bench.job(prefix + n, "@every 10h")))
                        .perSecond());
    }

    /** A job whose command writes down when it started, so that no server is taken at its word. */
    private static String stamping(String name, String schedule, Path stamps) {
        return Api.shell(name, schedule, "date +%s%N >> " + stamps).toString();
    }

    private void runNow(String state, int clients) throws IOException, InterruptedException {
        Path stamps = Files.createTempDirectory(directory, "stamps");
        Queue<Integer> free = new ConcurrentLinkedQueue<>();
        send(
                1,
                clients,
                (wire, n) -> free.add(n)
                        && save(wire, stamping("now-" + n, "@manually", Files.createFile(stamps.resolve("of-" + n)))));
        Queue<Double> started = new ConcurrentLinkedQueue<>();
        Queue<Double> answered = new ConcurrentLinkedQueue<>();
        send(clients, 200, (wire, n) -> {
            int job = free.remove();
            Path file = Files.writeString(stamps.resolve("of-" + job), "");
            long asked = Nanos.of(Instant.now());
            boolean ran = wire.send("POST", "/v1/jobs/now-" + job, "").status() / 100 == 2;
            answered.add((Nanos.of(Instant.now()) - asked) / 1e6);
            List<String> lines = Bench.awaitLines(file, 1);
            lines.forEach(line -> started.add((Long.parseLong(line) - asked) / 1e6));
            return free.add(job) && ran && lines.size() == 1;
        });
        figures.put(state + "manual run started, ms, clients: " + clients, new Samples(started).median());
        figures.put(state + "manual run answered, ms, clients: " + clients, new Samples(answered).median());
        delete("now-", clients);
    }

    private void shellRuns() throws IOException, InterruptedException {
        int jobs = 50;
        int seconds = 8;
        send(8, jobs, (wire, n) -> save(wire, Bench.job("each-" + n, "* * * * * *")));
        Clock.sleepUntil(Instant.now().plusSeconds(2));
        double before = ProcessorTime.ofOthers();
        Clock.sleepUntil(Instant.now().plusSeconds(seconds));
        figures.put(
                "processor time of a shell run at 50 a second, ms",
                (ProcessorTime.ofOthers() - before) * 1e3 / (jobs * seconds));
        delete("each-", jobs);
    }

    private void burst(int jobs) throws IOException, InterruptedException {
        Path stamps = Files.createTempFile(directory, "stamps", "");
        send(8, jobs, (wire, n) -> save(wire, stamping("burst-" + n, "*/" + BURST_SECONDS + " * * * * *", stamps)));
        Instant from = Instant.ofEpochSecond((Instant.now().getEpochSecond() / BURST_SECONDS + 1) * BURST_SECONDS);
        Clock.sleepUntil(from.plusSeconds(BURSTS * BURST_SECONDS).minusMillis(500));
        List<Long> starts = Files.readAllLines(stamps).stream()
                .map(line -> Long.parseLong(line) - Nanos.of(from))
                .filter(nanos -> nanos >= 0)
                .sorted()
                .toList();
        List<Double> late = new ArrayList<>();
        for (int i = 0; i < jobs * BURSTS; i++) {
            int burst = i / jobs;
            late.add(i < starts.size() ? starts.get(i) / 1e6 - burst * BURST_SECONDS * 1e3 : Double.POSITIVE_INFINITY);
        }
        figures.put(jobs + " commands due at once: late, p50, ms", new Samples(late).median());
        figures.put(jobs + " commands due at once: late, p99, ms", new Samples(late).quantile(0.99));
        delete("burst-", jobs);
    }
}
