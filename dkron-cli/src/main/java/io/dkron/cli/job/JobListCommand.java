package io.dkron.cli.job;

import io.dkron.agent.yaml.YamlWriter;
import io.dkron.cli.apply.Definition;
import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.print.Safe;
import io.dkron.cli.print.TextTable;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code dkron job list}. */
@Command(name = "list", description = "List all jobs, or those that match all filters.")
final class JobListCommand extends ApiCommand {
    /** Longer texts are cut on a terminal, but not in files and pipes. */
    private static final int LONGEST_CELL = 40;

    private static final int PART = 1 << 16;

    @Option(
            names = {"--filter", "-q"},
            paramLabel = "<text>",
            description = "part of the name or display name")
    private Optional<String> filter = Optional.empty();

    @Option(
            names = "--status",
            paramLabel = "<status>",
            description =
                    "success, failed, partially_failed, cancelled, running, untriggered (never ran); or missed, skipped,"
                            + " not_reached, queued, waiting, retrying, suspended, quarantined, disabled, retired, expired,"
                            + " excluded, backfilled")
    private Optional<String> status = Optional.empty();

    @Option(
            names = "--disabled",
            paramLabel = "true|false",
            arity = "0..1",
            fallbackValue = "true",
            description = "only disabled jobs; with =false only enabled ones")
    private Optional<Boolean> disabled = Optional.empty();

    @Option(names = "--owner", paramLabel = "<name>", description = "only jobs of this owner")
    private Optional<String> owner = Optional.empty();

    @Option(
            names = {"--label", "-l"},
            paramLabel = "<key=value>",
            description = "only jobs with this metadata; may be repeated")
    private Map<String, String> labels = new LinkedHashMap<>();

    @Mixin
    private OutputOption output;

    JobListCommand(Surroundings surroundings) {
        super(surroundings);
    }

    @Override
    protected int run(ApiClient api) {
        Call call = Call.get("/v1/jobs" + query());
        switch (output.form()) {
            case json -> {
                api.read(call, this::copy);
                out().println();
            }
            case yaml ->
                api.each(
                        call,
                        job -> out().print("---\n"
                                + YamlWriter.write(Definition.of(job).exported())));
            case name -> api.each(call, job -> out().println(Fields.text(job, "name")));
            case table -> table(api, Call.get(call.path() + (query().isEmpty() ? "?" : "&") + "explain"));
        }
        out().flush();
        return OK;
    }

    private boolean bySituation() {
        return status.filter(word -> !word.isEmpty() && !JobText.STATUSES.contains(word))
                .isPresent();
    }

    private void copy(InputStream body) throws IOException {
        byte[] part = new byte[PART];
        for (int length = body.read(part); length >= 0; length = body.read(part)) {
            bytes(Arrays.copyOf(part, length));
        }
    }

    private String query() {
        List<String> parts = new ArrayList<>();
        filter.ifPresent(text -> parts.add("q=" + Call.encoded(text)));
        status.ifPresent(word ->
                parts.add((bySituation() ? "situation=" : "status=") + Call.encoded(word.replaceAll("[ -]", "_"))));
        disabled.ifPresent(flag -> parts.add("disabled=" + flag));
        owner.ifPresent(name -> parts.add("owner=" + Call.encoded(name)));
        labels.forEach((key, value) -> parts.add(Call.encoded("metadata[" + key + "]") + "=" + Call.encoded(value)));
        return parts.isEmpty() ? "" : "?" + String.join("&", parts);
    }

    private void table(ApiClient api, Call call) {
        JobText text = new JobText(when());
        List<List<String>> rows = new ArrayList<>();
        api.each(call, job -> {
            Map<String, Object> situation = Fields.object(job, "situation");
            rows.add(List.of(
                    Safe.text(Fields.text(job, "name")),
                    cell(text.schedule(job)),
                    text.status(job, situation),
                    text.recent(job),
                    text.last(situation),
                    text.next(job, situation),
                    cell(text.targets(job)),
                    why(situation)));
        });
        if (rows.isEmpty()) {
            err().println(query().isEmpty() ? "no jobs" : "no jobs match");
            return;
        }
        boolean held = rows.stream().anyMatch(row -> !row.get(row.size() - 1).isEmpty());
        rows.add(0, List.of("NAME", "SCHEDULE", "STATUS", "RECENT", "LAST", "NEXT", "RUNS ON", held ? "WHY" : ""));
        TextTable.print(rows, out());
    }

    /** What holds the job back, and the counts of its tasks. */
    private static String why(Map<String, Object> situation) {
        return (JobText.held(situation) + " " + Safe.text(JobText.tasks(situation))).strip();
    }

    private String cell(String text) {
        return surroundings().terminal().person() ? Safe.text(text, LONGEST_CELL) : text;
    }
}
