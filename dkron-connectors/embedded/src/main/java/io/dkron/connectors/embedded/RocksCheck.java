package io.dkron.connectors.embedded;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/** One pass over the files of an open database, past its cache: first its manifest and log, then one table file a step. */
final class RocksCheck {
    private final RocksConnection connection;
    private Deque<String> unchecked = new ArrayDeque<>();
    private boolean begun;

    RocksCheck(RocksConnection connection) {
        this.connection = connection;
    }

    /** Verifies the next part, and throws as a read would. @return its size in bytes; empty if none is left */
    OptionalLong step() {
        if (!begun) {
            begun = connection.call(this::verifyOpening);
            unchecked = new ArrayDeque<>(connection.call(RocksCheck::tables).keySet());
            return OptionalLong.of(0);
        }
        return unchecked.isEmpty() ? OptionalLong.empty() : OptionalLong.of(verifyTable(unchecked.remove()));
    }

    /**
     * Only an opening reads the manifest and the log, so this opens the database a second time, read-only.
     *
     * @return false if a flush or a compaction has deleted files meanwhile, so that it has to be repeated
     */
    private boolean verifyOpening(RocksDB database) throws RocksDBException {
        Map<String, Integer> before = tables(database);
        long written = applied(database);
        try (RocksConnection second = new RocksConnection(connection.folder(), false)) {
            long found = second.call(RocksCheck::applied);
            if (found < written) {
                throw new IllegalStateException("its files end at batch " + found + " of " + written);
            }
            return true;
        } catch (RuntimeException e) {
            if (before.equals(tables(database))) {
                throw e;
            }
            return false;
        }
    }

    /** @return its size */
    private long verifyTable(String file) {
        try (Options options = new Options();
                SstFileReader reader = new SstFileReader(options)) {
            reader.open(file);
            reader.verifyChecksum();
        } catch (RocksDBException e) {
            if (connection.call(RocksCheck::tables).containsKey(file)) { // otherwise it was compacted meanwhile
                throw new RocksFailure(e);
            }
        }
        return Path.of(file).toFile().length();
    }

    private static long applied(RocksDB database) throws RocksDBException {
        return Applied.of(database.get(RocksRecords.appliedKey())).index();
    }

    /** The table files in use, with their levels. */
    private static Map<String, Integer> tables(RocksDB database) {
        return database.getLiveFilesMetaData().stream()
                .collect(Collectors.toMap(file -> file.path() + file.fileName(), LiveFileMetaData::level));
    }
}
