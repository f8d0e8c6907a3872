package io.dkron.core.situation;

import io.dkron.core.json.JsonOut;
import io.dkron.core.task.ShownFailures;
import io.dkron.core.task.TaskState;
import io.dkron.core.task.TaskTotals;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The open tasks in a job's situation.
 *
 * @param due up to {@link TaskBacklog#MAX_COUNTED}; empty if unknown
 */
public record TaskSummary(TaskTotals totals, Optional<Long> due, Optional<Instant> firstDue) {
    private static final List<TaskState> OPEN = List.of(TaskState.SCHEDULED, TaskState.RUNNING, TaskState.FAILED);

    /** Such as "Tasks: 120 scheduled (40 due, 4 held), 2 running, 3 failed." */
    String message() {
        List<String> parts = OPEN.stream()
                .filter(state -> totals.count(state) > 0)
                .map(state ->
                        totals.count(state) + " " + state.text() + (state == TaskState.SCHEDULED ? ofScheduled() : ""))
                .toList();
        return parts.isEmpty()
                ? "No task is scheduled, running or failed."
                : "Tasks: " + String.join(", ", parts) + ".";
    }

    private String ofScheduled() {
        List<String> parts = Stream.of(
                        due.filter(count -> count > 0)
                                .map(count -> (count < TaskBacklog.MAX_COUNTED ? "" : "at least ") + count + " due"),
                        Optional.of(totals.held()).filter(count -> count > 0).map(count -> count + " held"))
                .flatMap(Optional::stream)
                .toList();
        return parts.isEmpty() ? "" : " (" + String.join(", ", parts) + ")";
    }

    void write(JsonOut json) {
        json.startObject().text("message", message());
        OPEN.forEach(state -> json.number(state.text(), totals.count(state)));
        ShownFailures.of(totals).ifPresent(shown -> json.text("failures", shown.text()));
        due.ifPresent(count -> json.number("due", count.longValue()));
        json.number("held", totals.held()).timeOrNull("first_due_at", firstDue).endObject();
    }
}
