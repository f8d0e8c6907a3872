package io.dkron.cli.job;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.ApiException;
import io.dkron.cli.client.Call;
import io.dkron.cli.print.Safe;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dkron job delete}. */
@Command(name = "delete", description = "Delete jobs and their executions. Asks first on a terminal.")
final class JobDeleteCommand extends ApiCommand {
    @Parameters(arity = "1..*", paramLabel = "<job>")
    private List<String> names;

    @Option(names = "--cascade", description = "also delete their dependents")
    private boolean cascade;

    @Option(
            names = {"-y", "--yes"},
            description = "do not ask")
    private boolean yes;

    JobDeleteCommand(Surroundings surroundings) {
        super(surroundings);
    }

    @Override
    protected int run(ApiClient api) {
        String what = String.join(", ", names) + (cascade ? ", all dependents" : "");
        if (!yes
                && surroundings().terminal().person()
                && !agrees("Delete " + Safe.text(what) + " and all executions?")) {
            err().println("nothing was deleted");
            return FAILED;
        }
        int code = OK;
        for (String name : names) {
            try {
                api.ask(Call.delete(Call.job(name, cascade ? "?cascade=true" : "")))
                        .warnings()
                        .forEach(warning -> err().println("warning: " + Safe.text(warning)));
                out().println(Safe.text(name) + " deleted");
            } catch (ApiException e) {
                if (e.status() == 0) {
                    throw e; // no answer: the next job would fail too
                }
                // The server's message names the API's parameter instead of our flag.
                failed(name + ": " + e.getMessage().replace("?cascade=true", "--cascade"));
                code = FAILED;
            }
        }
        return code;
    }
}
