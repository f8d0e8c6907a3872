package io.dkron.connectors.embedded;

import java.nio.ByteBuffer;
import java.util.Arrays;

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
}
