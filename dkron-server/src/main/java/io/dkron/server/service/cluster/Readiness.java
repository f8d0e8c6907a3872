package io.dkron.server.service.cluster;

import java.util.List;
import java.util.Optional;

/** Whether a node is ready for requests, and why not. Cheap, safe for many threads. */
public interface Readiness {
    /** Why the store does not answer; empty if it does. */
    Optional<String> storeTrouble();

    /** Everything that keeps the node from being ready, one sentence each; empty if it is ready. */
    List<String> reasons();

    /** Those of the {@link #reasons} for which a change would be refused; empty if it would be stored. */
    default List<String> reasonsToRefuseChanges() {
        return reasons();
    }

    /**
     * Warnings for an operator that do not keep the node from being ready, for example that its data are an old copy.
     */
    default List<String> notices() {
        return List.of();
    }

    /** Whether the node has read its jobs. */
    boolean started();

    /** Whether the node is stopping and takes no new requests. */
    boolean stopping();
}
