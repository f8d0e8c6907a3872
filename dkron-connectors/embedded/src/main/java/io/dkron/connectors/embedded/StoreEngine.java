package io.dkron.connectors.embedded;

import java.io.IOException;
import java.util.Optional;
import java.util.function.BiPredicate;

/** The open data of a store, for reading. Reads see whole commits and may run on many threads. */
sealed interface StoreEngine permits RocksEngine, MvStoreFile {
    Applied applied();

    Optional<StoredValue> get(String key);

    /** Visits the entries with a prefix from a key on, in order, as long as the visitor returns true. */
    void scan(String prefix, String from, BiPredicate<String, StoredValue> visitor);

    /**
     * Visits all entries of one version, in order, while commits continue.
     *
     * @param begin gets the index of that version, before any entry
     */
    void visit(ImageStart begin, ImageEntry each) throws IOException;

    long size();

    /** Whether it was closed, by a caller or by a disk error. Then reads fail. */
    boolean isClosed();

    /** Closes without writing anything. */
    void abandon();

    /** Gets the index of an image. */
    interface ImageStart {
        void at(Applied applied) throws IOException;
    }

    /** Takes an entry of an image. */
    interface ImageEntry {
        void entry(String key, StoredValue value) throws IOException;
    }
}
