package io.dkron.agent.executor;

import io.dkron.agent.process.Programs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Programs of this machine by which runs are started. Stateless. */
final class SystemPrograms {
    private static final int MOST_SECONDS = 10;

    private SystemPrograms() {}

    /** Makes a named pipe. @param mode its permissions, in octal */
    static void mkfifo(Path path, String mode) throws IOException {
        run(Programs.command("mkfifo", "-m", mode, path.toString()));
    }

    /** Runs a program without input and output. @throws IOException when it fails, or does not end within 10 s */
    static void run(ProcessBuilder builder) throws IOException {
        String name = builder.command().get(0);
        Process process = Programs.start(builder.redirectInput(
                        ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD));
        try {
            if (!process.waitFor(MOST_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new IOException(name + " did not end within " + MOST_SECONDS + " s");
            }
            if (process.exitValue() != 0) {
                throw new IOException(name + " failed with exit status " + process.exitValue());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
