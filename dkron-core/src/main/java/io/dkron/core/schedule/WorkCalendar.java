package io.dkron.core.schedule;

import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.problem.InvalidInputException;
import io.dkron.core.problem.Problems;
import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Days and times that jobs can exclude or keep to, and working days that count before all of them. Immutable.
 *
 * <p>Public holidays are computed once, by the server that receives the calendar, and stored as plain {@code days}. So
 * all servers agree on them, whatever holiday library they have, or none. {@code own_days} then holds the user's days.
 */
public final class WorkCalendar {
    /** Of the stored form. It fits beside a job into a batch of every store. */
    public static final int MAX_BYTES = 64 << 10;

    public static final int MAX_WINDOWS = 10;

    /** The years whose holidays are stored. They are fixed, so that saving a calendar again changes nothing. */
    public static final int FIRST_HOLIDAY_YEAR = 2000;

    public static final int LAST_HOLIDAY_YEAR = 2120;

    private static final String OWN_DAYS = "own_days";

    private static final List<String> FIELDS =
            List.of("name", "timezone", "days", "weekdays", "ranges", "windows", "work", "holidays", "used_by", "year");

    private final String name;
    private final Optional<ZoneId> zone;
    private final Set<MonthDay> yearly = new HashSet<>();
    private final Set<DayOfWeek> weekdays = EnumSet.noneOf(DayOfWeek.class);
    private final SortedSet<LocalDate> work = new TreeSet<>();
    private final Stretches local = new Stretches();
    private final Stretches absolute = new Stretches();
    private final List<TimeWindow> windows;
    private final String holidays;
    private final byte[] json;

    private WorkCalendar(String name, JsonFields in, Optional<Object> ownDays, Problems problems) {
        this.name = name;
        String zoneName = JobZone.plain(in.text("timezone", ""));
        zone = JobZone.parse(zoneName).match(JobZone::named, wrong -> {
            problems.addAll(wrong);
            return Optional.empty();
        });
        Map<String, Object> plain = new LinkedHashMap<>();
        plain.put("name", name);
        plain.put("timezone", zoneName);
        plain.put("days", items(in, "days", "a day such as 12-25 or 2027-03-26", this::day));
        plain.put("weekdays", items(in, "weekdays", "a day of the week such as SAT", this::addWeekday));
        plain.put(
                "ranges",
                items(
                        in,
                        "ranges",
                        "from and a later to: both dates, both local times, or both times with an offset",
                        this::range));
        plain.put("work", items(in, "work", "a date such as 2026-10-10", item -> {
            work.add(LocalDate.parse(text(item)));
            return text(item);
        }));
        windows = items(in, "windows", TimeWindow.FORM, TimeWindow::parse);
        problems.unless(windows.size() <= MAX_WINDOWS, "windows", "must be at most " + MAX_WINDOWS);
        holidays = in.text("holidays", "").strip().toUpperCase(Locale.ROOT);
        // Left out if unused, so that older servers compute the same revision.
        if (!windows.isEmpty()) {
            plain.put("windows", windows.stream().map(TimeWindow::fields).toList());
        }
        if (!holidays.isEmpty()) {
            plain.put("holidays", holidays);
            ownDays.ifPresent(days -> plain.put(OWN_DAYS, days));
        }
        json = Json.write(plain);
    }

    /**
     * From the fields of the API. If they name {@link #holidays}, {@link #withHolidays} must add those.
     *
     * @throws InvalidInputException with all that is wrong
     */
    public static WorkCalendar of(String name, Map<String, Object> fields) {
        return of(name, fields, Optional.empty());
    }

    /**
     * From {@link #json}. Fields of later versions are ignored.
     *
     * @throws InvalidInputException if the record is broken
     */
    public static WorkCalendar ofStored(byte[] stored) {
        Map<String, Object> fields = Json.readObject(stored);
        Optional<Object> ownDays = Optional.ofNullable(fields.get(OWN_DAYS));
        fields.keySet().retainAll(FIELDS);
        return of(text(fields.getOrDefault("name", "")), fields, ownDays);
    }

    private static WorkCalendar of(String name, Map<String, Object> fields, Optional<Object> ownDays) {
        Problems problems = new Problems();
        JsonFields in = new JsonFields(fields, FIELDS, "", problems);
        problems.unless(
                name.matches("[a-z0-9][a-z0-9_-]{0,63}"), "name", "must be 1 to 64 small letters, digits, _ or -");
        problems.unless(in.text("name", name).equals(name), "name", "must be that of the address, or left out");
        in.unknown()
                .forEach(field -> problems.add(
                        field,
                        "is unknown; a calendar has timezone, days, weekdays, ranges, windows, work and holidays"));
        WorkCalendar calendar = new WorkCalendar(name, in, ownDays, problems);
        problems.unless(
                calendar.json.length <= MAX_BYTES,
                "days",
                "must be fewer: a calendar takes 64 KiB, which is about 5,000 days or 1,000 ranges"
                        + (ownDays.isPresent() ? ", the holidays of all years included" : ""));
        problems.orThrow();
        return calendar;
    }

    private static <T> List<T> items(JsonFields in, String field, String wanted, Function<Object, T> take) {
        Set<T> taken = new LinkedHashSet<>();
        for (Object item : in.list(field)) {
            try {
                taken.add(take.apply(item));
            } catch (DateTimeException e) {
                in.wrong(field, "must each be " + wanted + ", not " + CronField.shown(item.toString()));
                break;
            }
        }
        return List.copyOf(taken);
    }

    private static String text(Object item) {
        return String.valueOf(item).strip();
    }

    private Object day(Object item) {
        if (text(item).matches("\\d\\d-\\d\\d")) {
            yearly.add(MonthDay.parse("--" + text(item)));
        } else {
            local.add(midnight(text(item)), midnight(text(item)) + Seconds.PER_DAY);
        }
        return text(item);
    }

    private Object addWeekday(Object item) {
        DayOfWeek day = weekday(text(item));
        weekdays.add(day);
        return name(day);
    }

    static DayOfWeek weekday(String name) {
        return DayOfWeek.SUNDAY.plus(
                CronField.Range.WEEKDAY.named(name).orElseThrow(() -> new DateTimeException("no weekday")));
    }

    static String name(DayOfWeek day) {
        return CronField.Range.WEEKDAY.name(day.getValue() % 7);
    }

    private Object range(Object item) {
        Map<?, ?> ends = item instanceof Map<?, ?> map && map.size() == 2 ? map : Map.of();
        String from = text(ends.get("from")).replace(' ', 'T');
        String to = text(ends.get("to")).replace(' ', 'T');
        if (!from.contains("T")) {
            add(local, midnight(from), midnight(to) + Seconds.PER_DAY);
        } else if (from.substring(from.indexOf('T')).chars().anyMatch(c -> "Z+-".indexOf(c) >= 0)) {
            add(
                    absolute,
                    OffsetDateTime.parse(from).toEpochSecond(),
                    OffsetDateTime.parse(to).toEpochSecond());
        } else {
            add(
                    local,
                    LocalDateTime.parse(from).toEpochSecond(ZoneOffset.UTC),
                    LocalDateTime.parse(to).toEpochSecond(ZoneOffset.UTC));
        }
        return new TreeMap<>(Map.of("from", from, "to", to));
    }

    private static void add(Stretches stretches, long from, long to) {
        if (to <= from) {
            throw new DateTimeException("ends before it begins");
        }
        stretches.add(from, to);
    }

    private static long midnight(String date) {
        return LocalDate.parse(date).toEpochDay() * Seconds.PER_DAY;
    }

    public String name() {
        return name;
    }

    /** The country or region whose public holidays it lists, such as {@code DE-BY}. */
    public Optional<String> holidays() {
        return Optional.of(holidays).filter(code -> !code.isEmpty());
    }

    /** This calendar with these dates as its {@link #holidays}. */
    public WorkCalendar withHolidays(Collection<LocalDate> dates) {
        Map<String, Object> fields = fields();
        List<?> ownDays = (List<?>) fields.get("days");
        fields.put(
                "days",
                Stream.concat(ownDays.stream(), dates.stream().map(LocalDate::toString))
                        .toList());
        return of(name, fields, Optional.of(ownDays));
    }

    /** The form in the API, as a new map. */
    public Map<String, Object> fields() {
        Map<String, Object> fields = Json.readObject(json);
        Optional.ofNullable(fields.remove(OWN_DAYS)).ifPresent(days -> fields.put("days", days));
        return fields;
    }

    /** The form in the store and between servers. */
    public byte[] json() {
        return json.clone();
    }

    /** A number above 0 that changes with the content. */
    public long revision() {
        CRC32C sum = new CRC32C();
        sum.update(json);
        return sum.getValue() + 1;
    }

    /** The made-up working days, in order. */
    public List<LocalDate> work() {
        return List.copyOf(work);
    }

    /** Its own zone, or else that one. */
    public ZoneId zone(ZoneId otherwise) {
        return zone.orElse(otherwise);
    }

    boolean isWork(long second, ZoneId job) {
        return !work.isEmpty() && work.contains(date(localTime(second, job)));
    }

    boolean lists(long second, ZoneId job) {
        long time = localTime(second, job);
        LocalDate day = date(time);
        for (TimeWindow window : windows) {
            if (window.contains(second, zone(job))) {
                return true;
            }
        }
        return weekdays.contains(day.getDayOfWeek())
                || yearly.contains(MonthDay.from(day))
                || local.contains(time)
                || absolute.contains(second);
    }

    /** The next second for which the answers may differ. */
    long nextEdge(long second, ZoneId job) {
        long time = localTime(second, job);
        long left = Math.min(
                Seconds.PER_DAY - Math.floorMod(time, Seconds.PER_DAY),
                Math.min(local.untilEdge(time), absolute.untilEdge(second)));
        long edge = Math.min(second + left, ZoneClock.of(zone(job)).at(second).end());
        for (TimeWindow window : windows) {
            edge = Math.min(edge, window.nextEdge(second, zone(job)));
        }
        return edge;
    }

    private long localTime(long second, ZoneId job) {
        return second + ZoneClock.of(zone(job)).at(second).offset();
    }

    private static LocalDate date(long localTime) {
        return LocalDate.ofEpochDay(Math.floorDiv(localTime, Seconds.PER_DAY));
    }

    /** How much of a day a calendar lists. */
    public enum Share {
        NONE,
        PART,
        WHOLE,
        WORK
    }

    public Share on(LocalDate day, ZoneId otherwise) {
        if (work.contains(day)) {
            return Share.WORK;
        }
        Set<Boolean> seen = new HashSet<>();
        long end = day.plusDays(1).atStartOfDay(zone(otherwise)).toEpochSecond();
        for (long at = day.atStartOfDay(zone(otherwise)).toEpochSecond(); at < end; at = nextEdge(at, otherwise)) {
            seen.add(lists(at, otherwise));
        }
        return seen.size() > 1 ? Share.PART : seen.contains(true) ? Share.WHOLE : Share.NONE;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof WorkCalendar calendar && Arrays.equals(json, calendar.json);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(json);
    }
}
