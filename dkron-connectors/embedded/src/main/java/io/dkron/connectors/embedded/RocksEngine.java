package io.dkron.connectors.embedded;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Keeps a store in RocksDB. A commit is one write batch that includes its {@link Applied} (protocol P9). RocksDB's own log makes it
 * survive a kill, and is forced when the store is.
 *
 * <p>Everything but reading runs on one thread at a time. After a failed write it must be abandoned and opened again.
 */
final class RocksEngine implements StoreEngine {
    private static final System.Logger LOG = System.getLogger(RocksEngine.class.getName());

    /** With more written between two checkpoints, the store is busy, and compacts by itself. */
    private static final long QUIET_BYTES = 256L << 10;
    /** A short pause between two bursts is no time for a compaction. */
    private static final int QUIET_CHECKPOINTS = 10;
    /** Less than this is not worth a flush or a compaction. */
    private static final long SMALL = 2L << 20;
    /** Writes wait for a manual compaction, so larger stores get none. */
    private static final long MAX_COMPACTED = 64L << 20;
    /** What a deletion is taken to free. */
    private static final int TYPICAL_RECORD = 512;
    /** The files are compacted once one in so many of their entries is a deletion. */
    private static final int ENTRIES_PER_DELETION = 8;

    private final RandomAccessFile lock;
    private final RocksConnection connection;
    private final Map<String, Optional<StoredValue>> uncommitted = new HashMap<>();
    private final RocksScanner scanner;
    private volatile Applied published;
    private boolean unforced;
    private long writtenSinceCheckpoint;
    private long writtenSinceFlush;
    private long quietCheckpoints;

    private RocksEngine(RandomAccessFile lock, RocksConnection connection, RocksScanner scanner) {
        this.scanner = scanner;
        this.lock = lock;
        this.connection = connection;
    }

    /** A read-only database locks nothing. The pointer cannot have the lock, since reading it would release that. */
    static Path lockFile(Path folder) {
        return folder.resolve("dkron.lock");
    }

    /** @param file a {@link RocksPointer} */
    static RocksEngine open(Path file) throws IOException {
        return open(file, new RocksScanner(RocksScanner.SLOW_NANOS));
    }

    static RocksEngine open(Path file, RocksScanner scanner) throws IOException {
        Path folder = RocksPointer.read(file).orElseThrow();
        if (!Files.isDirectory(folder)) {
            throw new IllegalStateException(folder + " is missing");
        }
        RandomAccessFile lock = new RandomAccessFile(lockFile(folder).toFile(), "rw");
        RocksEngine engine;
        try {
            if (!tryLock(lock)) {
                throw StoreDirectory.inUse(file);
            }
            engine = new RocksEngine(lock, new RocksConnection(folder, false), scanner);
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
        try {
            engine.publish(engine.stored());
            return engine;
        } catch (RuntimeException e) {
            engine.abandon();
            throw e;
        }
    }

    private static boolean tryLock(RandomAccessFile file) throws IOException {
        try {
            return file.getChannel().tryLock() != null;
        } catch (OverlappingFileLockException e) { // by this process
            return false;
        }
    }

    private Applied stored() {
        return Applied.of(connection.call(database -> database.get(RocksRecords.appliedKey())));
    }

    private void requireWritable() {
        if (!connection.isWritable()) {
            connection.makeWritable();
            if (!stored().equals(published)) {
                throw new IllegalStateException("its content changed while it was open");
            }
        }
    }

    @Override
    public Applied applied() {
        return published;
    }

    /** The value as batches see it, including uncommitted changes. */
    Optional<StoredValue> current(String key) {
        return uncommitted.containsKey(key) ? uncommitted.get(key) : get(key);
    }

    void put(String key, StoredValue value) {
        uncommitted.put(key, Optional.of(value));
    }

    void delete(String key) {
        uncommitted.put(key, Optional.empty());
    }

    /** Commits all puts and deletes since the last commit, together with the index that the store then has. */
    void commit(Applied now, boolean force) {
        requireWritable();
        List<byte[]> put = new ArrayList<>();
        List<byte[]> deleted = new ArrayList<>();
        connection.run(database -> {
            try (WriteBatch batch = new WriteBatch();
                    WriteOptions options = new WriteOptions().setSync(force)) {
                for (Map.Entry<String, Optional<StoredValue>> change : uncommitted.entrySet()) {
                    byte[] key = KeyType.bytes(change.getKey());
                    if (change.getValue().isPresent()) {
                        batch.put(key, RocksRecords.encode(change.getValue().get()));
                        put.add(key);
                    } else {
                        batch.delete(key);
                        deleted.add(key);
                    }
                }
                batch.put(RocksRecords.appliedKey(), now.toBytes());
                scanner.putting(put);
                database.write(options, batch);
                scanner.written(deleted);
                writtenSinceCheckpoint += batch.getDataSize() + (long) TYPICAL_RECORD * deleted.size();
            }
        });
        uncommitted.clear();
        unforced = !force;
    }

    /** Forces all commits to the disk. */
    void force() {
        requireWritable(); // a killed process may have left unforced writes
        if (unforced) {
            connection.run(RocksDB::syncWal);
            unforced = false;
        }
    }

    /** Lets readers see this index. */
    void publish(Applied now) {
        published = now;
    }

    @Override
    public Optional<StoredValue> get(String key) {
        return Optional.ofNullable(connection.call(database -> database.get(KeyType.bytes(key))))
                .map(RocksRecords::decode);
    }

    @Override
    public void scan(String prefix, String from, BiPredicate<String, StoredValue> visitor) {
        connection.run(database -> {
            try (ReadOptions options = new ReadOptions()) {
                scanner.scan(database, options, KeyType.bytes(from), RocksRecords.endOf(prefix), visitor);
            }
        });
    }

    @Override
    public void visit(ImageStart begin, ImageEntry each) throws IOException {
        try (RocksSnapshotReader reader = new RocksSnapshotReader(connection)) {
            reader.visit(begin, each);
        }
    }

    /** Whether there is space to give back, and little was written since the last call. */
    boolean needsShrinking() {
        quietCheckpoints = writtenSinceCheckpoint <= QUIET_BYTES ? quietCheckpoints + 1 : 0;
        writtenSinceFlush += writtenSinceCheckpoint;
        writtenSinceCheckpoint = 0;
        return quietCheckpoints >= QUIET_CHECKPOINTS
                && connection.isWritable()
                && (writtenSinceFlush > SMALL || (size() <= MAX_COMPACTED && hasManyDeletions()));
    }

    private boolean hasManyDeletions() {
        long deletions = 0;
        long entries = 0;
        for (LiveFileMetaData file : connection.call(RocksDB::getLiveFilesMetaData)) {
            deletions += file.numDeletions();
            entries += file.numEntries();
        }
        return deletions * TYPICAL_RECORD > SMALL && deletions * ENTRIES_PER_DELETION > entries;
    }

    /** RocksDB compacts by itself once its files have deletions for tens of megabytes, which may be all of a small store. */
    void shrinkSome() {
        if (writtenSinceFlush > SMALL) {
            writtenSinceFlush = 0;
            connection.flush(false);
        } else {
            connection.run(RocksDB::compactRange);
        }
    }

    /** The write buffers stand for the log, which has about their size. */
    @Override
    public long size() {
        return connection.call(database -> database.getLongProperty("rocksdb.total-sst-files-size")
                + database.getLongProperty("rocksdb.cur-size-all-mem-tables"));
    }

    /** Whether anything was written since it was opened. */
    boolean isChanged() {
        return connection.isWritable();
    }

    /** A new pass over the files. It may run beside reads and writes. */
    RocksCheck check() {
        return new RocksCheck(connection);
    }

    @Override
    public boolean isClosed() {
        return connection.isClosed();
    }

    @Override
    public void abandon() {
        connection.close();
        try {
            lock.close();
        } catch (IOException e) { // nothing was written
            LOG.log(System.Logger.Level.WARNING, "store file not unlocked", e);
        }
    }

    /** Forces and flushes all changes first, so that the next start has no log to read. */
    void close() {
        force();
        connection.flush(true);
        abandon();
    }
}
