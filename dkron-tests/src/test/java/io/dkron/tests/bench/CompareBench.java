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
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Servers with Dkron's API, one after the other: {@code CompareBench URL COMMAND [URL COMMAND]...}. Each command starts a
 * server in a new directory. Each server gets the same round of loads twice: cold, with a restart before each load, and warm, after a
 * {@link WarmPhase}. Prints a table, with the ratio of the first server to each of the others.
 */
public final class CompareBench {
    private static final int BURST_SECONDS = 2;
    private static final int BURSTS = 4;
    private static final Duration SETTLE = Duration.ofSeconds(4);
    private static final Duration IDLE = Duration.ofSeconds(12);
    private static final Duration READING = Duration.ofSeconds(4);

    private final URI server;
    private final Path directory;
    private final Map<String, Double> cold = new LinkedHashMap<>();
    private final Map<String, Double> warm = new LinkedHashMap<>();
    /** The round that is being measured. */
    private Map<String, Double> figures = cold;

    private Process process;

    private CompareBench(URI server) throws IOException {
        this.server = server;
        this.directory = Files.createTempDirectory("dkron-bench");
    }

    /** See the class. */
    public static void main(String[] args) throws IOException, InterruptedException {
        if (args.length == 0 || args.length % 2 != 0) {
            System.err.println("usage: compare URL COMMAND [URL COMMAND]...");
            System.exit(2);
        }
        List<CompareBench> servers = new ArrayList<>();
        for (int i = 0; i < args.length; i += 2) {
            CompareBench bench = new CompareBench(URI.create(args[i]));
            bench.measure(args[i + 1]);
            servers.add(bench);
        }
        System.out.println(
                servers.size() == 1
                        ? "| what | cold | warm |\n|---|---|---|"
                        : "| what | cold | ratio | warm | ratio |\n|---|---|---|---|---|");
        for (String what : Stream.concat(servers.get(0).cold.keySet().stream(), servers.get(0).warm.keySet().stream())
                .distinct()
                .toList()) {
            System.out.printf(
                    "| %s | %s | %s |%n",
                    what,
                    cells(servers, bench -> bench.cold.getOrDefault(what, Double.NaN)),
                    cells(servers, bench -> bench.warm.getOrDefault(what, Double.NaN)));
        }
    }

    private static String cells(List<CompareBench> servers, ToDoubleFunction<CompareBench> figure) {
        double first = figure.applyAsDouble(servers.get(0));
        if (servers.size() == 1) {
            return text(first);
        }
        if (Double.isNaN(first)) {
            return "|";
        }
        List<Double> all = servers.stream().map(figure::applyAsDouble).toList();
        return all.stream().map(CompareBench::text).collect(Collectors.joining(" : ")) + " | "
                + all.stream()
                        .skip(1)
                        .map(other -> String.format(Locale.ROOT, "%.2f", first / other))
                        .collect(Collectors.joining("; "));
    }

    private static String text(double value) {
        String format = value >= 100 ? "%,.0f" : value >= 1 ? "%.1f" : "%.2f";
        return Double.isNaN(value) ? "" : String.format(Locale.ROOT, format, value);
    }

    private void measure(String command) throws IOException, InterruptedException {
        try {
            long before = System.nanoTime();
            start(command);
            note("start until it leads, s", (System.nanoTime() - before) / 1e9);
            note("PSS after the start, MB", (double) Memory.pss(process.pid()));
            idle(process.pid());
            for (Row row : rows()) {
                row.measure();
                stop(); // or each row would warm the code for the next
                start(command);
                Clock.sleepUntil(Instant.now().plus(SETTLE)); // the original leads before it can run jobs
            }
            deleteJobsOfRows();
            warmUp();
            figures = warm;
            for (Row row : rows()) {
                row.measure();
            }
            note("PSS after the round, MB", (double) Memory.pss(process.pid()));
            deleteJobsOfRows();
            idle(process.pid());
        } finally {
            stop();
        }
    }

    private void start(String command) throws IOException {
        Path log = directory.resolve("log");
        process = new ProcessBuilder("sh", "-c", "exec " + command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        await("the server to lead, see " + log)
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(20))
                .failFast("the server ended, see " + log, () -> !process.isAlive())
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(this::leads);
    }

    private void stop() throws InterruptedException {
        if (process != null) {
            process.destroy();
            if (!process.waitFor(1, TimeUnit.MINUTES)) {
                process.destroyForcibly().waitFor();
            }
        }
    }

    /** Also reports the figure at once, since a comparison takes minutes. */
    private void note(String what, double value) {
        figures.put(what, value);
        System.err.println(server + (warm.isEmpty() ? " cold: " : " warm: ") + what + ": " + text(value));
    }

    private boolean leads() throws IOException {
        try (Wire wire = new Wire(server)) {
            return wire.send("GET", "/v1/isleader", "").status() == 200;
        }
    }

    private void idle(long pid) {
        Clock.sleepUntil(Instant.now().plus(SETTLE));
        double before = ProcessorTime.of(List.of(pid));
        Clock.sleepUntil(Instant.now().plus(IDLE));
        note("idle, % of a core", (ProcessorTime.of(List.of(pid)) - before) * 100 / IDLE.toSeconds());
    }

    private interface Row {
        void measure() throws IOException, InterruptedException;
    }

    private List<Row> rows() {
        return List.of(
                () -> create(16, 1_000),
                () -> runNow(1),
                () -> runNow(8),
                this::shellRuns,
                () -> burst(200),
                () -> create(1, 300),
                () -> create(64, 1_700),
                () -> note("reads of one job/s, connections: 16", reads("/v1/jobs/job-16-0", READING)),
                () -> note("list of 3,000 jobs, ms", gets("/v1/jobs", 1, 10).millis(0.5)),
                () -> note(
                        "its first page, ms",
                        gets("/v1/jobs?_start=0&_end=20", 1, 20).millis(0.5)));
    }

    /** So that both rounds start alike. */
    private void deleteJobsOfRows() throws InterruptedException {
        delete("job-16-", 1_000);
        delete("job-1-", 300);
        delete("job-64-", 1_700);
    }

    /** Reads, saves and manual runs in turn, while 20 commands are due in each second. */
    private void warmUp() throws InterruptedException {
        int jobs = 20;
        Instant end = Instant.now().plus(WarmPhase.length());
        send(1, jobs, (wire, n) -> save(wire, Bench.job("due-" + n, "* * * * * *")));
        while (Instant.now().isBefore(end)) {
            send(16, 200, (wire, n) -> save(wire, Bench.job("warm-" + n, "@every 10h")));
            gets("/v1/jobs/warm-0", 16, 5_000);
            send(4, 40, (wire, n) -> wire.send("POST", "/v1/jobs/warm-" + n, "").status() / 100 == 2);
            gets("/v1/jobs", 1, 2);
            delete("warm-", 200);
        }
        delete("due-", jobs);
    }

    private double reads(String path, Duration length) throws InterruptedException {
        long requests = 0;
        long nanos = 0;
        while (nanos < length.toNanos()) {
            Load.Result result = gets(path, 16, 10_000);
            requests += result.requests();
            nanos += result.nanos();
        }
        return requests * 1e9 / nanos;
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
                16,
                count,
                (wire, n) -> wire.send("DELETE", "/v1/jobs/" + prefix + n, "").status() == 200);
    }

    private void create(int connections, int count) throws InterruptedException {
        String prefix = "job-" + connections + "-";
        note(
                "saves/s, connections: " + connections,
                send(connections, count, (wire, n) -> save(wire, Bench.job(prefix + n, "@every 10h")))
                        .perSecond());
    }

    /** A job whose command writes down when it started, so that no server is taken at its word. */
    private static String stamping(String name, String schedule, Path stamps) {
        return Api.shell(name, schedule, "date +%s%N >> " + stamps).toString();
    }

    private void runNow(int clients) throws IOException, InterruptedException {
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
        note("manual run started, ms, clients: " + clients, new Samples(started).median());
        note("manual run answered, ms, clients: " + clients, new Samples(answered).median());
        delete("now-", clients);
    }

    private void shellRuns() throws IOException, InterruptedException {
        int jobs = 50;
        int seconds = 6;
        send(8, jobs, (wire, n) -> save(wire, Bench.job("each-" + n, "* * * * * *")));
        Clock.sleepUntil(Instant.now().plusSeconds(2));
        double before = ProcessorTime.ofOthers();
        Clock.sleepUntil(Instant.now().plusSeconds(seconds));
        note(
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
        note(jobs + " commands due at once: late, p50, ms", new Samples(late).median());
        note(jobs + " commands due at once: late, p99, ms", new Samples(late).quantile(0.99));
        delete("burst-", jobs);
    }
}
