package io.dkron.agent.executor;

import io.dkron.agent.process.DaemonThreads;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Explains a failed command by a script with Windows line endings. Reads on a thread of its own, which a network file
 * system that does not answer can block for ever. Safe for many threads.
 */
final class LineEndingChecker {
    private static final int MAX_FILES = 20;
    private static final int MAX_LINE = 256;
    private static final int TIMEOUT_SECONDS = 5;
    private static final Pattern BETWEEN = Pattern.compile("[\\s;&|()<>'\"`=]+");
    private static final Pattern WINDOWS = Pattern.compile("#![^\n]*\r\n");

    private final Executor thread = DaemonThreads.pool(DaemonThreads.named("dkron-shell-scripts"), 1, 1_000);

    /** Advice for the output; empty if there is none, or the files cannot be read in time. */
    CompletableFuture<Optional<String>> check(String command, Path cwd, Optional<Path> program) {
        try {
            return CompletableFuture.supplyAsync(() -> advice(command, cwd, program), thread)
                    .completeOnTimeout(Optional.empty(), TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (RejectedExecutionException e) { // the run ends without advice
            return CompletableFuture.completedFuture(Optional.empty());
        }
    }

    private static Optional<String> advice(String command, Path cwd, Optional<Path> program) {
        Stream<Path> words = BETWEEN.splitAsStream(command)
                .filter(word -> word.indexOf('/') >= 0 || word.endsWith(".sh"))
                .flatMap(word -> path(cwd, word).stream());
        return Stream.concat(program.stream(), words)
                .distinct()
                .limit(MAX_FILES)
                .filter(LineEndingChecker::isFromWindows)
                .findFirst()
                .map(file -> "shell: " + file
                        + " has Windows line endings: its first line ends with a carriage return, which"
                        + " becomes part of the interpreter's name. Save it with Unix line endings");
    }

    private static Optional<Path> path(Path cwd, String word) {
        try {
            return Optional.of(cwd.resolve(word));
        } catch (InvalidPathException e) {
            return Optional.empty();
        }
    }

    private static boolean isFromWindows(Path file) {
        if (!Files.isRegularFile(file)) { // a device or a pipe would wait
            return false;
        }
        try (InputStream in = Files.newInputStream(file)) {
            return WINDOWS.matcher(new String(in.readNBytes(MAX_LINE), StandardCharsets.ISO_8859_1))
                    .lookingAt();
        } catch (IOException e) {
            return false; // the output of the run shows what is wrong with it
        }
    }
}
