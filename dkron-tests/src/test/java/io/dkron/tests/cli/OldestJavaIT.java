package io.dkron.tests.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dkron.tests.support.Api;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.DkronProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The other tests run on the JDK of the build, so they would not notice a dependency that needs more than Java 17. */
class OldestJavaIT {
    private static final int CLASS_VERSION_OF_JAVA_17 = 61;

    @Test
    void aServerOnJava17RunsAJobAndServesTheDashboard(@TempDir Path files) throws IOException {
        Optional<Path> java = java17();
        assumeTrue(java.isPresent(), "needs Java 17 in /usr/lib/jvm");
        Path written = files.resolve("written");
        try (DkronProcess server = DkronProcess.in(files.resolve("server"))
                .env("JAVA_HOME", java.get().toString())
                .start()) {
            assertThat(ProcessHandle.of(server.pid()).orElseThrow().info().command())
                    .contains(java.get().resolve("bin/java").toRealPath().toString());

            server.api().save(Api.shell("old-java", "@every 1s", "touch " + written));

            await().atMost(Duration.ofMinutes(2)).until(() -> Files.exists(written));
            assertThat(server.api().get("/ui/").status()).isEqualTo(200);
        }
    }

    /** Covers what a server loads only on demand, such as the clients of stores and brokers. */
    @Test
    void everyClassThatWeAddToLibertyLoadsOnJava17() throws IOException {
        Map<String, Integer> versions = new TreeMap<>();
        Path home = Distribution.home();
        List<Path> shipped;
        try (Stream<Path> all = Files.walk(home)) {
            shipped = all.filter(file -> Files.isRegularFile(file)
                            && !file.startsWith(home.resolve("wlp"))
                            && !file.startsWith(home.resolve("cache")))
                    .toList();
        }
        for (Path file : shipped) {
            try (InputStream content = Files.newInputStream(file)) {
                collect(
                        home.relativize(file.getParent()).toString(),
                        file.getFileName().toString(),
                        content,
                        versions);
            }
        }

        assertThat(versions.keySet())
                .anyMatch(name -> name.contains("jgroups"))
                .anyMatch(name -> name.contains("lettuce"))
                .anyMatch(name -> name.contains("kafka"));
        versions.values().removeIf(version -> version <= CLASS_VERSION_OF_JAVA_17);
        assertThat(versions).isEmpty();
    }

    /** Notes the highest class version of each archive or folder. */
    private static void collect(String parent, String name, InputStream content, Map<String, Integer> versions)
            throws IOException {
        if (name.matches(".*\\.(jar|war|rar|ear|zip|backend)")) {
            ZipInputStream archive = new ZipInputStream(content); // closing it would close the one around it
            for (ZipEntry entry = archive.getNextEntry(); entry != null; entry = archive.getNextEntry()) {
                collect(parent + "/" + name, entry.getName(), archive, versions);
            }
        } else if (name.endsWith(".class") && !name.startsWith("META-INF/versions/")) {
            versions.merge(parent, (int) ByteBuffer.wrap(content.readNBytes(8)).getShort(6), Math::max);
        }
    }

    private static Optional<Path> java17() throws IOException {
        Path installed = Path.of("/usr/lib/jvm");
        if (!Files.isDirectory(installed)) {
            return Optional.empty();
        }
        try (Stream<Path> homes = Files.list(installed)) {
            return homes.filter(home -> home.getFileName().toString().contains("-17-"))
                    .filter(home -> Files.isExecutable(home.resolve("bin/java")))
                    .findFirst();
        }
    }
}
