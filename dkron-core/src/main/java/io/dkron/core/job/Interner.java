package io.dkron.core.job;

import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Lets jobs share equal values, to save memory: thousands of jobs can have the same schedule, owner, executor and
 * configuration.
 *
 * <p>A table of fixed size holds recent values, one per slot; a new value replaces the old one, so no cleanup is
 * needed. Long values rarely repeat and are not shared. Safe for use by many threads, since all values are immutable.
 */
final class Interner {
    private static final int SLOTS = 2_048; // a power of two
    private static final int LONGEST_TEXT = 128;
    private static final int MOST_ENTRIES = 16;
    private static final SortedMap<String, String> NO_TEXTS = Collections.emptySortedMap();

    private static final AtomicReferenceArray<Object> SEEN = new AtomicReferenceArray<>(SLOTS);

    private Interner() {}

    /** The same text, shared if possible. */
    static String text(String text) {
        return text.length() > LONGEST_TEXT ? text : value(text);
    }

    /** An immutable copy, shared if possible. */
    static SortedMap<String, String> texts(SortedMap<String, String> texts) {
        if (texts.isEmpty()) {
            return NO_TEXTS;
        }
        SortedMap<String, String> copy = new TreeMap<>();
        boolean small = texts.size() <= MOST_ENTRIES;
        for (Map.Entry<String, String> entry : texts.entrySet()) {
            small &= entry.getKey().length() <= LONGEST_TEXT && entry.getValue().length() <= LONGEST_TEXT;
            copy.put(text(entry.getKey()), text(entry.getValue()));
        }
        SortedMap<String, String> unchanging = Collections.unmodifiableSortedMap(copy);
        return small ? value(unchanging) : unchanging;
    }

    /** An equal value, shared if possible; {@code value} must be small and immutable. */
    static <T> T value(T value) {
        int hash = Objects.requireNonNull(value, "value").hashCode();
        int slot = (hash ^ hash >>> 16) & (SLOTS - 1);
        Object seen = SEEN.get(slot);
        if (value.equals(seen) && seen.getClass() == value.getClass()) {
            @SuppressWarnings("unchecked") // same class
            T equal = (T) seen;
            return equal;
        }
        SEEN.set(slot, value);
        return value;
    }
}
