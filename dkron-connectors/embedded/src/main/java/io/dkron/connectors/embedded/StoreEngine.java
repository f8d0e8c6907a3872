package io.dkron.connectors.embedded;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiPredicate;

/**
 * The open data of a store. Reads see whole commits and may run on many threads; everything else runs on one thread at a time.
 * After a failed write it must be {@linkplain #abandon abandoned} and opened again.
 */
interface StoreEngine extends AutoCloseable {
    EngineType type();

    /** That of the last {@link #publish}. */
    Applied applied();

    /** The value as batches see it, including uncommitted changes. Only for the writing thread. */
    Optional<StoredValue> current(String key);

    void put(String key, StoredValue value);

    void delete(String key);

    /** Commits all puts and deletes since the last commit, together with the index that the store then has (protocol P9). */
    void commit(Applied now);

    /** In place of a commit, for batches of a log: they need only survive a kill until the next {@link #force}. */
    void defer(Applied now, List<RedoFile.Change> changes);

    /** How many bytes of deferred changes wait for a commit. */
    long uncommittedBytes();

    /** Forces all committed and deferred changes to the disk. */
    void force();

    /** Lets readers see what was committed or deferred, if they do not yet. */
    void publish(Applied now);

    Optional<StoredValue> get(String key);

    /** Visits the entries with a prefix from a key on, in order, as long as the visitor returns true. */
    void scan(String prefix, String from, BiPredicate<String, StoredValue> visitor);

    /**
     * Visits all entries of one version, in order, while commits continue.
     *
     * @param begin gets the index of that version, before any entry
     */
    void visit(ImageStart begin, ImageEntry each) throws IOException;

    /** Frees some space after a commit, if the engine does not do that by itself. */
    default void compactSome(boolean force) {}

    /** Whether there is space to give back, and little was written since the last call. */
    boolean needsShrinking();

    /** A short step towards that. Call it between batches, when nothing is uncommitted. */
    void shrinkSome();

    /** A new pass over the files. It may run beside reads and writes. */
    Check check();

    long size();

    /** An estimate. */
    long liveBytes();

    /** Whether anything was written since it was opened. */
    boolean isChanged();

    /** Whether it was closed, by a caller or by a disk error. Then reads fail. */
    boolean isClosed();

    /** Closes without writing anything. */
    void abandon();

    /** Forces all changes first. */
    @Override
    void close();

    /** A search for damage. */
    interface Check {
        /** Verifies the next part, and throws as a read would. @return its size in bytes; empty if none is left */
        OptionalLong step();
    }

    /** Gets the index of an image. */
    interface ImageStart {
        void at(Applied applied) throws IOException;
    }

    /** Takes an entry of an image. */
    interface ImageEntry {
        void entry(String key, StoredValue value) throws IOException;
    }

    /** Fills a new store, in order of keys, before anyone reads it. */
    interface Loader extends AutoCloseable {
        void put(String key, StoredValue value);

        /** Completes the store and forces it to disk. */
        void end(Applied applied) throws IOException;

        @Override
        void close();
    }
}
