package io.dkron.tests.bench;

import io.dkron.core.time.Nanos;
import io.dkron.tests.support.Api;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.ObjDoubleConsumer;

/** The loads whose rates and latencies {@link CompareBench} measures, once cold and once warm. */
final class ComparedLoads {
    private static final int BURST_SECONDS = 2;
    private static final int BURSTS = 4;
    private static final Duration READING = Duration.ofSeconds(4);

    /** One load, which reports its figures. */
    interface Row {
        void measure() throws IOException, InterruptedException;
    }

    private final URI server;
    private final Path directory;
    private final ObjDoubleConsumer<String> figures;

    /** @param directory for the files that jobs write */
    ComparedLoads(URI server, Path directory, ObjDoubleConsumer<String> figures) {
        this.server = server;
        this.directory = directory;
        this.figures = figures;
    }

    /**
     * The loads by kind: manual runs, scheduled runs, saves and reads. Run them in this order, since the reads need the
     * 3,000 jobs that the saves create.
     */
    List<List<Row>> byKind() {
        return List.of(
                List.of(() -> runNow(1), () -> runNow(8)),
                List.of(this::shellRuns, this::longCommands, () -> burst(200)),
                List.of(() -> create(1, 300), () -> create(16, 1_000), () -> create(64, 1_700)),
                List.of(
                        () -> figures.accept(
                                "reads of one job/s, connections: 16", reads("/v1/jobs/job-16-0", READING)),
                        () -> figures.accept(
                                "list of 3,000 jobs, ms",
                                gets("/v1/jobs", 1, 10).millis(0.5)),
                        () -> figures.accept(
                                "its first page, ms",
                                gets("/v1/jobs?_start=0&_end=20", 1, 20).millis(0.5))));
    }

    /** Deletes the jobs that the saves have created, so that both rounds start alike. */
    void deleteJobs() throws InterruptedException {
        delete("job-16-", 1_000);
        delete("job-1-", 300);
        delete("job-64-", 1_700);
    }

    /** Reads, saves and manual runs in turn, while 20 commands are due in each second. */
    void warmUp() throws InterruptedException {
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
            throw new IllegalStateException(server + ": " + result);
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
        figures.accept(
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
        figures.accept("manual run started, ms, clients: " + clients, new Samples(started).median());
        figures.accept("manual run answered, ms, clients: " + clients, new Samples(answered).median());
        delete("now-", clients);
    }

    private void shellRuns() throws IOException, InterruptedException {
        int jobs = 50;
        int seconds = 6;
        send(8, jobs, (wire, n) -> save(wire, Bench.job("each-" + n, "* * * * * *")));
        Clock.sleepUntil(Instant.now().plusSeconds(2));
        double before = ProcessorTime.ofOthers();
        Clock.sleepUntil(Instant.now().plusSeconds(seconds));
        figures.accept(
                "processor time of a shell run at 50 a second, ms",
                (ProcessorTime.ofOthers() - before) * 1e3 / (jobs * seconds));
        delete("each-", jobs);
    }

    private void longCommands() throws IOException, InterruptedException {
        int jobs = 40;
        int period = 3;
        int bursts = 3;
        send(
                8,
                jobs,
                (wire, n) -> save(
                        wire,
                        Api.shell("long-" + n, "*/" + period + " * * * * *", "sleep 2")
                                .toString()));
        Instant from = Instant.ofEpochSecond((Instant.now().getEpochSecond() / period + 2) * period)
                .minusMillis(100);
        Clock.sleepUntil(from);
        double before = ProcessorTime.ofOthers();
        Clock.sleepUntil(from.plusSeconds(bursts * period));
        figures.accept(
                "processor time of each of 40 long commands at once, ms",
                (ProcessorTime.ofOthers() - before) * 1e3 / (jobs * bursts));
        delete("long-", jobs);
    }

    private void burst(int jobs) throws IOException, InterruptedException {
        Path stamps = Files.createTempFile(directory, "stamps", "");
        send(8, jobs, (wire, n) -> save(wire, stamping("burst-" + n, "*/" + BURST_SECONDS + " * * * * *", stamps)));
        Instant from = Instant.ofEpochSecond((Instant.now().getEpochSecond() / BURST_SECONDS + 1) * BURST_SECONDS);
        Clock.sleepUntil(from.plusSeconds((BURSTS + 1) * BURST_SECONDS)); // for the late commands of the last burst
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
        figures.accept(jobs + " commands due at once: late, p50, ms", new Samples(late).median());
        figures.accept(jobs + " commands due at once: late, p99, ms", new Samples(late).quantile(0.99));
        delete("burst-", jobs);
    }
}
