package io.dkron.connectors.embedded;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A commit in a file, found by its first and its last line, which match. Its middle, and what it refers to, may be
 * missing.
 *
 * <p>MVStore looks for its newest commit where its header points, at the end of the file, and along a chain from there.
 * After a kill, all of these can lead to an older commit, and even more so after a power failure. So can a clean
 * shutdown that follows a kill without a commit in between. A search through the whole file finds the newest one.
 *
 * @param version MVStore's version, incremented by each commit
 * @param id id of the chunk, also incremented; starts over after {@link #MAX_ID}
 * @param block where it begins, in blocks of the file
 * @param length in blocks
 */
record FoundChunk(long version, int id, long block, long length) {
    static final int BLOCK = 4096;
    static final int MAX_ID = (1 << 26) - 1;
    /** Bytes of the last line. */
    static final int FOOT = 128;

    private static final int LONGEST_HEAD = 1024;
    private static final int AT_ONCE = 256 * BLOCK;
    private static final byte[] START = "chunk:".getBytes(StandardCharsets.ISO_8859_1);

    /**
     * Finds all commits of a file, newest first. Of two copies of a commit, the one nearer to the start of the file
     * comes first.
     */
    static List<FoundChunk> in(Path file) throws IOException {
        List<FoundChunk> found = new ArrayList<>();
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "r")) {
            byte[] part = new byte[AT_ONCE];
            for (long at = 0; at < open.length(); at += AT_ONCE) {
                int count = ChunkLine.readFully(open, part, at);
                for (int offset = 0; offset + START.length <= count; offset += BLOCK) {
                    if (beginsAt(part, offset)) {
                        whole(open, at + offset).ifPresent(found::add);
                    }
                }
            }
        }
        found.sort(Comparator.comparingLong(FoundChunk::version).reversed().thenComparingLong(FoundChunk::block));
        return found;
    }

    /** Whether the first line of a commit may begin at that index. */
    private static boolean beginsAt(byte[] bytes, int index) {
        return Arrays.equals(bytes, index, index + START.length, START, 0, START.length);
    }

    private static Optional<FoundChunk> whole(RandomAccessFile file, long at) throws IOException {
        ChunkLine head = ChunkLine.read(file, at, LONGEST_HEAD);
        long length = head.number("len");
        if (length < 1 || length > (file.length() - at) / BLOCK) {
            return Optional.empty();
        }
        ChunkLine foot = ChunkLine.read(file, at + length * BLOCK - FOOT, FOOT);
        boolean agree = Stream.of("chunk", "len", "version")
                .allMatch(part -> head.number(part) >= 0 && head.number(part) == foot.number(part));
        return agree
                ? Optional.of(new FoundChunk(head.number("version"), (int) head.number("chunk"), at / BLOCK, length))
                : Optional.empty();
    }

    /** Whether the byte at that offset of the file belongs to it. */
    boolean covers(long at) {
        return at >= block * BLOCK && at < (block + length) * BLOCK;
    }

    /** The offset of its last line in the file. */
    long foot() {
        return (block + length) * BLOCK - FOOT;
    }

    /** The position of the first page of MVStore's own map in this commit. */
    long layoutRoot(RandomAccessFile file) throws IOException {
        return ChunkLine.read(file, block * BLOCK, LONGEST_HEAD).number("root");
    }
}
