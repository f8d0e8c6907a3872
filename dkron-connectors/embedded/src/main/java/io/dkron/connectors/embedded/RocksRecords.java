package io.dkron.connectors.embedded;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/** How a store's entries are kept in RocksDB: a key in UTF-8, and a value after its version in eight bytes. */
final class RocksRecords {
    private RocksRecords() {}

    /** No text in UTF-8 has this byte, so it follows all other keys. */
    static byte[] appliedKey() {
        return new byte[] {(byte) 0xff};
    }

    /** The first key after all with this prefix. */
    static byte[] endOf(String prefix) {
        byte[] bytes = KeyType.bytes(prefix);
        if (bytes.length == 0) {
            return appliedKey();
        }
        bytes[bytes.length - 1]++;
        return bytes;
    }

    static byte[] encode(StoredValue value) {
        return ByteBuffer.allocate(Long.BYTES + value.bytes().length)
                .putLong(value.version())
                .put(value.bytes())
                .array();
    }

    static StoredValue decode(byte[] bytes) {
        return new StoredValue(ByteBuffer.wrap(bytes).getLong(), Arrays.copyOfRange(bytes, Long.BYTES, bytes.length));
    }

    /**
     * Visits entries in order, as long as the visitor returns true.
     *
     * @param from is asked once the view of the data is fixed
     * @param end the first key that is left out; without it, the search for the next one would pass all deleted keys beyond
     * @return the first key, or {@code end} if there is none
     */
    static byte[] scan(
            RocksDB database,
            ReadOptions options,
            Supplier<byte[]> from,
            byte[] end,
            BiPredicate<String, StoredValue> visitor)
            throws RocksDBException {
        try (Slice bound = new Slice(end);
                RocksIterator entries = database.newIterator(options.setIterateUpperBound(bound))) {
            entries.seek(from.get());
            byte[] first = entries.isValid() ? entries.key() : end;
            while (entries.isValid() && visitor.test(KeyType.text(entries.key()), decode(entries.value()))) {
                entries.next();
            }
            entries.status(); // an error would otherwise look like the end
            return first;
        }
    }
}
