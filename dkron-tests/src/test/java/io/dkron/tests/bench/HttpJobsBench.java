package io.dkron.tests.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.ManyJobs;
import io.dkron.tests.support.Node;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** Many jobs that call a web server every five seconds, all at once. That web server counts and times the calls. */
final class HttpJobsBench {
    private static final int PERIOD = 5; // seconds
    private static final String PASSWORD = "benchmark";
    private static final byte[] ANSWER = "{\"ok\":true}".getBytes(StandardCharsets.UTF_8);

    private final int jobs;
    private final int rounds;
    private final boolean secure;
    private final boolean keepAlive;
    private final Queue<Long> calls = new ConcurrentLinkedQueue<>(); // milliseconds since 1970, ascending

    HttpJobsBench(int jobs, int seconds, List<String> options) {
        secure = options.contains("https");
        keepAlive = options.contains("keep-alive");
        this.jobs = jobs;
        this.rounds = Math.max(1, seconds / PERIOD);
    }

    void run(Path base, int servers) throws IOException {
        System.setProperty("sun.net.httpserver.nodelay", "true");
        System.setProperty("sun.net.httpserver.maxIdleConnections", Integer.toString(2 * jobs));
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        HttpServer site = secure ? secured(address, base) : HttpServer.create(address, jobs);
        site.createContext("/", call -> {
            try (call) {
                calls.add(System.currentTimeMillis());
                if (!keepAlive) {
                    call.getResponseHeaders().set("Connection", "close"); // as it was asked to, and as web servers say
                }
                call.sendResponseHeaders(200, ANSWER.length);
                call.getResponseBody().write(ANSWER);
            }
        });
        site.start();
        try (Cluster cluster = Cluster.of(base, servers, 0, Optional.empty()).start()) {
            Instant from = Instant.ofEpochSecond((Instant.now().getEpochSecond() / PERIOD + 3) * PERIOD);
            ManyJobs.stored(
                    cluster.leader().url(), "call", jobs, job(site.getAddress().getPort(), from));
            Clock.sleepUntil(from.minusMillis(100));
            List<Long> pids = cluster.servers().stream().map(Node::pid).toList();
            double before = ProcessorTime.of(pids);
            watch(cluster.leader(), from);
            System.out.printf(
                    Locale.ROOT,
                    "processor time of the servers for each call: %.2f ms%n",
                    (ProcessorTime.of(pids) - before) * 1e3 / calls.size());
            account(cluster.leader().api(), from);
        } finally {
            site.stop(0);
        }
    }

    private HttpServer secured(InetSocketAddress address, Path base) throws IOException {
        Path store = Files.createDirectories(base).resolve("site.p12");
        String keytool =
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        new ProcessBuilder(
                        keytool,
                        "-genkeypair",
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=site",
                        "-storepass",
                        PASSWORD,
                        "-keystore",
                        store.toString())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start()
                .onExit()
                .join();
        try {
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray()), PASSWORD.toCharArray());
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys.getKeyManagers(), null, null);
            HttpsServer site = HttpsServer.create(address, jobs);
            site.setExecutor(Executors.newCachedThreadPool()); // or one handshake keeps all other connections waiting
            site.setHttpsConfigurator(new HttpsConfigurator(context));
            return site;
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    private ObjectNode job(int port, Instant from) {
        ObjectNode job = Api.JSON
                .createObjectNode()
                .put("schedule", "*/" + PERIOD + " * * * * *")
                .put("executor", "http")
                .put("starts_at", from.minusSeconds(1).toString())
                .put("expires_at", from.plusSeconds((long) rounds * PERIOD - 1).toString());
        job.putObject("tags").put("dkron_server", "true:1");
        ObjectNode config = job.putObject("executor_config")
                .put("method", "GET")
                .put("url", (secure ? "https" : "http") + "://127.0.0.1:" + port + "/");
        if (secure) {
            config.put("tlsNoVerifyPeer", "true");
        }
        if (keepAlive) {
            config.put("headers", "[\"Connection: keep-alive\"]");
        }
        return job;
    }

    private void watch(Node leader, Instant from) {
        Api api = leader.api();
        List<Double> answers = new ArrayList<>();
        List<Long> memory = new ArrayList<>();
        Clock.sleepUntil(from);
        for (int fifth = 1; fifth <= 5; fifth++) {
            Instant until = from.plus(Duration.ofSeconds((long) rounds * PERIOD)
                    .multipliedBy(fifth)
                    .dividedBy(5));
            while (Instant.now().isBefore(until)) {
                long before = System.nanoTime();
                api.job("call-0");
                answers.add((System.nanoTime() - before) / 1e6);
                Clock.sleepUntil(Instant.now().plusMillis(200));
            }
            memory.add(Memory.pss(leader.pid()));
        }
        Samples all = new Samples(answers);
        System.out.printf(
                Locale.ROOT,
                "a job is read in p50 %.1f, p99 %.0f ms; the leader's PSS after each fifth of the time: %s MB%n",
                all.median(),
                all.quantile(0.99),
                memory);
    }

    private void account(Api api, Instant from) {
        Clock.sleepUntil(Instant.now().plusSeconds(PERIOD)); // for the last results
        JsonNode stored = api.get("/v1/jobs").json();
        System.out.printf(
                Locale.ROOT,
                "%,d calls due, %,d arrived, %s; recorded: %,d successes, %,d errors, %,d missed%n",
                (long) jobs * rounds,
                calls.size(),
                lateness(from),
                sum(stored, "success_count"),
                sum(stored, "error_count"),
                sum(stored, "missed_count"));
    }

    /** A call's place among all tells when it was due, but only if none is missing. */
    private String lateness(Instant from) {
        if (calls.size() != jobs * rounds) {
            return "lateness unknown";
        }
        List<Double> late = new ArrayList<>();
        for (long at : calls) {
            int round = late.size() / jobs;
            late.add(at - from.toEpochMilli() - round * PERIOD * 1e3);
        }
        Samples all = new Samples(late);
        return String.format(
                Locale.ROOT,
                "late by p50 %.0f, p99 %.0f, max %.0f ms",
                all.median(),
                all.quantile(0.99),
                all.quantile(1));
    }

    private static long sum(JsonNode jobs, String field) {
        return jobs.findValues(field).stream().mapToLong(JsonNode::asLong).sum();
    }
}
