package io.dkron.connectors.embedded;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rocksdb.WriteOptions;

/** Fills a new RocksDB database. It needs no log, since nothing uses it before it is complete. */
final class RocksLoader implements AutoCloseable {
    private final RocksConnection connection;
    private final WriteOptions unlogged;

    /**
     * @param file becomes the {@link RocksPointer} to it; replaced if it exists
     * @param current the store's file, whose data stay untouched; it need not exist
     */
    RocksLoader(Path file, Path current) throws IOException {
        RocksLibraryLoader.load(file.getParent());
        Files.deleteIfExists(file);
        Path folder = RocksPointer.create(file, current);
        Files.createFile(RocksEngine.lockFile(folder));
        connection = new RocksConnection(folder, true);
        unlogged = new WriteOptions().setDisableWAL(true);
    }

    void put(String key, StoredValue value) {
        connection.run(database -> database.put(unlogged, KeyType.bytes(key), RocksRecords.encode(value)));
    }

    /** Completes the store and forces it to disk. */
    void end(Applied applied) {
        connection.run(database -> database.put(unlogged, RocksRecords.appliedKey(), applied.toBytes()));
        connection.flush(true);
    }

    @Override
    public void close() {
        connection.close();
        unlogged.close();
    }
}
