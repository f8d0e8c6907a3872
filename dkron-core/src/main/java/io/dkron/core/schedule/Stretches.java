package io.dkron.core.schedule;

import java.util.Map;
import java.util.TreeMap;

/** Stretches of seconds, each from its start to before its end; those that overlap are one. Filled first, then only read. */
final class Stretches {
    private final TreeMap<Long, Long> ends = new TreeMap<>();

    void add(long from, long to) {
        long start = contains(from) ? ends.floorKey(from) : from;
        long end = contains(to) ? ends.floorEntry(to).getValue() : to;
        ends.subMap(start, end).clear();
        ends.put(start, end);
    }

    boolean contains(long second) {
        Map.Entry<Long, Long> last = ends.floorEntry(second);
        return last != null && second < last.getValue();
    }

    /** Seconds until the next start or end. */
    long untilEdge(long second) {
        Long edge = contains(second) ? ends.floorEntry(second).getValue() : ends.higherKey(second);
        return edge == null ? Long.MAX_VALUE : edge - second;
    }
}
