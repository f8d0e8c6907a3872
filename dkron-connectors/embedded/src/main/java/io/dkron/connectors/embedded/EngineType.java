package io.dkron.connectors.embedded;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The libraries in which an embedded store can keep its data. */
public enum EngineType {
    MVSTORE,
    ROCKSDB;

    String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    static Optional<EngineType> named(String text) {
        return Arrays.stream(values()).filter(type -> type.text().equals(text)).findFirst();
    }

    /** @param file the store's file, or one that is to replace it */
    static EngineType of(Path file) throws IOException {
        return RocksPointer.read(file).isPresent() ? ROCKSDB : MVSTORE;
    }

    /** @param fsync whether a commit is forced before readers see it */
    StoreEngine open(Path file, boolean fsync) throws IOException {
        return this == ROCKSDB
                ? RocksEngine.open(file, new RocksScanner(RocksScanner.SLOW_NANOS), fsync)
                : StoreFile.open(file);
    }

    /**
     * @param file deleted first if it exists
     * @param current the store's file, whose data stay untouched; it need not exist
     */
    StoreEngine.Loader load(Path file, Path current) throws IOException {
        Files.deleteIfExists(file);
        return this == ROCKSDB ? new RocksLoader(RocksPointer.create(file, current)) : new StoreFile.Filling(file);
    }
}
