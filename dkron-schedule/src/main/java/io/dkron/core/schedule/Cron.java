package io.dkron.core.schedule;

import io.dkron.core.schedule.ZoneClock.Stretch;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Objects;
import java.util.Optional;

/**
 * A compiled cron expression, or a descriptor such as {@code @daily}.
 *
 * <p>The hour field determines what happens at a change to or from daylight saving time. If the field covers all 24
 * hours, or contains a star or a step, the schedule is an <em>interval</em>: it fires whenever the local time matches,
 * so it fires in both passes of a repeated hour, and not for skipped times. Otherwise it is <em>fixed</em>: skipped
 * times fire once, together, right after the gap, and a repeated time fires only the first time.
 *
 * @param text as the user wrote it, without surrounding white space
 * @param masks the matching local times
 * @param fixed whether the schedule is fixed, not an interval
 * @param ownZone the zone of a {@code TZ=} or {@code CRON_TZ=} prefix, which counts instead of the job's
 * @param fiveFields whether it has five fields, of which the first means seconds, as in Dkron 1.x
 */
public record Cron(String text, CronMasks masks, boolean fixed, Optional<JobZone> ownZone, boolean fiveFields)
        implements Schedule {
    /** 8 years, and a day in case a change of the clock hides a match. */
    private static final long LOOK_AHEAD = (8 * 366L + 2) * Seconds.PER_DAY;

    public Cron {
        Objects.requireNonNull(text, "text");
        Objects.requireNonNull(masks, "masks");
        Objects.requireNonNull(ownZone, "ownZone");
    }

    @Override
    public Optional<Instant> next(Instant after, ZoneId zone, Instant anchor) {
        long second = next(Seconds.clamped(after), ZoneClock.of(zone));
        return second == CronMasks.NONE || second > Seconds.MAX
                ? Optional.empty()
                : Optional.of(Instant.ofEpochSecond(second));
    }

    @Override
    public long count(Instant after, Instant until, ZoneId zone, Instant anchor) {
        return count(Seconds.clamped(after), Seconds.clamped(until), ZoneClock.of(zone));
    }

    @Override
    public ZoneId zone(JobZone job, ZoneId server) {
        return ownZone.orElse(job).in(server);
    }

    @Override
    public <R> R match(Cases<R> cases) {
        return cases.cron(this);
    }

    private long next(long after, ZoneClock clock) {
        long last = after + LOOK_AHEAD;
        long from = after + 1;
        while (from <= last) {
            Stretch stretch = clock.at(from);
            if (from == stretch.start() && endsGapWithMatch(stretch)) {
                return from;
            }
            long local = masks.next(firstLocal(from, stretch));
            if (local == CronMasks.NONE) {
                return CronMasks.NONE;
            }
            if (local - stretch.offset() < stretch.end()) {
                return local - stretch.offset();
            }
            from = stretch.end();
        }
        return CronMasks.NONE;
    }

    private long count(long after, long until, ZoneClock clock) {
        long count = 0;
        long from = after + 1;
        while (from <= until) {
            Stretch stretch = clock.at(from);
            long end = Math.min(stretch.end(), until + 1);
            long local = firstLocal(from, stretch);
            if (from == stretch.start() && endsGapWithMatch(stretch)) {
                count++;
                local++; // the end of a gap fires only once, even if its own time matches too
            }
            count += masks.count(local, end + stretch.offset());
            from = end;
        }
        return count;
    }

    /** The first local time from {@code from} on that may fire in this stretch. */
    private long firstLocal(long from, Stretch stretch) {
        long local = from + stretch.offset();
        return fixed ? Math.max(local, stretch.oldLocal()) : local; // times before oldLocal are repeated
    }

    /** Whether the clock skipped a matching time at the start of this stretch; it then fires there. */
    private boolean endsGapWithMatch(Stretch stretch) {
        if (!fixed || stretch.offset() <= stretch.before()) {
            return false;
        }
        long skipped = masks.next(stretch.oldLocal());
        return skipped != CronMasks.NONE && skipped < stretch.firstLocal();
    }
}
