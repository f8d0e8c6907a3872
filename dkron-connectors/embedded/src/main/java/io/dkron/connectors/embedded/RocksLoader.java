package io.dkron.connectors.embedded;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rocksdb.WriteOptions;

/** Fills a new RocksDB database. It needs no log, since nothing uses it before it is complete. */
final class RocksLoader implements StoreEngine.Loader {
    private final RocksConnection connection;
    private final WriteOptions unlogged;

    RocksLoader(Path folder) throws IOException {
        Files.createFile(RocksEngine.lockFile(folder));
        connection = new RocksConnection(folder, true);
        unlogged = new WriteOptions().setDisableWAL(true);
    }

    @Override
    public void put(String key, StoredValue value) {
        connection.run(database -> database.put(unlogged, KeyType.bytes(key), RocksRecords.encode(value)));
    }

    @Override
    public void end(Applied applied) {
        connection.run(database -> database.put(unlogged, RocksRecords.appliedKey(), applied.toBytes()));
        connection.flush(true);
    }

    @Override
    public void close() {
        connection.close();
        unlogged.close();
    }
}
