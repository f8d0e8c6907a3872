package io.dkron.agent.journal;

import io.dkron.agent.disk.PrivateFiles;
import io.dkron.agent.platform.Platform;
import java.io.File;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * A journal's directory: the file of records, a lock against other processes, and a reserve of disk space, given up so
 * that results can still be written when the disk is full. Only {@link #full} is safe for many threads.
 */
final class JournalDirectory implements AutoCloseable {
    private static final Logger LOG = System.getLogger(Journal.class.getName());
    private static final long COMPACT_ABOVE = 16L << 20;
    private static final int RESERVE = 4 << 20;
    private static final int COPIED_AT_ONCE = 1 << 20; // bytes that share a force
    private static final long FREE_AT_LEAST = 64L << 20;

    private final Path path;
    private final File disk; // a FileStore needs its mount point, which a chroot may hide
    private final FileChannel lock;
    private final JournalFile file;
    private long compactAt = COMPACT_ABOVE;

    /**
     * Makes the directory if it is missing, locks it, and reads the file.
     *
     * @param reader gets the records
     * @throws JournalException when somebody else uses the directory
     */
    JournalDirectory(Path path, JournalFile.Reader reader) throws IOException {
        this.path = path;
        PrivateFiles.folder(path);
        this.disk = path.toFile();
        this.lock = lock(path);
        Files.deleteIfExists(path.resolve("journal.new"));
        this.file = JournalFile.open(path.resolve("journal"), reader);
    }

    private static FileChannel lock(Path directory) throws IOException {
        FileChannel channel = FileChannel.open(PrivateFiles.file(directory.resolve("lock")), StandardOpenOption.WRITE);
        try {
            FileLock held = channel.tryLock();
            if (held != null) {
                return channel;
            }
        } catch (OverlappingFileLockException e) {
            channel.close();
            throw new JournalException("journal " + directory + ": in use by this process", e);
        }
        channel.close();
        throw new JournalException("journal " + directory + ": in use by another process; stop it or choose another");
    }

    /** Forces the names of new files to the disk. */
    void forceNames() throws IOException {
        Platform.files().forceDirectory(path);
    }

    /**
     * Writes records and forces them to the disk, together.
     *
     * @return the offset of each
     * @throws JournalException when that failed; nothing is written then
     */
    List<Long> append(List<byte[]> records) {
        return append(records, true);
    }

    /** @param force false if a power failure may lose the records until the next ones are forced */
    List<Long> append(List<byte[]> records, boolean force) {
        if (records.isEmpty()) {
            return List.of();
        }
        try {
            try {
                return file.append(records, force);
            } catch (IOException e) {
                if (!Files.deleteIfExists(path.resolve("reserve"))) {
                    throw e;
                }
                LOG.log(Level.WARNING, "journal reserve used, the disk is full directory={0}", path);
                return file.append(records, force);
            }
        } catch (IOException e) {
            throw new JournalException("journal " + path + ": cannot be written: " + e.getMessage(), e);
        }
    }

    /** The record at an offset that {@link #append} returned. */
    ByteBuffer read(long offset) throws IOException {
        return file.read(offset);
    }

    /** Takes the reserve if it is not there. @return whether there is one now */
    boolean reserve() throws IOException {
        Path reserve = path.resolve("reserve");
        if (Files.exists(reserve) && Files.size(reserve) >= RESERVE) {
            return true;
        }
        if (disk.getUsableSpace() < FREE_AT_LEAST) {
            return false;
        }
        PrivateFiles.write(reserve, new byte[RESERVE]);
        return true;
    }

    /** Why no run may be accepted now; empty when there is room. */
    Optional<String> full() {
        try {
            if (!Files.exists(path.resolve("reserve")) && !reserve()) {
                return Optional.of("disk of " + path + " is full");
            }
            long free = disk.getUsableSpace();
            return free < FREE_AT_LEAST
                    ? Optional.of("disk of " + path + " has only " + free + " bytes left")
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.of("disk of " + path + ": " + e.getMessage());
        }
    }

    /** Whether the file has grown enough to be worth {@link #compact}. */
    boolean isLarge() {
        return file.size() >= compactAt;
    }

    /** After {@link #compact}, or a try of it: the next one is due once the file is four times as large. */
    void compacted() {
        compactAt = Math.max(COMPACT_ABOVE, 4 * file.size());
    }

    /**
     * Puts a new file in the old one's place.
     *
     * @param records what it begins with
     * @param kept offsets of records that are copied behind them
     * @return their new offsets
     * @throws IOException when that failed; the old file goes on
     */
    List<Long> compact(List<byte[]> records, Collection<Long> kept) throws IOException {
        Path unfinished = path.resolve("journal.new");
        Files.deleteIfExists(unfinished);
        JournalFile fresh = JournalFile.open(unfinished, (offset, bytes) -> {});
        List<Long> offsets = new ArrayList<>(kept.size());
        try {
            fresh.append(records);
            List<byte[]> group = new ArrayList<>();
            int bytes = 0;
            for (Iterator<Long> left = kept.iterator(); left.hasNext(); ) {
                byte[] record = file.read(left.next()).array();
                group.add(record);
                bytes += record.length;
                if (bytes >= COPIED_AT_ONCE || !left.hasNext()) {
                    offsets.addAll(fresh.append(group));
                    group.clear();
                    bytes = 0;
                }
            }
            file.replaceBy(fresh);
        } catch (IOException e) {
            fresh.close();
            throw e;
        }
        return offsets;
    }

    @Override
    public void close() throws IOException {
        file.close();
        lock.close();
    }
}
