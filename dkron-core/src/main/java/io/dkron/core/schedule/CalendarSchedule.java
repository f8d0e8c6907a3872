package io.dkron.core.schedule;

import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The firings of a schedule under a job's {@link DayRules}. Pure, immutable. */
public final class CalendarSchedule {
    private static final Duration LOOK_AHEAD = Duration.ofDays(8 * 366 + 2);
    static final int FARTHEST_MOVE = 366; // days

    /** More than the days and ranges of a job's calendars can have; only dozens of daily windows reach it. */
    private static final int MAX_SKIPPED_STRETCHES = 60_000;

    private final BoundSchedule plain;
    private final ZoneId zone;
    private final DayRules rules;
    private final List<WorkCalendar> exclude;
    private final List<WorkCalendar> only;
    private final List<WorkCalendar> all;
    private final LocalDate firstDay;
    private final Map<Instant, PinnedRun> pins; // by their scheduled instants

    /**
     * @param calendars by name; one that is missing lists nothing
     * @param start weeks count from that of this instant, and nothing moves from a day before it
     */
    public CalendarSchedule(BoundSchedule plain, DayRules rules, Map<String, WorkCalendar> calendars, Instant start) {
        this.plain = plain;
        this.rules = rules;
        zone = plain.zone();
        exclude = found(rules.exclude(), calendars);
        only = found(rules.only(), calendars);
        all = found(rules.calendars(), calendars);
        firstDay = LocalDate.ofInstant(start, zone);
        pins = Map.of();
    }

    private CalendarSchedule(CalendarSchedule from, List<PinnedRun> pinned) {
        plain = from.plain;
        rules = from.rules;
        zone = from.zone;
        exclude = from.exclude;
        only = from.only;
        all = from.all;
        firstDay = from.firstDay;
        pins = pinned.stream()
                .collect(Collectors.toUnmodifiableMap(PinnedRun::scheduled, pin -> pin, (first, second) -> second));
    }

    /** The same schedule, in which these runs take place as they say, whatever the calendars list. */
    public CalendarSchedule with(List<PinnedRun> pinned) {
        return new CalendarSchedule(this, pinned);
    }

    private static List<WorkCalendar> found(List<String> names, Map<String, WorkCalendar> calendars) {
        return names.stream().filter(calendars::containsKey).map(calendars::get).toList();
    }

    /** The first firing strictly after that instant; empty if there is none within 8 years of the schedule's own next. */
    public Optional<Instant> next(Instant after) {
        Optional<Instant> byRules = nextByRules(after);
        return pins.isEmpty()
                ? byRules
                : Stream.concat(byRules.stream(), pins().stream().flatMap(pin -> pin.runsAt().stream()))
                        .filter(after::isBefore)
                        .min(Instant::compareTo);
    }

    private Optional<Instant> nextUnpinned(Instant after) {
        Optional<Instant> own = plain.next(after);
        while (own.isPresent() && isPinned(own.get())) {
            own = plain.next(own.get());
        }
        return own;
    }

    private Optional<Instant> nextByRules(Instant after) {
        Optional<Instant> own = nextUnpinned(after);
        Instant last = own.orElse(after).plus(LOOK_AHEAD);
        for (int skipped = 0; own.isPresent() && !counts(own.get()); skipped++) {
            if (skipped == MAX_SKIPPED_STRETCHES) {
                return moves() ? nextMoved(after, own.get()) : Optional.empty();
            }
            own = nextUnpinned(nextEdge(own.get()).minusNanos(1)).filter(last::isAfter);
        }
        Optional<Instant> moved = moves() ? nextMoved(after, own.orElse(last)) : Optional.empty();
        return moved.isPresent() ? moved : own;
    }

    /** As {@link BoundSchedule#due}; its cost grows with the days between the two. */
    public Optional<BoundSchedule.Due> due(Instant after, Instant until) {
        Optional<Instant> first = next(after).filter(at -> !at.isAfter(until));
        long count = 0;
        Instant newest = after;
        for (Optional<Instant> at = first; at.isPresent() && !at.get().isAfter(until); at = next(newest)) {
            Instant end = Collections.min(List.of(until, nextEdge(at.get()).minusNanos(1)));
            BoundSchedule.Due stretch = moves() || !pins.isEmpty()
                    ? new BoundSchedule.Due(1, at.get(), at.get())
                    : plain.due(at.get().minusNanos(1), end).orElseThrow();
            count += stretch.count();
            newest = stretch.newest();
        }
        return count == 0 ? Optional.empty() : Optional.of(new BoundSchedule.Due(count, first.orElseThrow(), newest));
    }

    /** The nearest day from which a firing moved to that instant; empty if the schedule fires there anyway. */
    public Optional<LocalDate> movedFrom(Instant firing) {
        if (counts(firing) && nextUnpinned(firing.minusNanos(1)).equals(Optional.of(firing))) {
            return Optional.empty();
        }
        Optional<Instant> pinned = pins().stream()
                .filter(pin -> pin.runsAt().equals(Optional.of(firing)))
                .map(PinnedRun::scheduled)
                .max(Instant::compareTo);
        if (pinned.isPresent() || !moves()) {
            return pinned.filter(at -> !at.equals(firing)).map(at -> LocalDate.ofInstant(at, zone));
        }
        LocalDate day = LocalDate.ofInstant(firing, zone);
        return masks().times().stream()
                .map(day::atTime)
                .filter(time -> instant(time).equals(firing))
                .flatMap(time -> origin(time).stream())
                .findFirst();
    }

    /** The calendars of {@code exclude} that list the instant, or else those of {@code only} if none of them does. */
    public List<String> excludedBy(Instant at) {
        if (isFree(at)) {
            return List.of();
        }
        List<String> listing = exclude.stream()
                .filter(calendar -> calendar.lists(at.getEpochSecond(), zone))
                .map(WorkCalendar::name)
                .toList();
        return listing.isEmpty() ? rules.only() : listing;
    }

    /** When the schedule's instant at this local time runs; empty if it is skipped, or is merged into a regular run. */
    Optional<Instant> runOf(LocalDateTime time) {
        Instant at = instant(time);
        PinnedRun pin = pins.get(at);
        if (pin != null) {
            return pin.runsAt();
        }
        if (!isScheduled(time.toLocalDate())) {
            return Optional.empty();
        }
        if (isFree(at) || !moves()) {
            return Optional.of(at).filter(this::isFree);
        }
        int step = rules.onExcluded() == DayRules.OnExcluded.AFTER ? 1 : -1;
        return nearestFree(time.plusDays(step), step)
                .filter(target -> !isScheduled(target.toLocalDate()) || isPinned(instant(target)))
                .map(this::instant);
    }

    /** That time if it is free, or else the first free one in steps of so many days. */
    Optional<LocalDateTime> nearestFree(LocalDateTime from, int step) {
        return Stream.iterate(from, time -> time.plusDays(step))
                .limit(FARTHEST_MOVE)
                .filter(time -> isFree(instant(time)))
                .findFirst();
    }

    boolean isScheduled(LocalDate day) {
        return masks().hasDay(day.toEpochDay()) && isInWeek(day) && !day.isBefore(firstDay);
    }

    boolean isPinned(Instant scheduled) {
        return pins.containsKey(scheduled);
    }

    Collection<PinnedRun> pins() {
        return pins.values();
    }

    ZoneId zone() {
        return zone;
    }

    List<LocalTime> times() {
        return masks().times();
    }

    boolean moves() {
        return rules.onExcluded() != DayRules.OnExcluded.SKIP && !all.isEmpty() && DayRules.canMove(plain.schedule());
    }

    private CronMasks masks() {
        return ((Cron) plain.schedule()).masks();
    }

    private Optional<Instant> nextMoved(Instant after, Instant before) {
        List<LocalTime> times = masks().times();
        LocalDate last = LocalDate.ofInstant(before, zone);
        for (LocalDate day = LocalDate.ofInstant(after, zone); !day.isAfter(last); day = day.plusDays(1)) {
            if (times.size() > 2
                    && isExcludedThroughout(day.atTime(times.get(0)), day.atTime(times.get(times.size() - 1)))) {
                continue;
            }
            for (LocalTime time : times) {
                Instant at = instant(day.atTime(time));
                if (at.isAfter(after)
                        && at.isBefore(before)
                        && isFree(at)
                        && origin(day.atTime(time)).isPresent()) {
                    return at.getEpochSecond() > Seconds.MAX ? Optional.empty() : Optional.of(at);
                }
            }
        }
        return Optional.empty();
    }

    /** Spares the look at each time of day, which through eight excluded years holds the engine for 250 ms. */
    private boolean isExcludedThroughout(LocalDateTime first, LocalDateTime last) {
        Instant from = instant(first);
        return !isFree(from) && nextEdge(from).isAfter(instant(last));
    }

    /** A day with a firing among the excluded days that border on that one. */
    private Optional<LocalDate> origin(LocalDateTime target) {
        int step = rules.onExcluded() == DayRules.OnExcluded.AFTER ? -1 : 1;
        for (int days = step;
                Math.abs(days) <= FARTHEST_MOVE && !isFree(instant(target.plusDays(days)));
                days += step) {
            LocalDate day = target.toLocalDate().plusDays(days);
            boolean pinned = isPinned(instant(target.plusDays(days)));
            if (pinned && step < 0) {
                return Optional.empty(); // the older runs were decided before that one
            }
            if (!pinned && isScheduled(day)) {
                return Optional.of(day);
            }
        }
        return Optional.empty();
    }

    /** As for a fixed {@link Cron}: a skipped time is the end of its gap, a repeated one its first pass. */
    Instant instant(LocalDateTime time) {
        ZoneOffsetTransition change = zone.getRules().getTransition(time);
        return change != null && change.isGap()
                ? change.getInstant()
                : time.atZone(zone).toInstant();
    }

    private boolean counts(Instant at) {
        return isFree(at) && isInWeek(LocalDate.ofInstant(at, zone));
    }

    private boolean isInWeek(LocalDate day) {
        return rules.everyWeeks() == 1
                || ChronoUnit.WEEKS.between(firstDay.with(DayOfWeek.MONDAY), day.with(DayOfWeek.MONDAY))
                                % rules.everyWeeks()
                        == 0;
    }

    boolean isFree(Instant at) {
        long second = at.getEpochSecond();
        Predicate<WorkCalendar> lists = calendar -> calendar.lists(second, zone);
        return exclude.stream().noneMatch(lists)
                        && (rules.only().isEmpty() || only.stream().anyMatch(lists))
                || all.stream().anyMatch(calendar -> calendar.isWork(second, zone));
    }

    /** Until then all instants count, or none. */
    private Instant nextEdge(Instant at) {
        long second = at.getEpochSecond();
        ZoneClock.Stretch clock = ZoneClock.of(zone).at(second);
        long edge = Math.min(
                clock.end(), second + Seconds.PER_DAY - Math.floorMod(second + clock.offset(), Seconds.PER_DAY));
        for (WorkCalendar calendar : all) {
            edge = Math.min(edge, calendar.nextEdge(second, zone));
        }
        return Instant.ofEpochSecond(edge);
    }

    /** Coming made-up working days that the schedule leaves out, although it fires on all of Monday to Friday. */
    public List<LocalDate> idleWorkDays(Instant now) {
        if (!(plain.schedule() instanceof Cron)) {
            return List.of();
        }
        return all.stream()
                .flatMap(calendar -> calendar.work().stream())
                .filter(day -> !day.isBefore(LocalDate.ofInstant(now, zone)) && !masks().hasDay(day.toEpochDay()))
                .filter(day -> IntStream.rangeClosed(1, 5)
                        .allMatch(weekday ->
                                masks().hasDay(day.with(DayOfWeek.of(weekday)).toEpochDay())))
                .distinct()
                .sorted()
                .toList();
    }
}
