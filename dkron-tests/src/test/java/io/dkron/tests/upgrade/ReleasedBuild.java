package io.dkron.tests.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dkron.tests.support.Command;
import io.dkron.tests.support.Distribution;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Builds the previous release, once. A test is skipped if this clone lacks its commit. */
public final class ReleasedBuild {
    /** The newest release, from which upgrades are tested. */
    private static final String PREVIOUS = "955677e5";

    private ReleasedBuild() {}

    public static Path distribution(Path logs) throws IOException, InterruptedException {
        String given = System.getProperty("dkron.tests.released");
        return given != null ? Path.of(given) : build("", logs);
    }

    /** The folder with the jars of a Java worker. */
    public static Path libraries(Path logs) throws IOException, InterruptedException {
        return build("libraries", logs);
    }

    /** The folder with the package {@code dkron}. */
    static Path pythonLibrary(Path folder) {
        String archive = folder.resolve("python.tar").toString();
        Command.run(
                "git", "-C", Distribution.root().toString(), "archive", "-o", archive, PREVIOUS, "dkron-python/src");
        Command.run("tar", "-xf", archive, "-C", folder.toString());
        return folder.resolve("dkron-python/src");
    }

    private static Path build(String part, Path logs) throws IOException, InterruptedException {
        Path log = logs.resolve("build.log");
        String script =
                Distribution.root().resolve("dkron-tests/install-release").toString();
        Process build = new ProcessBuilder(script, PREVIOUS, part)
                .redirectError(log.toFile())
                .start();
        assertThat(build.waitFor(30, TimeUnit.MINUTES))
                .as("the build ends; see " + log)
                .isTrue();
        assumeTrue(build.exitValue() != 3, "this clone lacks the commit " + PREVIOUS);
        assertThat(build.exitValue()).as("exit code of the build; see " + log).isZero();
        return Path.of(new String(build.getInputStream().readAllBytes(), UTF_8).strip());
    }
}
