package io.dkron.raft.log;

import io.dkron.agent.disk.PrivateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jgroups.Address;
import org.jgroups.protocols.raft.Log;
import org.jgroups.protocols.raft.LogEntries;
import org.jgroups.protocols.raft.LogEntry;

/**
 * The log of a Raft member, in a folder of its own (protocol P6). Entries are in segments with checksums. {@link
 * #append} returns once they are on disk, and the setters of term and vote do too.
 *
 * <p>The first disk error stops the log: the listener of {@link #onFailure} is called, then this and every later write
 * throws {@link LogFailedException}. Entries that were not acknowledged by then may be there or not when the log is
 * opened again. After a failed force, the operating system may show data that is not on disk, and report success for
 * the next force. Therefore opening the log writes and forces everything again that can be affected, before anything
 * relies on it.
 *
 * <p>Differs from the contract of {@link Log} in one point: dropped entries leave no dummy entry behind. For the last
 * dropped entry, {@link #get} returns its term without a command, so that the next one can be checked. {@link
 * #firstAppended} is the first entry with a command, or one more than {@link #lastAppended} if there is none.
 *
 * <p>Safe from any thread.
 */
public final class SegmentLog implements Log {
    /** The size at which the next file is started. */
    public static final long SEGMENT_BYTES = 8L << 20;

    /** Room for a few full batches. The collector copies all that waits here, and older entries are rarely read. */
    private static final long RECENT_BYTES = 1L << 20;

    private final Disk disk;
    private final long segmentBytes;
    private final EntryCache cache = new EntryCache(RECENT_BYTES);
    private Path folder;
    private Segments segments;
    private TermAndVote termAndVote;
    private AtomicFile referenceFile;
    private Optional<SnapshotReference> reference = Optional.empty();
    private long commitIndex;
    private boolean fsync = true;
    private volatile Optional<LogFailedException> failure = Optional.empty();
    private volatile Consumer<LogFailedException> listener = failed -> {};

    /** A log that {@link #init} opens. */
    public SegmentLog() {
        this(Disk.REAL, SEGMENT_BYTES);
    }

    SegmentLog(Disk disk, long segmentBytes) {
        this.disk = disk;
        this.segmentBytes = segmentBytes;
    }

    /**
     * Opens the log in that folder, which is created if missing. Removes an incomplete last write, which was never
     * acknowledged.
     *
     * @throws CorruptLogException if anything else is damaged
     */
    public static SegmentLog open(Path folder) throws IOException {
        SegmentLog log = new SegmentLog();
        log.start(folder);
        return log;
    }

    @Override
    public void init(String name, Map<String, String> args) throws IOException {
        start(Path.of(name));
    }

    synchronized void start(Path where) throws IOException {
        folder = where;
        PrivateFiles.folder(folder);
        termAndVote = new TermAndVote(disk, folder.resolve("ballot"));
        termAndVote.load();
        referenceFile = new AtomicFile(disk, folder.resolve("reference"));
        Optional<ByteBuffer> stored = referenceFile.renew();
        if (stored.isPresent()) {
            reference = Optional.of(SnapshotReference.decode(stored.get()));
        }
        segments = new Segments(disk, folder, segmentBytes);
        try {
            segments.open();
        } catch (IOException | UncheckedIOException e) {
            segments.close(); // it is tried again while the disk is full
            throw e instanceof UncheckedIOException unchecked ? unchecked.getCause() : (IOException) e;
        }
        commitIndex = Math.min(segments.commit(), segments.lastIndex());
        cache.clear(segments.lastIndex() + 1);
    }

    /**
     * Sets a listener that is called once when the log fails, on the failing thread, before the caller gets the error.
     */
    public void onFailure(Consumer<LogFailedException> newListener) {
        listener = newListener;
        failure.ifPresent(newListener);
    }

    /** Why the log stopped; empty while it works. */
    public Optional<LogFailedException> failure() {
        return failure;
    }

    /** The reference that stands for the dropped entries; empty if none were dropped. */
    public synchronized Optional<SnapshotReference> reference() {
        return reference;
    }

    /** Replaces the reference and forces it to disk. The store must have been forced to disk with that entry before. */
    public synchronized void reference(SnapshotReference newReference) {
        write("writing the snapshot reference", () -> referenceFile.write(newReference.encode()));
        reference = Optional.of(newReference);
    }

    /** Whether entries are forced to the disk before {@link #append} returns. Term, vote and reference always are. */
    @Override
    public synchronized SegmentLog useFsync(boolean force) {
        fsync = force;
        return this;
    }

    @Override
    public synchronized boolean useFsync() {
        return fsync;
    }

    @Override
    public synchronized void delete() throws IOException {
        segments.delete();
        disk.delete(folder.resolve("ballot"));
        disk.delete(folder.resolve("reference"));
        disk.forceFolder(folder);
    }

    @Override
    public synchronized long currentTerm() {
        return termAndVote.term();
    }

    /** Raises the term and clears the vote; the same term changes nothing. */
    @Override
    public synchronized SegmentLog currentTerm(long term) {
        write("writing the term", () -> termAndVote.term(term));
        return this;
    }

    @Override
    public synchronized Address votedFor() {
        return termAndVote.vote().orElse(null);
    }

    /** Votes in the current term; the same vote again changes nothing. */
    @Override
    public synchronized SegmentLog votedFor(Address member) {
        write("writing the vote", () -> termAndVote.vote(member));
        return this;
    }

    @Override
    public synchronized long commitIndex() {
        return commitIndex;
    }

    /** Sets the commit index, which is written with the next entries. */
    @Override
    public synchronized SegmentLog commitIndex(long index) {
        if (index > lastAppended()) {
            throw new IllegalArgumentException("cannot commit " + index + ", the last entry is " + lastAppended());
        }
        commitIndex = Math.max(commitIndex, index);
        return this;
    }

    @Override
    public synchronized long firstAppended() {
        return segments.lastIndex() == 0 ? 0 : segments.baseIndex() + 1;
    }

    @Override
    public synchronized long lastAppended() {
        return segments.lastIndex();
    }

    /** Stores an encoded {@link SnapshotReference}, as Raft passes it. */
    @Override
    public void setSnapshot(ByteBuffer encoded) {
        try {
            reference(SnapshotReference.decode(encoded));
        } catch (IOException e) {
            throw new IllegalArgumentException("not a snapshot reference: " + e.getMessage(), e);
        }
    }

    @Override
    public ByteBuffer getSnapshot() {
        return reference().map(known -> ByteBuffer.wrap(known.encode())).orElse(null);
    }

    /**
     * Appends the entries and forces them to disk.
     *
     * @param index must follow {@link #lastAppended}; to overwrite entries, delete them first
     */
    @Override
    public synchronized long append(long index, LogEntries entries) {
        if (index != segments.lastIndex() + 1) {
            throw new IllegalArgumentException("entry " + index + " cannot follow entry " + segments.lastIndex());
        }
        List<LogEntry> list = List.of(entries.toArray());
        if (!list.isEmpty()) {
            write("writing entries", () -> segments.append(list, commitIndex, fsync));
            for (int i = 0; i < list.size(); i++) {
                cache.add(index + i, list.get(i));
            }
        }
        return segments.lastIndex();
    }

    @Override
    public synchronized LogEntry get(long index) {
        if (index > 0 && index == segments.baseIndex()) {
            return new LogEntry(segments.baseTerm(), null);
        }
        if (index <= segments.baseIndex() || index > segments.lastIndex()) {
            return null;
        }
        return cache.get(index).orElseGet(() -> readFrom(index));
    }

    /**
     * The term of an entry, or of the last dropped one; 0 before the very first, -1 if the log does not have the entry.
     */
    public synchronized long termOf(long index) {
        if (index == segments.lastIndex()) {
            return segments.lastTerm();
        }
        if (index == segments.baseIndex()) {
            return segments.baseTerm();
        }
        LogEntry entry = get(index);
        return entry != null ? entry.term() : -1;
    }

    /**
     * Drops committed entries before {@code index}.
     *
     * @throws IllegalStateException if the reference does not cover them
     */
    @Override
    public synchronized void truncate(long index) {
        long through = Math.min(index, commitIndex) - 1;
        if (through <= segments.baseIndex()) {
            return;
        }
        long known = reference.map(SnapshotReference::index).orElse(0L);
        if (through > known) {
            throw new IllegalStateException(
                    "entries up to " + through + " cannot be dropped, since the reference ends at " + known);
        }
        long term = termOf(through);
        write("dropping old entries", () -> segments.dropThrough(through, term));
    }

    @Override
    public synchronized void reinitializeTo(long index, LogEntry entry) {
        write("restarting after a snapshot", () -> segments.restart(index, entry.term()));
        cache.clear(index + 1);
        commitIndex = index;
    }

    /**
     * Removes all entries from that index on.
     *
     * @throws IllegalStateException if one of them is committed
     */
    @Override
    public synchronized void deleteAllEntriesStartingFrom(long index) {
        if (index <= commitIndex || index <= segments.baseIndex()) {
            throw new IllegalStateException("entry " + index + " is committed, the commit index is " + commitIndex);
        }
        if (index > segments.lastIndex()) {
            return;
        }
        long termBefore = termOf(index - 1);
        write("removing entries", () -> segments.cutFrom(index, termBefore, commitIndex, fsync));
        cache.cutFrom(index);
    }

    @Override
    public void forEach(ObjLongConsumer<LogEntry> action, long from, long to) {
        long end = Math.min(to, lastAppended());
        for (long i = Math.max(from, Math.max(1, firstAppended())); i <= end; i++) {
            LogEntry entry = get(i);
            if (entry != null) {
                action.accept(entry, i);
            }
        }
    }

    @Override
    public void forEach(ObjLongConsumer<LogEntry> action) {
        forEach(action, firstAppended(), lastAppended());
    }

    @Override
    public synchronized long size() {
        return segments.lastIndex() - segments.baseIndex();
    }

    @Override
    public synchronized long sizeInBytes() {
        return segments.bytes();
    }

    @Override
    public synchronized void close() throws IOException {
        if (segments != null) {
            segments.close();
        }
        if (failure.isEmpty()) {
            failure = Optional.of(new LogFailedException(folder + ": the log is closed", null));
        }
    }

    @Override
    public synchronized String toString() {
        return "log of " + folder + ": entries " + firstAppended() + " to " + lastAppended() + ", commit "
                + commitIndex;
    }

    private LogEntry readFrom(long index) {
        List<LogEntry> read = new ArrayList<>(1);
        write("reading an entry", () -> read.add(segments.entry(index)));
        return read.get(0);
    }

    /** An action on the disk. */
    private interface Action {
        void run() throws IOException;
    }

    private void write(String what, Action action) {
        if (failure.isPresent()) {
            throw failure.get();
        }
        try {
            action.run();
        } catch (IOException e) {
            LogFailedException failed =
                    new LogFailedException(folder + ": the Raft log stopped while " + what + ": " + e.getMessage(), e);
            failure = Optional.of(failed);
            listener.accept(failed);
            throw failed;
        }
    }
}
