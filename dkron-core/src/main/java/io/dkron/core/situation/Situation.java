package io.dkron.core.situation;

import io.dkron.core.job.JobName;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.RecentGroup;
import io.dkron.core.json.JsonOut;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;

/**
 * What a job is doing, what holds it back, and when it runs next.
 *
 * @param reasons all that hold now, the most important one first; never empty
 * @param zone of the times in its messages
 * @param queued how many of its runs wait in the queue
 * @param tasks empty if it neither takes tasks nor has any
 */
public record Situation(
        JobName job,
        List<SituationReason> reasons,
        ZoneId zone,
        String scheduleDescription,
        Optional<Instant> nextRun,
        String nextMessage,
        Optional<Instant> nextRetry,
        Optional<RecentGroup> lastRun,
        int queued,
        Optional<TaskSummary> tasks) {

    /** Writes into an open object. */
    public JsonOut writeFields(JsonOut json) {
        SituationReason.write(json.text("job", job.value()), reasons)
                .text("timezone", zone.equals(ZoneOffset.UTC) ? "UTC" : zone.getId()) // browsers do not know "Z"
                .text("schedule_description", scheduleDescription)
                .timeOrNull("next_run", nextRun)
                .text("next_message", nextMessage)
                .timeOrNull("next_retry", nextRetry)
                .number("queued", queued)
                .name("last_run");
        lastRun.ifPresentOrElse(
                run -> json.startObject()
                        .time("at", run.at())
                        .timeOrNull(
                                "finished_at",
                                Optional.of(run.at().plus(run.took())).filter(any -> run.status() != JobStatus.RUNNING))
                        .text("status", run.status().text())
                        .text("group", Long.toString(run.group()))
                        .endObject(),
                json::nothing);
        tasks.ifPresent(summary -> summary.write(json.name("tasks")));
        return json;
    }

    public void write(JsonOut json) {
        writeFields(json.startObject()).endObject();
    }
}
