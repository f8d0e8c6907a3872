package io.dkron.server.cluster;

import io.dkron.agent.gossip.Peer;
import io.dkron.core.feature.Feature;
import io.dkron.raft.RaftOperations;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** Finds the servers that lack a feature. Pure. */
final class FeatureSupport {
    private FeatureSupport() {}

    /**
     * The servers that have not announced the feature, sorted. One that is down counts with its last announcement,
     * since it may come back and lead.
     *
     * @param raft the Raft group; a member that gossip does not know is listed by its Raft id
     */
    static List<String> serversWithout(Feature feature, Collection<Peer> peers, List<RaftOperations.Server> raft) {
        Stream<String> known = peers.stream()
                .filter(peer -> peer.member().server() && peer.expectedBack())
                .filter(peer -> !feature.isIn(peer.attribute(Peer.FEATURES).orElse("")))
                .map(peer -> peer.member().name());
        Stream<String> unknown =
                raft.stream().filter(server -> server.node().isEmpty()).map(RaftOperations.Server::id);
        return Stream.concat(known, unknown).sorted().toList();
    }
}
