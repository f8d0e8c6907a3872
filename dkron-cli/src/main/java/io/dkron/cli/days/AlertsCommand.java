package io.dkron.cli.days;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.job.ApiCommand;
import io.dkron.cli.job.Surroundings;
import io.dkron.cli.print.Safe;
import io.dkron.cli.print.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code dkron alerts}. */
@Command(
        name = "alerts",
        description = "List the open alerts. Exits with 1 while there is one.",
        subcommands = AcknowledgeCommand.class)
public final class AlertsCommand extends ApiCommand {
    @Option(names = "--all", description = "also the last closed ones of each job")
    private boolean all;

    public AlertsCommand(Surroundings surroundings) {
        super(surroundings);
    }

    @Override
    protected int run(ApiClient api) {
        List<Map<String, Object>> alerts =
                api.ask(Call.get("/v1/alerts" + (all ? "" : "?open"))).objects();
        List<List<String>> rows = new ArrayList<>(
                List.of(alerts.isEmpty() ? List.of("No alerts.") : List.of("JOB", "KIND", "SINCE", "STATE", "WHAT")));
        alerts.forEach(alert -> rows.add(Stream.of(
                        Fields.text(alert, "job"),
                        Fields.text(alert, "kind"),
                        Fields.time(alert, "opened_at").map(when()::zoned).orElse("-"),
                        state(alert),
                        Fields.text(alert, "text"))
                .map(Safe::text)
                .toList()));
        TextTable.print(rows, out());
        return alerts.stream().allMatch(AlertsCommand::isClosed) ? OK : FAILED;
    }

    private static boolean isClosed(Map<String, Object> alert) {
        return Fields.time(alert, "closed_at").isPresent();
    }

    private String state(Map<String, Object> alert) {
        if (isClosed(alert)) {
            return "closed";
        }
        Map<String, Object> acknowledgement = Fields.object(alert, "acknowledged");
        boolean expired = Fields.time(acknowledgement, "until")
                .filter(surroundings().clock().instant()::isAfter)
                .isPresent();
        return acknowledgement.isEmpty() || expired ? "open" : "acknowledged by " + Fields.text(acknowledgement, "by");
    }
}
