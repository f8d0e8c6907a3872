package io.dkron.connectors.embedded;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * A checksum (CRC32C) of a whole commit, in its last line. A power failure can lose any block of a commit that was not
 * forced. What stood there before has right checksums of its own, so no check of a single page can notice that.
 *
 * <p>MVStore ignores the field, and so do versions that do not write it.
 */
final class CommitChecksum {
    static final String FIELD = "crc";
    static final int AT_ONCE = 16 * FoundChunk.BLOCK;

    private CommitChecksum() {}

    /**
     * Adds the checksum to a commit. MVStore writes each commit in one call.
     *
     * @param written what MVStore is about to write; stays as it is if it is no commit
     */
    static void add(ByteBuffer written) {
        byte[] bytes = written.array();
        int start = written.arrayOffset() + written.position();
        int foot = start + written.remaining() - FoundChunk.FOOT;
        if (foot < start || !FoundChunk.beginsAt(bytes, start)) {
            return;
        }
        CRC32C crc = new CRC32C();
        crc.update(bytes, start, foot - start);
        byte[] line = ChunkLine.of(bytes, foot, FoundChunk.FOOT)
                .with(Map.of(FIELD, crc.getValue()))
                .toBytes();
        System.arraycopy(line, 0, bytes, foot, line.length - 1); // blanks and the end of the line follow already
    }

    /** Those of the commits whose checksum is wrong. One without a checksum is not among them. */
    static List<FoundChunk> wrong(Path path, List<FoundChunk> chunks) throws IOException {
        List<FoundChunk> wrong = new ArrayList<>();
        byte[] part = new byte[AT_ONCE];
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            for (FoundChunk chunk : chunks) {
                long expected =
                        ChunkLine.read(file, chunk.foot(), FoundChunk.FOOT).number(FIELD);
                if (expected >= 0 && expected != of(file, chunk, part)) {
                    wrong.add(chunk);
                }
            }
        }
        return wrong;
    }

    private static long of(RandomAccessFile file, FoundChunk chunk, byte[] part) throws IOException {
        CRC32C crc = new CRC32C();
        for (long at = chunk.block() * FoundChunk.BLOCK; at < chunk.foot(); at += part.length) {
            int count = (int) Math.min(part.length, chunk.foot() - at);
            file.seek(at);
            file.readFully(part, 0, count);
            crc.update(part, 0, count);
        }
        return crc.getValue();
    }
}
