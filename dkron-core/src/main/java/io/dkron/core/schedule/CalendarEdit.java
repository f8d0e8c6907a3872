package io.dkron.core.schedule;

import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Finds the runs that an edit of a job's calendars or day rules would move across the present, and pins them (protocol P18). Pure.
 *
 * <p>A payment ran on the 1st at 09:00. At noon that day is excluded, and {@code after} would pay again on the 2nd, so the run is
 * pinned to the 1st. In the other direction, a payment waits for the 4th because the 1st to the 3rd are excluded. At noon on the 2nd
 * they are freed, which would put the run into the past, so it is pinned to the next free day, the 3rd.
 *
 * @param before with the job's present pins
 * @param after the same schedule and zone under the new rules, without pins
 * @param now all runs up to this instant are decided
 * @param lastDue the job's newest decided run
 */
public record CalendarEdit(CalendarSchedule before, CalendarSchedule after, Instant now, Optional<Instant> lastDue) {
    /** On each side of the present. This bounds the job's record, and leaves two for each of 48 times of day. */
    private static final int MAX_INSTANTS = 96;

    /** The pins that replace those of the job, oldest first. */
    public List<PinnedRun> pins() {
        if (!before.moves() && !after.moves() && before.pins().isEmpty()) {
            return List.of();
        }
        List<LocalDateTime> candidates = new ArrayList<>();
        before.pins().forEach(pin -> candidates.add(LocalDateTime.ofInstant(pin.scheduled(), before.zone())));
        List<LocalTime> times = after.times();
        for (LocalTime time : times) {
            LocalDateTime first = firstAfterNow(time);
            candidates.addAll(movable(first.minusDays(1), -1, MAX_INSTANTS / times.size()));
            candidates.addAll(movable(first, 1, MAX_INSTANTS / times.size()));
        }
        SortedMap<Instant, PinnedRun> pins = new TreeMap<>();
        candidates.forEach(time -> pin(time).ifPresent(pin -> pins.put(pin.scheduled(), pin)));
        return List.copyOf(pins.values());
    }

    private LocalDateTime firstAfterNow(LocalTime time) {
        LocalDateTime today = LocalDate.ofInstant(now, after.zone()).atTime(time);
        return isPast(after.instant(today)) ? today.plusDays(1) : today;
    }

    /** The schedule's instants on the excluded days that border on the present. No other run can move across it. */
    private List<LocalDateTime> movable(LocalDateTime from, int step, int limit) {
        List<LocalDateTime> found = new ArrayList<>();
        for (int days = 0; days < CalendarSchedule.FARTHEST_MOVE && found.size() < limit; days++) {
            LocalDateTime time = from.plusDays((long) step * days);
            Instant at = after.instant(time);
            if (before.isFree(at) && after.isFree(at)) {
                break;
            }
            if (before.isScheduled(time.toLocalDate()) || after.isScheduled(time.toLocalDate())) {
                found.add(time);
                if (step < 0
                        && (before.isPinned(at)
                                || before.runOf(time).map(this::isPast).orElse(true))) {
                    break; // no run moves forward past a pinned one, so the older ones need no pins
                }
            }
        }
        return found;
    }

    private Optional<PinnedRun> pin(LocalDateTime time) {
        Instant scheduled = after.instant(time);
        Optional<Instant> old = before.runOf(time).filter(at -> isPast(scheduled) || !isPast(at) || wasDecided(at));
        Optional<Instant> edited = after.runOf(time);
        boolean movesToPast = edited.filter(this::isPast).isPresent();
        if (old.isPresent() && !isPast(old.get())) { // it has not run yet
            return movesToPast
                    ? Optional.of(new PinnedRun(scheduled, nextFreeDay(time).or(() -> old)))
                    : Optional.empty();
        }
        boolean needed;
        if (isPast(scheduled)) { // it has run, or was skipped for good
            needed = edited.isPresent() && !movesToPast;
        } else if (old.isPresent()) { // it has run early, and a later edit must still know when
            needed = !edited.equals(old);
        } else { // it was to be skipped, and a later edit must not conclude that it has run early
            needed = movesToPast;
        }
        return needed ? Optional.of(new PinnedRun(scheduled, old)) : Optional.empty();
    }

    private Optional<Instant> nextFreeDay(LocalDateTime time) {
        return after.nearestFree(firstAfterNow(time.toLocalTime()), 1).map(after::instant);
    }

    /** False for a time before the job existed, or since it was disabled. */
    private boolean wasDecided(Instant run) {
        return lastDue.filter(last -> !last.isBefore(run)).isPresent();
    }

    private boolean isPast(Instant at) {
        return !at.isAfter(now);
    }
}
