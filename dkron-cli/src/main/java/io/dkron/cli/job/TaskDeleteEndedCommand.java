package io.dkron.cli.job;

import io.dkron.cli.client.Answer;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.print.Safe;
import io.dkron.core.json.Json;
import io.dkron.core.task.BulkChange;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code dkron task delete-ended}. */
@Command(
        name = "delete-ended",
        description =
                "Delete a job's succeeded and cancelled tasks, so that their keys can run again. Needs the role admin, and asks first on a terminal.")
final class TaskDeleteEndedCommand extends TaskCommand.Subcommand {
    @Option(
            names = {"-y", "--yes"},
            description = "do not ask")
    private boolean yes;

    TaskDeleteEndedCommand(Surroundings surroundings) {
        super(surroundings);
    }

    @Override
    Optional<String> question() {
        return Optional.of("Delete all succeeded and cancelled tasks of " + Safe.text(job)
                        + "? If one is added again, it runs.")
                .filter(any -> !yes);
    }

    @Override
    Call request() {
        return Call.post(Call.job(job, "/task-changes"), Json.write(Map.of("change", BulkChange.DELETE_ENDED.text())));
    }

    @Override
    void print(Answer answer) {
        out().println("ended tasks to delete: " + Fields.number(answer.object(), "count"));
    }
}
