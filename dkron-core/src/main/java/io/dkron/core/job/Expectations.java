package io.dkron.core.job;

import io.dkron.core.time.GoDuration;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What somebody wants to hear of if it does not hold. Texts are as the user wrote them, and empty where nothing is
 * expected.
 *
 * @param startWithin a run starts within so long after it was due
 * @param doneBy a time of day by which a due job has succeeded
 * @param longest an attempt ends within so long
 * @param unusual a run takes at most so many times the usual, and at least that part of it; 0 for none
 */
public record Expectations(String startWithin, String doneBy, String longest, double unusual) {
    public static final Expectations NONE = new Expectations("", "", "", 0);

    public boolean any() {
        return unusual > 0 || !startWithin.isEmpty() || !doneBy.isEmpty() || !longest.isEmpty();
    }

    public boolean has(Alert.Kind kind) {
        return switch (kind) {
            case START_WITHIN -> !startWithin.isEmpty();
            case DONE_BY -> !doneBy.isEmpty();
            case LONGEST -> !longest.isEmpty();
            case UNUSUAL -> unusual > 0;
            case SUSPEND_AFTER, QUARANTINE, TASKS_HELD, TASKS_LATE, RUN_LOST, WORK_STALLED -> false;
        };
    }

    public Optional<Duration> startLimit() {
        return GoDuration.parse(startWithin).filter(limit -> limit.toSeconds() > 0);
    }

    public Optional<Duration> runLimit() {
        return GoDuration.parse(longest).filter(limit -> limit.toSeconds() > 0);
    }

    Optional<LocalTime> timeOfDay() {
        return Optional.of(doneBy.indexOf(':') == 1 ? "0" + doneBy : doneBy)
                .filter(time -> time.matches("([01]\\d|2[0-3])(:[0-5]\\d){1,2}"))
                .map(LocalTime::parse);
    }

    /** The first {@link #doneBy} after a due instant. Where the clock changes, the later reading counts. */
    public Optional<Instant> deadline(Instant due, ZoneId zone) {
        return timeOfDay()
                .flatMap(time -> Stream.iterate(LocalDate.ofInstant(due, zone), day -> day.plusDays(1))
                        .map(day -> day.atTime(time)
                                .atZone(zone)
                                .withLaterOffsetAtOverlap()
                                .toInstant())
                        .filter(due::isBefore)
                        .findFirst());
    }
}
