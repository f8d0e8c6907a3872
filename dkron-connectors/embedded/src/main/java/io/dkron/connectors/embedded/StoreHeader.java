package io.dkron.connectors.embedded;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** The first two blocks of a file, which are equal: what MVStore knows about the file and its newest commit. */
final class StoreHeader {
    static final int BYTES = 2 * FoundChunk.BLOCK;
    /** The newest chunk when the file was last forced. MVStore keeps fields that it does not know. */
    private static final String FORCED = "forced";

    private static final String CHUNK = "chunk";
    private static final String CLEAN = "clean";

    private final ChunkLine line;

    private StoreHeader(ChunkLine line) {
        this.line = line;
    }

    /** Reads the first of the two that is undamaged; empty if neither is. */
    static Optional<StoreHeader> read(Path file) throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "r")) {
            for (int at = 0; at < BYTES; at += FoundChunk.BLOCK) {
                ChunkLine line = ChunkLine.read(open, at, FoundChunk.BLOCK);
                if (!line.isEmpty()) {
                    return Optional.of(new StoreHeader(line));
                }
            }
        }
        return Optional.empty();
    }

    /** The header as it would be if that commit were the newest one, without a clean shutdown. */
    byte[] pointingTo(FoundChunk chunk) {
        byte[] text = line.without(CLEAN)
                .with(Map.of("block", chunk.block(), CHUNK, (long) chunk.id(), "version", chunk.version()))
                .toBytes();
        byte[] both = new byte[BYTES];
        System.arraycopy(text, 0, both, 0, text.length);
        System.arraycopy(text, 0, both, FoundChunk.BLOCK, text.length);
        return both;
    }

    /** Whether this header shows that a chunk was forced to disk. Later chunks may have been forced too. */
    boolean isForced(int chunkId) {
        long forced = line.number(FORCED);
        return forced >= 0 && (forced - chunkId & FoundChunk.MAX_ID) < FoundChunk.MAX_ID / 2;
    }
}
