package io.dkron.core.outcome;

import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.JobName;
import io.dkron.core.time.Nanos;
import java.time.Instant;
import java.util.List;

/**
 * What an edit of a job's schedule, zone or calendars would hide of the time before it.
 *
 * @param at when it was saved
 * @param before a unit at the time of the edit, with the zone and the form of name that the job had until then
 * @param missed the units of the job's missed firings, which its record has only as ranges
 */
public record ScheduleChange(JobName job, Instant at, WorkUnit before, List<WorkUnit> missed) implements OutcomeEntry {
    public ScheduleChange {
        missed = List.copyOf(missed);
    }

    /** The unit of a firing before the edit. */
    public WorkUnit unitOf(Instant due) {
        return missed.stream()
                .filter(unit -> unit.at().equals(due))
                .findFirst()
                .orElseGet(() -> WorkUnit.of(due, before.zone(), before.isDated()));
    }

    @Override
    public String key() {
        return "edit-" + Nanos.of(at);
    }
}
