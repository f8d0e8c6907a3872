package io.dkron.cli.backup;

import io.dkron.cli.client.Fields;
import io.dkron.cli.print.Safe;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Describes the summary of a restore in the terms of the manual. */
record RestoreFormatter(boolean dryRun, boolean suspended) {
    /** The stored kinds that users know, in the order of the output. The others are indexes, totals and the like. */
    private static final List<String> LISTED = List.of(
            "job",
            "execution",
            "task",
            "calendar",
            "pool",
            "secret",
            "account",
            "application",
            "suspension",
            "cordon",
            "change");

    List<String> lines(Map<String, Object> summary) {
        List<String> lines = new ArrayList<>();
        Map<String, Object> records = Fields.object(summary, "records");
        if (!records.containsKey("job")) { // easily chosen by mistake: a new server's first backup is its newest
            lines.add("the backup has no jobs");
        }
        for (String kind : LISTED) {
            if (records.containsKey(kind)) {
                String count = Fields.number(records, kind);
                lines.add(String.format("%9s  %s", count, noun(kind, count)));
            }
        }
        Map<String, Object> accounts = Fields.object(summary, "accounts");
        named(accounts, "added", dryRun ? "would add accounts" : "accounts added")
                .ifPresent(lines::add);
        named(accounts, "kept", "accounts that keep their present password and grants")
                .ifPresent(lines::add);
        named(accounts, "revoked", "accounts that stay revoked").ifPresent(lines::add);
        String unfinished = Fields.number(summary, "unfinished");
        if (!unfinished.equals("0")) {
            lines.add("unfinished executions, stored as failed with an unknown outcome: " + unfinished);
        }
        for (Map<String, Object> work : Fields.objects(Fields.list(summary, "dropped"))) {
            lines.add((dryRun ? "would drop" : "dropped") + " from the " + Fields.text(work, "source") + ": "
                    + counted(Fields.text(work, "kind"), work));
        }
        List<Map<String, Object>> held = Fields.objects(Fields.list(summary, "held_tasks"));
        held.forEach(tasks -> lines.add((dryRun ? "would hold: " : "held: ") + counted("task", tasks)));
        if (!held.isEmpty() && !dryRun) {
            lines.add("held tasks may have run since the backup; to release them: dkron task retry JOB --all held");
        }
        if (suspended) {
            lines.add(
                    dryRun
                            ? "would suspend all jobs and hold all notifications"
                            : "all jobs are suspended and notifications are held; to end that: dkron resume --all");
        }
        return lines;
    }

    private static Optional<String> named(Map<String, Object> accounts, String field, String label) {
        List<String> names = Fields.strings(accounts, field);
        return names.isEmpty() ? Optional.empty() : Optional.of(label + ": " + Safe.text(String.join(", ", names)));
    }

    private static String counted(String kind, Map<String, Object> row) {
        String job = Fields.text(row, "job");
        String count = Fields.number(row, "count");
        return count + " " + noun(kind, count) + " of " + (job.isEmpty() ? "other jobs" : job);
    }

    private static String noun(String kind, String count) {
        String plural = count.equals("1") ? "" : "s";
        return switch (kind) {
            case "account" -> "user" + plural + " or token" + plural;
            case "change" -> "audit record" + plural;
            default -> kind.replace('-', ' ') + plural;
        };
    }
}
