package io.dkron.cli.launch;

import io.dkron.agent.process.ProcessBridge;
import io.dkron.connectors.backends.Backends;
import io.dkron.core.config.HostPort;
import io.dkron.core.config.HttpAccess;
import io.dkron.core.config.ListText;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.store.StoreException;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.stream.Stream;

/**
 * A server: Liberty and the application in this process. Logs one line when it takes changes. Stops it properly on SIGTERM,
 * on SIGINT, or when the application asks for it; a second signal ends the process at once.
 */
final class ServerProcess {
    private static final String NAME = "dkron";
    private static final int MAX_TRAINING_MINUTES = 5;

    private final Settings settings;
    private final List<String> warnings;
    private final String node;
    private final Console console;
    private final Reloading reloading;
    /** Completed with the exit code when the process has to end. */
    private final CompletableFuture<Integer> end = new CompletableFuture<>();

    /** Completed once the application has started, with the reasons why it takes no changes yet. */
    private final CompletableFuture<Supplier<List<String>>> started = new CompletableFuture<>();

    private final Consumer<String> training;

    /** @param training see {@link NodeLauncher} */
    ServerProcess(Settings settings, List<String> warnings, Reloading reloading, Consumer<String> training) {
        this.training = training;
        this.reloading = reloading;
        this.settings = settings;
        this.warnings = warnings;
        this.node = settings.isGiven(Setting.NODE_NAME) ? settings.string(Setting.NODE_NAME) : hostName();
        this.console = new Console(settings.string(Setting.LOG_FORMAT).equals("json"), node);
    }

    /** Runs until the node has stopped. @return the exit code */
    int run() {
        Logs.install(console, settings.string(Setting.LOG_LEVEL));
        warnings.forEach(warning -> console.print(Instant.now(), Level.WARNING, warning));
        Path path =
                settings.path(Setting.DATA_DIR).orElseThrow().toAbsolutePath().normalize();
        try {
            Backends.packed().require(settings.string(Setting.BACKEND));
        } catch (StoreException e) {
            console.refuse(e.getMessage());
            return 1;
        }
        try (DataDirectory data = DataDirectory.open(path);
                Endpoints endpoints = Endpoints.of(settings)) {
            return serve(data, endpoints);
        } catch (DataDirectory.Unusable | Endpoints.Taken e) {
            console.refuse(e.getMessage());
        } catch (IOException e) {
            console.refuse("--data-dir " + path + ": " + e.getMessage());
        }
        return 1;
    }

    private int serve(DataDirectory data, Endpoints endpoints) throws IOException {
        Path home = Path.of(System.getProperty("dkron.home"));
        Path user = home.resolve("usr");
        Path server = user.resolve("servers").resolve(NAME);
        File disk = data.path().toFile();
        LibertyOutput.requireRoom(disk);
        Path output = LibertyOutput.prepare(data.path(), server, home.resolve("cache"));
        Optional<HttpsKeys> https = HttpsKeys.of(settings, server, output.resolve(NAME));
        https.ifPresent(keys -> endpoints.secure(keys.variables()));
        MicroProfileConfiguration.apply(settings, server, output.resolve(NAME));
        LibertyLines.capture(console, this::notStarted);
        putProperties(data.path(), home);
        https.ifPresent(keys -> System.setProperty(
                Setting.HTTP_HOSTS.property(),
                ListText.join(Stream.concat(settings.list(Setting.HTTP_HOSTS).stream(), keys.names().stream())
                        .toList())));
        ProcessBridge.launched(started::complete, this::notStarted, end::complete);
        Signals.onStop(() -> end.complete(0));
        Signals.onReload(() -> reloading.reload(fresh -> ProcessBridge.reload(fresh.toProperties())));
        EmbeddedLiberty liberty = new EmbeddedLiberty(home.resolve("wlp"), user, output, NAME);
        try {
            boolean trains = Boolean.getBoolean("dkron.train");
            if (trains) { // a build or a package's installation waits for it, and nobody reads its log meanwhile
                end.completeOnTimeout(1, MAX_TRAINING_MINUTES, TimeUnit.MINUTES);
            }
            liberty.start(endpoints.variables());
            CompletableFuture.anyOf(started, end).get();
            if (started.isDone()) {
                https.ifPresent(HttpsKeys::follow);
            }
            if (started.isDone() && new ReadinessWaiter(started.get(), this::waiting, System::nanoTime).await(end)) {
                console.info(readyLine(endpoints, data.path()));
                if (trains) {
                    Training.run(endpoints.url(), training);
                    end.complete(0);
                } else {
                    warmUp(endpoints);
                }
            }
            int code = stop(liberty, end.get());
            LibertyOutput.dropCachesIfFull(output, disk);
            return code;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return 1;
        } catch (ExecutionException e) {
            console.error(String.valueOf(e.getCause().getMessage()));
            return 1;
        } catch (Exception | OutOfMemoryError e) { // the process must end even if the stop gets no thread
            console.error(String.valueOf(e.getMessage()));
            return 1;
        }
    }

    /** Uses a thread of its own, so that a slow request cannot delay a stop. */
    private void warmUp(Endpoints endpoints) {
        List<Runnable> tasks = new ArrayList<>(WarmUp.tasks(endpoints.localUrl()));
        tasks.add(MemoryTrimmer::trim);
        IdleTaskRunner runner = new IdleTaskRunner(
                () -> ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO), time -> {
                    LockSupport.parkNanos(time.toNanos());
                    return !end.isDone();
                });
        Thread thread = new Thread(() -> runner.run(tasks), "dkron-warm-up");
        thread.setDaemon(true);
        thread.start();
    }

    private int stop(EmbeddedLiberty liberty, int asked) throws Exception {
        console.info("node stopping node=" + node);
        int killed = ProcessBridge.stop();
        liberty.stop();
        int code = asked != 0 || killed > 0 ? 1 : 0;
        console.info("node stopped node=" + node + (killed > 0 ? " killed=" + killed : ""));
        ProcessBridge.reason().ifPresent(why -> console.error("node failed: " + why));
        return code;
    }

    private void waiting(String reason) {
        console.info("node started, waiting node=" + node + " reason=\"" + reason.replace('"', '\'') + "\"");
    }

    private void notStarted(String reason) {
        if (end.complete(1)) {
            console.error("node not started: " + reason);
        }
    }

    /**
     * The application reads its settings with MicroProfile Config, where system properties have the highest priority.
     */
    private void putProperties(Path data, Path home) {
        System.setProperty("mp.config.property.expressions.enabled", "false");
        for (Map.Entry<String, String> each : settings.toProperties().entrySet()) {
            System.setProperty(each.getKey(), each.getValue());
        }
        System.setProperty(Setting.NODE_NAME.property(), node);
        System.setProperty(Setting.DATA_DIR.property(), data.toString());
        if (!settings.isGiven(Setting.PLUGINS_DIR)) {
            System.setProperty(
                    Setting.PLUGINS_DIR.property(), home.resolve("plugins").toString());
        }
    }

    private String readyLine(Endpoints endpoints, Path data) {
        HostPort address = endpoints.shown();
        String access = address.isLoopback()
                ? "this machine only"
                : settings.httpAccess() == HttpAccess.LOGIN ? "with login" : "insecure, no credentials";
        return "node ready node=" + node + " role=server http=" + endpoints.url() + " access=\"" + access + "\" store="
                + settings.string(Setting.BACKEND) + " data=" + data;
    }

    private static String hostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (IOException e) {
            return "localhost";
        }
    }
}
