package io.dkron.connectors.embedded;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Remembers for each listed prefix a key below which it has no entries. A queue is listed from its start and emptied from there,
 * and RocksDB would pass over all deleted keys each time until they are compacted. Thread-safe.
 */
final class ScanStartCache {
    private static final int MAX_PREFIXES = 1_024;

    private final NavigableMap<String, byte[]> starts = new TreeMap<>();
    private final List<Scan> open = new ArrayList<>();
    private Collection<String> beingPut = List.of();

    /** A scan from the start of a prefix. It must be opened before its view of the data is taken. */
    final class Scan implements AutoCloseable {
        private final String prefix;
        private final byte[] known;
        private byte[] lowestPut;

        private Scan(String prefix) {
            this.prefix = prefix;
            known = starts.getOrDefault(prefix, KeyType.bytes(prefix));
            lowestPut = RocksRecords.endOf(prefix);
        }

        private void note(String key) {
            if (key.startsWith(prefix)) {
                lowestPut = min(lowestPut, KeyType.bytes(key));
            }
        }

        /** Ask once the view is taken. */
        byte[] start() {
            synchronized (ScanStartCache.this) {
                return min(known, lowestPut);
            }
        }

        /** @param first the first key of its view, or the end of the prefix */
        void found(byte[] first) {
            synchronized (ScanStartCache.this) {
                if (starts.size() >= MAX_PREFIXES) {
                    starts.clear();
                }
                starts.put(prefix, min(first, lowestPut));
            }
        }

        @Override
        public void close() {
            synchronized (ScanStartCache.this) {
                open.remove(this);
            }
        }
    }

    synchronized Scan open(String prefix) {
        Scan scan = new Scan(prefix);
        beingPut.forEach(scan::note);
        open.add(scan);
        return scan;
    }

    /** Call it before these keys are written, and with none afterwards. A scan that opens in between may or may not see them. */
    synchronized void putting(Collection<String> keys) {
        beingPut = keys;
        for (String key : keys) {
            open.forEach(scan -> scan.note(key));
            lower(key);
        }
    }

    /** The prefixes of a key sort before it, and before or at what it has in common with any other key between. */
    private void lower(String key) {
        Map.Entry<String, byte[]> entry = starts.floorEntry(key);
        while (entry != null) {
            String prefix = entry.getKey();
            if (key.startsWith(prefix)) {
                starts.put(prefix, min(entry.getValue(), KeyType.bytes(key)));
                entry = starts.lowerEntry(prefix);
            } else {
                entry = starts.floorEntry(key.substring(0, commonLength(key, prefix)));
            }
        }
    }

    private static int commonLength(String one, String other) {
        int length = 0;
        while (length < Math.min(one.length(), other.length()) && one.charAt(length) == other.charAt(length)) {
            length++;
        }
        return length;
    }

    private static byte[] min(byte[] one, byte[] other) {
        return Arrays.compareUnsigned(one, other) <= 0 ? one : other;
    }
}
