package io.dkron.tests.container;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A Podman service. */
final class Podman extends Engine {
    private static final Path INIT = PACKAGES.resolve("catatonit/usr/bin/catatonit");

    private final List<String> servicePrefix;
    private Process service;

    Podman(Path folder) throws IOException {
        this(folder, true);
    }

    Podman(Path folder, boolean hasInit) throws IOException {
        this(folder, hasInit, List.of());
    }

    private Podman(Path folder, boolean hasInit, List<String> servicePrefix) throws IOException {
        super(folder);
        this.servicePrefix = servicePrefix;
        assumeTrue(
                Files.isExecutable(Path.of("/usr/bin/podman")) && Files.isExecutable(INIT),
                "needs Podman and catatonit: run dkron-tests/install-containers");
        // Neither systemd nor the right to raise limits can be counted on. Versions differ in where they read
        // init_path.
        Files.writeString(
                folder.resolve("containers.conf"), """
                [containers]
                default_ulimits = ["nofile=1024:1024", "nproc=1024:1024"]
                init_path = "%2$s"
                [engine]
                init_path = "%2$s"
                runtime = "runc"
                cgroup_manager = "cgroupfs"
                events_logger = "file"
                lock_type = "file"
                tmp_dir = "%1$s/tmp"
                [network]
                network_config_dir = "%1$s/networks"
                """.formatted(folder, hasInit ? INIT : folder.resolve("absent")));
        Files.writeString(folder.resolve("registries.conf"), """
                [[registry]]
                location = "%s"
                insecure = true
                """.formatted(Registry.HOST));
        importImage();
        start();
    }

    /** One whose containers can have the default network. Its bridge is in a namespace, so the machine's interfaces stay. */
    static Podman withOwnNetwork(Path folder) throws IOException {
        return new Podman(folder, true, List.of("unshare", "--net"));
    }

    void start() throws IOException {
        ProcessBuilder daemon = command("system", "service", "--time=0", "unix://" + socket());
        daemon.command().addAll(0, servicePrefix);
        service = serve(daemon, socket());
    }

    /** Its containers go on. */
    void kill() {
        service.destroyForcibly().onExit().join();
    }

    @Override
    ProcessBuilder command(String... arguments) {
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

    @Override
    public void close() {
        kill();
        run("rm", "--all", "--force", "--time=0");
    }
}
