package io.dkron.core.engine.firing;

import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.Timetable;
import java.time.Instant;
import java.util.function.Supplier;

/**
 * Says whether an edit leaves a job's due runs alone, so that those that wait for a node or for their jitter can go on waiting.
 * For example, a run of 8 January still waits after a day in June was added to the job's calendar. It changes nothing.
 */
public record DueRunRule(Jobs jobs) {
    /** False if nothing is due. Ask it before the edit. */
    public boolean isUnaffected(JobEntry entry, JobDefinition edited, Supplier<Timetable> timetable, Instant now) {
        Instant due = entry.state().next().orElse(Instant.MAX);
        if (due.isAfter(now) || jobs.quarantine().contains(entry.name())) {
            return false;
        }
        Timetable after = timetable.get();
        Instant from = due.minusNanos(1);
        return after.nextFiring(edited, from).filter(due::equals).isPresent()
                && after.between(from, now).equals(entry.timetable().between(from, now));
    }
}
