package io.dkron.agent.plugin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.agent.disk.TemporaryFolder;
import io.dkron.agent.log.VisibleText;
import io.dkron.agent.platform.Platform;
import io.dkron.agent.platform.PosixLauncher;
import io.dkron.agent.process.DaemonThreads;
import io.dkron.agent.process.Programs;
import io.dkron.core.config.HostPort;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One life of a plug-in that is a program. It ends with this node, even if that is killed. Safe for many threads. */
final class PluginProcess implements AutoCloseable {
    private static final Logger LOG = System.getLogger(PluginProcess.class.getName());
    private static final int START_SECONDS = 60;
    private static final int END_SECONDS = 2;
    private static final int LONGEST_LINE = 4_000;
    /** Beside the program a shell waits for the end of its input, which is ours, and then kills the whole group. */
    private static final String BOUND =
            "exec 3<&0; (read -r _ <&3; rm -rf \"$1\"; kill -9 0) >/dev/null 2>&1 & exec \"$0\" </dev/null 3<&-";

    private final String name;
    private final Path sockets;
    private final UserPrincipal owner;
    private final Process process;
    private final CompletableFuture<String> firstLine = new CompletableFuture<>();

    PluginProcess(Path file) throws IOException {
        name = file.getFileName().toString();
        if (!Platform.hasPosixProcesses()) {
            throw new IOException("plug-in programs do not run on Windows; use a jar, or a node on Linux");
        }
        if (!Files.isExecutable(file)) {
            throw new IOException("it is no executable file; see chmod +x");
        }
        sockets = Files.createTempDirectory(TemporaryFolder.ensure(), "dkron-plugin"); // for this user alone
        owner = Files.getOwner(sockets);
        ProcessBuilder program =
                Programs.command("/bin/sh", "-c", BOUND, file.toAbsolutePath().toString(), sockets.toString());
        program.environment().keySet().removeIf(Set.of("PLUGIN_CLIENT_CERT", "PLUGIN_MULTIPLEX_GRPC")::contains);
        program.environment()
                .putAll(Map.of(
                        "DKRON_PLUGIN_MAGIC_COOKIE",
                        "b29a76488b6f3ca7955c5f769b50641f0fcd88748d8cedecda313d516320ca19",
                        "PLUGIN_MIN_PORT",
                        "10000",
                        "PLUGIN_MAX_PORT",
                        "25000",
                        "PLUGIN_PROTOCOL_VERSIONS",
                        "1",
                        "PLUGIN_UNIX_SOCKET_DIR",
                        sockets.toString()));
        process = Programs.start(PosixLauncher.inNewSession(program));
        follow(process.getInputStream(), line -> {
            if (!firstLine.complete(line)) {
                log(line);
            }
        });
        follow(process.getErrorStream(), this::log);
    }

    private void follow(InputStream printed, Consumer<String> each) {
        DaemonThreads.named("dkron-plugin-log")
                .newThread(() -> {
                    try (printed) {
                        ByteArrayOutputStream line = new ByteArrayOutputStream();
                        for (int next = printed.read(); next >= 0; next = printed.read()) {
                            line.write(next);
                            if (next == '\n' || line.size() == LONGEST_LINE) {
                                each.accept(line.toString(UTF_8).strip());
                                line.reset();
                            }
                        }
                    } catch (IOException e) {
                        LOG.log(Level.DEBUG, "plug-in prints no more", e);
                    }
                })
                .start();
    }

    /** Logs what the program printed, at the level that a line of Go's JSON log names. */
    void log(String text) {
        text.lines().filter(line -> !line.isBlank()).forEach(line -> {
            Level level = line.matches(".*\"@level\":\"(debug|trace)\".*")
                    ? Level.DEBUG
                    : line.matches(".*\"@level\":\"(warn|error)\".*") ? Level.WARNING : Level.INFO;
            LOG.log(level, "plug-in says plugin={0} text={1}", VisibleText.of(name), VisibleText.quoted(line));
        });
    }

    /**
     * Waits until the program has said where it listens.
     *
     * @param protocol that it must speak: {@code grpc} or {@code netrpc}
     */
    SocketAddress address(String protocol) throws IOException {
        String line = firstLine
                .applyToEither(ended().thenApply(how -> ""), said -> said)
                .completeOnTimeout("", START_SECONDS, TimeUnit.SECONDS)
                .join();
        if (line.isEmpty()) {
            throw new IOException(
                    isAlive() ? "its first line is empty, or did not come within a minute" : ended().join());
        }
        Matcher said =
                Pattern.compile("1\\|1\\|(unix|tcp)\\|([^|]+)(?:\\|(\\w*).*)?").matcher(line);
        if (!said.matches() || !protocol.equals(Objects.requireNonNullElse(said.group(3), "netrpc"))) {
            throw new IOException("its first line must be 1|1|unix|PATH|" + protocol + ", not: " + line);
        }
        if (said.group(1).equals("unix")) {
            return UnixDomainSocketAddress.of(said.group(2));
        }
        return HostPort.parse(said.group(2), 0)
                .filter(HostPort::isLoopback)
                .map(address -> new InetSocketAddress(address.host(), address.port()))
                .orElseThrow(() -> new IOException("it must listen on 127.0.0.1, not on " + said.group(2)));
    }

    /** A folder that only this user can enter, and that goes with the process. Made again if a cleaner removed it. */
    synchronized Path sockets() {
        try {
            if (Files.notExists(sockets, LinkOption.NOFOLLOW_LINKS)) {
                Files.move(Files.createTempDirectory(TemporaryFolder.ensure(), "dkron-plugin"), sockets);
            }
            if (!owner.equals(Files.getOwner(sockets, LinkOption.NOFOLLOW_LINKS))) {
                close(); // its next start gets a new folder
                throw new IOException(sockets + " belongs to another user");
            }
            return sockets;
        } catch (IOException e) {
            throw new UncheckedIOException("no folder for sockets: " + e.getMessage(), e);
        }
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Completes with how it ended. */
    CompletableFuture<String> ended() {
        return process.onExit().thenApply(over -> "it ended with status " + over.exitValue());
    }

    /** How it ended, if it does so soon; else the given text. */
    CompletableFuture<String> endedOr(String otherwise) {
        return ended().completeOnTimeout(otherwise, END_SECONDS, TimeUnit.SECONDS);
    }

    /** Kills it with all that it started. */
    @Override
    public void close() {
        process.destroyForcibly();
    }
}
