package io.dkron.agent.container;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Takes the content out of the tar archive in which the engine returns a single file. Names are never used. */
final class TarReader {
    private static final int BLOCK = 512;
    private static final int SIZE_AT = 124;
    private static final int SIZE_LENGTH = 12;
    private static final int TYPE_AT = 156;
    private static final byte END_OF_ARCHIVE = 0;
    private static final byte REGULAR_FILE = '0';
    private static final byte EXTENDED_HEADER = 'x';

    private TarReader() {}

    /**
     * At most {@code limit} bytes of the first entry; empty if there is none.
     *
     * @throws EngineException if it is not a regular file
     */
    static Optional<byte[]> firstFile(InputStream archive, int limit) throws IOException, EngineException {
        byte[] header = archive.readNBytes(BLOCK);
        if (header.length == BLOCK && header[TYPE_AT] == EXTENDED_HEADER) {
            for (long left = size(header); left > 0; left -= BLOCK) {
                read(archive, BLOCK);
            }
            header = read(archive, BLOCK);
        }
        if (header.length < BLOCK || header[TYPE_AT] == END_OF_ARCHIVE) {
            return Optional.empty();
        }
        if (header[TYPE_AT] != REGULAR_FILE) {
            throw EngineException.refused(200, "it is not a regular file");
        }
        return Optional.of(read(archive, (int) Math.min(size(header), limit)));
    }

    private static byte[] read(InputStream archive, int length) throws IOException {
        byte[] bytes = archive.readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException("its archive ended within a file");
        }
        return bytes;
    }

    /** Sizes from 8 GiB are not written in octal; any of them is beyond the limit. */
    private static long size(byte[] header) {
        String octal = new String(header, SIZE_AT, SIZE_LENGTH, StandardCharsets.US_ASCII).trim();
        return octal.matches("[0-7]+") ? Long.parseLong(octal, 8) : Integer.MAX_VALUE;
    }
}
