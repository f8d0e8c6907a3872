package io.dkron.tests.workers;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.connectors.postgres.PostgresServers;
import io.dkron.core.store.ServerProcess;
import io.dkron.tests.support.LoginServer;
import io.dkron.tests.support.PythonLibrary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Runs the tests of {@code dkron-python} against a real server and PostgreSQL. */
@ResourceLock(LoginServer.ONE_AT_A_TIME)
class PythonLibraryIT {
    @Test
    void pytestPasses(@TempDir Path folder) throws IOException, InterruptedException {
        Path log = folder.resolve("pytest.log");
        ProcessBuilder builder = new ProcessBuilder(
                        PythonLibrary.python(), "-B", "-m", "pytest", "-q", "--basetemp", folder + "/tests")
                .directory(PythonLibrary.folder().toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        try (ServerProcess postgres = PostgresServers.with("fsync=off")) {
            postgres.start();
            builder.environment()
                    .putAll(Map.of(
                            "DKRON_TEST_SERVER", LoginServer.get().url(),
                            "DKRON_TEST_TOKEN", LoginServer.admin(),
                            "DKRON_TEST_POSTGRES", postgres.machine()));

            Process pytest = builder.start();
            try {
                int status = pytest.waitFor();
                assertThat(status).as("%s", Files.readString(log)).isZero();
            } finally {
                pytest.descendants().forEach(ProcessHandle::destroyForcibly);
                pytest.destroyForcibly();
            }
        }
    }
}
