package io.dkron.server.cluster;

import io.dkron.agent.gossip.Peer;
import io.dkron.core.cluster.Member;
import io.dkron.core.feature.Feature;
import io.dkron.core.feature.FeatureHold;
import io.dkron.core.feature.FeatureSet;
import io.dkron.raft.RaftOperations;
import io.dkron.server.service.cluster.FeatureStatus;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the servers that lack a feature. Pure. */
final class FeatureSupport {
    private FeatureSupport() {}

    /**
     * The servers that have not announced the feature, sorted. One that is down counts with its last announcement,
     * since it may come back and lead.
     *
     * @param feature its name
     * @param raft the Raft group; a member that gossip does not know is listed by its Raft id
     */
    static List<String> serversWithout(String feature, Collection<Peer> peers, List<RaftOperations.Server> raft) {
        List<Peer> servers = peers.stream()
                .filter(peer -> peer.member().server() && peer.expectedBack())
                .toList();
        Stream<String> known = servers.stream()
                .filter(peer -> !peer.features().names().contains(feature))
                .map(peer -> peer.member().name());
        // A server that is starting or cannot read its store does not announce its Raft id, which begins with its name.
        Stream<String> unknown = raft.stream()
                .filter(server -> server.node().isEmpty())
                .map(RaftOperations.Server::id)
                .filter(id -> servers.stream()
                        .noneMatch(peer -> id.startsWith(peer.member().name() + "#")));
        return Stream.concat(known, unknown).sorted().toList();
    }

    /**
     * The members for the engine. Their slots do not count while a server that may still lead has no queue: it would drop
     * the runs that wait for them (protocol P26).
     */
    static List<Member> outlook(Collection<Peer> peers, FeatureSet used) {
        String queues = Feature.QUEUES.text();
        boolean limited = used.names().contains(queues)
                || serversWithout(queues, peers, List.of()).isEmpty();
        return peers.stream()
                .map(Peer::outlook)
                .map(member -> limited ? member : withoutSlots(member))
                .toList();
    }

    static FeatureSet supportedByAll(Collection<Peer> peers) {
        return FeatureSet.of(Stream.of(Feature.values())
                .filter(feature ->
                        serversWithout(feature.text(), peers, List.of()).isEmpty())
                .toList());
    }

    /** A server that is down counts with its last announcement, since it may be on its way back to the earlier version. */
    static FeatureHold hold(Collection<Peer> peers) {
        return new FeatureHold(peers.stream()
                .filter(peer -> peer.member().server() && peer.expectedBack())
                .filter(peer -> peer.attribute(Peer.HOLD_FEATURES).isPresent())
                .map(peer -> peer.member().name())
                .sorted()
                .toList());
    }

    private static Member withoutSlots(Member member) {
        if (member.slots() == 0) {
            return member;
        }
        SortedMap<String, String> tags = new TreeMap<>(member.tags());
        tags.remove(Member.SLOTS_TAG);
        return member.withTags(tags);
    }

    /** All features that this server has, another one announces, or the cluster uses, ordered by name. */
    static List<FeatureStatus> list(FeatureSet used, Collection<Peer> peers, List<RaftOperations.Server> raft) {
        Map<String, String> descriptions =
                Stream.of(Feature.values()).collect(Collectors.toMap(Feature::text, Feature::description));
        FeatureSet all = peers.stream()
                .filter(peer -> peer.member().server() && peer.expectedBack())
                .map(Peer::features)
                .reduce(FeatureSet.SUPPORTED.plus(used), FeatureSet::plus);
        return all.names().stream()
                .map(name -> new FeatureStatus(
                        name,
                        descriptions.getOrDefault(name, ""),
                        used.names().contains(name),
                        serversWithout(name, peers, raft)))
                .toList();
    }
}
