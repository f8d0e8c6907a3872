package io.dkron.core.schedule;

import java.time.Instant;
import java.time.ZoneId;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The UTC offsets of a time zone, as stretches of time with a constant offset. Instants and local times are seconds
 * since 1970.
 *
 * <p>To find a stretch takes three calls of {@code ZoneRules} of about 100 ns each, so the last one is cached; nearly
 * all lookups are in the same stretch. The cache needs no synchronisation: stretches are immutable, and a stale one is
 * replaced.
 */
final class ZoneClock {
    /** Stands for an infinite time, with room to add an offset. */
    private static final long FAR = 1L << 50;

    private static final int MOST_SHARED = 1_024; // there are fewer named zones
    private static final Map<ZoneId, ZoneClock> SHARED = new ConcurrentHashMap<>();

    private final ZoneRules rules;
    private Stretch recent;

    private ZoneClock(ZoneRules rules) {
        this.rules = rules;
        recent = find(0);
    }

    static ZoneClock of(ZoneId zone) {
        ZoneClock shared = SHARED.get(zone);
        if (shared != null) {
            return shared;
        }
        ZoneClock made = new ZoneClock(zone.getRules());
        if (SHARED.size() < MOST_SHARED) {
            SHARED.put(zone, made);
        }
        return made;
    }

    /** The stretch that contains this second. */
    Stretch at(long second) {
        Stretch stretch = recent;
        if (second < stretch.start || second >= stretch.end) {
            stretch = find(second);
            recent = stretch;
        }
        return stretch;
    }

    private Stretch find(long second) {
        Instant instant = Instant.ofEpochSecond(second);
        int offset = rules.getOffset(instant).getTotalSeconds();
        ZoneOffsetTransition next = rules.nextTransition(instant);
        ZoneOffsetTransition last = rules.previousTransition(instant.plusNanos(1));
        long end = next == null ? FAR : next.toEpochSecond();
        return last == null
                ? new Stretch(-FAR, end, offset, offset)
                : new Stretch(
                        last.toEpochSecond(),
                        end,
                        offset,
                        last.getOffsetBefore().getTotalSeconds());
    }

    /**
     * A time with a constant offset.
     *
     * @param start the first second
     * @param end the second after the last one
     * @param offset seconds that local time is ahead of UTC
     * @param before the offset before {@code start}
     */
    record Stretch(long start, long end, int offset, int before) {
        /** The local time at the start. */
        long firstLocal() {
            return start + offset;
        }

        /**
         * The local time at the start if the offset had not changed. Less than {@link #firstLocal} after a gap, as the
         * first skipped time; greater after an overlap, in which all earlier times are repeated.
         */
        long oldLocal() {
            return start + before;
        }
    }
}
