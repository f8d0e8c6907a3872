package io.dkron.connectors.embedded;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * Lists entries, and remembers the empty ranges that were slow to pass. RocksDB visits each deleted key until it is compacted, and
 * a queue leaves thousands of those where it is read most. It must be told of all writes. Thread-safe.
 */
final class RocksScanner {
    /** The time of some hundred deleted keys. */
    static final long SLOW_NANOS = 100_000;

    private static final int MAX_RANGES = 1_024;

    private final long slowNanos;
    private final List<Scan> open = new ArrayList<>();
    private KeyRanges empty = new KeyRanges();
    private List<byte[]> beingPut = List.of();

    /** A scan under way. Its view of the data may or may not have the keys that are put meanwhile. */
    private static final class Scan {
        final List<byte[]> put = new ArrayList<>();
        final KeyRanges learned = new KeyRanges();
        final KeyRanges known;

        Scan(KeyRanges known) {
            this.known = known;
        }
    }

    RocksScanner(long slowNanos) {
        this.slowNanos = slowNanos;
    }

    /** Call it before these keys are written. */
    synchronized void putting(List<byte[]> keys) {
        beingPut = keys;
        open.forEach(scan -> scan.put.addAll(keys));
        keys.forEach(empty::remove);
        forgetIfLarge();
    }

    /** Call it after a write, with the keys that it has deleted. */
    synchronized void written(List<byte[]> deleted) {
        beingPut = List.of();
        deleted.stream().filter(empty::touches).forEach(key -> empty.add(key, KeyRanges.successor(key)));
    }

    private void forgetIfLarge() {
        if (empty.size() > MAX_RANGES) {
            empty = new KeyRanges();
        }
    }

    /**
     * Visits entries in order, as long as the visitor returns true.
     *
     * @param end the first key that is left out; without it, the search for the next one would pass all deleted keys beyond
     */
    void scan(RocksDB database, ReadOptions options, byte[] from, byte[] end, BiPredicate<String, StoredValue> visitor)
            throws RocksDBException {
        Scan scan = begin(from, end);
        try (Slice bound = new Slice(end);
                RocksIterator entries = database.newIterator(options.setIterateUpperBound(bound))) {
            synchronized (this) { // the view is fixed now
                scan.put.forEach(scan.known::remove);
            }
            Optional<byte[]> key = advance(scan, entries, from, true, end);
            while (key.isPresent() && visitor.test(KeyType.text(key.get()), RocksRecords.decode(entries.value()))) {
                key = advance(scan, entries, KeyRanges.successor(key.get()), false, end);
            }
        } finally {
            finish(scan);
        }
    }

    /** Moves to the first key from that one on; empty if there is none. */
    private Optional<byte[]> advance(Scan scan, RocksIterator entries, byte[] from, boolean isFirst, byte[] end)
            throws RocksDBException {
        long began = System.nanoTime();
        scan.known
                .endOfRangeWith(from)
                .ifPresentOrElse(entries::seek, isFirst ? () -> entries.seek(from) : entries::next);
        Optional<byte[]> key = entries.isValid() ? Optional.of(entries.key()) : Optional.empty();
        if (key.isEmpty()) {
            entries.status(); // an error would otherwise look like the end
        }
        if (System.nanoTime() - began >= slowNanos) {
            scan.learned.add(from, key.orElse(end));
        }
        return key;
    }

    private synchronized Scan begin(byte[] from, byte[] end) {
        Scan scan = new Scan(empty.within(from, end));
        scan.put.addAll(beingPut);
        open.add(scan);
        return scan;
    }

    private synchronized void finish(Scan scan) {
        open.remove(scan);
        scan.put.forEach(scan.learned::remove);
        empty.addAll(scan.learned);
        forgetIfLarge();
    }
}
