package io.dkron.core.engine;

import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.Timetable;
import io.dkron.core.schedule.BoundSchedule;
import io.dkron.core.schedule.CalendarSchedule;
import io.dkron.core.schedule.Cron;
import io.dkron.core.schedule.DayRules;
import io.dkron.core.schedule.Every;
import io.dkron.core.schedule.JobZone;
import io.dkron.core.schedule.Manual;
import io.dkron.core.schedule.PinnedRun;
import io.dkron.core.schedule.Schedule;
import io.dkron.core.schedule.ScheduleParser;
import io.dkron.core.schedule.ScheduleParser.FiveFields;
import io.dkron.core.schedule.WorkCalendar;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Creates timetables with {@link ScheduleParser}. A stored schedule that cannot be parsed is never due. A small cache
 * lets jobs with equal schedules share the parsed form.
 */
public final class ScheduleTimetables implements Timetable.Factory {
    private static final int READ = 512; // a power of two
    private static final char BY_NAME = '~'; // its value depends on the job's name

    private final ZoneId server;
    private final AtomicReferenceArray<Read> read = new AtomicReferenceArray<>(READ);

    private record Read(String text, Schedule schedule) {}

    /** @param server the zone of this server, for jobs that name none */
    public ScheduleTimetables(ZoneId server) {
        this.server = Objects.requireNonNull(server, "server");
    }

    @Override
    public Timetable of(JobDefinition job, Instant anchor, Map<String, WorkCalendar> calendars) {
        BoundSchedule plain = plain(job, anchor);
        return new Bound(
                plain,
                job.days().equals(DayRules.NONE) ? Optional.empty() : Optional.of(onDays(job, plain, calendars)));
    }

    /** The schedule under the job's rules for days. */
    public static CalendarSchedule onDays(JobDefinition job, BoundSchedule plain, Map<String, WorkCalendar> calendars) {
        return new CalendarSchedule(plain, job.days(), calendars, job.startsAt().orElse(Instant.EPOCH));
    }

    /** The schedule without them. */
    public BoundSchedule plain(JobDefinition job, Instant anchor) {
        JobZone zone = JobZone.parse(job.timezone()).match(z -> z, problems -> JobZone.SERVER);
        return BoundSchedule.of(schedule(job), zone, server, anchor);
    }

    private Schedule schedule(JobDefinition job) {
        String text = job.schedule();
        if (text.indexOf(BY_NAME) >= 0) {
            return parsed(job);
        }
        int hash = text.hashCode();
        int slot = (hash ^ hash >>> 16) & (READ - 1);
        Read before = read.get(slot);
        if (before != null && before.text().equals(text)) {
            return before.schedule();
        }
        Schedule schedule = parsed(job);
        read.set(slot, new Read(text, schedule));
        return schedule;
    }

    private static Schedule parsed(JobDefinition job) {
        return ScheduleParser.parse(job.schedule(), job.name().value(), FiveFields.SECONDS_FIRST)
                .match(schedule -> schedule, problems -> new Manual());
    }

    private record Bound(BoundSchedule schedule, Optional<CalendarSchedule> onDays) implements Timetable {
        @Override
        public Timetable with(List<PinnedRun> pinned) {
            CalendarSchedule byRules =
                    onDays.orElseGet(() -> new CalendarSchedule(schedule, DayRules.NONE, Map.of(), Instant.EPOCH));
            return new Bound(schedule, Optional.of(byRules.with(pinned)));
        }

        @Override
        public ZoneId zone() {
            return schedule.zone();
        }

        @Override
        public boolean followsRuns() {
            return schedule.schedule() instanceof Every every && every.afterRun();
        }

        @Override
        public Kind kind() {
            if (schedule.schedule() instanceof Cron cron) {
                return cron.fixed() ? Kind.FIXED_HOURS : Kind.INTERVAL;
            }
            return schedule.schedule() instanceof Every ? Kind.PERIOD : Kind.ONCE;
        }

        @Override
        public Optional<Instant> next(Instant after) {
            return onDays.isPresent() ? onDays.get().next(after) : schedule.next(after);
        }

        @Override
        public Span between(Instant after, Instant until) {
            return (onDays.isPresent() ? onDays.get().due(after, until) : schedule.due(after, until))
                    .map(d -> new Span(d.count(), d.first(), d.newest()))
                    .orElse(Span.NONE);
        }
    }
}
