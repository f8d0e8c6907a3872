package io.dkron.cli.job;

import io.dkron.cli.client.Fields;
import io.dkron.cli.file.JobParents;
import io.dkron.cli.print.Safe;
import io.dkron.cli.print.When;
import io.dkron.core.job.PipelineHead;
import io.dkron.core.job.SafeDefaults;
import io.dkron.core.job.WorkerTarget;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Describes parts of a job for people. Immutable. */
public final class JobText {
    private static final int RECENT = 10;
    private static final Map<String, String> SIGNS =
            Map.of("success", "✓", "failed", "✗", "partially_failed", "◐", "running", "▶", "cancelled", "⊘");

    /** The states that are also values of a job's {@code status}. */
    static final Set<String> STATUSES =
            Set.of("success", "failed", "partially_failed", "cancelled", "running", "untriggered");

    private static final String BACKFILLED = "backfilled";

    private final When when;

    JobText(When when) {
        this.when = when;
    }

    /** The state, and the last result if that differs: {@code success}, {@code never ran}, {@code queued (failed)}. */
    String status(Map<String, Object> job, Map<String, Object> situation) {
        String status = Fields.text(job, "status");
        String result = status.isEmpty() ? "never ran" : status;
        String state = Fields.text(situation, "state");
        if (state.isEmpty() || state.equals("untriggered")) {
            return result;
        }
        if (STATUSES.contains(state) || state.equals(BACKFILLED)) {
            return state;
        }
        // A run that waits for a retry or a node has the status running, which is no result.
        // A head without a status says nothing about its steps, which can be older.
        boolean hasResult = !status.equals("running") && !(status.isEmpty() && SafeDefaults.isHead(job));
        return Safe.text(state.replace('_', ' ')) + (hasResult ? " (" + result + ")" : "");
    }

    /** What holds the job back, also beside a run that is under way; empty if nothing does. */
    public static String held(Map<String, Object> situation) {
        return Fields.objects(Fields.list(situation, "reasons")).stream()
                .filter(reason -> !STATUSES.contains(Fields.text(reason, "state"))
                        && !Fields.text(reason, "state").equals(BACKFILLED))
                .map(reason -> Safe.text(Fields.text(reason, "message")))
                .findFirst()
                .orElse("");
    }

    /** The counts of the job's tasks as a sentence; empty for a job without tasks. */
    static String tasks(Map<String, Object> situation) {
        return Fields.text(Fields.object(situation, "tasks"), "message");
    }

    /** Its time and result. */
    Optional<String> lastRun(Map<String, Object> situation) {
        Map<String, Object> run = Fields.object(situation, "last_run");
        return timeOf(run).map(at -> when.both(at) + ", " + Fields.text(run, "status"));
    }

    /** Its end, since retries can put that long after its start; the start while it runs. */
    private static Optional<Instant> timeOf(Map<String, Object> run) {
        return Fields.time(run, "finished_at").or(() -> Fields.time(run, "at"));
    }

    /** How long ago the last run was. */
    String last(Map<String, Object> situation) {
        return timeOf(Fields.object(situation, "last_run")).map(when::relative).orElse("-");
    }

    /** A symbol for each of the last results, newest last. */
    String recent(Map<String, Object> job) {
        List<Map<String, Object>> groups = Fields.objects(Fields.list(job, "recent"));
        return groups.subList(Math.max(0, groups.size() - RECENT), groups.size()).stream()
                .map(group -> SIGNS.getOrDefault(Fields.text(group, "status"), "?"))
                .collect(Collectors.joining());
    }

    /** The next retry, run or task; for a dependent job, its parents. */
    String next(Map<String, Object> job, Map<String, Object> situation) {
        String parent = JobParents.describe(job);
        Optional<Instant> run = Fields.time(situation, "next_run");
        Optional<Instant> retry = Fields.time(situation, "next_retry");
        return Fields.time(Fields.object(situation, "tasks"), "first_due_at")
                .filter(due -> retry.or(() -> run).map(due::isBefore).orElse(true))
                .map(due -> "task due " + when.both(due))
                .or(() -> retry.map(at -> "retry " + when.both(at)))
                .or(() -> run.map(when::both))
                .orElse(parent.isEmpty() ? "-" : "after " + Safe.text(parent));
    }

    String schedule(Map<String, Object> job) {
        String schedule = Fields.text(job, "schedule");
        String zone = Fields.text(job, "timezone");
        return schedule.isEmpty() ? "-" : Safe.text(schedule) + (zone.isEmpty() ? "" : " " + Safe.text(zone));
    }

    /** The tags, such as {@code role=web:1,dc=dc1}, or {@code all}. A pipeline's head runs on no node. */
    String targets(Map<String, Object> job) {
        if (Fields.text(job, "executor").equals(PipelineHead.EXECUTOR)) {
            return "-";
        }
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
}
