package io.dkron.cli.command;

import io.dkron.cli.doc.FishCompletion;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints a completion script. One script serves bash and zsh. */
@Command(name = "completion", description = "Print a completion script for bash, zsh or fish.")
final class CompletionCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "SHELL", description = "bash, zsh or fish")
    private String shell;

    @Override
    public Integer call() {
        if (!Set.of("bash", "zsh", "fish").contains(shell)) {
            throw new ParameterException(
                    spec.commandLine(), "completion for \"" + shell + "\" is not available; use bash, zsh or fish");
        }
        spec.commandLine()
                .getOut()
                .print(
                        shell.equals("fish")
                                ? FishCompletion.of(spec.root().commandLine())
                                : AutoComplete.bash("dkron", spec.root().commandLine()));
        spec.commandLine().getOut().flush();
        return 0;
    }
}
