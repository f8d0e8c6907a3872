package io.dkron.agent.gossip;

import java.util.Optional;

/** Decides which nodes can be members of one cluster. */
final class ClusterMatch {
    private ClusterMatch() {}

    /**
     * Whether two nodes may be members of one cluster: one of them belongs to none yet, both belong to the same, or one
     * is an agent of the cluster from which the other's was recovered (protocol P20).
     */
    static boolean compatible(Peer a, Peer b) {
        return compatible(a, a.clusterId(), b, b.clusterId());
    }

    /** The same, for nodes that may have no cluster of their own, but know members that have one. */
    static boolean compatible(Peer a, Optional<String> clusterOfA, Peer b, Optional<String> clusterOfB) {
        if (clusterOfA.isEmpty() || clusterOfB.isEmpty() || clusterOfA.equals(clusterOfB)) {
            return true;
        }
        return follows(a, clusterOfA.get(), b) || follows(b, clusterOfB.get(), a);
    }

    /** Whether this is a server of the cluster from which the other's was recovered. */
    static boolean isSuperseded(Peer self, Peer other) {
        return self.member().server()
                && self.clusterId().isPresent()
                && other.attribute(Peer.PREDECESSOR).equals(self.clusterId());
    }

    private static boolean follows(Peer agent, String cluster, Peer other) {
        return !agent.member().server() && other.attribute(Peer.PREDECESSOR).equals(Optional.of(cluster));
    }
}
