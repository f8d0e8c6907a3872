package io.dkron.core.store;

import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/**
 * Recognizes a stored value without keeping its bytes. The version alone would not do: a store that went back in time
 * gives versions out again (protocol P14), and a tool may change a value and leave its version (P21).
 *
 * @param version as in {@link Entry}
 * @param length of the value, in bytes
 * @param checksum two different CRCs of the value, 64 bits together
 */
public record Fingerprint(long version, int length, long checksum) {
    public static Fingerprint of(byte[] value, long version) {
        CRC32C high = new CRC32C();
        CRC32 low = new CRC32();
        high.update(value);
        low.update(value);
        return new Fingerprint(version, value.length, high.getValue() << 32 | low.getValue());
    }
}
