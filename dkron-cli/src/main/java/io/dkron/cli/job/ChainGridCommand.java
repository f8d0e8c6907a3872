package io.dkron.cli.job;

import io.dkron.cli.client.Answer;
import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.print.Safe;
import io.dkron.cli.print.TextTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dkron chain grid}. */
@Command(
        name = "grid",
        description =
                "Show what became of each job of a pipeline for each day or instant, however it was run or repaired.")
final class ChainGridCommand extends ApiCommand {
    enum Form {
        table,
        json
    }

    @Parameters(paramLabel = "<job>", description = "any job of the pipeline")
    private String job;

    @Option(
            names = "--from",
            paramLabel = "<time>",
            description = "a date in the jobs' zone, or an RFC 3339 time (default: the last 30 instants)")
    private Optional<String> from = Optional.empty();

    @Option(
            names = "--to",
            paramLabel = "<time>",
            description = "likewise; that day or time is included (default: now)")
    private Optional<String> to = Optional.empty();

    @Option(
            names = {"-o", "--output"},
            paramLabel = "<form>",
            description = "table (default) or json")
    private Form form = Form.table;

    ChainGridCommand(Surroundings surroundings) {
        super(surroundings);
    }

    static Call request(String job, Optional<String> from, Optional<String> to) {
        String query = Stream.of(
                        from.map(text -> "from=" + Call.encoded(text)), to.map(text -> "to=" + Call.encoded(text)))
                .flatMap(Optional::stream)
                .collect(Collectors.joining("&"));
        return Call.get(Call.job(job, query.isEmpty() ? "/grid" : "/grid?" + query));
    }

    static List<Map<String, Object>> jobs(Answer grid) {
        return Fields.objects(Fields.list(grid.object(), "jobs"));
    }

    /** The days of a grid or a repair that wait for a person's choice. */
    static List<Map<String, Object>> changed(Map<String, Object> answer) {
        return Fields.objects(Fields.list(answer, "changed"));
    }

    static String describeChange(Map<String, Object> day) {
        String date = Fields.text(day, "day");
        String instant = Fields.text(day, "unit").equals(date) ? "" : " (" + Fields.text(day, "at") + ")";
        return Safe.text("changed: " + date + instant + ": " + Fields.text(day, "message"));
    }

    /** The days that are undone in followers which the caller may not read. */
    static List<String> hiddenUndone(Answer grid) {
        return Fields.strings(grid.object(), "hidden_undone");
    }

    static String describeHidden(String day) {
        return "a follower that is hidden from you, for " + day;
    }

    static List<Map<String, Object>> instants(Map<String, Object> job) {
        return Fields.objects(Fields.list(job, "instants"));
    }

    @Override
    protected int run(ApiClient api) {
        Answer answer = api.ask(request(job, from, to));
        if (form == Form.json) {
            json(answer.body());
        } else {
            table(jobs(answer));
            changed(answer.object()).forEach(day -> out().println(describeChange(day)));
            hiddenUndone(answer).forEach(day -> out().println(Safe.text("not done: " + describeHidden(day))));
        }
        out().flush();
        return OK;
    }

    /** A line for each day, or for each instant if a job has several in a day. */
    private void table(List<Map<String, Object>> jobs) {
        boolean byDay = jobs.stream()
                .map(ChainGridCommand::instants)
                .allMatch(all -> all.stream()
                                .map(each -> Fields.text(each, "day"))
                                .distinct()
                                .count()
                        == all.size());
        Map<String, List<String>> lines = new TreeMap<>();
        for (int i = 0; i < jobs.size(); i++) {
            for (Map<String, Object> verdict : instants(jobs.get(i))) {
                lines.computeIfAbsent(
                                byDay ? Fields.text(verdict, "day") : lineOf(verdict),
                                any -> new ArrayList<>(Collections.nCopies(jobs.size(), "-")))
                        .set(i, stateOf(verdict) + ChainRunFollower.itemCount(verdict));
            }
        }
        if (lines.isEmpty()) {
            err().println("no instants in that time");
            return;
        }
        List<List<String>> rows = new ArrayList<>();
        rows.add(row(
                byDay ? "DAY" : "INSTANT",
                jobs.stream().map(each -> Fields.text(each, "name")).toList()));
        lines.forEach((label, states) -> rows.add(row(label.replaceFirst("#.*", ""), states)));
        out().println(TextTable.of(rows));
    }

    /** Requests of the same second differ in their units, which begin with their instant. Only that is shown. */
    private static String lineOf(Map<String, Object> verdict) {
        String unit = Fields.text(verdict, "unit");
        return unit.contains("#") ? unit : Fields.text(verdict, "at");
    }

    static String stateOf(Map<String, Object> verdict) {
        String state = Fields.text(verdict, "state");
        String reason = Fields.text(verdict, "reason");
        if (state.equals("success") && verdict.containsKey("marked")) {
            return "marked";
        } else if (state.equals("success") && !reason.isEmpty()) {
            return reason;
        }
        return state.equals("not_needed") && reason.equals("added") ? "added" : state;
    }

    private static List<String> row(String first, List<String> others) {
        return Stream.concat(Stream.of(first), others.stream()).map(Safe::text).toList();
    }
}
