package io.dkron.jaxrs.api.report;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.core.report.ClosedDays;
import io.dkron.core.report.Report;
import io.dkron.core.report.ReportRange;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Parameters;
import io.dkron.jaxrs.message.Rendered;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.StreamingOutput;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.time.Instant;
import java.time.LocalDate;
import java.time.YearMonth;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The parameters that all reports have, and the answer in the form that they ask for. */
record ReportQuery(LocalDate today, ReportRange range, Parameters.Rows rows, boolean csv) {
    /** Checks all parameters that were read so far, too. */
    static ReportQuery of(Call call, Parameters in) {
        LocalDate today = ClosedDays.day(Instant.now());
        ReportRange range = in.choice(
                        "range",
                        text -> ReportRange.parse(text, today),
                        "1d to 400d, month, or a month within 400 days such as " + YearMonth.from(today))
                .or(() -> ReportRange.parse("30d", today))
                .orElseThrow();
        boolean csv = in.choice(
                        "format", text -> Optional.of(text).filter(Set.of("json", "csv")::contains), "json or csv")
                .map("csv"::equals)
                .orElse(call.header("Accept").orElse("").startsWith("text/csv"));
        ReportQuery query = new ReportQuery(today, range, in.rows(), csv);
        in.check();
        return query;
    }

    Response answer(Call call, Report report) {
        List<Report.Row> shown = rows.of(report.rows());
        StreamingOutput table = bytes -> {
            Writer text = new OutputStreamWriter(bytes, UTF_8);
            Report.writeCsv(text, shown);
            text.flush();
        };
        Response.ResponseBuilder answer = csv
                ? Response.ok(table, "text/csv; charset=utf-8")
                        .header(
                                "Content-Disposition",
                                "attachment; filename=dkron-" + range.from() + "-" + range.to() + ".csv")
                : Rendered.sent(call, json -> report.write(json, shown));
        return Rendered.counted(answer, call, report.rows().size(), rows).build();
    }
}
