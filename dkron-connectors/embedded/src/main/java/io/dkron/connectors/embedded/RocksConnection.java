package io.dkron.connectors.embedded;

import io.dkron.core.store.StoreException;
import java.nio.file.Path;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * An open RocksDB database. It is read-only until {@link #makeWritable}, since a writable one repairs its log as it opens, and
 * deletes what follows a damaged record. Using a closed database would crash the JVM, so closing waits for all calls. Thread-safe.
 */
final class RocksConnection implements AutoCloseable {
    /** Work on the database, which must not keep it beyond the call. */
    interface Call<R> {
        R on(RocksDB database) throws RocksDBException;
    }

    /** The same without a result. */
    interface Action {
        void on(RocksDB database) throws RocksDBException;
    }

    private final Path folder;
    private final RocksOptions options;
    private final ReadWriteLock lock = new ReentrantReadWriteLock();
    private RocksDB database;
    private volatile boolean writable;
    private volatile boolean closed;

    /** @param create whether to make a new database, which is writable at once */
    RocksConnection(Path folder, boolean create) {
        RocksLibraryLoader.load(folder.getParent());
        this.folder = folder;
        options = new RocksOptions(create);
        open(create);
    }

    private void open(boolean forWriting) {
        try {
            database = forWriting
                    ? RocksDB.open(options.get(), folder.toString())
                    : RocksDB.openReadOnly(options.get(), folder.toString());
            writable = forWriting;
        } catch (RocksDBException e) {
            closed = true;
            options.close();
            throw new RocksFailure(e);
        }
    }

    /** That also forces what it has recovered from its log. If it fails, the connection is closed. */
    void makeWritable() {
        lock.writeLock().lock();
        try {
            requireOpen();
            database.close();
            open(true);
        } finally {
            lock.writeLock().unlock();
        }
    }

    <R> R call(Call<R> call) {
        lock.readLock().lock();
        try {
            requireOpen();
            return call.on(database);
        } catch (RocksDBException e) {
            throw new RocksFailure(e);
        } finally {
            lock.readLock().unlock();
        }
    }

    void run(Action action) {
        call(open -> {
            action.on(open);
            return true;
        });
    }

    /** Moves the write buffer into a table file, after which its log is deleted. */
    void flush(boolean wait) {
        run(open -> {
            try (FlushOptions flush = new FlushOptions().setWaitForFlush(wait).setAllowWriteStall(true)) {
                open.flush(flush);
            }
        });
    }

    private void requireOpen() {
        if (closed) {
            throw new StoreException(folder + ": closed");
        }
    }

    Path folder() {
        return folder;
    }

    boolean isWritable() {
        return writable;
    }

    boolean isClosed() {
        return closed;
    }

    @Override
    public void close() {
        lock.writeLock().lock();
        try {
            if (!closed) {
                closed = true;
                database.close();
                options.close();
            }
        } finally {
            lock.writeLock().unlock();
        }
    }
}
