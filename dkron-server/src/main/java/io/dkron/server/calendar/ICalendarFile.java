package io.dkron.server.calendar;

import biweekly.ICalendar;
import biweekly.component.VEvent;
import biweekly.io.TimezoneAssignment;
import biweekly.io.text.ICalReader;
import biweekly.property.DateStart;
import biweekly.util.Frequency;
import biweekly.util.Recurrence;
import io.dkron.core.problem.Problems;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.MonthDay;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.Temporal;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TimeZone;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Makes the fields of a calendar from an iCalendar file: whole days become days, other events ranges. For one use. */
public final class ICalendarFile {
    private static final int YEARS = 10;
    private static final int MOST_REPEATS = 50_000;
    private static final Recurrence EACH_YEAR = new Recurrence.Builder(Frequency.YEARLY).build();

    private final SortedSet<String> days = new TreeSet<>();
    private final List<Map<String, String>> ranges = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final Instant from;
    private final Instant until;
    private int repeats;

    /** @throws InvalidInputException if an event cannot be read, or there is none */
    public ICalendarFile(String text, LocalDate today) {
        from = today.withDayOfYear(1).minusDays(1).atStartOfDay(ZoneOffset.UTC).toInstant();
        until = today.plusYears(YEARS).atStartOfDay(ZoneOffset.UTC).toInstant();
        require(text.strip().toUpperCase(Locale.ROOT).endsWith("END:VCALENDAR"), "is cut off before END:VCALENDAR");
        try (ICalReader reader = new ICalReader(text.strip())) {
            for (ICalendar file = reader.readNext(); file != null; file = reader.readNext()) {
                read(file);
            }
        } catch (IOException | IllegalArgumentException | DateTimeException e) {
            require(false, "cannot be read: " + e.getMessage());
        }
        require(!days.isEmpty() || !ranges.isEmpty(), "has no event of this year or later");
    }

    public static boolean isMeant(String text) {
        return text.stripLeading().regionMatches(true, 0, "BEGIN:", 0, "BEGIN:".length());
    }

    public Map<String, Object> fields() {
        return Map.of("days", List.copyOf(days), "ranges", List.copyOf(ranges));
    }

    public List<String> warnings() {
        return warnings.stream().distinct().toList();
    }

    private void read(ICalendar file) {
        Map<Object, Set<Long>> replaced = new HashMap<>();
        file.getEvents().stream()
                .filter(event -> event.getRecurrenceId() != null)
                .forEach(event -> replaced.computeIfAbsent(event.getUid(), uid -> new HashSet<>())
                        .add(event.getRecurrenceId().getValue().getTime()));
        for (VEvent event : file.getEvents()) {
            // The library keeps what it cannot read under these names.
            Stream.of("DTSTART", "DTEND", "DURATION", "RRULE", "EXDATE", "RDATE")
                    .map(event::getExperimentalProperty)
                    .filter(Objects::nonNull)
                    .forEach(raw -> require(false, "has a wrong " + raw.getName() + ": " + raw.getValue()));
            require(
                    event.getDateStart() != null && event.getDateStart().getValue() != null,
                    "has an event without DTSTART");
            if (event.getStatus() == null || !event.getStatus().isCancelled()) {
                add(
                        file,
                        event,
                        event.getRecurrenceId() == null ? replaced.getOrDefault(event.getUid(), Set.of()) : Set.of());
            }
        }
    }

    private void add(ICalendar file, VEvent event, Set<Long> replaced) {
        DateStart start = event.getDateStart();
        boolean timed = start.getValue().hasTime();
        Optional<TimeZone> zone = timed ? zone(file, start) : Optional.empty();
        Duration length = length(event);
        long whole = Math.max(1, length.plusHours(2).toDays()); // a day may have 23 hours
        if (!timed
                && whole == 1
                && replaced.isEmpty()
                && isYearly(event)
                && start.getValue().toInstant().isBefore(from.plus(Duration.ofDays(365)))) {
            days.add(MonthDay.from(local(start.getValue().toInstant()))
                    .toString()
                    .substring(2));
            return;
        }
        for (Iterator<Date> each = event.getDateIterator(zone.orElse(TimeZone.getDefault())); each.hasNext(); ) {
            Instant begin = each.next().toInstant();
            require(++repeats <= MOST_REPEATS, "has events that repeat too often");
            if (begin.isAfter(until)) {
                warnings.add("events are taken for " + YEARS + " years; send the file again before then");
                return;
            }
            if (replaced.contains(begin.toEpochMilli()) || begin.plus(length).isBefore(from)) {
                continue;
            }
            if (!timed) {
                addDays(local(begin).toLocalDate(), whole);
            } else if (length.isZero()) {
                warnings.add("events without a length are left out");
            } else if (zone.isPresent()) {
                addRange(begin, begin.plus(length));
            } else {
                addRange(local(begin), local(begin).plus(length));
            }
        }
    }

    private void addDays(LocalDate first, long count) {
        if (count == 1) {
            days.add(first.toString());
        } else {
            addRange(first, first.plusDays(count - 1));
        }
    }

    private void addRange(Temporal begin, Temporal end) {
        ranges.add(Map.of("from", begin.toString(), "to", end.toString()));
    }

    private static boolean isYearly(VEvent event) {
        return event.getRecurrenceRule() != null
                && EACH_YEAR.equals(event.getRecurrenceRule().getValue())
                && event.getExceptionDates().isEmpty()
                && event.getRecurrenceDates().isEmpty();
    }

    /** Empty for a time that holds in any zone. */
    private static Optional<TimeZone> zone(ICalendar file, DateStart start) {
        Optional<TimeZone> named =
                Optional.ofNullable(file.getTimezoneInfo().getTimezone(start)).map(TimezoneAssignment::getTimeZone);
        if (named.isPresent() || file.getTimezoneInfo().isFloating(start)) {
            return named;
        }
        require(start.getValue().getRawComponents().isUtc(), "has a time in a zone that it does not define");
        return Optional.of(TimeZone.getTimeZone(ZoneOffset.UTC));
    }

    private static Duration length(VEvent event) {
        if (event.getDateEnd() != null) {
            return Duration.between(
                    event.getDateStart().getValue().toInstant(),
                    event.getDateEnd().getValue().toInstant());
        }
        return event.getDuration() == null
                ? Duration.ZERO
                : Duration.ofMillis(event.getDuration().getValue().toMillis());
    }

    /** The library reads dates and times without a zone in that of the JVM. */
    private static LocalDateTime local(Instant read) {
        return LocalDateTime.ofInstant(read, ZoneId.systemDefault());
    }

    private static void require(boolean holds, String otherwise) {
        new Problems().unless(holds, "file", otherwise).orThrow();
    }
}
