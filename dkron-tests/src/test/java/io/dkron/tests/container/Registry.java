package io.dkron.tests.container;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dkron.core.testing.Claims;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;

/** A registry on loopback that asks for a login. */
final class Registry implements AutoCloseable {
    static final String HOST = "127.0.18.1";
    static final String LOGIN = "ci:open-sesame";

    private static final String HTPASSWD = "ci:$2b$04$abcdefghijklmnopqrstuuXcjcm5avyCiJoD2uS24xa2lb6fjMB3G\n";
    private static final Path PROGRAM =
            Path.of(System.getProperty("user.home"), ".cache/dkron-tests/docker-registry/usr/bin/docker-registry");

    private final int port = Claims.port();
    private final Process process;

    Registry(Path folder) throws IOException {
        assumeTrue(Files.isExecutable(PROGRAM), "needs docker-registry: run dkron-tests/install-containers");
        Files.writeString(folder.resolve("htpasswd"), HTPASSWD);
        Path config = Files.writeString(folder.resolve("registry.yml"), """
                version: 0.1
                storage: {filesystem: {rootdirectory: "%1$s/images"}}
                http: {addr: "%2$s"}
                auth: {htpasswd: {realm: tests, path: "%1$s/htpasswd"}}
                """.formatted(folder, address()));
        process = new ProcessBuilder(PROGRAM.toString(), "serve", config.toString())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("registry.log").toFile())
                .start();
        await("the registry").atMost(Podman.PATIENCE).ignoreExceptions().until(() -> {
            new Socket(HOST, port).close();
            return true;
        });
    }

    String address() {
        return HOST + ":" + port;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
