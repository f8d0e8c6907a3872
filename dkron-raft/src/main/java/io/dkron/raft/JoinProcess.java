package io.dkron.raft;

import io.dkron.agent.gossip.Peer;
import io.dkron.agent.gossip.Peers;
import io.dkron.agent.rpc.proto.GroupAboutResponse;
import io.dkron.agent.rpc.proto.GroupAdmitRequest;
import io.dkron.agent.rpc.proto.GroupAdmitResponse;
import io.dkron.agent.rpc.proto.GroupFoundRequest;
import io.dkron.agent.rpc.proto.GroupFoundResponse;
import io.dkron.agent.rpc.proto.GroupServer;
import io.dkron.raft.RaftMembership.Phase;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds out which cluster a server belongs to, and whether it may take part, before it opens the channel (protocol
 * P10). Called again every second until it may.
 */
final class JoinProcess {
    private static final Logger LOG = System.getLogger(JoinProcess.class.getName());
    private static final Duration FOUND_WITHIN = Duration.ofSeconds(3);
    private static final String NO_CLUSTER = "waiting for admission: no server of a cluster is reachable";

    private final RaftSettings settings;
    private final RaftMembershipFile file;
    private final Peers peers;
    private final GroupCalls calls;
    private final String incarnation;
    private RejoinCheck rejoinCheck = RejoinCheck.NONE;

    JoinProcess(RaftSettings settings, RaftMembershipFile file, Peers peers, GroupCalls calls, String incarnation) {
        this.settings = Objects.requireNonNull(settings, "settings");
        this.file = Objects.requireNonNull(file, "file");
        this.peers = Objects.requireNonNull(peers, "peers");
        this.calls = Objects.requireNonNull(calls, "calls");
        this.incarnation = Objects.requireNonNull(incarnation, "incarnation");
    }

    /**
     * Takes all steps that are possible now.
     *
     * @param successor see {@link ServerState#successor()}
     * @return what the server waits for; empty once it may open the channel
     */
    Optional<String> proceed(Optional<Peer> successor) throws IOException {
        RaftMembership membership = file.membership();
        rejoinCheck = RejoinCheck.NONE; // a new server has nothing to check
        if (membership.phase() == Phase.MEMBER) {
            return checkMembership(membership, successor);
        }
        Map<Peer, GroupAboutResponse> others = others();
        List<String> clusters = others.values().stream()
                .map(GroupAboutResponse::getCluster)
                .filter(id -> !id.isEmpty())
                .distinct()
                .toList();
        if (membership.promised().isPresent() && joinProposed().isPresent()) {
            return Optional.empty();
        }
        if (clusters.size() > 1) {
            return Optional.of("the reachable servers belong to different clusters, " + String.join(" and ", clusters)
                    + "; remove the wrong ones from join");
        }
        if (clusters.size() == 1) {
            return requestAdmission(others);
        }
        if (membership.phase() != Phase.FRESH || settings.expect() == 0) {
            return Optional.of(NO_CLUSTER + (settings.joins() ? "" : "; start this server with join"));
        }
        return settings.expect() == 1 ? createAlone(membership) : createTogether(others);
    }

    /** Creates a cluster of this server, unless anything suggests that there is one already. */
    private Optional<String> createAlone(RaftMembership membership) {
        // Failed servers count too: they come back with their cluster.
        boolean clusterKnown = peers.all().stream()
                .filter(peer -> peer.member().server() && !peer.member().name().equals(settings.nodeName()))
                .anyMatch(peer -> peer.clusterId().isPresent());
        if (clusterKnown || membership.promised().isPresent()) {
            return Optional.of(NO_CLUSTER);
        }
        if (!peers.joinsOnlyItself()) {
            return Optional.of(
                    NO_CLUSTER + "; bootstrap-expect=1 creates one only if all join addresses resolve to this server");
        }
        begin(UUID.randomUUID().toString(), 0);
        return Optional.empty();
    }

    /** Creates a cluster of this server alone. */
    void begin(String cluster, long applied) {
        file.change(membership -> {
            TreeMap<String, String> alone = new TreeMap<>();
            alone.put(membership.raftId(), "");
            return membership.in(Phase.MEMBER, cluster, applied, alone);
        });
        LOG.log(
                Level.INFO,
                "cluster created id={0} server={1} applied={2}",
                cluster,
                file.membership().raftId(),
                Long.toString(applied));
    }

    /**
     * Asks the others whether this server is still a member, and waits until a majority of the newest member list is
     * there.
     */
    private Optional<String> checkMembership(RaftMembership membership, Optional<Peer> successor) throws IOException {
        String own = membership.raftId();
        if (membership.members().size() == 1 && membership.members().containsKey(own)) {
            return Optional.empty();
        }
        Map<Peer, GroupAboutResponse> all = others();
        String cluster = membership.cluster().orElseThrow();
        for (Map.Entry<Peer, GroupAboutResponse> other : all.entrySet()) {
            GroupAboutResponse about = other.getValue();
            if (about.getRaftId().equals(own) && !about.getIncarnation().equals(incarnation)) {
                return Optional.of("another server with the id " + own + " is running on node "
                        + other.getKey().member().name()
                        + ", so one data directory is a copy of the other; stop one of the servers, or empty"
                        + " this data directory to join as a new server");
            }
        }
        List<GroupAboutResponse> same = all.values().stream()
                .filter(about -> about.getCluster().equals(cluster))
                .toList();
        if (same.stream().anyMatch(about -> about.getRemovedList().contains(own))) {
            file.change(now -> now.in(Phase.GONE));
            return Optional.of("this server was removed from the cluster, and joins as a new one");
        }
        if (noteRecovery(all.values(), successor)) {
            return Optional.of("cluster " + cluster + " was recovered as a new one");
        }
        return awaitMajority(membership, same);
    }

    /** Asks the node that claims to have recovered this server's cluster, and writes the {@link SupersededMarker} if that is so. */
    void checkRecovery(Peer successor) throws IOException {
        noteRecovery(others().values(), Optional.of(successor));
    }

    private boolean noteRecovery(Collection<GroupAboutResponse> others, Optional<Peer> successor) throws IOException {
        String own = file.membership().raftId();
        String cluster = file.membership().cluster().orElseThrow();
        if (others.stream()
                .anyMatch(about ->
                        about.getCluster().equals(cluster) && !about.getLeader().isEmpty())) {
            return false; // a cluster that still has a leader was not lost, so what was recovered is a copy
        }
        Optional<GroupAboutResponse> recovered = Stream.concat(
                        others.stream(), successor.flatMap(peer -> calls.about(peer, own)).stream())
                .filter(about -> about.getPredecessor().equals(cluster))
                .findFirst();
        if (recovered.isPresent()) {
            boolean isExpected = members(recovered.get().getMembersList()).containsKey(own);
            new SupersededMarker(settings.folder()).write(cluster, isExpected);
        }
        return recovered.isPresent();
    }

    /** What the other members last said about this server. */
    RejoinCheck rejoinCheck() {
        return rejoinCheck;
    }

    private Optional<String> awaitMajority(RaftMembership membership, List<GroupAboutResponse> same) {
        Optional<GroupAboutResponse> newest = same.stream()
                .max(Comparator.comparingLong(GroupAboutResponse::getMembersIndex))
                .filter(about -> about.getMembersIndex() > membership.index());
        List<String> members = newest.map(about ->
                        about.getMembersList().stream().map(GroupServer::getId).toList())
                .orElseGet(() -> List.copyOf(membership.members().keySet()));
        long others = members.stream()
                .filter(id -> !id.equals(membership.raftId())
                        && same.stream().anyMatch(about -> about.getRaftId().equals(id)))
                .count();
        rejoinCheck = new RejoinCheck(
                same.stream().mapToLong(GroupAboutResponse::getReached).max().orElse(0),
                same.stream()
                        .anyMatch(about -> !about.getLeader().isEmpty()
                                && about.getLeader().equals(about.getRaftId())),
                (int) others,
                members.size());
        boolean led = same.stream().anyMatch(about -> !about.getLeader().isEmpty());
        if (led) {
            return Optional.empty();
        }
        int needed = rejoinCheck.needed();
        long there = others + (members.contains(membership.raftId()) ? 1 : 0);
        // The others look for a member that is missing, but not for one that they have removed.
        String hint =
                settings.joins() || !same.isEmpty() ? "" : "; if the others are running, start this server with join";
        return there >= needed
                ? Optional.empty()
                : Optional.of("waiting for servers: " + there + " of " + members.size() + " are up, " + needed
                        + " are needed" + hint);
    }

    /** Asks the leader for admission. */
    private Optional<String> requestAdmission(Map<Peer, GroupAboutResponse> others) {
        Optional<Peer> leader = others.entrySet().stream()
                .filter(e -> !e.getValue().getLeader().isEmpty()
                        && e.getValue().getLeader().equals(e.getValue().getRaftId()))
                .map(Map.Entry::getKey)
                .findFirst();
        if (leader.isEmpty()) {
            return Optional.of("waiting for admission: the cluster has no leader");
        }
        GroupAdmitResponse answer;
        try {
            answer = calls.blocking(leader.get(), FOUND_WITHIN)
                    .admit(GroupAdmitRequest.newBuilder().setServer(self()).build());
        } catch (StatusRuntimeException e) {
            return Optional.of("waiting for admission: " + leader.get().member().name() + " does not answer ("
                    + e.getStatus().getCode() + ")");
        }
        if (!answer.getAdmitted()) {
            return Optional.of("not admitted: " + answer.getRefusal());
        }
        // Lost servers must learn of a recovery also after its survivors were replaced.
        Optional<String> predecessor =
                Optional.of(others.get(leader.get()).getPredecessor()).filter(id -> !id.isEmpty());
        file.change(membership -> membership
                .in(Phase.MEMBER, answer.getCluster(), answer.getMembersIndex(), members(answer.getMembersList()))
                .after(predecessor));
        LOG.log(
                Level.INFO,
                "server admitted cluster={0} server={1} by={2}",
                answer.getCluster(),
                file.membership().raftId(),
                leader.get().member().name());
        return Optional.empty();
    }

    /** Creates a cluster together with other servers that expect the same number. */
    private Optional<String> createTogether(Map<Peer, GroupAboutResponse> others) {
        Optional<Peer> differing = others.entrySet().stream()
                .filter(e -> e.getValue().getExpect() > 0 && e.getValue().getExpect() != settings.expect())
                .map(Map.Entry::getKey)
                .findFirst();
        if (differing.isPresent()) {
            return Optional.of("bootstrap-expect differs: " + settings.expect() + " on node " + settings.nodeName()
                    + ", " + others.get(differing.get()).getExpect() + " on node "
                    + differing.get().member().name() + "; no cluster is created until they are equal");
        }
        int there = others.size() + 1;
        String waiting = "waiting for servers: " + there + " of the " + settings.expect() + " expected are up";
        if (there < settings.expect()) {
            return Optional.of(waiting);
        }
        boolean smallest =
                others.values().stream().allMatch(about -> about.getNodeId().compareTo(settings.nodeId()) > 0);
        return smallest ? propose(others) : Optional.of("waiting for another server to create the cluster");
    }

    private Optional<String> propose(Map<Peer, GroupAboutResponse> others) {
        Map<Peer, GroupAboutResponse> chosen = others.entrySet().stream()
                .sorted(Comparator.comparing(e -> e.getValue().getNodeId()))
                .limit(settings.expect() - 1L)
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, (a, b) -> a, LinkedHashMap::new));
        if (file.membership().promised().isEmpty()) {
            file.change(membership -> membership.proposing(UUID.randomUUID().toString()));
        } else if (!file.membership().proposes()) {
            // The server that proposed it may have created the cluster. With other members there would be two clusters
            // with one id.
            return Optional.of("waiting for the server that proposed cluster "
                    + file.membership().promised().get()
                    + ", which this server accepted; if that server is gone for good, empty the data directory"
                    + " of this one");
        }
        String cluster = file.membership().promised().orElseThrow();
        TreeMap<String, String> members = new TreeMap<>();
        members.put(file.membership().raftId(), self().getAddress());
        chosen.forEach((peer, about) ->
                members.put(about.getRaftId(), peer.attribute(Peer.RAFT_ADDRESS).orElse("")));
        GroupFoundRequest.Builder request =
                GroupFoundRequest.newBuilder().setCluster(cluster).setExpect(settings.expect());
        members.forEach((id, address) ->
                request.addMembers(GroupServer.newBuilder().setId(id).setAddress(address)));
        for (Peer peer : chosen.keySet()) {
            String refusal = sendProposal(peer, request.build());
            if (!refusal.isEmpty()) {
                return Optional.of(
                        "no cluster was created: node " + peer.member().name() + " " + refusal);
            }
        }
        file.change(membership -> membership.in(Phase.MEMBER, cluster, 0, members));
        LOG.log(Level.INFO, "cluster created id={0} servers={1}", cluster, members.keySet());
        return Optional.empty();
    }

    private String sendProposal(Peer peer, GroupFoundRequest request) {
        try {
            GroupFoundResponse answer = calls.blocking(peer, FOUND_WITHIN).found(request);
            return answer.getAccepted() ? "" : answer.getRefusal();
        } catch (StatusRuntimeException e) {
            return "does not answer (" + e.getStatus().getCode() + ")";
        }
    }

    /**
     * Accepts the first proposal to create a cluster, and refuses all others. The cluster exists once all its servers
     * have accepted.
     */
    GroupFoundResponse accept(GroupFoundRequest request) {
        RaftMembership membership = file.membership();
        String refusal = "";
        boolean again =
                membership.cluster().filter(request.getCluster()::equals).isPresent();
        if (membership.phase() != Phase.FRESH && !again) {
            refusal = "belongs to a cluster or belonged to one";
        } else if (request.getExpect() != settings.expect()) {
            refusal = "expects " + settings.expect() + " servers, not " + request.getExpect();
        } else if (membership
                .promised()
                .filter(id -> !id.equals(request.getCluster()))
                .isPresent()) {
            refusal = "accepted a proposal for another cluster, "
                    + membership.promised().get()
                    + "; if the server that made it is gone for good, empty the data directory of this node";
        } else if (membership.promised().isEmpty()) {
            file.change(now -> now.promising(request.getCluster()));
        }
        return GroupFoundResponse.newBuilder()
                .setAccepted(refusal.isEmpty())
                .setRefusal(refusal)
                .build();
    }

    /** Joins the cluster whose proposal this server accepted, if it was created with this server as a member. */
    private Optional<String> joinProposed() {
        RaftMembership membership = file.membership();
        if (membership.phase() != Phase.FRESH || membership.promised().isEmpty()) {
            return Optional.empty();
        }
        String cluster = membership.promised().get();
        Optional<GroupAboutResponse> maker = others().values().stream()
                .filter(about -> about.getCluster().equals(cluster)
                        && about.getMembersList().stream()
                                .anyMatch(m -> m.getId().equals(membership.raftId())))
                .findFirst();
        maker.ifPresent(about -> file.change(
                now -> now.in(Phase.MEMBER, cluster, about.getMembersIndex(), members(about.getMembersList()))));
        return maker.map(GroupAboutResponse::getCluster);
    }

    private Map<Peer, GroupAboutResponse> others() {
        Map<Peer, GroupAboutResponse> found = new LinkedHashMap<>();
        for (Peer peer : peers.all()) {
            boolean other = !peer.member().name().equals(settings.nodeName());
            if (other && peer.member().server() && peer.member().alive()) {
                calls.about(peer, file.membership().raftId()).ifPresent(about -> found.put(peer, about));
            }
        }
        return found;
    }

    private GroupServer self() {
        return GroupServer.newBuilder()
                .setId(file.membership().raftId())
                .setAddress(peers.self().attribute(Peer.RAFT_ADDRESS).orElse(""))
                .build();
    }

    private static SortedMap<String, String> members(List<GroupServer> servers) {
        TreeMap<String, String> members = new TreeMap<>();
        servers.forEach(server -> members.put(server.getId(), server.getAddress()));
        return members;
    }
}
