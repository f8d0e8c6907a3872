package io.dkron.core.schedule;

import io.dkron.core.schedule.ScheduleParser.FiveFields;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Objects;
import java.util.Optional;

/**
 * {@code @at TIME} and {@code @after TIME <GRACE}: fires once.
 *
 * @param instant when it fires; may have a fraction of a second
 * @param grace a job that gets this schedule up to this long after the instant fires at once; zero for {@code @at}
 */
public record At(Instant instant, Duration grace) implements Schedule {
    public At(Instant instant) {
        this(instant, Duration.ZERO);
    }

    public At {
        Objects.requireNonNull(instant, "instant");
        Objects.requireNonNull(grace, "grace");
    }

    /** The schedule, if the text is a valid {@code @after TIME <GRACE}. Cheap for all other texts. */
    public static Optional<At> withGrace(String schedule) {
        if (schedule.indexOf('<') < 0) {
            return Optional.empty();
        }
        return ScheduleParser.parse(schedule, "", FiveFields.REFUSED)
                .match(parsed -> parsed instanceof At at ? Optional.of(at) : Optional.empty(), p -> Optional.empty());
    }

    /** Whether a run or verdict at this time was for this schedule's only firing. */
    public boolean isCoveredBy(Optional<Instant> time) {
        return time.filter(at -> !at.isBefore(instant)).isPresent();
    }

    @Override
    public Optional<Instant> next(Instant after, ZoneId zone, Instant anchor) {
        return Optional.of(due(anchor)).filter(after::isBefore);
    }

    @Override
    public long count(Instant after, Instant until, ZoneId zone, Instant anchor) {
        Instant due = due(anchor);
        return due.isAfter(after) && !due.isAfter(until) ? 1 : 0;
    }

    /** The anchor is the second in which the job got this schedule, so the following one is the first in the future. */
    private Instant due(Instant anchor) {
        Instant earliest = anchor.plusSeconds(1);
        boolean late = !grace.isZero() && instant.isBefore(earliest) && !anchor.isAfter(instant.plus(grace));
        return late ? earliest : instant;
    }

    @Override
    public <R> R match(Cases<R> cases) {
        return cases.at(this);
    }
}
