package io.dkron.cli.job;

import io.dkron.cli.client.Fields;
import io.dkron.cli.file.JobParents;
import io.dkron.cli.print.Safe;
import io.dkron.cli.print.When;
import io.dkron.core.job.WorkerTarget;
import java.time.LocalDate;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Describes parts of a job for people. Immutable. */
final class JobText {
    private static final int RECENT = 10;
    private static final Map<String, String> SIGNS =
            Map.of("success", "✓", "failed", "✗", "partially_failed", "◐", "running", "▶", "cancelled", "⊘");

    private final When when;

    JobText(When when) {
        this.when = when;
    }

    /** The status, such as {@code success}, {@code never ran}, {@code missed (success)} or {@code disabled (failed)}. */
    String status(Map<String, Object> job) {
        String status = Fields.text(job, "status");
        String words = status.isEmpty() ? "never ran" : status;
        if (Fields.flag(job, "disabled")) {
            return "disabled (" + words + ")";
        }
        return isMissed(job) ? "missed (" + words + ")" : words;
    }

    /** Whether the job has not run since it missed a run. */
    private static boolean isMissed(Map<String, Object> job) {
        List<Map<String, Object>> groups = Fields.objects(Fields.list(job, "recent"));
        return groups.isEmpty()
                ? isPositive(job.get("missed_count"))
                : isPositive(groups.get(groups.size() - 1).get("missed_after"));
    }

    private static boolean isPositive(Object count) {
        return count != null && count.toString().matches("[1-9]\\d*");
    }

    /** A symbol for each of the last results, newest last. */
    String recent(Map<String, Object> job) {
        List<Map<String, Object>> groups = Fields.objects(Fields.list(job, "recent"));
        return groups.subList(Math.max(0, groups.size() - RECENT), groups.size()).stream()
                .map(group -> SIGNS.getOrDefault(Fields.text(group, "status"), "?"))
                .collect(Collectors.joining());
    }

    /** The next firing; for a dependent job, its parents. */
    String next(Map<String, Object> job) {
        String parent = JobParents.describe(job);
        return Fields.time(job, "next").map(when::both).orElse(parent.isEmpty() ? "-" : "after " + Safe.text(parent));
    }

    String schedule(Map<String, Object> job) {
        String schedule = Fields.text(job, "schedule");
        String zone = Fields.text(job, "timezone");
        return schedule.isEmpty() ? "-" : Safe.text(schedule) + (zone.isEmpty() ? "" : " " + Safe.text(zone));
    }

    /** The tags, such as {@code role=web:1,dc=dc1}, or {@code all}. */
    String targets(Map<String, Object> job) {
        String app = Fields.texts(job, "executor_config").get("app");
        return Fields.text(job, "executor").equals(WorkerTarget.EXECUTOR) && app != null
                ? Safe.text("app:" + app)
                : pairs(Fields.texts(job, "tags"), "all");
    }

    static String pairs(Map<String, String> map, String none) {
        return map.isEmpty()
                ? none
                : map.entrySet().stream()
                        .map(each -> Safe.text(each.getKey() + "=" + each.getValue()))
                        .collect(Collectors.joining(","));
    }

    /** A firing of a schedule, and the day from which it moved. */
    Optional<String> firing(Map<String, Object> firing) {
        String moved = Fields.text(firing, "moved_from");
        return Fields.time(firing, "utc")
                .map(at -> when.both(at)
                        + (moved.isEmpty()
                                ? ""
                                : " moved from "
                                        + DateTimeFormatter.ofPattern("d MMMM", Locale.ENGLISH)
                                                .format(LocalDate.parse(moved))));
    }
}
