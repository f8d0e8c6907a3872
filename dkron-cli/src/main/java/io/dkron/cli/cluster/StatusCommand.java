package io.dkron.cli.cluster;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.job.ApiCommand;
import io.dkron.cli.job.JobText;
import io.dkron.cli.job.Surroundings;
import io.dkron.cli.print.Safe;
import io.dkron.cli.print.TextTable;
import io.dkron.core.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/** {@code dkron status}. */
@Command(
        name = "status",
        description = "Show the state of the cluster. Exits with 1 while it has no leader or its store is unavailable.")
public final class StatusCommand extends ApiCommand {
    private static final List<String> COUNTED = List.of(
            "failed",
            "partially_failed",
            "not_reached",
            "missed",
            "queued",
            "waiting",
            "retrying",
            "disabled",
            "suspended");

    public StatusCommand(Surroundings surroundings) {
        super(surroundings);
    }

    @Override
    protected int run(ApiClient api) {
        Map<String, Object> overview = api.ask(Call.get("/v1/overview?explain")).object();
        Map<String, Object> cluster = Fields.object(overview, "cluster");
        List<NodeRow> nodes = NodeRow.all(api);
        String leader = Fields.text(cluster, "leader");
        boolean storeUp = Fields.text(cluster, "store_status").equals("ok");
        String usable = leader.isEmpty() ? ", takes no changes without a leader" : ", available";
        List<List<String>> rows = new ArrayList<>(List.of(
                row("Leader", leader.isEmpty() ? "none is elected; /health/ready of each server says why" : leader),
                row("Store", Fields.text(cluster, "store") + (storeUp ? usable : ", unavailable")),
                row("Servers", alive(nodes, true) + "; " + redundancy(cluster)),
                row("Agents", alive(nodes, false)),
                row("Jobs", jobs(overview)),
                row("Running", running(overview))));
        if (!Fields.number(overview, "queued").matches("0?")) {
            rows.add(row("Queued", Fields.number(overview, "queued")));
        }
        held(Fields.object(overview, "held")).forEach(line -> rows.add(row("Held", line)));
        for (Map<String, Object> alert : Fields.objects(Fields.list(overview, "blocking"))) {
            rows.add(row("Lost run", Fields.text(alert, "job") + " " + Fields.text(alert, "text")));
        }
        for (Map<String, Object> alert : Fields.objects(Fields.list(overview, "stalled"))) {
            rows.add(row("Stalled", Fields.text(alert, "job") + " " + Fields.text(alert, "text")));
        }
        lines(Fields.object(overview, "undone"), "jobs", StatusCommand::undone)
                .forEach(line -> rows.add(row("Undone", line)));
        lines(Fields.object(overview, "failed_tasks"), "jobs", StatusCommand::failedTasks)
                .forEach(line -> rows.add(row("Failed tasks", line)));
        List<String> cordoned =
                nodes.stream().filter(NodeRow::cordoned).map(NodeRow::name).toList();
        if (!cordoned.isEmpty()) {
            rows.add(row("Cordoned", String.join(", ", cordoned)));
        }
        Fields.list(overview, "quarantined").stream()
                .map(Json::object)
                .forEach(each -> rows.add(row("Quarantined", quarantined(each))));
        for (Map<String, Object> run : Fields.objects(Fields.list(overview, "orphaned"))) {
            rows.add(row(
                    "Deleted job",
                    Fields.text(run, "job") + ": execution " + Fields.text(run, "execution") + " is "
                            + Fields.text(run, "state")));
        }
        List<String> older = Fields.strings(cluster, "older_servers");
        if (!older.isEmpty()) {
            rows.add(row(
                    "Upgrade",
                    "still to be upgraded: " + String.join(", ", older) + "; the store has format "
                            + Fields.number(cluster, "format")));
        }
        Map<String, Object> backups = Fields.object(overview, "backups");
        if (!backups.isEmpty()) {
            rows.add(row("Backups", backups(backups)));
        }
        lines(Fields.object(overview, "warnings"), "items", StatusCommand::warning)
                .forEach(line -> rows.add(row("Warning", line)));
        rows.add(row("As seen by", Fields.text(cluster, "node")));
        TextTable.print(rows, out());
        return leader.isEmpty() || !storeUp ? FAILED : OK;
    }

    private static String backups(Map<String, Object> backups) {
        if (!Fields.flag(backups, "enabled")) {
            return "off";
        }
        String newest = Fields.time(backups, "newest").map(at -> "newest " + at).orElse("none yet");
        return newest + " in " + Fields.text(backups, "folder")
                + (Fields.flag(backups, "on_data_disk")
                        ? "; they would be lost with the data, so set backup-dir to another disk"
                        : "");
    }

    /** The overview's count includes executions that wait, such as retries. */
    private static String running(Map<String, Object> overview) {
        String all = Fields.number(overview, "running");
        String waiting = Fields.number(overview, "waiting");
        return waiting.matches("0?")
                ? all
                : (Long.parseLong(all) - Long.parseLong(waiting)) + ", and " + waiting + " waiting";
    }

    private static List<String> held(Map<String, Object> held) {
        List<String> lines = new ArrayList<>();
        for (Map<String, Object> job : Fields.objects(Fields.list(held, "jobs"))) {
            lines.add(Fields.text(job, "name") + ": " + JobText.held(Fields.object(job, "situation")));
        }
        int more = lines.isEmpty() ? 0 : Integer.parseInt(Fields.number(held, "total")) - lines.size();
        if (more > 0) {
            lines.add(more + " more; see dkron job list");
        }
        return lines;
    }

    /** A line for each entry of a list, and for what the list lacks. */
    private static List<String> lines(
            Map<String, Object> list, String entries, Function<Map<String, Object>, String> format) {
        List<String> lines = new ArrayList<>();
        Fields.objects(Fields.list(list, entries)).forEach(entry -> lines.add(format.apply(entry)));
        int more = lines.isEmpty() ? 0 : Integer.parseInt(Fields.number(list, "total")) - lines.size();
        if (more > 0) {
            lines.add(more + " more");
        }
        if (Boolean.FALSE.equals(list.get("complete"))) {
            lines.add("not all jobs were checked, so this list may be incomplete");
        }
        return lines;
    }

    private static String undone(Map<String, Object> entry) {
        String name = Fields.text(entry, "name");
        List<String> days = Fields.strings(entry, "days");
        return "%s: %d %s (%s); dkron chain repair %s --from %s --to %s%s"
                .formatted(
                        name,
                        days.size(),
                        days.size() == 1 ? "day" : "days",
                        String.join(", ", Fields.strings(entry, "states")).replace('_', ' '),
                        entry.getOrDefault("runnable_job", name),
                        days.get(0),
                        days.get(days.size() - 1),
                        Fields.strings(entry, "states").contains("unknown")
                                ? " (check the unknown days, and add --include unknown to run them)"
                                : "");
    }

    private static String warning(Map<String, Object> entry) {
        return Fields.text(entry, "subject") + ": " + Fields.text(entry, "text");
    }

    private static String failedTasks(Map<String, Object> entry) {
        String name = Fields.text(entry, "name");
        String dropped = Fields.number(entry, "dropped");
        String line = name + ": " + Fields.number(entry, "count") + "; dkron task list " + name + " --state failed";
        return dropped.isEmpty() || dropped.equals("0")
                ? line
                : line + "; " + dropped + " more deleted at the limit; dkron task dismiss " + name;
    }

    private static String quarantined(Map<String, Object> entry) {
        String id = Fields.text(entry, "id");
        return (id.isEmpty() ? "" : Fields.text(entry, "kind") + " " + id + " of ") + "job "
                + Fields.text(entry, "job");
    }

    private static List<String> row(String label, String value) {
        return List.of(label + ":", Safe.text(value));
    }

    /** Nodes that left are no longer expected. */
    private static String alive(List<NodeRow> nodes, boolean servers) {
        List<NodeRow> expected = nodes.stream()
                .filter(node -> node.server() == servers && !node.status().equals("left"))
                .toList();
        List<NodeRow> others =
                expected.stream().filter(node -> !node.status().equals("alive")).toList();
        String count = (expected.size() - others.size()) + " of " + expected.size() + " alive";
        if (others.isEmpty()) {
            return expected.isEmpty() ? "none" : count;
        }
        return others.stream()
                .limit(5)
                .map(node -> node.name() + " " + node.status())
                .collect(Collectors.joining(", ", count + " (", others.size() > 5 ? ", …)" : ")"));
    }

    private static String redundancy(Map<String, Object> cluster) {
        String spare = Fields.number(cluster, "spare_servers");
        if (spare.startsWith("-")) {
            return "the majority is lost";
        }
        return spare.equals("0") ? "no redundancy" : spare + " more may fail";
    }

    private static String jobs(Map<String, Object> overview) {
        Map<String, Object> counts = new HashMap<>(Fields.object(overview, "situations"));
        counts.putAll(Fields.object(overview, "jobs"));
        List<String> parts = new ArrayList<>(List.of(Fields.number(counts, "total")));
        for (String state : COUNTED) {
            if (!Fields.number(counts, state).matches("0?")) {
                parts.add(Fields.number(counts, state) + " " + state.replace('_', ' '));
            }
        }
        return String.join(", ", parts);
    }
}
