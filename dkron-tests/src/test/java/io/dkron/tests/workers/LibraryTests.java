package io.dkron.tests.workers;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.connectors.postgres.PostgresServers;
import io.dkron.core.store.ServerProcess;
import io.dkron.tests.support.LoginServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Runs the tests of a library that is no Maven module, against a real server and PostgreSQL. */
final class LibraryTests {
    private LibraryTests() {}

    /** Asserts that the command succeeds, and returns what it has printed. */
    static String run(Path library, Path log, String... command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(library.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        try (ServerProcess postgres = PostgresServers.with("fsync=off")) {
            postgres.start();
            builder.environment()
                    .putAll(Map.of(
                            "DKRON_TEST_SERVER", LoginServer.get().url(),
                            "DKRON_TEST_TOKEN", LoginServer.admin(),
                            "DKRON_TEST_POSTGRES", postgres.machine()));

            Process tests = builder.start();
            try {
                int status = tests.waitFor();
                assertThat(status).as("%s", Files.readString(log)).isZero();
                return Files.readString(log);
            } finally {
                tests.descendants().forEach(ProcessHandle::destroyForcibly);
                tests.destroyForcibly();
            }
        }
    }
}
