package io.dkron.cli.command;

import io.dkron.agent.log.VisibleText;
import io.dkron.agent.plugin.PluginCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The test kit for authors of executor plug-ins. */
@Command(
        name = "check-plugin",
        description = "Try an executor plug-in as a node would use it. Runs its job eleven times.")
final class CheckPluginCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "FILE", description = "the program dkron-executor-NAME")
    private Path file;

    @Option(names = "--set", paramLabel = "key=value", description = "a key of executor_config; may be repeated")
    private Map<String, String> config = new TreeMap<>();

    @Override
    public Integer call() throws IOException {
        try {
            new PluginCheck(file, config, step -> spec.commandLine().getOut().println("ok: " + step)).run();
        } catch (IOException e) {
            throw new IOException(file + ": " + VisibleText.of(e.getMessage()), e);
        }
        return 0;
    }
}
