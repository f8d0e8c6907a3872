package io.dkron.tests.workers;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.tests.support.LoginServer;
import io.dkron.tests.support.PythonLibrary;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Runs the tests of {@code dkron-python} against a real server and PostgreSQL. */
@ResourceLock(LoginServer.ONE_AT_A_TIME)
class PythonLibraryIT {
    @Test
    void pytestPasses(@TempDir Path folder) throws IOException, InterruptedException {
        String[] pytest = {PythonLibrary.python(), "-B", "-m", "pytest", "-q", "--basetemp", folder + "/tests"};

        assertThat(LibraryTests.run(PythonLibrary.folder(), folder.resolve("pytest.log"), pytest))
                .contains(" passed");
    }
}
