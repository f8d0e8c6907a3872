package io.dkron.cli.job;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.print.Safe;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code dkron job restore}. */
@Command(name = "restore", description = "Save a job as it was in an earlier revision, also a deleted job.")
final class JobRestoreCommand extends ApiCommand {
    @Parameters(index = "0", paramLabel = "<job>")
    private String name;

    @Parameters(index = "1", paramLabel = "<revision>", description = "from dkron job history --changes")
    private String revision;

    JobRestoreCommand(Surroundings surroundings) {
        super(surroundings);
    }

    @Override
    protected int run(ApiClient api) {
        api.ask(Call.post(Call.job(name, "/revisions/" + Call.encoded(revision) + "/restore")))
                .warnings()
                .forEach(warning -> err().println("warning: " + Safe.text(warning)));
        out().println(Safe.text(name) + " restored");
        return OK;
    }
}
