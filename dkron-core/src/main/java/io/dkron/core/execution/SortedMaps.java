package io.dkron.core.execution;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/** Apart from the records that use it, since their constants refer to each other and must be initialised in one order. */
final class SortedMaps {
    private SortedMaps() {}

    /** An immutable copy. */
    static <T> SortedMap<String, T> copyOf(SortedMap<String, T> map) {
        return map.isEmpty() ? Collections.emptySortedMap() : Collections.unmodifiableSortedMap(new TreeMap<>(map));
    }
}
