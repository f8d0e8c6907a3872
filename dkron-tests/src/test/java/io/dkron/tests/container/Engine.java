package io.dkron.tests.container;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A container engine with socket, images and containers in a folder of its own, and an image of BusyBox. */
abstract class Engine implements AutoCloseable {
    static final String IMAGE = "localhost/busybox:1";
    static final Duration PATIENCE = Duration.ofMinutes(2);
    static final Path PACKAGES = Path.of(System.getProperty("user.home"), ".cache/dkron-tests");

    private static final Path BUSYBOX = PACKAGES.resolve("busybox-static/bin/busybox");

    final Path folder;

    /** @param folder with a short path, since that of a socket is limited */
    Engine(Path folder) throws IOException {
        assumeTrue(Files.isExecutable(BUSYBOX), "needs BusyBox: run dkron-tests/install-containers");
        assumeTrue(System.getProperty("user.name").equals("root"), "needs root to start containers");
        this.folder = Files.createDirectories(folder);
    }

    /** Podman, or Docker with {@code -Ddkron.tests.engine=docker}. */
    static Engine chosen(Path folder, boolean hasInit) throws IOException {
        return "docker".equals(System.getProperty("dkron.tests.engine"))
                ? new Docker(folder, hasInit)
                : new Podman(folder, hasInit);
    }

    /** The engine's command line, directed at this engine. */
    abstract ProcessBuilder command(String... arguments);

    @Override
    public abstract void close();

    void importImage() throws IOException {
        Path root = folder.resolve("image");
        Path bin = Files.createDirectories(root.resolve("bin"));
        Files.setAttribute(Files.createDirectory(root.resolve("tmp")), "unix:mode", 01777);
        Files.copy(BUSYBOX, bin.resolve("busybox"));
        for (String applet : "sh date echo cat sleep seq id pwd env ls ln dd tail head touch setsid".split(" ", -1)) {
            Files.createSymbolicLink(bin.resolve(applet), Path.of("busybox"));
        }
        String archive = folder.resolve("image.tar").toString();
        output(new ProcessBuilder("tar", "-C", root.toString(), "-cf", archive, "."));
        importImage(IMAGE, "CMD [\"echo\",\"default\"]");
    }

    /** @param instruction as in a Dockerfile */
    void importImage(String name, String instruction) {
        run("import", "--change", instruction, folder.resolve("image.tar").toString(), name);
    }

    Path socket() {
        return folder.resolve("api.sock");
    }

    /** Starts a daemon and waits for its socket. */
    Process serve(ProcessBuilder daemon, Path socket) throws IOException {
        Files.deleteIfExists(socket);
        Process process = daemon.redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        folder.resolve("service.log").toFile()))
                .start();
        await(socket.toString()).atMost(PATIENCE).ignoreExceptions().until(() -> {
            SocketChannel.open(UnixDomainSocketAddress.of(socket)).close();
            return true;
        });
        return process;
    }

    /** The names of all containers, also ended ones. */
    List<String> containers(String... filters) {
        List<String> line = new ArrayList<>(List.of("ps", "--all", "--format", "{{.Names}}"));
        List.of(filters).forEach(filter -> line.add("--filter=" + filter));
        return run(line.toArray(String[]::new)).lines().toList();
    }

    String run(String... arguments) {
        return output(command(arguments));
    }

    String output(ProcessBuilder command) {
        try {
            Path out = Files.createTempFile(folder, "out", "");
            Path errors = Files.createTempFile(folder, "errors", "");
            Process process = command.redirectOutput(out.toFile())
                    .redirectError(errors.toFile())
                    .start();
            assertThat(process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .as("%s ends", command.command())
                    .isTrue();
            assertThat(process.exitValue())
                    .as("%s: %s", command.command(), Files.readString(errors))
                    .isZero();
            return Files.readString(out, UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
