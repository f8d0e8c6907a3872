package io.dkron.connectors.embedded;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.SFChunk;
import org.h2.mvstore.SingleFileStore;

/**
 * Shows MVStore other bytes than a file contains, at some places: another header, blocks in which no chunk begins, and
 * pages that it detects as damaged at once. So any commit can be opened without changing the file. Safe for many threads.
 */
final class OverlaidFile extends SingleFileStore {
    private static final int CACHE_MB = 12;
    private static final byte NO_CHUNK = 0;
    private static final byte NO_PAGE = -1; // the start of a negative length

    private final byte[] header;
    private final NavigableMap<Long, Byte> shown = new TreeMap<>(); // by place in the file
    private volatile boolean opening = true;

    /**
     * @param header shown at the beginning of the file
     * @param hidden blocks in which no chunk must begin
     * @param torn offsets of damaged pages
     */
    OverlaidFile(byte[] header, Set<Long> hidden, Set<Long> torn) {
        super(Map.of("cacheSize", CACHE_MB));
        this.header = header.clone();
        hidden.forEach(block -> shown.put(block * FoundChunk.BLOCK, NO_CHUNK));
        torn.forEach(at -> shown.put(at, NO_PAGE));
    }

    /** Call it once. The store must not commit, and must end with {@link MVStore#closeImmediately}. */
    MVStore openStore(Path file) {
        open(file.toString(), false, null); // a read-only file gets a shared lock, and two processes could convert it
        MVStore store = new MVStore.Builder()
                .adoptFileStore(this)
                .autoCommitDisabled()
                .autoCommitBufferSize(0)
                .open();
        opening = false; // from now on MVStore also reads bytes that only look like a page of its map
        return store;
    }

    @Override
    public ByteBuffer readFully(SFChunk chunk, long at, int count) {
        ByteBuffer read = super.readFully(chunk, at, count);
        if (at < header.length) {
            read.put(0, header, (int) at, (int) Math.min(count, header.length - at));
        }
        shown.subMap(at, at + count).forEach((place, value) -> read.put((int) (place - at), value));
        if (opening && LayoutPages.isTorn(read)) {
            read.put(0, NO_PAGE);
        }
        return read;
    }

    @Override
    protected void writeFully(SFChunk chunk, long at, ByteBuffer bytes) {
        throw new UnsupportedOperationException("an MVStore file is only read");
    }
}
