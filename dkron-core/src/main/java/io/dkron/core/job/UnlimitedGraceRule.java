package io.dkron.core.job;

import io.dkron.core.job.Timetable.Span;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * What {@code misfire_grace: unlimited} adds to the server's grace period: a late run is dropped only for newer ones. For example,
 * the run of a weekday job for Friday at 03:00 may start until Monday at 03:00. For other jobs it adds nothing. Pure.
 */
public record UnlimitedGraceRule(MisfirePolicy policy, Timetable timetable) {
    private static final Duration MAX_EXTENSION = Duration.ofDays(36_500);

    /** How long the run for this instant may wait for a node or a worker. */
    public Duration maxDelay(Instant due) {
        if (!applies()) {
            return Duration.ZERO;
        }
        int runsKept = policy.mode() == Misfire.ALL ? policy.limit() : 1;
        return timetable
                .next(due)
                .map(next -> Duration.between(due, next))
                .filter(gap -> gap.compareTo(MAX_EXTENSION.dividedBy(Math.max(1, runsKept))) < 0)
                .map(gap -> gap.multipliedBy(runsKept))
                .orElse(MAX_EXTENSION);
    }

    /** Whether the run for this instant may still start. */
    public boolean allows(Instant due, Instant now) {
        return applies() && now.isBefore(due.plus(maxDelay(due)));
    }

    /** The newest instant from {@code first} to {@code now}, which is never too late. */
    public Optional<Instant> newestDue(Instant first, Instant now) {
        if (!applies() || now.isBefore(first)) {
            return Optional.empty();
        }
        Span due = timetable.between(first.minusNanos(1), now);
        return due.count() > 0 ? Optional.of(due.last()) : Optional.empty();
    }

    /** The oldest instant from {@code first} to {@code now} that is not too late; {@code misfire_limit} applies besides. */
    public Optional<Instant> oldestAllowed(Instant first, Instant now) {
        return applies() && policy.mode() == Misfire.ALL ? Optional.of(first) : newestDue(first, now);
    }

    private boolean applies() {
        return policy.grace().equals(MisfirePolicy.UNLIMITED) && policy.mode() != Misfire.SKIP;
    }
}
