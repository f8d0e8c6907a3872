package io.dkron.tests.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dkron.tests.support.Command;
import io.dkron.tests.support.Distribution;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes need Java 25, while the libraries for applications still run on Java 17. */
class OldestJavaIT {
    private static final int CLASS_VERSION_OF_JAVA_17 = 61;

    @Test
    void theLauncherRefusesJava17AndSaysWhatToInstall() throws IOException {
        Optional<Path> java = java17();
        assumeTrue(java.isPresent(), "needs Java 17 in /usr/lib/jvm");
        String dkron = Distribution.home().resolve("bin/dkron").toString();

        Command.Outcome outcome = Command.feed("", "env", "JAVA_HOME=" + java.get(), dkron, "version");

        assertThat(outcome.ok()).isFalse();
        assertThat(outcome.output()).contains("Java 17", "is too old; install a JDK 25 or newer");
    }

    /** The other tests run on the JDK of the build, so they would not notice a newer class, such as a copied one. */
    @ParameterizedTest
    @ValueSource(strings = {"client", "worker", "worker-test", "spring-boot-starter", "cdi"})
    void everyClassOfALibraryLoadsOnJava17(String library) throws IOException {
        Set<Integer> versions = new TreeSet<>();
        Path target = Distribution.root().resolve("dkron-" + library).resolve("target");
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(target, "dkron-*.jar")) {
            for (Path jar : jars) {
                collect(jar, versions);
            }
        }

        assertThat(Collections.max(versions)).isEqualTo(CLASS_VERSION_OF_JAVA_17);
    }

    private static void collect(Path jar, Set<Integer> versions) throws IOException {
        try (ZipInputStream archive = new ZipInputStream(Files.newInputStream(jar))) {
            for (ZipEntry entry = archive.getNextEntry(); entry != null; entry = archive.getNextEntry()) {
                if (entry.getName().endsWith(".class")) {
                    versions.add((int) ByteBuffer.wrap(archive.readNBytes(8)).getShort(6));
                }
            }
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
