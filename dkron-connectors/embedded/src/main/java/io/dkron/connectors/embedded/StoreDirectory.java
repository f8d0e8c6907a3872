package io.dkron.connectors.embedded;

import io.dkron.core.store.StoreDamagedException;
import io.dkron.core.store.StoreException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVStoreException;

/**
 * The folder of a store, with its file and its mark. Never takes a damaged, truncated or missing file for an empty
 * store. Deletes nothing but a store whose creation was interrupted, or that a copy has replaced.
 */
final class StoreDirectory {
    private static final System.Logger LOG = System.getLogger(StoreDirectory.class.getName());
    private static final String ADVICE =
            "If most servers are healthy: stop this one, move store/ and raft/ out of its data directory, and start it"
                    + " with --join. With one server: while it runs, try dkron backup and save GET /v1/jobs. Restore your"
                    + " newest backup into an empty data directory, with the old secrets.key. See 'A damaged store' in the"
                    + " manual";

    private static final int PROBE = 1 << 20;

    private final Path folder;
    private final Path file;
    private final Path markFile;
    private final Path redoFile;
    private final Path unfinished;
    private final Mark mark;
    private volatile Optional<StoreException> damage = Optional.empty();
    private volatile boolean wasOpened;

    StoreDirectory(Path folder) {
        this.folder = folder.toAbsolutePath();
        this.file = this.folder.resolve("dkron.store");
        this.markFile = this.folder.resolve("dkron.mark");
        this.redoFile = this.folder.resolve("dkron.redo");
        this.unfinished = this.folder.resolve("dkron.store.new");
        this.mark = new Mark(markFile);
    }

    Path file() {
        return file;
    }

    /** @throws StoreException if the file is in use, damaged, or not readable; the message names it and what to do */
    StoreEngine open() {
        try {
            Optional<Mark.Position> position = mark.read();
            if (!Files.exists(file)) {
                refuseIfLost(position);
                create();
            } else if (Files.size(file) == 0) {
                throw recorded(new StoreDamagedException(file + ": damaged (it is empty). " + ADVICE));
            }
            StoreEngine opened = RocksPointer.read(file).isPresent() ? RocksEngine.open(file) : NewestCommit.open(file);
            prepare(opened, position);
            wasOpened = true;
            return opened;
        } catch (IOException | RuntimeException e) {
            throw explain(e);
        }
    }

    private void refuseIfLost(Optional<Mark.Position> position) throws IOException {
        List<Path> traces = new ArrayList<>(RocksPointer.unused(unfinished));
        traces.removeIf(Files::notExists);
        position.ifPresent(any -> traces.add(0, markFile));
        if (!traces.isEmpty()) {
            throw new StoreException(
                    file + ": missing, but " + traces.get(0) + " says that a store was here. " + ADVICE);
        }
    }

    private void create() throws IOException {
        Folders.createPrivate(folder);
        for (Path left : RocksPointer.unused(file)) {
            Folders.delete(left);
        }
        try (RocksLoader empty = new RocksLoader(unfinished, file)) {
            empty.end(Applied.none(UUID.randomUUID()));
        }
        Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
        Folders.force(folder);
    }

    /** Backups keep the mode of a file, but not that of the folder around it. */
    private static void closeToOthers(Path file) {
        try {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        } catch (IOException | UnsupportedOperationException e) { // the folder is closed to others too
            LOG.log(System.Logger.Level.DEBUG, "permissions of the store cannot be changed", e);
        }
    }

    private void prepare(StoreEngine opened, Optional<Mark.Position> position) throws IOException {
        try {
            position.ifPresent(acknowledged -> checkNotBehind(opened, acknowledged));
            switch (opened) {
                case MvStoreFile old -> old.replay(redoFile);
                case RocksEngine _ -> {
                    closeToOthers(file);
                    if (Files.exists(redoFile)) { // a conversion needs it until its rename is on the disk
                        Folders.force(folder);
                        Files.delete(redoFile);
                    }
                }
            }
        } catch (IOException | RuntimeException e) {
            opened.abandon();
            throw e;
        }
    }

    private void checkNotBehind(StoreEngine opened, Mark.Position position) {
        Applied found = opened.applied();
        String problem = !found.storeId().equals(position.storeId())
                ? "is not the store that " + markFile + " belongs to"
                : found.index() < position.index()
                        ? "ends at batch " + found.index() + ", but batch " + position.index()
                                + " was acknowledged: it is damaged or an older copy"
                        : "";
        if (!problem.isEmpty()) {
            throw recorded(new StoreDamagedException(
                    file + ": " + problem + ". " + ADVICE + "; to continue with this copy, delete " + markFile));
        }
    }

    /** Records that a commit is on disk, before its callers are told. */
    void acknowledged(Applied applied) {
        mark.write(applied);
    }

    /** Where a converted copy, or that of another replica, is written before it replaces the file. */
    Path fetched() {
        return folder.resolve("dkron.store.fetched");
    }

    /** Begins a new {@link #fetched} copy, in place of any earlier one. */
    RocksLoader loadFetched() throws IOException {
        return new RocksLoader(fetched(), file);
    }

    long freeBytes() throws IOException {
        return Files.getFileStore(folder).getUsableSpace();
    }

    /** Deletes the data that a copy has replaced, and a copy that was not put in place. */
    void deleteUnused() {
        try {
            Files.deleteIfExists(fetched());
            for (Path unused : RocksPointer.unused(file)) {
                Folders.delete(unused);
            }
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "unused copy of the store not deleted folder=" + folder, e);
        }
    }

    /**
     * Replaces the file, which must no longer be written, by a fetched copy. Deletes the mark first, since it may be ahead of the
     * copy. A file without a mark is accepted.
     */
    void replaceBy(Path copy) throws IOException {
        mark.close();
        Files.deleteIfExists(markFile);
        Folders.force(folder);
        Files.move(copy, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        damage.ifPresent(this::withdraw);
        Folders.force(folder);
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

    void close(StoreEngine opened) {
        try {
            if (opened instanceof RocksEngine rocks && rocks.isChanged() && !rocks.isClosed()) {
                rocks.close();
                mark.write(rocks.applied());
            } else { // commands that only read leave the files as they found them
                opened.abandon();
            }
        } catch (RuntimeException e) {
            LOG.log(System.Logger.Level.WARNING, "store not closed cleanly file=" + file, e);
            opened.abandon();
        } finally {
            mark.close();
        }
    }

    static StoreException inUse(Path file) {
        return new StoreException(file + ": in use by another process; stop it or choose another --data-dir");
    }

    /** Says what a failure means and what to do. Records it if it is {@link #damage}. */
    StoreException explain(Exception e) {
        if (e instanceof StoreException known) {
            return known;
        }
        if (e instanceof MVStoreException mv && mv.getErrorCode() == DataUtils.ERROR_FILE_LOCKED) {
            return inUse(file);
        }
        if (e instanceof MVStoreException mv && mv.getErrorCode() == DataUtils.ERROR_CLOSED) {
            return new StoreException(file + ": closed", e);
        }
        if (e instanceof AccessDeniedException) {
            return new StoreException(
                    e.getMessage() + ": permission denied; all files must belong to the server's user", e);
        }
        boolean inputOutput = e instanceof IOException
                || e instanceof RocksFailure rocks && rocks.isOfDisk()
                || e instanceof MVStoreException mv
                        && mv.getErrorCode() == DataUtils.ERROR_READING_FAILED
                        && !isPastEnd(mv);
        return inputOutput
                ? new StoreException(file + ": cannot be read or written (" + e + "); make room or repair the disk", e)
                : recorded(new StoreDamagedException(file + ": damaged (" + e.getMessage() + "). " + ADVICE, e));
    }

    /** As {@link #explain} if a write failed because of damage; empty for its many other causes. */
    Optional<String> explainDamage(Throwable failure) {
        return failure instanceof RocksFailure rocks && !rocks.isOfDisk()
                ? Optional.of(explain(rocks).getMessage())
                : Optional.empty();
    }

    /** The damage that was found last. */
    Optional<StoreException> damage() {
        return damage;
    }

    private synchronized StoreException recorded(StoreException found) {
        if (wasOpened && damage.isEmpty()) { // a first opening is repeated every second, and its caller logs it
            LOG.log(System.Logger.Level.ERROR, "store damaged reason=\"{0}\"", found.getMessage());
        }
        damage = Optional.of(found);
        return found;
    }

    /** That damage is gone. Any that was found since stays. */
    synchronized void withdraw(StoreException gone) {
        if (damage.equals(Optional.of(gone))) {
            damage = Optional.empty();
            LOG.log(System.Logger.Level.INFO, "store no longer damaged file={0}", file);
        }
    }

    /** A read beyond the end means that the file was truncated. */
    private static boolean isPastEnd(MVStoreException e) {
        return e.getCause() instanceof java.io.EOFException;
    }
}
