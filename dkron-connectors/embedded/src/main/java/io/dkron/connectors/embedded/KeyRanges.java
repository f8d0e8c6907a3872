package io.dkron.connectors.embedded;

import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** A set of keys, as ranges that include their start but not their end, and do not touch each other. Not thread-safe. */
final class KeyRanges {
    private final NavigableMap<byte[], byte[]> ends = new TreeMap<>(Arrays::compareUnsigned); // by start

    /** The first key after this one. */
    static byte[] successor(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    private static boolean isBefore(byte[] one, byte[] other) {
        return Arrays.compareUnsigned(one, other) < 0;
    }

    private Optional<Map.Entry<byte[], byte[]>> containing(byte[] key) {
        return Optional.ofNullable(ends.floorEntry(key)).filter(range -> isBefore(key, range.getValue()));
    }

    /** The end of the range that contains the key. */
    Optional<byte[]> endOfRangeWith(byte[] key) {
        return containing(key).map(Map.Entry::getValue);
    }

    /** Whether a range contains the key, or ends or starts right beside it. */
    boolean touches(byte[] key) {
        return Optional.ofNullable(ends.floorEntry(successor(key)))
                .filter(range -> !isBefore(range.getValue(), key))
                .isPresent();
    }

    void add(byte[] from, byte[] until) {
        if (!isBefore(from, until)) {
            return;
        }
        byte[] start = Optional.ofNullable(ends.floorEntry(from))
                .filter(range -> !isBefore(range.getValue(), from))
                .map(Map.Entry::getKey)
                .orElse(from);
        byte[] end = endOfRangeWith(until).orElse(until);
        ends.subMap(start, true, until, true).clear();
        ends.put(start, end);
    }

    void addAll(KeyRanges other) {
        other.ends.forEach(this::add);
    }

    void remove(byte[] key) {
        containing(key).ifPresent(range -> {
            ends.remove(range.getKey());
            add(range.getKey(), key);
            add(successor(key), range.getValue());
        });
    }

    /** A copy of those that overlap this range. */
    KeyRanges within(byte[] from, byte[] until) {
        KeyRanges copy = new KeyRanges();
        if (isBefore(from, until)) {
            copy.ends.putAll(ends.subMap(containing(from).map(Map.Entry::getKey).orElse(from), true, until, false));
        }
        return copy;
    }

    int size() {
        return ends.size();
    }
}
