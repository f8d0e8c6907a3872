package io.dkron.core.engine.firing;

import io.dkron.core.engine.ScheduleTimetables;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobState;
import io.dkron.core.job.Timetable;
import io.dkron.core.schedule.BoundSchedule;
import io.dkron.core.schedule.CalendarEdit;
import io.dkron.core.schedule.DayRules;
import io.dkron.core.schedule.PinnedRun;
import io.dkron.core.schedule.WorkCalendar;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Says which pinned runs a job has after an edit; see {@link CalendarEdit}. Ask it before the edit. It changes nothing. */
public record RunPinner(Jobs jobs) {

    /** A pin ends when the job's schedule and zone no longer name its instant, however they are written. */
    public List<PinnedRun> afterSave(JobEntry entry, JobDefinition saved, Instant now) {
        JobDefinition old = entry.definition();
        List<PinnedRun> pinned =
                old.days().equals(saved.days()) && old.startsAt().equals(saved.startsAt())
                        ? entry.state().pinned()
                        : pins(entry, saved, jobs.calendars(), now);
        if (pinned.isEmpty()) {
            return pinned;
        }
        Timetable plain = jobs.timetable(new Job(
                saved.with().days(DayRules.NONE).build(),
                entry.state().with().pinned(List.of()).build()));
        return pinned.stream()
                .filter(pin -> plain.kind() != Timetable.Kind.PERIOD
                        && plain.next(pin.scheduled().minusNanos(1)).equals(Optional.of(pin.scheduled())))
                .toList();
    }

    /** @param calendars all of them, as they will be */
    public List<PinnedRun> afterCalendarChange(JobEntry entry, Map<String, WorkCalendar> calendars, Instant now) {
        return pins(entry, entry.definition(), calendars, now);
    }

    private List<PinnedRun> pins(
            JobEntry entry, JobDefinition edited, Map<String, WorkCalendar> calendars, Instant now) {
        JobDefinition old = entry.definition();
        JobState state = entry.state();
        // The schedule of a quarantined job may be what fails.
        if ((skips(old) && skips(edited) && state.pinned().isEmpty())
                || jobs.quarantine().contains(entry.name())) {
            return state.pinned();
        }
        BoundSchedule plain = new ScheduleTimetables(entry.timetable().zone()).plain(old, state.anchor());
        if (!DayRules.canMove(plain.schedule())) {
            return List.of();
        }
        // A run that is due counts as decided: it goes on waiting, or is decided before the edit.
        return new CalendarEdit(
                        ScheduleTimetables.onDays(old, plain, jobs.calendars()).with(state.pinned()),
                        ScheduleTimetables.onDays(edited, plain, calendars),
                        entry.undecidedFrom(now),
                        state.next()
                                .filter(due -> !due.isAfter(now))
                                .map(due -> now)
                                .or(state::lastDue))
                .pins();
    }

    private static boolean skips(JobDefinition job) {
        return job.days().onExcluded() == DayRules.OnExcluded.SKIP;
    }
}
