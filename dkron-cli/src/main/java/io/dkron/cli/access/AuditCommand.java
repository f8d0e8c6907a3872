package io.dkron.cli.access;

import io.dkron.cli.client.Answer;
import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.job.ApiCommand;
import io.dkron.cli.job.Surroundings;
import io.dkron.cli.print.Safe;
import io.dkron.cli.print.TextTable;
import io.dkron.core.time.GoDuration;
import io.dkron.core.time.Rfc3339;
import java.time.Instant;
import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code dkron audit}. */
@Command(name = "audit", description = "List who changed or started what, newest first. Needs the role admin.")
public final class AuditCommand extends ApiCommand {
    /** What the API returns in one response. */
    private static final int MAX_LIMIT = 1_000;

    private static final List<String> HEADINGS =
            List.of("TIME", "CALLER", "ADDRESS", "ACTION", "KIND", "NAME", "DETAIL");
    private static final List<String> TEXT_FIELDS = List.of("caller", "address", "action", "kind", "name", "detail");

    enum Form {
        table,
        json
    }

    @Option(names = "--job", paramLabel = "<job>", description = "only this job, with its runs and alerts")
    private Optional<String> job = Optional.empty();

    @Option(names = "--caller", paramLabel = "<name>", description = "only this caller, such as anna or token:deploy")
    private Optional<String> caller = Optional.empty();

    @Option(names = "--kind", paramLabel = "<kind>", description = "only this kind, such as job, run, secret or login")
    private Optional<String> kind = Optional.empty();

    @Option(
            names = "--since",
            paramLabel = "<time>",
            description = "from then on: 24h (ago), 2026-03-01 (local midnight) or 2026-03-01T08:00:00Z")
    private Optional<String> since = Optional.empty();

    @Option(names = "--until", paramLabel = "<time>", description = "before then; written like --since")
    private Optional<String> until = Optional.empty();

    @Option(
            names = {"-n", "--limit"},
            paramLabel = "<number>",
            description = "maximum number (default 50, at most " + MAX_LIMIT + ")")
    private int limit = 50;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "<form>",
            description = "table (default) or json")
    private Form form = Form.table;

    public AuditCommand(Surroundings surroundings) {
        super(surroundings);
    }

    @Override
    protected int run(ApiClient api) {
        if (limit < 1 || limit > MAX_LIMIT) {
            throw wrong("--limit: must be 1 to " + MAX_LIMIT);
        }
        Answer answer = api.ask(Call.get("/v1/audit?_end=" + limit
                + parameter("job", job)
                + parameter("caller", caller)
                + parameter("kind", kind)
                + parameter("since", since.map(text -> time("--since", text).toString()))
                + parameter("until", until.map(text -> time("--until", text).toString()))));
        List<Map<String, Object>> records = answer.objects();
        switch (form) {
            case json -> json(answer.body());
            case table -> table(records);
        }
        out().flush();
        answer.header("X-Total-Count")
                .filter(total -> !total.equals(String.valueOf(records.size())))
                .ifPresent(total -> err().println("the newest " + records.size() + " of " + Safe.text(total)
                        + " records; use --limit or --until for older ones"));
        return OK;
    }

    private static String parameter(String name, Optional<String> value) {
        return value.map(text -> "&" + name + "=" + Call.encoded(text)).orElse("");
    }

    private Instant time(String flag, String text) {
        return Rfc3339.parse(text)
                .or(() -> midnight(text))
                .or(() -> GoDuration.parse(text)
                        .filter(ago -> !ago.isNegative())
                        .map(surroundings().clock().instant()::minus))
                .orElseThrow(() -> wrong(flag + ": must be a duration such as 24h, a date such as 2026-03-01"
                        + " or a time such as 2026-03-01T08:00:00Z, not " + Safe.text(text)));
    }

    private Optional<Instant> midnight(String date) {
        try {
            return Optional.of(LocalDate.parse(date).atStartOfDay(when().zone()).toInstant());
        } catch (DateTimeParseException notADate) {
            return Optional.empty();
        }
    }

    private void table(List<Map<String, Object>> records) {
        if (records.isEmpty()) {
            err().println("no audit records");
            return;
        }
        List<List<String>> rows = new ArrayList<>(List.of(HEADINGS));
        for (Map<String, Object> each : records) {
            rows.add(Stream.concat(
                            Stream.of(Fields.time(each, "at").map(when()::zoned).orElse("-")),
                            TEXT_FIELDS.stream().map(field -> Safe.text(Fields.text(each, field))))
                    .toList());
        }
        TextTable.print(rows, out());
    }
}
