package io.dkron.tests.cluster;

import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Manual;
import java.nio.file.Path;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A cluster without a login, set up and changed by commands. {@link CompanyNetworkIT} follows the manual's page. */
@WholeRun
@Order(1) // before the browser's: it gives this machine interfaces, for which browsers drop connections
@ResourceLock(PrintedCommands.ONE_AT_A_TIME)
class ClusteringPageIT {
    @TempDir
    Path folder;

    @Test
    void theCommandsWorkAsPrinted() throws Exception {
        try (OwnLoopback loopback = OwnLoopback.create();
                PrintedCommands commands = new PrintedCommands(folder, loopback.prefix(), node -> "")) {
            commands.run("docs/" + Manual.WALKTHROUGHS + "clustering.md");
        }
    }
}
