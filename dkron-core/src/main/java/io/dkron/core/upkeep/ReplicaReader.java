package io.dkron.core.upkeep;

import io.dkron.core.store.LocalStore;
import io.dkron.core.store.Store;
import io.dkron.core.store.StoreException;
import java.nio.file.Path;

/**
 * Reads the embedded store of a stopped server together with its Raft log, which can hold acknowledged changes that the
 * store lacks. Commands load it as a service, so that they do not depend on Raft.
 */
public interface ReplicaReader {
    /**
     * One server's copy of the data.
     *
     * @param content a read-only view of the store with the whole log applied
     * @param replayed how many entries of the log the store lacks
     * @param clustered whether other servers may have changes that this one never received
     * @param killed whether the server is known to have ended without a normal stop
     */
    record Replica(Store content, long replayed, boolean clustered, boolean killed) {}

    /**
     * Changes no file.
     *
     * @param store the store in that directory; it must stay open and unchanged while the content is read
     * @throws StoreException if the log cannot be read or does not continue the store; the message says what to do
     */
    Replica read(Path dataDir, LocalStore store);
}
