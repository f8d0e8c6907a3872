package io.dkron.connectors.embedded;

import io.dkron.core.store.StoreException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.UUID;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVStoreException;

/**
 * The folder of a store, with its file, its redo file and its mark. Never takes a damaged, truncated or missing file for an empty
 * store. Deletes nothing but a store whose creation was interrupted.
 */
final class StoreDirectory {
    private static final System.Logger LOG = System.getLogger(StoreDirectory.class.getName());
    private static final String ADVICE =
            "Restore the whole data directory from a backup, or move all of it away to start with an empty store";

    private static final int PROBE = 1 << 20;

    private final Path folder;
    private final Path file;
    private final Path markFile;
    private final Path redoFile;
    private final Mark mark;

    StoreDirectory(Path folder) {
        this.folder = folder.toAbsolutePath();
        this.file = this.folder.resolve("dkron.store");
        this.markFile = this.folder.resolve("dkron.mark");
        this.redoFile = this.folder.resolve("dkron.redo");
        this.mark = new Mark(markFile);
    }

    Path file() {
        return file;
    }

    /** @throws StoreException if the file is in use, damaged, or not readable; the message names it and what to do */
    StoreFile open() {
        try {
            Optional<Mark.Position> position = mark.read();
            if (!Files.exists(file)) {
                if (position.isPresent()) {
                    throw new StoreException(
                            file + ": missing, but " + markFile + " says that a store was here. " + ADVICE);
                }
                create();
            } else if (Files.size(file) == 0) {
                throw new StoreException(file + ": damaged (it is empty). " + ADVICE);
            }
            closeToOthers(file);
            StoreFile opened = StoreFile.open(file);
            if (position.isPresent()) {
                checkNotBehind(opened, position.get());
            }
            prepare(opened);
            return opened;
        } catch (IOException | RuntimeException e) {
            throw explain(e);
        }
    }

    private void create() throws IOException {
        try {
            Files.createDirectories(
                    folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        } catch (UnsupportedOperationException e) { // no such permissions on this system
            Files.createDirectories(folder);
        }
        Path unfinished = folder.resolve("dkron.store.new");
        Files.deleteIfExists(unfinished);
        Files.deleteIfExists(redoFile); // every new store begins with the same index and hash
        StoreFile.create(unfinished, UUID.randomUUID());
        Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
        forceFolder();
    }

    /** Backups keep the mode of a file, but not that of the folder around it. */
    private static void closeToOthers(Path file) {
        try {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        } catch (IOException | UnsupportedOperationException e) { // the folder is closed to others too
            LOG.log(System.Logger.Level.DEBUG, "permissions of the store cannot be changed", e);
        }
    }

    private void forceFolder() {
        try (FileChannel directory = FileChannel.open(folder, StandardOpenOption.READ)) {
            directory.force(true);
        } catch (IOException e) {
            LOG.log(System.Logger.Level.DEBUG, "directory cannot be synced on this system", e);
        }
    }

    private void prepare(StoreFile opened) throws IOException {
        try {
            opened.removeIncomplete(file);
            mark.write(opened.applied()); // before the replay, since the redo file is not forced
            RedoFile redo = new RedoFile(redoFile);
            closeToOthers(redoFile);
            opened.resume(redo);
        } catch (IOException | RuntimeException e) {
            opened.abandon();
            throw e;
        }
    }

    private void checkNotBehind(StoreFile opened, Mark.Position position) {
        Applied found = opened.applied();
        String problem = !found.storeId().equals(position.storeId())
                ? "is not the store that " + markFile + " belongs to"
                : found.index() < position.index()
                        ? "ends at batch " + found.index() + ", but batch " + position.index()
                                + " was acknowledged: it is damaged or an older copy"
                        : "";
        if (!problem.isEmpty()) {
            opened.abandon();
            throw new StoreException(
                    file + ": " + problem + ". " + ADVICE + "; to continue with this copy, delete " + markFile);
        }
    }

    /** Records that a commit is on disk, before its callers are told. */
    void acknowledged(Applied applied) {
        mark.write(applied);
    }

    /** Where a copy of another replica is written before it replaces the file. */
    Path fetched() {
        return folder.resolve("dkron.store.fetched");
    }

    /**
     * Replaces the file, which must be closed, by a fetched copy. Deletes the mark first, since it may be ahead of the
     * copy. A file without a mark is accepted.
     */
    void replaceBy(Path copy) throws IOException {
        mark.close();
        Files.deleteIfExists(markFile);
        Files.deleteIfExists(redoFile);
        forceFolder();
        Files.move(copy, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        forceFolder();
    }

    /** Tests the disk with a temporary file of one megabyte. @throws StoreException if it cannot be written */
    void probe() {
        Path probe = folder.resolve("dkron.probe");
        try {
            try (RandomAccessFile out = new RandomAccessFile(probe.toFile(), "rw")) {
                out.write(new byte[PROBE]);
                out.getFD().sync();
            } finally {
                Files.deleteIfExists(probe);
            }
        } catch (IOException e) {
            throw explain(e);
        }
    }

    void close(StoreFile opened) {
        try {
            if (!opened.isChanged()) { // commands that only read leave the files as they found them
                opened.abandon();
                if (Files.exists(redoFile) && Files.size(redoFile) == 0) {
                    Files.delete(redoFile);
                }
            } else if (!opened.isClosed()) {
                Applied last = opened.applied();
                opened.close();
                mark.write(last);
                Files.deleteIfExists(redoFile);
            }
        } catch (IOException | RuntimeException e) {
            LOG.log(System.Logger.Level.WARNING, "store not closed cleanly file=" + file, e);
            opened.abandon();
        } finally {
            mark.close();
        }
    }

    StoreException explain(Exception e) {
        if (e instanceof StoreException known) {
            return known;
        }
        if (e instanceof MVStoreException mv && mv.getErrorCode() == DataUtils.ERROR_FILE_LOCKED) {
            return new StoreException(file + ": in use by another process; stop it or choose another --data-dir", e);
        }
        boolean inputOutput = e instanceof IOException
                || e instanceof MVStoreException mv
                        && (mv.getErrorCode() == DataUtils.ERROR_WRITING_FAILED
                                || mv.getErrorCode() == DataUtils.ERROR_READING_FAILED && !isPastEnd(mv));
        return inputOutput
                ? new StoreException(file + ": cannot be read or written (" + e + "); make room or repair the disk", e)
                : new StoreException(file + ": damaged (" + e.getMessage() + "). " + ADVICE, e);
    }

    /** A read beyond the end means that the file was truncated. */
    private static boolean isPastEnd(MVStoreException e) {
        return e.getCause() instanceof java.io.EOFException;
    }
}
