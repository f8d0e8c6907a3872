package io.dkron.agent.container;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.stream.IntStream;

/** Makes the tar archive in which the engine takes a file, in POSIX's format ustar. */
final class TarWriter {
    private static final int BLOCK = 512;
    private static final int MODE_AT = 100;
    private static final int CHECKSUM_AT = 148;
    private static final int MAGIC_AT = 257;

    private TarWriter() {}

    /**
     * Every user of the container can read the file, since engines differ in whom they make its owner.
     *
     * @param name up to 100 characters of ASCII
     */
    static byte[] singleFile(String name, byte[] content) {
        int blocks = (content.length + BLOCK - 1) / BLOCK;
        ByteBuffer archive = ByteBuffer.allocate((1 + blocks + 2) * BLOCK); // two empty blocks end it
        archive.put(0, ascii(name));
        // Mode, user, group, size, time, blanks in place of the checksum, and the type of a regular file.
        archive.put(
                MODE_AT, ascii("%07o\0%07o\0%07o\0%011o\0%011o\0%8s0".formatted(0444, 0, 0, content.length, 0, "")));
        archive.put(MAGIC_AT, ascii("ustar\0" + "00"));
        archive.put(
                CHECKSUM_AT,
                ascii("%06o\0"
                        .formatted(IntStream.range(0, BLOCK).map(archive::get).sum())));
        return archive.put(BLOCK, content).array();
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
