package io.dkron.tests.cluster;

import io.dkron.core.testing.WholeRun;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The commands of {@code docs/1-start/tutorial.md}, as printed. */
@WholeRun
@Order(1) // before the browser's: it gives this machine interfaces, for which browsers drop connections
@ResourceLock(PrintedCommands.ONE_AT_A_TIME)
class TutorialIT {
    @TempDir
    Path folder;

    @Test
    void theCommandsOfThePageWorkAsPrinted() throws Exception {
        Files.createSymbolicLink(folder.resolve("dkron"), Path.of("bin/dkron")); // the page is written for a checkout
        try (OwnLoopback loopback = OwnLoopback.create();
                PrintedCommands commands = new PrintedCommands(folder, loopback.prefix(), node -> "")) {
            commands.run("docs/1-start/tutorial.md");
        }
    }
}
