package io.dkron.connectors.embedded;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.Arrays;

/** Makes a store's file look as format 4 and older wrote it. */
final class OlderFormat {
    private OlderFormat() {}

    static void removeChecksums(Path path) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            for (FoundChunk chunk : FoundChunk.in(path)) {
                byte[] line = ChunkLine.read(file, chunk.foot(), FoundChunk.FOOT)
                        .without("crc")
                        .toBytes();
                byte[] foot = Arrays.copyOf(line, FoundChunk.FOOT);
                Arrays.fill(foot, line.length - 1, foot.length - 1, (byte) ' ');
                foot[foot.length - 1] = '\n';
                file.seek(chunk.foot());
                file.write(foot);
            }
        }
    }
}
