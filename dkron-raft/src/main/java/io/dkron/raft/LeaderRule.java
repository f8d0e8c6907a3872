package io.dkron.raft;

import io.dkron.core.store.Batch;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps servers from leading that cannot handle the stored data (protocol P26). Such a server gets no vote and no
 * leadership transfer, and does not become a voter. Called on Raft's threads; must not block.
 */
@FunctionalInterface
public interface LeaderRule {
    /** Every server may lead. */
    LeaderRule NONE = (raftId, unapplied) -> Optional.empty();

    /**
     * Why that server must not lead, for the operator; empty if it may.
     *
     * @param unapplied batches in this server's log that its store does not show yet, newest first; read on demand
     */
    Optional<String> objection(String raftId, Stream<Batch> unapplied);

    /** The same by the store alone. */
    default Optional<String> objection(String raftId) {
        return objection(raftId, Stream.empty());
    }
}
