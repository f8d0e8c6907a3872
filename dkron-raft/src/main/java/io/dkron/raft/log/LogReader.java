package io.dkron.raft.log;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.ObjLongConsumer;
import org.jgroups.protocols.raft.LogEntry;

/** Reads the log of a stopped server. Unlike {@link SegmentLog#open}, it changes no file. */
public final class LogReader {
    private LogReader() {}

    /** Whether the folder has any segment. */
    public static boolean exists(Path folder) throws IOException {
        return !Files.notExists(folder) && !Segments.paths(folder).isEmpty(); // one that cannot be read must throw
    }

    /**
     * Passes on the entries that follow {@code applied}, with their indexes. Skips an incomplete last write, which was
     * never acknowledged.
     *
     * @return their number
     * @throws IOException if the log is damaged, or has dropped some of them
     */
    public static long readAfter(Path folder, long applied, ObjLongConsumer<LogEntry> each) throws IOException {
        try (Segments segments = new Segments(new ReadOnlyDisk(), folder, SegmentLog.SEGMENT_BYTES)) {
            segments.open();
            if (applied < segments.baseIndex()) {
                throw new IOException(folder + ": begins with entry " + (segments.baseIndex() + 1)
                        + ", but the store ends with entry " + applied);
            }
            for (long index = applied + 1; index <= segments.lastIndex(); index++) {
                each.accept(segments.entry(index), index);
            }
            return Math.max(0, segments.lastIndex() - applied);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }
}
