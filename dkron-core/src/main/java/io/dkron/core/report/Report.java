package io.dkron.core.report;

import io.dkron.core.job.Tally;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonOut;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * How jobs did in a period, and in the one before. Immutable.
 *
 * @param before empty if those days are not kept
 */
public record Report(ReportRange range, Optional<ReportRange> before, Row total, List<Row> rows) {
    private static final Pattern FORMULA = Pattern.compile("(^|[;\\t\\r\\n])(?=[\\s\"]{0,100}[=+@-])");

    /** A job, a group of jobs, or a period. */
    public record Row(String name, int jobs, Tally now, Tally before) {
        Row plus(Row other) {
            return new Row(
                    name,
                    jobs + other.jobs,
                    now.sums().add(other.now, 1).tally(),
                    before.sums().add(other.before, 1).tally());
        }
    }

    /** The same report with the rows first whose mean duration grew by the largest factor, and by a second at least. */
    public Report bySlowdown() {
        List<Row> ordered = rows.stream()
                .map(row -> Map.entry(row, -Figures.slowdown(row.now(), row.before())))
                .sorted(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .toList();
        return new Report(range, before, total, ordered);
    }

    /** @param shown some of its rows */
    public void write(JsonOut json, List<Row> shown) {
        json.startObject()
                .text("from", range.from().toString())
                .text("to", range.to().toString());
        json.name("previous_from")
                .value(before.<Object>map(days -> days.from().toString()).orElse(Json.NULL));
        write(json.name("total"), total);
        json.name("rows").startArray();
        shown.forEach(row -> write(json, row));
        json.endArray().endObject();
    }

    private static void write(JsonOut json, Row row) {
        json.startObject().text("name", row.name()).number("jobs", row.jobs());
        Figures.of(row.now()).forEach((name, value) -> json.name(name).value(value));
        json.name("previous")
                .value(row.before().isEmpty() ? Json.NULL : Figures.of(row.before()))
                .endObject();
    }

    /** By RFC 4180, after the mark by which spreadsheets know UTF-8. */
    public static void writeCsv(Appendable out, List<Row> rows) throws IOException {
        out.append("\uFEFFname,jobs," + String.join(",", Figures.NAMES) + ",previous_"
                + String.join(",previous_", Figures.NAMES) + "\r\n");
        for (Row row : rows) {
            StringBuilder line = new StringBuilder(cell(row.name())).append(',').append(row.jobs());
            Figures.of(row.now()).values().forEach(value -> line.append(',').append(value == Json.NULL ? "" : value));
            Figures.of(row.before())
                    .values()
                    .forEach(value -> line.append(',')
                            .append(value == Json.NULL || row.before().isEmpty() ? "" : value));
            out.append(line.append("\r\n"));
        }
    }

    /** What begins like a formula stays text, also for programs that split at semicolons. */
    private static String cell(String text) {
        return '"' + FORMULA.matcher(text).replaceAll("$1'").replace("\"", "\"\"") + '"';
    }
}
