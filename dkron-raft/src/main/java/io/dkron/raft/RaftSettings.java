package io.dkron.raft;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;

/**
 * How a server takes part in the group.
 *
 * @param nodeName unique in the cluster
 * @param nodeId random, created with the data directory
 * @param folder where term, vote, log and members are stored: {@code DATA/raft}
 * @param bindHost host or address that Raft listens on
 * @param port to listen on; 0 for any free one
 * @param advertiseHost host or address told to the other servers
 * @param joins whether {@code join} or {@code retry-join} is set: then a server without data creates a cluster of its
 *     own only if it expects one server and they name only itself
 * @param expect how many servers create a cluster together; 0 if not set
 * @param multiplier factor for the time after which a silent server counts as failed, at least 1
 * @param fsync whether the log is forced before an entry is acknowledged
 * @param timeout longest wait for a commit
 */
public record RaftSettings(
        String nodeName,
        String nodeId,
        Path folder,
        String bindHost,
        int port,
        String advertiseHost,
        boolean joins,
        int expect,
        int multiplier,
        boolean fsync,
        Duration timeout) {
    /** Silence after which a server counts as failed, before it is multiplied (protocol P23). */
    static final Duration SILENCE = Duration.ofSeconds(3);

    public RaftSettings {
        Objects.requireNonNull(nodeName, "nodeName");
        Objects.requireNonNull(nodeId, "nodeId");
        Objects.requireNonNull(folder, "folder");
        Objects.requireNonNull(bindHost, "bindHost");
        Objects.requireNonNull(advertiseHost, "advertiseHost");
        Objects.requireNonNull(timeout, "timeout");
        if (expect < 0 || multiplier < 1) {
            throw new IllegalArgumentException("expect " + expect + ", multiplier " + multiplier);
        }
    }

    /** An operator creates this file to keep a server that has left from joining again. */
    Path retiredFile() {
        return folder.resolveSibling("retired");
    }

    Duration silence() {
        return SILENCE.multipliedBy(multiplier);
    }
}
