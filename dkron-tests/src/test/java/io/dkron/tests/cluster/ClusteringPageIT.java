package io.dkron.tests.cluster;

import io.dkron.core.testing.WholeRun;
import java.nio.file.Path;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The commands of {@code docs/5-operations/clustering.md}, as printed. */
@WholeRun
@Order(1) // before the browser's: it gives this machine interfaces, for which browsers drop connections
@ResourceLock(PrintedCommands.ONE_AT_A_TIME)
class ClusteringPageIT {
    @TempDir
    Path folder;

    @Test
    void theCommandsOfThePageWorkAsPrinted() throws Exception {
        try (OwnLoopback loopback = OwnLoopback.create();
                PrintedCommands commands = new PrintedCommands(folder, loopback.prefix(), node -> "")) {
            commands.run("docs/5-operations/clustering.md");
        }
    }
}
