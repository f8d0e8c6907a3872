package io.dkron.cli.job;

import io.dkron.cli.client.Answer;
import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.ApiException;
import io.dkron.cli.client.Call;
import io.dkron.core.feature.Feature;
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
    boolean isSupportedBy(ApiClient api) {
        try {
            return api.supports(Feature.TASK_CONTROLS);
        } catch (ApiException e) {
            if (e.type().equals("forbidden")) { // an application's token may run its tasks, but not read the features
                return true;
            }
            throw e;
        }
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
