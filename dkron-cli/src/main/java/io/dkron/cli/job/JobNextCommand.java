package io.dkron.cli.job;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.print.Safe;
import io.dkron.cli.print.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dkron job next}. */
@Command(name = "next", description = "List the next scheduled runs of a job, or of all jobs, soonest first.")
final class JobNextCommand extends ApiCommand {
    private static final int MAX_RUNS = 100;

    @Parameters(arity = "0..1", paramLabel = "<job>", description = "default: the next run of each job")
    private Optional<String> name = Optional.empty();

    @Option(
            names = {"-n", "--limit"},
            paramLabel = "<number>",
            description = "maximum number (default 20)")
    private int limit = 20;

    JobNextCommand(Surroundings surroundings) {
        super(surroundings);
    }

    @Override
    protected int run(ApiClient api) {
        if (limit < 1 || limit > MAX_RUNS) {
            throw wrong("--limit: must be 1 to " + MAX_RUNS);
        }
        name.ifPresentOrElse(job -> ofJob(JobForecast.read(api, job, limit)), () -> ofAll(api));
        out().flush();
        return OK;
    }

    private void ofJob(JobForecast forecast) {
        List<String> runs = forecast.runs(when());
        runs.forEach(out()::println);
        if (runs.isEmpty()) {
            err().println(Safe.text(forecast.nextMessage().orElse("no scheduled runs")));
        }
    }

    private void ofAll(ApiClient api) {
        List<List<String>> rows = new ArrayList<>(List.of(List.of("NEXT", "JOB")));
        api.each(
                Call.get("/v1/upcoming?limit=" + limit),
                run -> rows.add(List.of(
                        Fields.time(run, "at").map(when()::both).orElse("-"), Safe.text(Fields.text(run, "job")))));
        if (rows.size() == 1) {
            err().println("no scheduled runs");
        } else {
            TextTable.print(rows, out());
        }
    }
}
