package io.dkron.tests.bench;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.DkronProcess;
import io.dkron.tests.support.KeptOutputs;
import io.dkron.tests.support.ManyJobs;
import io.dkron.tests.support.Vitals;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Ten dashboards on one server with a heap of 256 MB: {@code Dashboards SECONDS [HOST]}. The server, which this starts, has
 * 10,000 jobs, of which twenty keep a hundred outputs of 255 kB each and twenty others run each second. The dashboards send
 * what the pages of {@code dkron-web} send, as often as those do at most, and follow the events; one more client reads all
 * executions of a job with their outputs now and then. Ends with 1 when the server ended, refused or failed a request, took a
 * second or more at the median of a kind of request, or holds more and more memory.
 */
public final class Dashboards {
    private static final int JOBS = 10_000;
    private static final int LARGE = 20;
    private static final int TICKING = 20;
    private static final int KEPT = 100;
    private static final Duration FULL_EACH = Duration.ofSeconds(10);
    private static final Duration LOOK_EACH = Duration.ofSeconds(20);
    private static final long GROWTH = 16L << 20;
    private static final int PAGES = 10; // of fewer requests a median says nothing

    /** A page: what it reads at first besides, what it reads again and again, and how often. */
    private record Page(List<String> first, Supplier<List<String>> again, Duration each) {}

    private final DkronProcess server;
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<String, List<Long>> took = new TreeMap<>(); // guarded by itself; nanoseconds by kind of request
    private final List<String> failures = new ArrayList<>(); // guarded by took

    private Dashboards(DkronProcess server) {
        this.server = server;
    }

    /** See the class. */
    public static void main(String[] args) throws Exception {
        Duration length = Duration.ofSeconds(args.length > 0 ? Integer.parseInt(args[0]) : 180);
        Path base = Files.createTempDirectory("dkron-dashboards");
        boolean well;
        try (DkronProcess server = DkronProcess.in(base)
                .at(args.length > 1 ? args[1] : "127.0.0.1")
                .env("DKRON_JAVA_OPTS", "-Xmx256m")
                .start()) {
            Dashboards load = new Dashboards(server);
            load.fill();
            well = load.run(length);
            if (!server.alive()) {
                System.out.println("the server ended: " + server.printed());
                well = false;
            }
        } finally {
            delete(base);
        }
        System.exit(well ? 0 : 1); // clients of the JDK keep threads
    }

    private static void delete(Path base) throws IOException, InterruptedException {
        new ProcessBuilder("rm", "-rf", base.toString()).inheritIO().start().waitFor();
    }

    private static void line(String format, Object... values) {
        System.out.println(String.format(Locale.ROOT, format, values));
    }

    private void fill() {
        long begun = System.nanoTime();
        ManyJobs.stored(
                server.url(), "quiet", JOBS - LARGE - TICKING, Api.base("quiet").put("schedule", "@yearly"));
        Api api = server.api();
        List<ObjectNode> large = IntStream.range(0, LARGE)
                .mapToObj(i -> i % 4 == 3 ? KeptOutputs.binary("large-" + i) : KeptOutputs.text("large-" + i))
                .toList();
        KeptOutputs.make(api, large, KEPT);
        for (int i = 0; i < TICKING; i++) {
            api.save(Api.shell("tick-" + i, "@every 1s", i == 0 ? "date; exit 1" : "date"));
        }
        line(
                "%,d jobs, %,d outputs of 255 kB: filled in %.0f s",
                JOBS, LARGE * KEPT, (System.nanoTime() - begun) / 1e9);
    }

    // --- what the pages read: dkron-web, assets/js; a page reads again with each event of its jobs, but not more often

    private static Page overview() {
        return new Page(
                List.of("/v1/executions?_end=40&output_size_limit=0"),
                () -> List.of(
                        "/v1/overview?broken=20&explain",
                        "/v1/alerts?open&_end=100",
                        "/v1/stats/hourly?hours=25",
                        "/v1/executions?state=running&_end=30&output_size_limit=0",
                        "/v1/upcoming?limit=6"),
                Duration.ofSeconds(2));
    }

    private static Page job(String name, Duration each) {
        String job = "/v1/jobs/" + name;
        return new Page(
                List.of(),
                () -> List.of(
                        job,
                        job + "/executions?_end=200&output_size_limit=0",
                        job + "/schedule?count=10",
                        job + "/missed?_end=20"),
                each);
    }

    private static Page jobs() {
        return new Page(
                List.of(),
                () -> List.of("/v1/jobs?_start=0&_end=50&_sort=name&_order=ASC&explain"),
                Duration.ofMillis(1_500));
    }

    private static Page members() {
        return new Page(
                List.of(),
                () -> List.of("/v1/overview", "/v1/members", "/health/ready", "/v1/raft"),
                Duration.ofSeconds(5));
    }

    private Page run(String job) {
        String newest = server.api()
                .get("/v1/jobs/" + job + "/executions?_end=1&output_size_limit=0")
                .json()
                .get(0)
                .path("id")
                .asText();
        String executions = "/v1/jobs/" + job + "/executions";
        return new Page(
                List.of(executions + "/" + newest + "/output"),
                () -> List.of(
                        executions + "/" + newest + "?output_size_limit=0",
                        executions + "?_end=1000&output_size_limit=0"),
                Duration.ofSeconds(2));
    }

    private boolean run(Duration length) throws Exception {
        long until = System.nanoTime() + length.toNanos();
        List<Page> pages = List.of(
                overview(),
                overview(),
                overview(),
                overview(),
                job("tick-1", Duration.ofSeconds(1)),
                job("large-1", Duration.ofSeconds(3)),
                job("large-3", Duration.ofSeconds(3)),
                run("large-2"),
                jobs(),
                members());
        List<CompletableFuture<Void>> all = new ArrayList<>();
        for (Page page : pages) {
            threads.execute(this::follow);
            all.add(CompletableFuture.runAsync(() -> watch(page, until), threads));
        }
        all.add(CompletableFuture.runAsync(() -> readAll(until), threads));
        List<Vitals> vitals = new ArrayList<>();
        while (System.nanoTime() - until < 0 && server.alive()) {
            TimeUnit.NANOSECONDS.sleep(Math.min(LOOK_EACH.toNanos(), Math.max(1, until - System.nanoTime())));
            if (server.alive()) {
                vitals.add(Vitals.of(server.pid()));
                line("holds %s, PSS %d MB", vitals.get(vitals.size() - 1), Memory.pss(server.pid()));
            }
        }
        for (CompletableFuture<Void> each : all) {
            each.get(2, TimeUnit.MINUTES);
        }
        return told(vitals);
    }

    private void watch(Page page, long until) {
        long leader = 0;
        page.first().forEach(this::read);
        while (System.nanoTime() - until < 0 && server.alive()) {
            long begun = System.nanoTime();
            List<CompletableFuture<Void>> together = page.again().get().stream()
                    .map(path -> CompletableFuture.runAsync(() -> read(path), threads))
                    .toList();
            together.forEach(CompletableFuture::join);
            if (begun - leader > TimeUnit.SECONDS.toNanos(15)) {
                leader = begun;
                read("/v1/leader");
            }
            pause(page.each().toNanos() - (System.nanoTime() - begun));
        }
    }

    private void readAll(long until) {
        for (int i = 0; System.nanoTime() - until < 0 && server.alive(); i++) {
            long begun = System.nanoTime();
            read("/v1/jobs/large-" + i % LARGE + "/executions");
            pause(FULL_EACH.toNanos() - (System.nanoTime() - begun));
        }
    }

    private static void pause(long nanos) {
        try {
            TimeUnit.NANOSECONDS.sleep(Math.max(1_000_000, nanos));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Follows the events until the server or this process ends. */
    private void follow() {
        HttpRequest request = HttpRequest.newBuilder(URI.create(server.url() + "/v1/events"))
                .header("Accept", "text/event-stream")
                .build();
        try (InputStream events =
                client.send(request, HttpResponse.BodyHandlers.ofInputStream()).body()) {
            events.transferTo(java.io.OutputStream.nullOutputStream());
        } catch (IOException e) {
            System.out.println("events ended: " + e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void read(String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(server.url() + path))
                .header("Accept-Encoding", "gzip") // as browsers do
                .timeout(Duration.ofMinutes(1))
                .build();
        long begun = System.nanoTime();
        String failure = "";
        try {
            HttpResponse<InputStream> answer = client.send(request, HttpResponse.BodyHandlers.ofInputStream());
            try (InputStream body = answer.body()) {
                byte[] start = body.readNBytes(300);
                body.transferTo(java.io.OutputStream.nullOutputStream());
                failure = answer.statusCode() < 300
                        ? ""
                        : answer.statusCode() + " " + new String(start, StandardCharsets.UTF_8);
            }
        } catch (IOException e) {
            failure = e.toString();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            failure = "interrupted";
        }
        String kind = path.replaceAll("since=[^&]*&", "")
                .replaceAll("/\\d{19}-[^/?]*", "/ID")
                .replaceAll("-\\d+", "");
        synchronized (took) {
            took.computeIfAbsent(kind, k -> new ArrayList<>()).add(System.nanoTime() - begun);
            if (!failure.isEmpty()) {
                failures.add(path + ": " + failure);
            }
        }
    }

    private boolean told(List<Vitals> vitals) {
        int slow = 0;
        int failed;
        synchronized (took) {
            for (Map.Entry<String, List<Long>> each : took.entrySet()) {
                long[] sorted =
                        each.getValue().stream().mapToLong(n -> n).sorted().toArray();
                double median = sorted[(sorted.length - 1) / 2] / 1e6;
                boolean page =
                        sorted.length >= PAGES && !each.getKey().endsWith("/executions"); // those are 25 MB and more
                slow += page && median >= 1_000 ? 1 : 0;
                line(
                        "%6d  median %7.1f  p99 %7.1f  max %7.1f ms  %s",
                        sorted.length,
                        median,
                        sorted[(int) (0.99 * (sorted.length - 1))] / 1e6,
                        sorted[sorted.length - 1] / 1e6,
                        each.getKey());
            }
            failures.stream().limit(20).forEach(failure -> line("failed: %s", failure));
            failed = failures.size();
        }
        line("%d requests failed, %d kinds of request took a second or more at the median", failed, slow);
        long first = vitals.stream()
                .limit(Math.max(1, vitals.size() / 2))
                .mapToLong(Vitals::heap)
                .max()
                .orElse(0);
        long last = vitals.isEmpty() ? 0 : vitals.get(vitals.size() - 1).heap();
        line("heap in use: at most %,d in the first half, %,d at the end", first, last);
        return failed == 0 && slow == 0 && last <= first + GROWTH;
    }
}
