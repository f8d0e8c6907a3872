package io.dkron.cli.job;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.print.Safe;
import io.dkron.core.execution.RunDetails;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dkron job settle}. */
@Command(
        name = "settle",
        description = {
            "End the lost executions of a job, or one of them, and free what they block.",
            "By its id, also an execution that has not stopped after its timeout or cancellation.",
            "This stops no process. Exits with 1 if there is none."
        })
final class JobSettleCommand extends ApiCommand {
    @Parameters(index = "0", paramLabel = "<job>", description = "also a deleted one")
    private String name;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "<execution>",
            description = "its id; see dkron runs --state lost (default: all lost executions)")
    private Optional<String> execution = Optional.empty();

    @Option(names = "--retry", description = "run them again; refused if one was cancelled or the job was deleted")
    private boolean retry;

    JobSettleCommand(Surroundings surroundings) {
        super(surroundings);
    }

    @Override
    protected int run(ApiClient api) {
        String query = "?retry=" + retry
                + execution.map(id -> "&execution=" + Call.encoded(id)).orElse("");
        List<Map<String, Object>> settled =
                api.ask(Call.post(Call.job(name, "/settle" + query))).objects();
        if (settled.isEmpty()) {
            failed(Safe.text("job " + name + " has no lost execution"
                    + execution.map(id -> " " + id).orElse("") + " that you may settle"));
            return FAILED;
        }
        settled.forEach(run -> out().println(Safe.text("settled " + Runs.id(run))));
        if (Fields.texts(settled.get(0), "details").containsKey(RunDetails.OVERDUE)) {
            err().println("warning: it still runs, so the job's next run can start beside it; end it on its machine");
        }
        return OK;
    }
}
