package io.dkron.connectors.embedded;

import io.dkron.core.store.StoreBenchmark;
import io.dkron.core.store.StoreClient;
import io.dkron.core.store.StoreServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** Against the library with a commit and a force a step. */
class EmbeddedStoreBenchmark extends StoreBenchmark {
    @TempDir
    Path folder;

    @Override
    protected String backend() {
        return "embedded";
    }

    @Override
    protected Optional<StoreServer> server() {
        return Optional.empty();
    }

    @Override
    protected StoreClient open(String machine) {
        return EmbeddedStore.open(folder.resolve("store"), true, Duration.ofSeconds(10));
    }

    @Override
    protected Step plain(String machine) {
        RocksConnection connection = new RocksConnection(folder.resolve("plain"), true);
        return new Step() {
            @Override
            public void put(Map<String, byte[]> records) {
                connection.run(database -> {
                    try (WriteBatch batch = new WriteBatch();
                            WriteOptions forced = new WriteOptions().setSync(true)) {
                        for (Map.Entry<String, byte[]> entry : records.entrySet()) {
                            batch.put(KeyType.bytes(entry.getKey()), entry.getValue());
                        }
                        database.write(forced, batch);
                    }
                });
            }

            @Override
            public void close() {
                connection.close();
            }
        };
    }
}
