package io.dkron.tests.support;

import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Where the built distribution is, and what tests need of this machine. */
public final class Distribution {
    private static final int FULL_ROUNDS = 10;

    private static boolean trained;

    private Distribution() {}

    /** The unpacked distribution, given by the build as {@code dkron.home}. */
    public static Path home() {
        Path home = Path.of(System.getProperty("dkron.home", "../liberty/target/dkron"))
                .toAbsolutePath()
                .normalize();
        if (!Files.isExecutable(home.resolve("bin/dkron"))) {
            throw new IllegalStateException("no distribution at " + home + "; build it, or set -Ddkron.home");
        }
        return home;
    }

    /**
     * Waits while the build still makes the class-data archive, which {@code ./test} has it do aside. A node that starts
     * without the archive takes far more processor time.
     */
    static synchronized void awaitTraining() {
        if (!trained) {
            String training = home().resolve("bin/dkron") + " optimize";
            List<ProcessHandle> running = ProcessHandle.allProcesses()
                    .filter(process -> process.info().commandLine().orElse("").endsWith(training))
                    .toList();
            trained = true; // one that hangs fails one test
            await(training)
                    .atMost(Duration.ofMinutes(5))
                    .until(() -> running.stream().noneMatch(ProcessHandle::isAlive));
        }
    }

    /** The checkout's root. */
    public static Path root() {
        return Path.of(System.getProperty("dkron.root", "..")).toAbsolutePath().normalize();
    }

    /** The version that was built. The folders {@code target} may also hold files of earlier versions. */
    public static String version() {
        return Objects.requireNonNull(System.getProperty("dkron.built.version"), "Maven sets dkron.built.version");
    }

    /** Whether slow runs are wanted whole (profile {@code long}). */
    public static boolean longRuns() {
        return Boolean.getBoolean("dkron.tests.long");
    }

    /** The rounds that {@code ./test all PART ROUNDS} asks for; empty for the full length. */
    public static Optional<Integer> rounds() {
        return Optional.ofNullable(Integer.getInteger("dkron.tests.rounds"));
    }

    /**
     * How often something is repeated.
     *
     * @param usual in the usual run, and the least in any
     * @param whole at full length, which is ten rounds
     */
    public static int times(int usual, int whole) {
        double share = rounds().orElse(FULL_ROUNDS) * whole / (double) FULL_ROUNDS;
        return longRuns() ? Math.max(usual, (int) Math.ceil(share)) : usual;
    }
}
