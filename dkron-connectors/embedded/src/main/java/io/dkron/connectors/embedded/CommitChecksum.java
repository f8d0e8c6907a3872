package io.dkron.connectors.embedded;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * A checksum (CRC32C) of a whole commit, in its last line. A power failure can lose any block of a commit that was not
 * forced. What stood there before has right checksums of its own, so no check of a single page can notice that.
 */
final class CommitChecksum {
    private static final String FIELD = "crc";
    private static final int AT_ONCE = 16 * FoundChunk.BLOCK;

    private CommitChecksum() {}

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
