package io.dkron.cli.job;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code dkron job} and its subcommands. */
@Command(
        name = "job",
        description = {
            "List, run, follow and change jobs through a server's API.",
            "All commands exit with 0 on success, 1 if something failed, 2 if the command line is wrong."
        },
        subcommands = {
            JobListCommand.class,
            JobGetCommand.class,
            JobExplainCommand.class,
            JobNextCommand.class,
            JobCreateCommand.class,
            ApplyCommand.class,
            JobRunCommand.class,
            JobBackfillCommand.class,
            JobDeliveriesCommand.class,
            JobLogsCommand.class,
            JobHistoryCommand.class,
            JobNodesCommand.class,
            JobRestoreCommand.class,
            JobCancelCommand.class,
            JobSettleCommand.class,
            SwitchCommands.Enable.class,
            SwitchCommands.Disable.class,
            SwitchCommands.Toggle.class,
            JobDeleteCommand.class
        })
public final class JobCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        spec.commandLine().usage(spec.commandLine().getOut());
        return ApiCommand.OK;
    }
}
