package io.dkron.cli.job;

import io.dkron.cli.client.Answer;
import io.dkron.cli.client.Call;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code dkron task run}. */
@Command(name = "run", description = "Make a scheduled task due now. It does not wait for the task to run.")
final class TaskRunCommand extends TaskCommand.Subcommand {
    @Parameters(index = "1", paramLabel = "<key>")
    private String key;

    TaskRunCommand(Surroundings surroundings) {
        super(surroundings);
    }

    @Override
    Call request() {
        return Call.post(path(key) + "/run");
    }

    @Override
    void print(Answer answer) {
        out().println(summary(answer.object()));
    }
}
