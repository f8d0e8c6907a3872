package io.dkron.core.chain;

import io.dkron.core.job.JobName;
import java.time.Instant;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The earlier instants of a period for which a parent has not succeeded. A daily sum over an hourly parent does not start while the
 * run of 12:00 is among them (protocol P39).
 */
public record PeriodGaps(SortedMap<JobName, SortedSet<Instant>> byParent) {
    public static final PeriodGaps NONE = new PeriodGaps(new TreeMap<>());

    private static final int MAX_INSTANTS = 500;
    /** Stands for those beyond the limit. No run closes it, so the join is left to a repair, which reads all outcomes. */
    private static final Instant OVERFLOW = Instant.EPOCH;

    public PeriodGaps {
        SortedMap<JobName, SortedSet<Instant>> copy = new TreeMap<>();
        byParent.forEach(
                (parent, instants) -> copy.put(parent, Collections.unmodifiableSortedSet(new TreeSet<>(instants))));
        copy.values().removeIf(Set::isEmpty);
        byParent = Collections.unmodifiableSortedMap(copy);
    }

    /** @param isGap false if the parent's work for that instant is done now */
    public PeriodGaps with(JobName parent, Instant at, boolean isGap) {
        SortedSet<Instant> own = new TreeSet<>(byParent.getOrDefault(parent, Collections.emptySortedSet()));
        boolean isFull = byParent.values().stream().mapToInt(Set::size).sum() >= MAX_INSTANTS;
        if (isGap == own.contains(at)) {
            return this;
        } else if (isGap) {
            own.add(isFull ? OVERFLOW : at);
        } else {
            own.remove(at);
        }
        SortedMap<JobName, SortedSet<Instant>> all = new TreeMap<>(byParent);
        all.put(parent, own);
        return new PeriodGaps(all);
    }

    public boolean has(JobName parent) {
        return byParent.containsKey(parent);
    }
}
