package io.dkron.connectors.embedded;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.h2.mvstore.DataUtils;

/**
 * The checksum (CRC32C) after the keys, and after the values, of each page. MVStore itself checks only the header of
 * a page, so a flipped bit in a key would silently hide an entry.
 */
final class PageChecksum {
    private PageChecksum() {}

    /** Reads the checksum that follows, and compares it with the bytes from {@code start} to here. */
    static void check(ByteBuffer buff, int start) {
        ByteBuffer read = buff.duplicate();
        read.flip().position(start);
        CRC32C crc = new CRC32C();
        crc.update(read);
        if (buff.getInt() != (int) crc.getValue()) {
            throw corrupt(null);
        }
    }

    static RuntimeException corrupt(Throwable cause) {
        return DataUtils.newMVStoreException(DataUtils.ERROR_FILE_CORRUPT, "checksum of a page is wrong", cause);
    }
}
