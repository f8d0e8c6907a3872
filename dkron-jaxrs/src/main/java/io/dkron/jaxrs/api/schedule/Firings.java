package io.dkron.jaxrs.api.schedule;

import io.dkron.core.engine.ScheduleTimetables;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.json.JsonOut;
import io.dkron.core.schedule.BoundSchedule;
import io.dkron.core.schedule.CalendarSchedule;
import io.dkron.core.schedule.Every;
import io.dkron.core.schedule.WorkCalendar;
import io.dkron.core.situation.ScheduleDescriber;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The next firings of a job, in its time zone.
 *
 * @param description the schedule in words; empty if there is no schedule
 * @param zone the time zone of the schedule
 * @param next the next firings in order; empty if the job will not fire
 */
public record Firings(String description, ZoneId zone, List<Instant> next, CalendarSchedule onDays) {
    private static final ScheduleTimetables SCHEDULES = new ScheduleTimetables(ZoneId.systemDefault());

    /** Calendars that leave hardly a day free make each firing a search through years. */
    private static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(3);

    public static Firings of(Job job, int count, Map<String, WorkCalendar> calendars) {
        return of(job, count, calendars, SEARCH_TIMEOUT);
    }

    /** @param timeout after it, no further firing is searched for */
    public static Firings of(Job job, int count, Map<String, WorkCalendar> calendars, Duration timeout) {
        JobDefinition definition = job.definition();
        BoundSchedule plain = SCHEDULES.plain(definition, job.state().anchor());
        CalendarSchedule onDays = ScheduleTimetables.onDays(definition, plain, calendars)
                .with(job.state().pinned());
        String words = ScheduleDescriber.describe(definition, plain.schedule());
        int known = plain.schedule() instanceof Every every && every.afterRun() ? 1 : count;
        return new Firings(words, plain.zone(), firings(job, onDays, known, timeout), onDays);
    }

    /** A warning if the job's schedule leaves out a made-up working day. */
    public static Optional<String> idleWorkDay(Job job, Map<String, WorkCalendar> calendars) {
        return job.definition().days().calendars().isEmpty()
                ? Optional.empty()
                : of(job, 0, calendars).onDays.idleWorkDays(Instant.now()).stream()
                        .findFirst()
                        .map(day -> "the schedule does not fire on the working day " + day
                                + "; let it fire daily, and put the weekend into the calendar");
    }

    private static List<Instant> firings(Job job, CalendarSchedule bound, int count, Duration timeout) {
        long start = System.nanoTime();
        List<Instant> firings = new ArrayList<>();
        Optional<Instant> next = job.state().next();
        while (next.isPresent() && firings.size() < count && !expired(job, next.get())) {
            firings.add(next.get());
            boolean more = firings.size() < count && System.nanoTime() - start < timeout.toNanos();
            next = more ? bound.next(next.get()) : Optional.empty();
        }
        return firings;
    }

    private static boolean expired(Job job, Instant at) {
        return job.definition().expiresAt().filter(at::isAfter).isPresent();
    }

    public void write(JsonOut json) {
        writeFields(json.startObject()).endObject();
    }

    /** Writes into an open object. */
    JsonOut writeFields(JsonOut json) {
        json.text("description", description).text("timezone", zone.getId());
        json.name("next").startArray();
        for (Instant at : next) {
            json.startObject()
                    .time("utc", at)
                    .text("local", DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(at.atZone(zone)));
            Optional<String> note = note(at, zone);
            if (note.isPresent()) {
                json.text("note", note.get());
            } else {
                json.nothing("note");
            }
            onDays.movedFrom(at).ifPresent(day -> json.text("moved_from", day.toString()));
            json.endObject();
        }
        return json.endArray();
    }

    /** {@code gap} if the clock is put forward to this firing, {@code repeated} if its local time occurs twice. */
    static Optional<String> note(Instant at, ZoneId zone) {
        ZoneRules rules = zone.getRules();
        if (rules.getValidOffsets(at.atZone(zone).toLocalDateTime()).size() > 1) {
            return Optional.of("repeated");
        }
        Optional<ZoneOffsetTransition> change = Optional.ofNullable(rules.previousTransition(at.plusNanos(1)));
        return change.filter(c -> c.isGap() && c.getInstant().equals(at)).map(c -> "gap");
    }
}
