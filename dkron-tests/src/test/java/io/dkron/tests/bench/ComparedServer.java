package io.dkron.tests.bench;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The processes of a server that a shell command starts, each time in the same directory. Not thread-safe. */
final class ComparedServer {
    /** The original leads before it can run jobs; this is also long enough for that. */
    private static final int QUIET_SECONDS = 4;

    private static final double QUIET_SHARE_OF_A_CORE = 0.05;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final URI url;
    private final String command;
    private final Path directory;
    private Process process;

    ComparedServer(URI url, String command, Path directory) {
        this.url = url;
        this.command = command;
        this.directory = directory;
    }

    /** Starts the server and waits until it leads. Returns the seconds that this took. */
    double start() throws IOException {
        Path log = directory.resolve("log");
        long before = System.nanoTime();
        process = new ProcessBuilder("sh", "-c", "exec " + command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        await("the server to lead, see " + log)
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(50)) // each request costs the server processor time
                .failFast("the server ended, see " + log, () -> !process.isAlive())
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(this::leads);
        return (System.nanoTime() - before) / 1e9;
    }

    private boolean leads() throws IOException {
        try (Wire wire = new Wire(url)) {
            return wire.send("GET", "/v1/isleader", "").status() == 200;
        }
    }

    /** Waits until the work that follows a start is done: the server has used little processor time for some seconds. */
    void awaitQuiet() {
        Instant deadline = Instant.now().plus(TIMEOUT);
        int quietSeconds = 0;
        while (quietSeconds < QUIET_SECONDS) {
            if (Instant.now().isAfter(deadline)) {
                throw new IllegalStateException(
                        url + " is still busy after " + TIMEOUT.toSeconds() + " s without load");
            }
            quietSeconds = shareOfACore(Duration.ofSeconds(1)) < QUIET_SHARE_OF_A_CORE ? quietSeconds + 1 : 0;
        }
    }

    /** Waits for this time, and returns the server's load in it; 1 is a whole core. */
    double shareOfACore(Duration time) {
        double before = processorSeconds();
        long from = System.nanoTime();
        Clock.sleepUntil(Instant.now().plus(time));
        return (processorSeconds() - before) * 1e9 / (System.nanoTime() - from);
    }

    /** The processor time of all its processes since the last start. */
    double processorSeconds() {
        if (!process.isAlive()) {
            throw new IllegalStateException("the server ended, see " + directory.resolve("log"));
        }
        return ProcessorTime.precise(process.toHandle());
    }

    /** In megabytes. */
    double pss() {
        return (double) Memory.pss(process.pid());
    }

    /** Sends SIGTERM and waits for the end. Does nothing if the server is not running. */
    void stop() throws InterruptedException {
        if (process != null) {
            process.destroy();
            if (!process.waitFor(1, TimeUnit.MINUTES)) {
                System.err.println(url + " did not stop within a minute, and is killed");
                kill();
            }
        }
    }

    /** Sends SIGKILL to all its processes, since the original's plugins would outlive it. */
    void kill() throws InterruptedException {
        List<ProcessHandle> descendants = process.descendants().toList();
        process.destroyForcibly().waitFor();
        descendants.forEach(ProcessHandle::destroyForcibly);
    }
}
