package io.dkron.tests.support;

import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Where the built distribution is, and what tests need of this machine. */
public final class Distribution {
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

    /** Whether slow runs are wanted whole (profile {@code long}). */
    public static boolean longRuns() {
        return Boolean.getBoolean("dkron.tests.long");
    }

    /**
     * How often a fault is repeated: so often in the usual run, so often in all the whole rounds together, of which
     * {@code dkron.tests.rounds} says how many there are.
     */
    public static int times(int usual, int whole) {
        int rounds = Math.max(1, Integer.getInteger("dkron.tests.rounds", 1));
        return longRuns() ? (whole + rounds - 1) / rounds : usual;
    }
}
