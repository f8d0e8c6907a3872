package io.dkron.connectors.embedded;

import io.dkron.core.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Function;

/**
 * The file that a store currently uses. Opens it again after a disk error, and replaces it by a fetched or
 * converted one. Safe for many threads.
 */
final class CurrentFile {
    private static final System.Logger LOG = System.getLogger(CurrentFile.class.getName());
    /**
     * Minimum time between two attempts to open the file. Each attempt reads its log, so not every caller may try
     * while the disk fails.
     */
    private static final long OPEN_EVERY_NANOS = Duration.ofMillis(500).toNanos();

    private final StoreDirectory directory;
    private final Object opening = new Object();
    private volatile StoreEngine file;
    private volatile boolean closed;
    /**
     * Why the last attempt to open the file failed; empty while it is open, or if nobody has tried to open it again
     * yet.
     */
    private String openFailure = "";

    private long openFailedAt;

    /** Opens the file of a directory. @throws StoreException if it is in use, damaged or cannot be written */
    CurrentFile(StoreDirectory directory) {
        this.directory = directory;
        this.file = directory.open();
    }

    /** Reads; repeats that once if a failed commit closed the file meanwhile. */
    <R> R reading(Function<StoreEngine, R> read) {
        try {
            StoreEngine current = usable();
            try {
                return read.apply(current);
            } catch (RuntimeException e) {
                if (!current.isClosed()) {
                    throw e;
                }
                return read.apply(usable());
            }
        } catch (RuntimeException e) {
            throw directory.explain(e);
        }
    }

    StoreEngine usable() {
        StoreEngine current = file;
        if (!current.isClosed() && !closed) {
            return current;
        }
        synchronized (opening) {
            if (closed) {
                throw new StoreException(directory.file() + ": closed");
            }
            if (file.isClosed()) {
                file.abandon(); // it may still hold the lock
                file = openedAgain();
            }
            return file;
        }
    }

    /** Converts an MVStore file first. If that fails, the file is unchanged and can still be read. */
    RocksEngine writable() {
        if (usable() instanceof RocksEngine rocks) {
            return rocks;
        }
        synchronized (opening) {
            if (usable() instanceof MvStoreFile old) { // unless another thread was first
                convert(old);
            }
            return (RocksEngine) usable();
        }
    }

    private void convert(MvStoreFile old) {
        directory.deleteUnused(); // what an interrupted conversion has left counts as free space
        try {
            StoreConverter.copy(old, directory, directory.freeBytes());
            replaceBy(directory.fetched());
        } catch (IOException | RuntimeException e) {
            directory.deleteUnused();
            throw directory.explain(e);
        }
        LOG.log(System.Logger.Level.INFO, "store converted file={0}", directory.file());
    }

    private StoreEngine openedAgain() {
        if (!openFailure.isEmpty() && System.nanoTime() - openFailedAt < OPEN_EVERY_NANOS) {
            throw new StoreException(openFailure);
        }
        try {
            StoreEngine opened = directory.open();
            openFailure = "";
            LOG.log(System.Logger.Level.INFO, "store opened again file={0}", directory.file());
            return opened;
        } catch (StoreException e) {
            openFailure = String.valueOf(e.getMessage());
            openFailedAt = System.nanoTime();
            throw e;
        }
    }

    /** Replaces this store by a fetched one. */
    void replaceBy(Path fetched) throws IOException {
        synchronized (opening) {
            if (closed) {
                throw new StoreException(directory.file() + ": closed");
            }
            try {
                directory.replaceBy(fetched); // while the lock keeps other processes from the old store
            } finally {
                file.abandon();
            }
            file = directory.open();
            directory.deleteUnused();
        }
    }

    void close() {
        synchronized (opening) {
            if (!closed) {
                closed = true;
                directory.close(file);
            }
        }
    }
}
