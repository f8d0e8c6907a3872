package io.dkron.connectors.embedded;

import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Shows MVStore other bytes than a file contains, at some places and until it writes there itself: another header,
 * blocks in which no chunk begins, and pages that it detects as damaged at once. So another commit can be opened
 * without changing the file. Safe for many threads.
 */
final class FileOverlay {
    private static final byte NO_CHUNK = 0;
    private static final byte NO_PAGE = -1; // the start of a negative length

    private final byte[] header;
    private final ConcurrentNavigableMap<Long, Byte> shown = new ConcurrentSkipListMap<>(); // by place in the file
    private volatile boolean headerShown = true;
    private volatile boolean opening = true;

    /**
     * @param header shown at the beginning of the file
     * @param hidden blocks in which no chunk must begin
     * @param torn offsets of damaged pages
     */
    FileOverlay(byte[] header, Set<Long> hidden, Set<Long> torn) {
        this.header = header.clone();
        hidden.forEach(block -> shown.put(block * FoundChunk.BLOCK, NO_CHUNK));
        torn.forEach(at -> shown.put(at, NO_PAGE));
    }

    /** Shows the file unchanged. */
    static FileOverlay plain() {
        return new FileOverlay(new byte[0], Set.of(), Set.of());
    }

    /** Replaces bytes in what was read. */
    void show(byte[] read, int offset, int count, long at) {
        if (headerShown && at < header.length) {
            System.arraycopy(header, (int) at, read, offset, (int) Math.min(count, header.length - at));
        }
        if (!shown.isEmpty()) {
            shown.subMap(at, at + count).forEach((place, value) -> read[offset + (int) (place - at)] = value);
        }
        if (opening && LayoutPages.isTorn(ByteBuffer.wrap(read, offset, count))) {
            read[offset] = NO_PAGE;
        }
    }

    /** MVStore has chosen its commit. From now on it also reads bytes that only look like a page. */
    void opened() {
        opening = false;
    }

    /** Shows these bytes of the file itself from now on. */
    void written(long at, int count) {
        if (headerShown && at < header.length) {
            headerShown = false;
        }
        if (!shown.isEmpty()) {
            shown.subMap(at, at + count).clear();
        }
    }
}
