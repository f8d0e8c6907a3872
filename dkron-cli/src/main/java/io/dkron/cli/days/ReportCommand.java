package io.dkron.cli.days;

import io.dkron.cli.client.Answer;
import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.job.ApiCommand;
import io.dkron.cli.job.Surroundings;
import io.dkron.cli.print.Safe;
import io.dkron.cli.print.TextTable;
import io.dkron.cli.print.When;
import io.dkron.core.json.JsonNumber;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dkron report}. */
@Command(name = "report", description = "Show how reliable and how fast jobs were, beside the period before.")
public final class ReportCommand extends ApiCommand {
    enum Form {
        table,
        json,
        csv
    }

    enum Order {
        reliability,
        slowdown
    }

    @Parameters(arity = "0..1", paramLabel = "<job>", description = "one job, day by day")
    private String job = "";

    @Option(names = "--range", paramLabel = "<days>", description = "30d (default), month, or 2026-11")
    private String range = "30d";

    @Option(names = "--group", paramLabel = "<by>", description = "job (default), owner or metadata.KEY")
    private String group = "job";

    @Option(names = "--search", paramLabel = "<text>", description = "only jobs with that in name, owner or metadata")
    private String search = "";

    @Option(
            names = "--sort",
            paramLabel = "<by>",
            description = "reliability (default; the least reliable first) or slowdown (the mean duration grew most)")
    private Optional<Order> sort = Optional.empty();

    @Option(
            names = {"-o", "--output"},
            paramLabel = "<form>",
            description = "table (default), json or csv")
    private Form form = Form.table;

    public ReportCommand(Surroundings surroundings) {
        super(surroundings);
    }

    @Override
    protected int run(ApiClient api) {
        if (sort.isPresent() && !job.isEmpty()) {
            throw wrong("--sort: cannot be combined with a job, whose report is day by day");
        }
        String path = job.isEmpty()
                ? "/v1/reports?group=" + Call.encoded(group) + "&q=" + Call.encoded(search)
                        + sort.map(order -> "&sort=" + order).orElse("") + "&"
                : Call.job(job, "/report?");
        Answer answer =
                api.ask(Call.get(path + "range=" + Call.encoded(range) + (form == Form.csv ? "&format=csv" : "")));
        switch (form) {
            case csv -> bytes(answer.body());
            case json -> json(answer.body());
            case table -> table(answer.object());
        }
        out().flush();
        return OK;
    }

    private void table(Map<String, Object> report) {
        out().println(Safe.text(Fields.text(report, "from") + " to " + Fields.text(report, "to") + " in UTC"));
        List<List<String>> rows = new ArrayList<>(List.of(List.of(
                "NAME",
                "DUE",
                "RAN",
                "FAILED",
                "MISSED",
                "SKIPPED",
                "SUCCESS",
                "BEFORE",
                "MEAN",
                "BEFORE",
                "P95",
                "LATE P95",
                "AS EXPECTED")));
        Fields.objects(Fields.list(report, "rows")).forEach(row -> rows.add(cells(Fields.text(row, "name"), row)));
        rows.add(cells("(all)", Fields.object(report, "total")));
        TextTable.print(rows, out());
    }

    private static List<String> cells(String name, Map<String, Object> row) {
        Map<String, Object> before = Fields.object(row, "previous");
        List<String> cells = new ArrayList<>(List.of(name.isEmpty() ? "(none)" : Safe.text(name)));
        Stream.of("due", "ran", "failed", "missed", "skipped").forEach(count -> cells.add(Fields.number(row, count)));
        cells.addAll(List.of(
                share(row, "success_rate"),
                share(before, "success_rate"),
                time(row, "duration_mean_ms"),
                time(before, "duration_mean_ms"),
                time(row, "duration_p95_ms"),
                time(row, "lateness_p95_ms"),
                share(row, "expectations_kept")));
        return cells;
    }

    private static String share(Map<String, Object> row, String name) {
        return row.get(name) instanceof JsonNumber number
                ? new BigDecimal(number.toString())
                                .movePointRight(2)
                                .stripTrailingZeros()
                                .toPlainString() + "%"
                : "-";
    }

    private static String time(Map<String, Object> row, String name) {
        return row.get(name) instanceof JsonNumber number
                ? When.took(Duration.ofMillis(Long.parseLong(number.toString())))
                : "-";
    }
}
