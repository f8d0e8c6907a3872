package io.dkron.cli.job;

import io.dkron.cli.client.Answer;
import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.ApiException;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.print.Safe;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dkron job cancel}. */
@Command(
        name = "cancel",
        description = "Cancel all running executions of a job, or one of them. Processes get SIGTERM, later SIGKILL.")
final class JobCancelCommand extends ApiCommand {
    @Parameters(index = "0", paramLabel = "<job>")
    private String name;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "<execution>",
            description = "its id, or that of a queued run; see dkron runs (default: all executions)")
    private Optional<String> execution = Optional.empty();

    @Option(names = "--queued", description = "also drop the job's queued runs and stop its backfills")
    private boolean queued;

    @Option(names = "--settle", description = "also end lost executions; to end only those, use dkron job settle")
    private boolean settle;

    JobCancelCommand(Surroundings surroundings) {
        super(surroundings);
    }

    @Override
    protected int run(ApiClient api) {
        if (queued && execution.isPresent()) {
            throw wrong("--queued: cannot be combined with an execution");
        }
        if (execution.filter(id -> isQueued(api, id)).isPresent()) {
            api.ask(Call.delete("/v1/queue/" + Call.encoded(execution.get())));
            out().println("queued run " + Safe.text(execution.get()) + " cancelled");
            return OK;
        }
        try {
            report(api.ask(Call.post(path())));
            return OK;
        } catch (ApiException e) {
            if (!e.type().equals("run-lost") && !e.type().equals("not-running")) {
                throw e;
            }
            failed(Safe.text(e.detail().replace("cancel?", "--"))); // the options are named like the API's parameters
            return FAILED;
        }
    }

    /** The id of an execution has a hyphen before its node's name. */
    private boolean isQueued(ApiClient api, String id) {
        return id.matches("\\p{XDigit}+")
                && api.askIfPresent(Call.get("/v1/queue/" + id))
                        .filter(run -> Fields.text(run.object(), "job").equals(name))
                        .isPresent();
    }

    private String path() {
        String target = execution.map(id -> "/executions/" + Call.encoded(id)).orElse("");
        return Call.job(name, target + "/cancel" + (settle || queued ? "?settle=" + settle + "&queued=" + queued : ""));
    }

    private void report(Answer answer) {
        for (Map<String, Object> run : execution.isPresent() ? List.of(answer.object()) : answer.objects()) {
            boolean settled = settle
                    && Fields.text(run, "state").equals("failed")
                    && Fields.text(run, "reason").equals("outcome-unknown");
            out().println(Safe.text((settled ? "settled " : "cancelling ") + Runs.id(run) + " on " + Runs.node(run)));
            if (!settle && Fields.text(run, "state").equals("lost")) {
                out().println("  it is lost; if you know that its process has ended, use dkron job settle");
            }
        }
        counted(answer, "Dkron-Dequeued-Count", "queued run").ifPresent(runs -> out().println(runs + " dropped"));
        counted(answer, "Dkron-Queued-Count", "queued run")
                .ifPresent(
                        runs -> out().println(runs + " left" + (queued ? "" : "; to drop queued runs, use --queued")));
        counted(answer, "Dkron-Stopped-Backfill-Count", "backfill").ifPresent(some -> out().println(some + " stopped"));
        counted(answer, "Dkron-Backfill-Count", "backfill")
                .ifPresent(some ->
                        out().println(some + " still running" + (queued ? "" : "; to stop backfills, use --queued")));
    }

    private static Optional<String> counted(Answer answer, String header, String noun) {
        return answer.header(header)
                .filter(count -> !count.equals("0"))
                .map(count -> Safe.text(count) + " " + noun + (count.equals("1") ? "" : "s"));
    }
}
