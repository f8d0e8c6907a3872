package io.dkron.cli.command;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** Only for the help. bin/dkron does the work, since it takes JVM flags that must be set at the start. */
@Command(name = "optimize", description = "Make later starts faster. Run it once after unpacking, for each JDK.")
final class OptimizeCommand implements Callable<Integer> {
    @Override
    public Integer call() {
        throw new IllegalStateException(
                "only the launcher bin/dkron of Linux and macOS can do this; on Windows it is not needed");
    }
}
