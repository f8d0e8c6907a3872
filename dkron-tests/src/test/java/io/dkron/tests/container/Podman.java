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

/** A Podman service with socket, images and containers in a folder of its own, and an image of BusyBox. */
final class Podman implements AutoCloseable {
    static final String IMAGE = "localhost/busybox:1";
    static final Duration PATIENCE = Duration.ofMinutes(2);

    private static final Path BUSYBOX =
            Path.of(System.getProperty("user.home"), ".cache/dkron-tests/busybox-static/bin/busybox");

    private final Path folder;
    private Process service;

    /** @param folder with a short path, since that of a socket is limited */
    Podman(Path folder) throws IOException {
        assumeTrue(
                Files.isExecutable(Path.of("/usr/bin/podman")) && Files.isExecutable(BUSYBOX),
                "needs Podman and BusyBox: run dkron-tests/install-servers");
        assumeTrue(System.getProperty("user.name").equals("root"), "needs root to start containers");
        this.folder = Files.createDirectories(folder);
        // Neither systemd nor the right to raise limits can be counted on.
        Files.writeString(folder.resolve("containers.conf"), """
                [containers]
                default_ulimits = ["nofile=1024:1024", "nproc=1024:1024"]
                [engine]
                runtime = "runc"
                cgroup_manager = "cgroupfs"
                events_logger = "file"
                lock_type = "file"
                tmp_dir = "%1$s/tmp"
                [network]
                network_config_dir = "%1$s/networks"
                """.formatted(folder));
        Files.writeString(folder.resolve("registries.conf"), """
                [[registry]]
                location = "%s"
                insecure = true
                """.formatted(Registry.HOST));
        importImage();
        start();
    }

    private void importImage() throws IOException {
        Path root = folder.resolve("image");
        Path bin = Files.createDirectories(root.resolve("bin"));
        Files.setAttribute(Files.createDirectory(root.resolve("tmp")), "unix:mode", 01777);
        Files.copy(BUSYBOX, bin.resolve("busybox"));
        for (String applet : "sh date echo cat sleep seq id pwd env ls ln dd tail head touch".split(" ", -1)) {
            Files.createSymbolicLink(bin.resolve(applet), Path.of("busybox"));
        }
        String archive = folder.resolve("image.tar").toString();
        output(new ProcessBuilder("tar", "-C", root.toString(), "-cf", archive, "."));
        run("import", "--change", "CMD=[\"echo\",\"default\"]", archive, IMAGE);
    }

    Path socket() {
        return folder.resolve("api.sock");
    }

    void start() throws IOException {
        Files.deleteIfExists(socket());
        service = command("system", "service", "--time=0", "unix://" + socket())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        folder.resolve("service.log").toFile()))
                .start();
        await("Podman's socket").atMost(PATIENCE).ignoreExceptions().until(() -> {
            SocketChannel.open(UnixDomainSocketAddress.of(socket())).close();
            return true;
        });
    }

    /** Its containers go on. */
    void kill() {
        service.destroyForcibly().onExit().join();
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

    private ProcessBuilder command(String... arguments) {
        List<String> line = new ArrayList<>(List.of(
                "podman",
                "--root=" + folder.resolve("root"),
                "--runroot=" + folder.resolve("run"),
                "--storage-driver=vfs"));
        line.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(line).directory(folder.toFile());
        builder.environment()
                .keySet()
                .removeIf(name -> name.matches("(?i).*_proxy|CONTAINER_HOST|CONTAINER_CONNECTION"));
        builder.environment()
                .put("CONTAINERS_CONF", folder.resolve("containers.conf").toString());
        builder.environment()
                .put(
                        "CONTAINERS_REGISTRIES_CONF",
                        folder.resolve("registries.conf").toString());
        return builder;
    }

    private String output(ProcessBuilder command) {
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

    @Override
    public void close() {
        kill();
        run("rm", "--all", "--force", "--time=0");
    }
}
