package io.dkron.core.job;

import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonOut;
import io.dkron.core.problem.Problems;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * The schedule and zone that a first job had until an edit. A join by period or round pairs the runs of that time by it.
 *
 * @param anchor see {@link JobState#anchor}
 */
public record FormerSchedule(String schedule, String timezone, Instant anchor, Instant until) {
    public static FormerSchedule of(Job job, Instant until) {
        return new FormerSchedule(
                job.definition().schedule(),
                job.definition().timezone(),
                job.state().anchor(),
                until);
    }

    /** Whether both have the same schedule and zone. */
    public static boolean isSame(Job one, Job other) {
        return of(one, Instant.EPOCH).equals(of(other, Instant.EPOCH));
    }

    /** The job as it was scheduled then. */
    public Job applyTo(Job job) {
        return new Job(
                job.definition().with().schedule(schedule).timezone(timezone).build(),
                job.state().with().anchor(anchor).pinned(List.of()).build());
    }

    @Override
    public String toString() {
        return "FormerSchedule[until " + until + "]";
    }

    void write(JsonOut json) {
        json.startObject().text("schedule", schedule).text("timezone", timezone);
        json.time("anchor", anchor).time("until", until).endObject();
    }

    static FormerSchedule read(Object stored) {
        Map<String, Object> fields = Json.object(stored);
        Problems wrong = new Problems();
        JsonFields in = new JsonFields(fields, fields.keySet(), "", wrong);
        FormerSchedule former = new FormerSchedule(
                in.text("schedule", ""),
                in.text("timezone", ""),
                in.time("anchor").orElse(Instant.EPOCH),
                in.time("until").orElse(Instant.EPOCH));
        wrong.orThrow();
        return former;
    }
}
