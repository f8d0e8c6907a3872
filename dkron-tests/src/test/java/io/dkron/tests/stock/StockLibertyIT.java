package io.dkron.tests.stock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dkron.core.testing.Claims;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Distribution;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Any Jakarta EE server's way: EAR and server.xml in a user directory, settings by the environment, {@code server run}. */
class StockLibertyIT {
    @TempDir
    Path folder;

    private final int port = Claims.port();
    private final Api api = new Api("http://127.0.0.1:" + port);
    private Process process;

    @AfterEach
    void stop() throws InterruptedException {
        if (process == null) {
            return;
        }
        process.descendants().forEach(ProcessHandle::destroy);
        process.destroy();
        if (!process.waitFor(60, TimeUnit.SECONDS)) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    @Test
    void aJobRunsWithSettingsFromTheEnvironment() throws Exception {
        start(shipped -> shipped, Map.of("DKRON_ENABLE_PROMETHEUS", "false"));

        assertThat(api.get("/health").text()).contains("\"status\":\"healthy\"");
        assertThat(api.get("/v1").json().path("agent").path("name").asText()).isEqualTo("stock1");
        assertThat(api.get("/metrics").status())
                .as("DKRON_ENABLE_PROMETHEUS=false")
                .isEqualTo(404);
        assertThat(api.get("/ui/").text()).contains("<title");

        runAShellJob();
        assertThat(folder.resolve("data")).isDirectory();

        // More than the 24 threads for requests: the requests that follow are answered while all of them block.
        assertThat(blockedAtOnce(40, 40)).isEqualTo(40);
    }

    @Test
    @WholeRun
    void theLimitOfTheManagedExecutorMakesRunsWait() throws Exception {
        start(shipped -> replaced(shipped, "max=\"256\"", "max=\"2\""), Map.of());

        assertThat(blockedAtOnce(6, 2)).isEqualTo(2);
    }

    @Test
    @WholeRun
    void oneIncludeAddsMicroProfileToAServerXmlWithoutOurExecutor() throws Exception {
        Files.copy(
                Distribution.root().resolve("microprofile.xml"),
                Files.createDirectories(folder.resolve("usr/servers/dkron")).resolve("microprofile.xml"));
        start(
                shipped -> replaced(
                        replaced(shipped, "<include [^>]*microprofile.xml[^>]*>", ""),
                        "(?s)<managedExecutorService.*</managedExecutorService>",
                        "<include location=\"microprofile.xml\"/>"),
                Map.of());
        runAShellJob();

        assertThat(api.get("/health").json().findValuesAsText("name"))
                .containsExactlyInAnyOrder("dkron-live", "dkron-ready", "dkron-started");
        assertThat(api.get("/metrics").text())
                .contains(
                        "dkron_job_failing{job_name=\"stock\",mp_scope=\"application\",} 0.0",
                        "memory_usedHeap_bytes{mp_scope=\"base\"",
                        "threadpool_size{mp_scope=\"vendor\"")
                .doesNotContain("http_server_request");
        assertThat(api.get("/ui/").text()).contains("<title");
        assertThat(api.get("/ibm/api/").text()).contains("urn:dkron:problem:not-found");
    }

    private static String replaced(String text, String regex, String replacement) {
        assertThat(text).containsPattern(regex);
        return text.replaceFirst(regex, replacement);
    }

    /** Starts runs that hold a thread each, and lets them end once enough have begun. Returns how many ran at once. */
    private int blockedAtOnce(int runs, int enough) throws IOException {
        Path gate = Files.createDirectory(folder.resolve("gate"));
        List<String> jobs = IntStream.range(0, runs).mapToObj(i -> "block" + i).toList();
        for (String name : jobs) {
            ObjectNode job = Api.base(name).put("executor", "blocking");
            job.putObject("executor_config").put("gate", gate.toString());
            assertThat(api.post("/v1/jobs?runoncreate", job.toString()).status())
                    .isEqualTo(201);
        }
        await("runs to block")
                .atMost(Duration.ofSeconds(60))
                .until(() -> jobs.stream()
                                .filter(name -> Files.exists(gate.resolve(name + ".started")))
                                .count()
                        >= enough);
        for (String name : jobs) {
            await("the order of " + name)
                    .atMost(Duration.ofSeconds(60))
                    .pollDelay(Duration.ZERO)
                    .until(() -> api.executions(name).size() == 1);
        }
        Files.createFile(gate.resolve("open"));
        await("all runs to succeed")
                .atMost(Duration.ofSeconds(60))
                .until(() -> jobs.stream()
                        .allMatch(name -> api.job(name).path("success_count").asInt() == 1));
        return jobs.stream()
                .mapToInt(name -> Integer.parseInt(
                        api.executions(name).path(0).path("output").asText()))
                .max()
                .orElseThrow();
    }

    private void runAShellJob() {
        String job = "{\"name\":\"stock\",\"schedule\":\"@manually\",\"executor\":\"shell\","
                + "\"executor_config\":{\"command\":\"echo on a stock server\",\"shell\":\"true\"}}";
        assertThat(api.post("/v1/jobs", job).status()).isEqualTo(201);
        assertThat(api.post("/v1/jobs/stock/run").status()).isBetween(200, 202);
        await("the run's result")
                .atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(
                                api.executions("stock").path(0).path("output").asText())
                        .contains("on a stock server"));
    }

    /** @param edit changes the text of our server.xml */
    private void start(UnaryOperator<String> edit, Map<String, String> settings) throws IOException {
        Path server = Files.createDirectories(folder.resolve("usr/servers/dkron/apps"));
        Files.writeString(
                server.resolveSibling("server.xml"),
                edit.apply(Files.readString(Distribution.root().resolve("server.xml"))));
        BlockingExecutor.install(folder.resolve("plugins"));
        Files.copy(Distribution.root().resolve("dkron-ear/target/dkron.ear"), server.resolve("dkron.ear"));
        ProcessBuilder builder = new ProcessBuilder(
                        stock().resolve("bin/server").toString(), "run", "dkron")
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("console.log").toFile());
        var environment = builder.environment();
        environment.keySet().removeIf(name -> name.startsWith("DKRON_"));
        environment.put("WLP_USER_DIR", folder.resolve("usr").toString());
        environment.put("JVM_ARGS", "-XX:+UseSerialGC -XX:TieredStopAtLevel=1"); // half the processor time
        environment.put("DKRON_SERVER", "true");
        environment.put("DKRON_NODE_NAME", "stock1");
        environment.put("DKRON_HTTP_HOST", "127.0.0.1");
        environment.put("DKRON_HTTP_PORT", String.valueOf(port));
        environment.put("DKRON_BIND_ADDR", "127.0.0.1:" + Claims.port());
        environment.put("DKRON_RPC_PORT", String.valueOf(Claims.port()));
        environment.put("DKRON_RAFT_PORT", String.valueOf(Claims.port()));
        environment.put("DKRON_DATA_DIR", folder.resolve("data").toString());
        environment.put("DKRON_PLUGINS_DIR", folder.resolve("plugins").toString());
        environment.putAll(settings);
        process = builder.start();
        await("readiness; its log: " + folder.resolve("console.log"))
                .atMost(Duration.ofMinutes(5)) // without the class-data archive, beside other tests
                .ignoreExceptions()
                .failFast("the server ended: " + folder.resolve("console.log"), () -> !process.isAlive())
                .until(() -> api.get("/health/ready").status() == 200);
    }

    /** The runtime as Maven Central has it, unpacked once for all runs of the tests. */
    private static Path stock() throws IOException {
        Path zip = Path.of(System.getProperty("dkron.stock.zip"));
        Path folder = Path.of("target", "stock-" + zip.getFileName()).toAbsolutePath();
        if (!Files.isDirectory(folder)) {
            Path part = Files.createTempDirectory(Files.createDirectories(folder.getParent()), "stock");
            unpack(zip, part);
            Files.move(part, folder, StandardCopyOption.ATOMIC_MOVE);
        }
        return folder.resolve("wlp");
    }

    private static void unpack(Path zip, Path folder) throws IOException {
        try (ZipFile file = new ZipFile(zip.toFile())) {
            for (Enumeration<? extends ZipEntry> entries = file.entries(); entries.hasMoreElements(); ) {
                ZipEntry entry = entries.nextElement();
                Path target = folder.resolve(entry.getName()).normalize();
                if (!target.startsWith(folder)) {
                    throw new IOException("outside of the archive: " + entry.getName());
                }
                if (entry.isDirectory()) {
                    Files.createDirectories(target);
                    continue;
                }
                Files.createDirectories(target.getParent());
                try (InputStream in = file.getInputStream(entry)) {
                    Files.copy(in, target);
                }
                if (target.getParent().endsWith("bin")) {
                    Files.setPosixFilePermissions(target, PosixFilePermissions.fromString("rwxr-xr-x"));
                }
            }
        }
    }
}
