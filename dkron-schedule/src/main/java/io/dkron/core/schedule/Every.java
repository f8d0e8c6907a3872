package io.dkron.core.schedule;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;

/**
 * {@code @every}: fires at anchor + k·period for k = 1, 2, …, independent of runs and changes of leader. There are no
 * firings before the anchor, even if the clock shows an earlier time.
 *
 * @param period whole seconds, at least 1
 * @param afterRun {@code @after}: the engine moves the anchor to the end of each run
 */
public record Every(Duration period, boolean afterRun) implements Schedule {
    public Every(Duration period) {
        this(period, false);
    }

    public Every {
        if (period.toSeconds() < 1 || !period.equals(Duration.ofSeconds(period.toSeconds()))) {
            throw new IllegalArgumentException("the period must be whole seconds, at least 1, not " + period);
        }
    }

    /** Rounds the duration down to whole seconds, but to at least 1 s, as Dkron does. */
    public static Every of(Duration wished) {
        return new Every(Duration.ofSeconds(Math.max(1, wished.toSeconds())));
    }

    @Override
    public Optional<Instant> next(Instant after, ZoneId zone, Instant anchor) {
        long start = Seconds.clamped(anchor);
        long due = start + (firings(Seconds.clamped(after), start) + 1) * period.toSeconds();
        return due > Seconds.MAX ? Optional.empty() : Optional.of(Instant.ofEpochSecond(due));
    }

    @Override
    public long count(Instant after, Instant until, ZoneId zone, Instant anchor) {
        long start = Seconds.clamped(anchor);
        return Math.max(0, firings(Seconds.clamped(until), start) - firings(Seconds.clamped(after), start));
    }

    @Override
    public <R> R match(Cases<R> cases) {
        return cases.every(this);
    }

    /** The number of firings up to and including {@code second}. */
    private long firings(long second, long start) {
        return second < start ? 0 : (second - start) / period.toSeconds();
    }

    /** Whether this valid schedule counts from the end of each run, so that its job has no next firing while it runs. */
    public static boolean followsRuns(String schedule) {
        return schedule.contains("@after") && At.withGrace(schedule).isEmpty();
    }
}
