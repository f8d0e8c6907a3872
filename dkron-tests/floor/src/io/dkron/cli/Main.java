package io.dkron.cli;

import com.ibm.wsspi.kernel.embeddable.Server;
import com.ibm.wsspi.kernel.embeddable.ServerBuilder;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.ObjectName;

/**
 * Starts Liberty with the floor's EAR. It has the name of Dkron's main class, so that Dkron's own launcher starts it, with
 * the same JVM flags, and {@code dkron optimize} gives it a class-data archive and prepared caches.
 */
public final class Main {
    private static final String DATA_DIR = "--data-dir=";

    private Main() {}

    /** Runs {@code agent} until the process is ended. Other commands do nothing. */
    public static void main(String[] args) throws Exception {
        if (!List.of(args).contains("agent")) {
            return;
        }
        Path home = Path.of(System.getProperty("dkron.home"));
        URI url = URI.create(Files.readString(home.resolve("url")).strip());
        Path output = Stream.of(args)
                .filter(arg -> arg.startsWith(DATA_DIR))
                .map(arg -> Path.of(arg.substring(DATA_DIR.length())))
                .findFirst()
                .orElse(Path.of("dkron.data"))
                .resolve("liberty")
                .toAbsolutePath();
        if (Files.exists(output.resolve("dkron/workarea/.sRunning"))) {
            delete(output); // after a crash Liberty would discard its caches, which is a cost that can be avoided
        }
        if (!Files.exists(output)) {
            copyPreparedCaches(home.resolve("cache"), output);
        }
        Server server = new ServerBuilder()
                .setName("dkron")
                .setInstallDir(home.resolve("wlp").toFile())
                .setUserDir(home.resolve("usr").toFile())
                .setOutputDir(output.toFile())
                .build();
        Server.Result result = server.start(
                        Map.of("dkron.http.host", url.getHost(), "dkron.http.port", String.valueOf(url.getPort())))
                .get();
        if (!result.successful()) {
            throw new IllegalStateException(
                    "Liberty did not start: code " + result.getReturnCode(), result.getException());
        }
        if (Boolean.getBoolean("dkron.train")) {
            System.exit(train(server, url));
        }
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(server)));
        trimMemory();
        new CountDownLatch(1).await();
    }

    /** As Dkron does once it is idle. The pause keeps this work out of the time until the first response. */
    private static void trimMemory() throws InterruptedException {
        Thread.sleep(3_000);
        System.gc();
        try {
            ObjectName commands = new ObjectName("com.sun.management:type=DiagnosticCommand");
            ManagementFactory.getPlatformMBeanServer().invoke(commands, "systemTrimNativeHeap", null, null);
        } catch (JMException e) {
            System.err.println("the native heap was not trimmed: " + e);
        }
    }

    /** Loads the classes that requests need. Returns the exit code. */
    private static int train(Server server, URI url) {
        try {
            for (String path : List.of("/v1/isleader", "/ui/index.xhtml")) {
                try (InputStream body = url.resolve(path).toURL().openStream()) {
                    body.readAllBytes();
                }
            }
            return 0;
        } catch (IOException e) {
            System.err.println("the floor did not answer: " + e);
            return 1;
        } finally {
            stop(server);
        }
    }

    private static void stop(Server server) {
        try {
            server.stop().get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            System.err.println("Liberty did not stop: " + e.getCause());
        }
    }

    private static void copyPreparedCaches(Path cache, Path output) throws IOException {
        Path to = Files.createDirectories(output.resolve("dkron")).resolve("workarea");
        try (DirectoryStream<Path> prepared = Files.newDirectoryStream(cache, "*.runtime")) {
            for (Path each : prepared) {
                Path from = each.resolve("dkron/workarea");
                try (Stream<Path> files = Files.walk(from)) {
                    for (Path file : files.toList()) {
                        Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
                    }
                }
            }
        }
    }

    private static void delete(Path tree) throws IOException {
        try (Stream<Path> files = Files.walk(tree)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
