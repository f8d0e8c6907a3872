package io.dkron.core.job;

import io.dkron.core.schedule.PinnedRun;
import io.dkron.core.schedule.WorkCalendar;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * When a job is due according to its schedule, zone, anchor and calendars. Only {@link #nextFiring} considers {@code starts_at},
 * {@code expires_at} and {@code disabled}. Pure, immutable.
 */
public interface Timetable {
    /** The first due instant strictly after {@code after}; empty if there is none. */
    Optional<Instant> next(Instant after);

    /** The due instants after {@code after}, up to and including {@code until}. Fast, however many there are. */
    Span between(Instant after, Instant until);

    /** The last due instant strictly before {@code at}; empty if there is none within a century. */
    default Optional<Instant> previous(Instant at) {
        Duration gap = next(at).map(next -> Duration.between(at, next)).orElse(Duration.ofDays(1));
        // Most schedules are regular, so the first try finds it.
        for (Duration back = gap; back.toDays() < 36_525; back = back.multipliedBy(4)) {
            Optional<Instant> first = next(at.minus(back).minusNanos(1)).filter(at::isAfter);
            if (first.isPresent()) {
                return next(first.get()).filter(at::isAfter).isEmpty()
                        ? first
                        : Optional.of(between(first.get(), at.minusNanos(1)).last());
            }
        }
        return Optional.empty();
    }

    /** The next due instant at which this job is enabled, and within {@code starts_at} and {@code expires_at}. */
    default Optional<Instant> nextFiring(JobDefinition definition, Instant after) {
        if (definition.disabledOrRetired()
                || definition.hasParents()
                || definition.schedule().isEmpty()) {
            return Optional.empty();
        }
        Instant from = definition
                .startsAt()
                .map(s -> s.minusNanos(1))
                .filter(s -> s.isAfter(after))
                .orElse(after);
        return next(from)
                .filter(at -> definition.expiresAt().map(e -> !at.isAfter(e)).orElse(true));
    }

    /** The same timetable with a job's {@link JobState#pinned} runs. */
    default Timetable with(List<PinnedRun> pinned) {
        return this;
    }

    /** The zone of its times of day. */
    ZoneId zone();

    /** Whether it counts from the end of the last run. */
    boolean followsRuns();

    /** How it relates to the clock. */
    default Kind kind() {
        return Kind.INTERVAL;
    }

    /** The kinds of schedules that react differently to a clock that is set back. */
    enum Kind {
        /** A length of time from the anchor. */
        PERIOD,
        /** Whenever the clock shows a matching time. */
        INTERVAL,
        /** Each matching local time once a day. */
        FIXED_HOURS,
        /** One instant at most. */
        ONCE
    }

    /** Creates timetables; pure. */
    interface Factory {
        /**
         * The timetable of this job.
         *
         * @param anchor the time from which {@code @every} counts
         */
        Timetable of(JobDefinition job, Instant anchor, Map<String, WorkCalendar> calendars);

        /** The timetable of a stored job, which includes its pinned runs. */
        default Timetable of(Job job, Map<String, WorkCalendar> calendars) {
            Timetable byRules = of(job.definition(), job.state().anchor(), calendars);
            return job.state().pinned().isEmpty()
                    ? byRules
                    : byRules.with(job.state().pinned());
        }

        /** The timetable of a job where there are no calendars. */
        default Timetable of(JobDefinition job, Instant anchor) {
            return of(job, anchor, Map.of());
        }
    }

    /**
     * Summary of due instants.
     *
     * @param count number of due instants
     * @param first the oldest one; {@link Instant#MIN} if there is none
     * @param last the newest one; {@link Instant#MIN} if there is none
     */
    record Span(long count, Instant first, Instant last) {
        public static final Span NONE = new Span(0, Instant.MIN, Instant.MIN);

        public Span {
            Objects.requireNonNull(first, "first");
            Objects.requireNonNull(last, "last");
            if (count < 0 || last.isBefore(first)) {
                throw new IllegalArgumentException(count + " due instants from " + first + " to " + last);
            }
        }
    }
}
