package io.dkron.core.store;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A store on this machine, for replication. Each batch comes with its index in the Raft log, which is stored in the
 * same transaction, so that a replay never applies a batch twice (protocol P8, P9). Applied batches may reach the disk
 * later, since the log is already there; {@link #sync} forces them.
 */
public interface LocalStore extends Store {
    /**
     * The result of a batch.
     *
     * @param hash of all batches up to this one, and of their results
     */
    record Settled(CommitResult result, long hash) {
        public Settled {
            Objects.requireNonNull(result, "result");
        }
    }

    /** The last applied index of a store or image, and its hash. */
    record Position(long index, long hash) {}

    /** The index of the last applied batch; 0 for none. */
    long applied();

    /**
     * The hash of all batches up to {@link #applied()}. Replicas with the same index have the same hash, unless one is
     * wrong.
     */
    long hash();

    /** Index and hash, read together. */
    Position position();

    /**
     * Applies the batch with this index.
     *
     * @param index {@code applied() + 1}; for an earlier index the batch is skipped, with
     *     {@link CommitResult.Committed}
     * @throws IllegalArgumentException if an index in between is missing
     */
    default CommitResult apply(long index, Batch batch) {
        return apply(index, List.of(batch)).get(0).result();
    }

    /**
     * Applies batches with consecutive indexes in one write.
     *
     * @param first the index of the first batch, see {@link #apply(long, Batch)}
     * @return a result for each batch; if it is neither {@link CommitResult.Committed} nor
     *     {@link CommitResult.Refused}, the disk failed
     * @throws IllegalArgumentException if an index in between is missing
     */
    List<Settled> apply(long first, List<Batch> batches);

    /**
     * Forces all applied batches to the disk.
     *
     * @throws StoreException if that fails; batches since the last successful call may be lost, see {@link #position}
     */
    void sync();

    /**
     * Forces applied batches to the disk if they have waited long enough, gives unused space back, and looks for
     * {@link #damage}. Call it about twice a second, on a thread that no request waits for.
     *
     * @throws StoreException as {@link #sync} does
     */
    default void checkpoint() {}

    /** The damage that was found in the files, with the remedy. The store may still work. Does not block. */
    default Optional<String> damage() {
        return Optional.empty();
    }

    /**
     * Checks that the disk works and has room for some more batches.
     *
     * @throws StoreException if it does not
     */
    default void probe() {
        sync();
    }

    /** The size on disk, in bytes. */
    long size();

    /**
     * Converts files of an older format, which can be read but not written. A server calls it at its start, since that
     * can take longer than a write may wait.
     *
     * @throws StoreException if that fails; no data are lost, and it can be called again
     */
    default void upgrade() {}

    /**
     * Writes a consistent image of all entries. Commits can continue meanwhile.
     *
     * @return the position of the image
     * @throws StoreException if the store cannot be read
     */
    Position writeImage(OutputStream out) throws IOException;

    /**
     * Receives an image of another replica, checks it, and forces it to a separate file. This store does not change
     * yet.
     *
     * @throws IOException if the image is damaged or incomplete, or cannot be stored
     */
    Replacement receive(InputStream image) throws IOException;

    /** A received image. */
    interface Replacement {
        /** The position of the store after the replacement. */
        Position position();

        /**
         * Replaces the content of the store atomically and quickly. No batch may be applied meanwhile.
         *
         * @throws IOException if that fails; the store may then have its old content, or be unusable
         */
        void putInPlace() throws IOException;
    }
}
