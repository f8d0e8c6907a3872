package io.dkron.tests.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.testing.LastWords;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The JVM of an application. */
final class Application implements AutoCloseable {
    static final String SHORT_LIVED = "-XX:TieredStopAtLevel=1";

    private final Path console;
    private final Process process;
    private volatile boolean terminated;

    Application(Path folder, List<String> arguments, Map<String, String> environment) throws IOException {
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin/java").toString(), SHORT_LIVED, "-ea"));
        command.addAll(arguments);
        console = Files.createTempFile(folder, "console", ".log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(console.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("DKRON_"));
        builder.environment().putAll(environment);
        process = builder.start();
        LastWords.of("the application in " + folder, this::printed);
    }

    String printed() {
        try {
            return Files.readString(console);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Open Liberty goes on when its application has failed, and says so. */
    boolean hasFailed() {
        return !terminated && (!process.isAlive() || printed().matches("(?s).*CWWKZ00(02E|12I).*"));
    }

    boolean hasEnded() {
        return !process.isAlive();
    }

    /** Sends SIGTERM, and does not wait. */
    void terminate() {
        terminated = true;
        process.destroy();
    }

    /** Sends SIGKILL, and waits for the end. */
    void kill() {
        terminated = true;
        close();
    }

    int awaitEnd() {
        assertThat(process.onExit()).as(this::printed).succeedsWithin(Duration.ofMinutes(3));
        return process.exitValue();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
