package io.dkron.tests.workers;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.tests.support.Command;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.LoginServer;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Runs the tests of {@code dkron-node} against a real server and PostgreSQL. */
@ResourceLock(LoginServer.ONE_AT_A_TIME)
class NodeLibraryIT {
    /** The library's folder, after it has been compiled. */
    static Path library() {
        Path library = Distribution.root().resolve("dkron-node");
        Command.run(library.resolve("install-test-tools").toString());
        return library;
    }

    @Test
    void itsTestsPass(@TempDir Path folder) throws IOException, InterruptedException {
        assertThat(LibraryTests.run(library(), folder.resolve("test.log"), "npm", "test"))
                .containsPattern("pass [1-9]")
                .contains("skipped 0");
    }
}
