package io.dkron.connectors.embedded;

import java.util.Iterator;
import java.util.OptionalLong;
import java.util.zip.CRC32C;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.SFChunk;

/**
 * One pass over the commits in use of an open MVStore, which compares each with its {@link CommitChecksum}. It reads past
 * the cache, but through MVStore's own channel, since closing another one would release the lock of the file.
 */
final class ChunkCheck implements StoreEngine.Check {
    private static final int STEP_BYTES = 512 << 10;

    private final ShrinkingFileStore file;
    private final Iterator<SFChunk> unchecked;

    /** @param version of a commit that is written completely */
    ChunkCheck(ShrinkingFileStore file, long version) {
        this.file = file;
        unchecked = file.chunksUpTo(version).iterator();
    }

    @Override
    public OptionalLong step() {
        long bytes = 0;
        while (bytes < STEP_BYTES && unchecked.hasNext()) {
            SFChunk chunk = unchecked.next();
            try {
                bytes += file.isLive(chunk) ? verify(chunk) : 0;
            } catch (RuntimeException e) {
                if (file.isLive(chunk)) { // otherwise its space was reused meanwhile
                    throw e;
                }
            }
        }
        return bytes == 0 ? OptionalLong.empty() : OptionalLong.of(bytes);
    }

    /** @return the bytes read */
    private long verify(SFChunk chunk) {
        long start = chunk.block * FoundChunk.BLOCK;
        long foot = (chunk.block + chunk.len) * FoundChunk.BLOCK - FoundChunk.FOOT;
        CRC32C crc = new CRC32C();
        for (long at = start; at < foot; at += CommitChecksum.AT_ONCE) {
            crc.update(file.readFully(chunk, at, (int) Math.min(CommitChecksum.AT_ONCE, foot - at)));
        }
        ChunkLine line =
                ChunkLine.of(file.readFully(chunk, foot, FoundChunk.FOOT).array(), 0, FoundChunk.FOOT);
        long expected = line.number(CommitChecksum.FIELD); // early releases wrote none
        if (line.number("chunk") != chunk.id || (expected >= 0 && expected != crc.getValue())) {
            throw DataUtils.newMVStoreException(DataUtils.ERROR_FILE_CORRUPT, "checksum of a commit is wrong");
        }
        return foot - start;
    }
}
