package io.dkron.core.backfill;

import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The instants of a backfill, oldest first. They are fixed when it is requested, so that a later change of schedule or
 * calendar cannot make its cursor skip or repeat one. A selective backfill drops those that another run takes over.
 * Immutable.
 */
public final class BackfillPlan {
    public static final int MAX_INSTANTS = 10_000;

    private final long[] seconds;

    private BackfillPlan(long[] seconds) {
        this.seconds = seconds;
    }

    /** @param instants ascending whole seconds, as schedules give them */
    public static BackfillPlan of(Collection<Instant> instants) {
        return new BackfillPlan(
                instants.stream().mapToLong(Instant::getEpochSecond).toArray());
    }

    public int size() {
        return seconds.length;
    }

    public Instant get(int index) {
        return Instant.ofEpochSecond(seconds[index]);
    }

    /** Negative if it lacks the instant. */
    public int indexOf(Instant at) {
        return at.getNano() == 0 ? Arrays.binarySearch(seconds, at.getEpochSecond()) : -1;
    }

    public List<Instant> instants() {
        return LongStream.of(seconds).mapToObj(Instant::ofEpochSecond).toList();
    }

    /** Without these instants. */
    public BackfillPlan without(Stream<Instant> covered) {
        Set<Instant> left = new LinkedHashSet<>(instants());
        covered.forEach(left::remove);
        return of(left);
    }

    /** Each instant as the seconds since the one before it, and the first as those since 1970. */
    public Map<String, Object> json() {
        return Map.of(
                "steps",
                IntStream.range(0, seconds.length)
                        .mapToObj(i -> seconds[i] - (i == 0 ? 0 : seconds[i - 1]))
                        .toList());
    }

    /** Reads {@link #json}, and throws if it is damaged. */
    public static BackfillPlan read(Map<String, Object> json) {
        List<?> steps = (List<?>) json.get("steps");
        long[] seconds = new long[steps.size()];
        for (int i = 0; i < seconds.length; i++) {
            seconds[i] = Long.parseLong(steps.get(i).toString()) + (i == 0 ? 0 : seconds[i - 1]);
        }
        return new BackfillPlan(seconds);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof BackfillPlan that && Arrays.equals(seconds, that.seconds);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(seconds);
    }

    @Override
    public String toString() {
        return seconds.length + " instants";
    }
}
