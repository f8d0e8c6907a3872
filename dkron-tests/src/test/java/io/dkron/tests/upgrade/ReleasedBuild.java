package io.dkron.tests.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dkron.tests.support.Distribution;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Builds an earlier commit, once. A test is skipped if this clone lacks the commit. */
public final class ReleasedBuild {
    /** The newest release, from which upgrades are tested. */
    public static final String PREVIOUS = "2afd0e0e";

    private ReleasedBuild() {}

    public static Path distribution(String commit, Path logs) throws IOException, InterruptedException {
        String given = System.getProperty("dkron.tests.released");
        return given != null ? Path.of(given) : build(commit, "", logs);
    }

    /** The folder with the jars of a Java worker. */
    public static Path libraries(String commit, Path logs) throws IOException, InterruptedException {
        return build(commit, "libraries", logs);
    }

    private static Path build(String commit, String part, Path logs) throws IOException, InterruptedException {
        Path log = logs.resolve("build.log");
        String script =
                Distribution.root().resolve("dkron-tests/install-release").toString();
        Process build = new ProcessBuilder(script, commit, part)
                .redirectError(log.toFile())
                .start();
        assertThat(build.waitFor(30, TimeUnit.MINUTES))
                .as("the build ends; see " + log)
                .isTrue();
        assumeTrue(build.exitValue() != 3, "this clone lacks the commit " + commit);
        assertThat(build.exitValue()).as("exit code of the build; see " + log).isZero();
        return Path.of(new String(build.getInputStream().readAllBytes(), UTF_8).strip());
    }
}
