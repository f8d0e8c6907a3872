package io.dkron.core.engine.job;

import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.JobState;
import io.dkron.core.job.Timetable;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What a new time or zone of a pipeline's daily schedule means for the present date, which must be done once (protocol P55). Pure.
 *
 * @param before the state that the old schedule has left
 * @param lastDate the newest date that was due or was run, by the schedule of its time
 */
record DailyEdit(Timetable old, JobState before, Optional<LocalDate> lastDate, Timetable edited) {
    static DailyEdit of(Jobs jobs, JobEntry stored, Timetable edited, Instant now) {
        // A run beside the schedule has the time of its request, and counts for no date.
        Optional<Instant> lastRun = stored.state()
                .lastOutcome()
                .filter(at -> !at.isAfter(now)
                        && jobs.timetableAt(stored, at).next(at.minusNanos(1)).equals(Optional.of(at)));
        Optional<LocalDate> lastDate = Stream.concat(stored.state().lastDue().stream(), lastRun.stream())
                .filter(at -> isOnlyOfDay(at, jobs.timetableAt(stored, at)))
                .map(at -> dateOf(at, jobs.timetableAt(stored, at)))
                .max(Comparator.naturalOrder());
        return new DailyEdit(stored.timetable(), stored.state(), lastDate, edited);
    }

    /** The first of these firings that is for a new date. */
    Optional<Instant> withoutRepeatedDates(Optional<Instant> next, Function<Instant, Optional<Instant>> after) {
        Optional<Instant> at = next;
        while (at.filter(this::repeatsDate).isPresent()) {
            at = at.flatMap(after);
        }
        return at;
    }

    private boolean repeatsDate(Instant next) {
        return isOnlyOfDay(next, edited)
                && lastDate.filter(last -> !dateOf(next, edited).isAfter(last)).isPresent();
    }

    /** The date that the old schedule had yet to run, and whose new time has passed. */
    Optional<WorkUnit> passedOver(Instant now) {
        return before.next()
                .filter(next -> isOnlyOfDay(next, old))
                .flatMap(next -> firstOn(dateOf(next, old), edited))
                .filter(at -> !at.isAfter(now) && isOnlyOfDay(at, edited))
                .map(at -> WorkUnit.of(at, edited.zone(), true));
    }

    /** Only for a recurring schedule, since a single time is asked for by itself. */
    private static boolean isOnlyOfDay(Instant at, Timetable timetable) {
        LocalDate day = dateOf(at, timetable);
        return !timetable.followsRuns()
                && firstOn(day, timetable)
                        .flatMap(timetable::next)
                        .filter(second -> dateOf(second, timetable).isAfter(day))
                        .isPresent();
    }

    private static Optional<Instant> firstOn(LocalDate day, Timetable timetable) {
        return timetable
                .next(day.atStartOfDay(timetable.zone()).toInstant().minusNanos(1))
                .filter(at -> dateOf(at, timetable).equals(day));
    }

    private static LocalDate dateOf(Instant at, Timetable timetable) {
        return LocalDate.ofInstant(at, timetable.zone());
    }
}
