package io.dkron.cli.job;

import io.dkron.agent.yaml.YamlWriter;
import io.dkron.cli.client.Answer;
import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.print.Safe;
import io.dkron.cli.print.TextTable;
import io.dkron.core.json.Json;
import io.dkron.core.time.Nanos;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dkron job history}. */
@Command(name = "history", description = "List a job's executions, or who changed it, newest first.")
final class JobHistoryCommand extends ApiCommand {
    @Parameters(paramLabel = "<job>")
    private String name;

    @Option(
            names = {"-n", "--limit"},
            paramLabel = "<number>",
            description = "maximum number (default 20)")
    private int limit = 20;

    @Option(names = "--changes", description = "list who changed the job, when and what, also of a deleted job")
    private boolean changes;

    @Mixin
    private OutputOption output;

    JobHistoryCommand(Surroundings surroundings) {
        super(surroundings);
    }

    @Override
    protected int run(ApiClient api) {
        if (limit < 1) {
            throw wrong("--limit: must be 1 or more");
        }
        if (changes) {
            return changes(api);
        }
        boolean table = output.form() == OutputOption.Form.table;
        String rows = "/executions?_end=" + limit + (table ? "&output_size_limit=0" : "");
        Answer answer = api.ask(Call.get(Call.job(name, rows)));
        switch (output.form()) {
            case json -> json(answer.body());
            case yaml -> out().print(YamlWriter.write(Json.read(answer.body())));
            case name -> answer.objects().forEach(run -> out().println(Runs.id(run)));
            case table ->
                table(answer.objects(), new JobZoneReader(api, surroundings().clock()));
        }
        out().flush();
        if (table) {
            noteOmissions(answer);
        }
        return OK;
    }

    private void noteOmissions(Answer answer) {
        List<Map<String, Object>> shown = answer.objects();
        long total = answer.header("X-Total-Count").map(Long::parseLong).orElse(0L);
        if (total > shown.size()) {
            err().println(shown.size() + " of " + total + " executions are shown; raise --limit");
        }
        Optional<Long> whole = answer.header("Dkron-Oldest-Whole-Run").map(Long::parseLong);
        if (whole.isPresent()
                && (total == shown.size()
                        || shown.stream().anyMatch(run -> Long.parseLong(Fields.number(run, "group")) < whole.get()))) {
            err().println("of runs before " + when().zoned(Nanos.instant(whole.get()))
                    + ", only failures are kept; see the job's keep, and executions-kept");
        }
    }

    private int changes(ApiClient api) {
        Answer answer = api.ask(Call.get(Call.job(name, "/revisions?_end=" + limit)));
        switch (output.form()) {
            case json -> json(answer.body());
            case yaml -> out().print(YamlWriter.write(Json.read(answer.body())));
            case name -> answer.objects().forEach(revision -> out().println(Fields.text(revision, "id")));
            case table ->
                new RevisionText(when(), surroundings().terminal())
                        .lines(answer.objects())
                        .forEach(out()::println);
        }
        out().flush();
        return OK;
    }

    private void table(List<Map<String, Object>> runs, JobZoneReader zones) {
        if (runs.isEmpty()) {
            err().println("no executions");
            return;
        }
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("STARTED", "NODE", "STATE", "DURATION", "ATTEMPT", "TRIGGER", "FOR", "EXECUTION"));
        for (Map<String, Object> run : runs) {
            rows.add(List.of(
                    Fields.time(run, "started_at").map(when()::both).orElse("-"),
                    Safe.text(Runs.node(run)),
                    Safe.text(RunText.state(run, when())),
                    Runs.took(run, surroundings().clock().instant()),
                    Fields.number(run, "attempt"),
                    Safe.text(RunText.trigger(run)),
                    RunText.worksFor(run, zones.of(name, run)),
                    Safe.text(Runs.id(run))));
        }
        out().println(TextTable.of(rows));
    }
}
