package io.dkron.tests.bench;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Another scheduler for Java in a JVM of its own ({@code dkron-tests/peers}), with its own PostgreSQL. */
final class PeerContender implements Contender {
    private final String name;
    private final OwnPostgres postgres = new OwnPostgres();
    private final Process process;
    private final Writer commands;
    private final BufferedReader answers;

    /** @param home of the compiled peers: {@code classes} and {@code lib} */
    PeerContender(String name, Path home) {
        this.name = name;
        try {
            process = new ProcessBuilder(
                            "java",
                            "-cp",
                            home.resolve("classes") + ":" + home.resolve("lib") + "/*",
                            "io.dkron.peers.Main",
                            name,
                            postgres.url())
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
        } catch (IOException e) {
            postgres.close();
            throw new UncheckedIOException(e);
        }
        commands = process.outputWriter();
        answers = process.inputReader();
    }

    private String ask(String command) {
        try {
            commands.write(command + "\n");
            commands.flush();
            String answer = answers.readLine();
            if (answer == null) {
                throw new IllegalStateException(name + " ended instead of an answer to: " + command);
            }
            return answer;
        } catch (IOException e) {
            throw new UncheckedIOException(name + " does not take: " + command, e);
        }
    }

    @Override
    public void store(int count) {
        ask("store " + count);
    }

    @Override
    public double run() {
        return Double.parseDouble(ask("run"));
    }

    @Override
    public void warmUp(Duration length) {
        ask("warm " + length.toSeconds());
    }

    @Override
    public Lateness together(int count, int times) {
        return Lateness.parse(ask("together " + count + " " + times));
    }

    @Override
    public boolean every(int count) {
        return Boolean.parseBoolean(ask("every " + count));
    }

    @Override
    public long ran() {
        return Long.parseLong(ask("ran"));
    }

    @Override
    public Lateness late(Instant since) {
        return Lateness.parse(ask("late " + since.toEpochMilli()));
    }

    @Override
    public List<Long> processes() {
        return List.of(process.pid(), postgres.pid());
    }

    @Override
    public void close() {
        try {
            commands.close(); // it ends by itself then
            if (!process.waitFor(20, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (IOException e) {
            process.destroyForcibly();
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        } finally {
            postgres.close();
        }
    }
}
