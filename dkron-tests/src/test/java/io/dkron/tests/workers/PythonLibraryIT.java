package io.dkron.tests.workers;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.tests.support.Command;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.LoginServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Runs the tests of {@code dkron-python} against a real server. */
@ResourceLock(LoginServer.ONE_AT_A_TIME)
class PythonLibraryIT {
    @Test
    void pytestPasses(@TempDir Path folder) throws IOException, InterruptedException {
        Path library = Distribution.root().resolve("dkron-python");
        List<String> printed = Command.run(library.resolve("install-test-tools").toString())
                .lines()
                .toList();
        Path log = folder.resolve("pytest.log");
        ProcessBuilder builder = new ProcessBuilder(
                        printed.get(printed.size() - 1), "-B", "-m", "pytest", "-q", "--basetemp", folder + "/tests")
                .directory(library.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment()
                .putAll(Map.of("DKRON_TEST_SERVER", LoginServer.get().url(), "DKRON_TEST_TOKEN", LoginServer.admin()));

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
