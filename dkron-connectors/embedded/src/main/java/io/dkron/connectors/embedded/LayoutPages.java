package io.dkron.connectors.embedded;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVStoreException;

/**
 * Finds damaged pages in MVStore's own map of the file, which it must not read. After a power failure, a page can have
 * a valid header and any content. MVStore allocates memory for whatever length it reads there, so the process would run
 * out of memory, and again at each start.
 */
final class LayoutPages {
    private static final int LAYOUT = 0;
    private static final int MAX_AT_ONCE = 16 << 20;

    private final RandomAccessFile file;
    private final List<FoundChunk> found;
    private final Map<Integer, FoundChunk> byId = new HashMap<>();
    private final Set<Long> seen = new HashSet<>();
    private final Set<Long> torn = new HashSet<>();

    private LayoutPages(RandomAccessFile file, List<FoundChunk> found) {
        this.file = file;
        this.found = found;
        found.forEach(chunk -> byId.putIfAbsent(chunk.id(), chunk));
    }

    /**
     * The offsets of such pages in the file.
     *
     * @param found all commits of the file, newest first
     * @param suspect whether a commit may be incomplete
     */
    static Set<Long> torn(Path path, List<FoundChunk> found, Predicate<FoundChunk> suspect) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            LayoutPages pages = new LayoutPages(file, found);
            for (FoundChunk chunk : found) {
                if (suspect.test(chunk)) {
                    pages.visit(chunk.layoutRoot(file));
                }
            }
            return pages.torn;
        }
    }

    /**
     * Whether these bytes, as MVStore has just read them, begin with a damaged page of its map. It falls back on older
     * commits by itself, and their pages may lie where {@link #torn} does not look: in space that was written over.
     */
    static boolean isTorn(ByteBuffer read) {
        ByteBuffer page = read.slice();
        int type;
        try {
            int length = page.getInt();
            page.getShort(); // the check value; MVStore compares it, and reads no further if it is wrong
            if (length < page.position() || length > page.limit()) {
                return false;
            }
            ByteBuffer head = page.limit(length).duplicate();
            DataUtils.readVarInt(head); // its number
            if (DataUtils.readVarInt(head) != LAYOUT) {
                return false;
            }
            DataUtils.readVarInt(head); // its keys
            type = head.get();
        } catch (BufferUnderflowException e) {
            return false; // no page at all
        }
        try {
            children(page, (type & 1) == DataUtils.PAGE_TYPE_LEAF);
            return (type & DataUtils.PAGE_COMPRESSED) != 0; // no page is written so
        } catch (BufferUnderflowException | MVStoreException e) {
            return true;
        }
    }

    private void visit(long position) throws IOException {
        FoundChunk chunk = byId.get(DataUtils.getPageChunkId(position));
        if (chunk == null || !seen.add(position)) {
            return; // MVStore detects by itself what is missing
        }
        long at = chunk.block() * FoundChunk.BLOCK + DataUtils.getPageOffset(position);
        if (found.stream().anyMatch(other -> other.version() > chunk.version() && other.covers(at))) {
            return; // the space of an obsolete commit was reused
        }
        ByteBuffer page = page(chunk, position, at);
        if (!page.hasRemaining()) {
            return;
        }
        long[] children;
        try {
            children = children(page, DataUtils.getPageType(position) == DataUtils.PAGE_TYPE_LEAF);
        } catch (BufferUnderflowException | MVStoreException e) {
            torn.add(at);
            return;
        }
        for (long child : children) {
            visit(child);
        }
    }

    /** The content of a page after its header; empty if the header is wrong, since MVStore then reads no further. */
    private ByteBuffer page(FoundChunk chunk, long position, long at) throws IOException {
        int offset = DataUtils.getPageOffset(position);
        int longest = DataUtils.getPageMaxLength(position);
        long rest = chunk.length() * FoundChunk.BLOCK - offset;
        byte[] bytes =
                new byte[(int) Math.max(0, Math.min(rest, longest == DataUtils.PAGE_LARGE ? MAX_AT_ONCE : longest))];
        ByteBuffer page = ByteBuffer.wrap(bytes, 0, ChunkLine.readFully(file, bytes, at));
        if (page.remaining() < Integer.BYTES + Short.BYTES) {
            return ByteBuffer.allocate(0);
        }
        int length = page.getInt();
        int sum =
                DataUtils.getCheckValue(chunk.id()) ^ DataUtils.getCheckValue(offset) ^ DataUtils.getCheckValue(length);
        boolean right = page.getShort() == (short) sum && length >= page.position() && length <= page.limit();
        return right ? page.limit(length) : ByteBuffer.allocate(0);
    }

    /** Reads a page as MVStore would, and returns the positions of the pages below it. */
    private static long[] children(ByteBuffer page, boolean leaf) {
        DataUtils.readVarInt(page); // its number
        int map = DataUtils.readVarInt(page);
        int keys = LengthChecks.checkedLength(DataUtils.readVarInt(page), page);
        page.get(); // its type
        if (map != LAYOUT) {
            throw PageChecksum.corrupt(null);
        }
        long[] children = new long[leaf ? 0 : keys + 1];
        for (int i = 0; i < children.length; i++) {
            children[i] = page.getLong();
        }
        for (int i = 0; i < children.length; i++) {
            DataUtils.readVarLong(page); // how many entries are below
        }
        for (int i = leaf ? 2 * keys : keys; i > 0; i--) {
            skipText(page);
        }
        return children;
    }

    /** Skips a text of MVStore: the number of characters, then each in one to three bytes. */
    private static void skipText(ByteBuffer page) {
        for (int left = LengthChecks.checkedLength(DataUtils.readVarInt(page), page); left > 0; left--) {
            int first = page.get() & 0xff;
            if (first >= 0x80) {
                page.get();
            }
            if (first >= 0xe0) {
                page.get();
            }
        }
    }
}
