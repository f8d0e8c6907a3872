package io.dkron.connectors.embedded;

import io.dkron.core.store.StoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.Snapshot;

/** Reads one version of a database in pages. Its visitor may be slow, and must not keep the connection from closing. */
final class RocksSnapshotReader implements AutoCloseable {
    private static final long PAGE_BYTES = 1L << 20;

    private record Version(RocksDB database, Snapshot snapshot) {}

    private final RocksConnection connection;
    private final Version version;
    /** Not the store's, since a snapshot has keys that were deleted since. */
    private final RocksScanner scanner = new RocksScanner(Long.MAX_VALUE);

    private long pageBytes;

    RocksSnapshotReader(RocksConnection connection) {
        this.connection = connection;
        version = connection.call(database -> new Version(database, database.getSnapshot()));
    }

    void visit(StoreEngine.ImageStart begin, StoreEngine.ImageEntry each) throws IOException {
        begin.at(Applied.of(connection.call(database -> {
            try (ReadOptions options = optionsFor(database)) {
                return database.get(options, RocksRecords.appliedKey());
            }
        })));
        List<Map.Entry<String, StoredValue>> page = pageFrom("");
        while (!page.isEmpty()) {
            for (Map.Entry<String, StoredValue> entry : page) {
                each.entry(entry.getKey(), entry.getValue());
            }
            page = pageFrom(page.get(page.size() - 1).getKey() + '\0');
        }
    }

    private List<Map.Entry<String, StoredValue>> pageFrom(String from) {
        List<Map.Entry<String, StoredValue>> page = new ArrayList<>();
        pageBytes = 0;
        connection.run(database -> {
            try (ReadOptions options = optionsFor(database)) {
                scanner.scan(database, options, KeyType.bytes(from), RocksRecords.appliedKey(), (key, value) -> {
                    page.add(Map.entry(key, value));
                    pageBytes += key.length() + value.bytes().length;
                    return pageBytes < PAGE_BYTES;
                });
            }
        });
        return page;
    }

    private ReadOptions optionsFor(RocksDB database) {
        if (!version.database().equals(database)) {
            throw new StoreException("the store was opened again while it was copied");
        }
        return new ReadOptions().setSnapshot(version.snapshot()).setFillCache(false);
    }

    @Override
    public void close() {
        if (!connection.isClosed()) {
            connection.run(database -> {
                if (version.database().equals(database)) {
                    database.releaseSnapshot(version.snapshot());
                }
            });
        }
    }
}
