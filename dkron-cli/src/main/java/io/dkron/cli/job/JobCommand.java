package io.dkron.cli.job;

import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code dkron job} and its subcommands. */
@Command(
        name = "job",
        description = {
            "List, run, follow and change jobs through a server's API.",
            "All commands exit with 0 on success, 1 if something failed, 2 if the command line is wrong."
        })
public final class JobCommand implements Callable<Integer> {
    private static final List<Class<?>> SUBCOMMANDS = List.of(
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
            JobDeleteCommand.class);

    @Spec
    private CommandSpec spec;

    /**
     * Building the model of all subcommands takes longer than most of them run.
     *
     * @param named the only subcommand to build; all are built if none has this name
     */
    public static CommandLine line(Commands factory, String named) {
        List<Class<?>> matching = SUBCOMMANDS.stream()
                .filter(type -> type.getAnnotation(Command.class).name().equals(named))
                .toList();
        CommandLine line = new CommandLine(JobCommand.class, factory);
        for (Class<?> type : matching.isEmpty() ? SUBCOMMANDS : matching) {
            line.addSubcommand(new CommandLine(type, factory));
        }
        return line;
    }

    @Override
    public Integer call() {
        spec.commandLine().usage(spec.commandLine().getOut());
        return ApiCommand.OK;
    }
}
