package io.dkron.raft;

import io.dkron.agent.rpc.proto.GroupAboutResponse;
import io.dkron.agent.rpc.proto.GroupAdmitRequest;
import io.dkron.agent.rpc.proto.GroupAdmitResponse;
import io.dkron.agent.rpc.proto.GroupFoundRequest;
import io.dkron.agent.rpc.proto.GroupFoundResponse;
import io.dkron.agent.rpc.proto.GroupServer;
import io.dkron.raft.RaftGroup.Parts;
import io.dkron.raft.RaftMembership.Phase;
import io.dkron.raft.RaftOperations.Answer;
import io.dkron.raft.Snapshots.Snapshot;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Answers requests of other servers of the group. Safe for many threads. */
final class GroupRequestHandler implements GroupService.Host {
    private final Parts parts;
    private final ServerState serverState;
    private final AppliedIndexes appliedIndexes;
    private final Supplier<Optional<JoinProcess>> joining;
    private final GroupOperations operations;
    private final Snapshots snapshots;
    private final String incarnation;

    /**
     * @param joining how this server joined; empty while it starts
     * @param incarnation random id of this process
     */
    GroupRequestHandler(
            Parts parts,
            ServerState serverState,
            AppliedIndexes appliedIndexes,
            Supplier<Optional<JoinProcess>> joining,
            GroupOperations operations,
            Snapshots snapshots,
            String incarnation) {
        this.parts = Objects.requireNonNull(parts, "parts");
        this.serverState = Objects.requireNonNull(serverState, "serverState");
        this.appliedIndexes = Objects.requireNonNull(appliedIndexes, "appliedIndexes");
        this.joining = Objects.requireNonNull(joining, "joining");
        this.operations = Objects.requireNonNull(operations, "operations");
        this.snapshots = Objects.requireNonNull(snapshots, "snapshots");
        this.incarnation = Objects.requireNonNull(incarnation, "incarnation");
    }

    @Override
    public Optional<GroupAboutResponse> about(String asking) {
        if (serverState.file().isEmpty()) {
            return Optional.empty();
        }
        RaftMembership membership = serverState.membership();
        GroupAboutResponse.Builder about = GroupAboutResponse.newBuilder()
                .setRaftId(membership.raftId())
                .setNodeId(parts.settings().nodeId())
                .setIncarnation(incarnation)
                .setMembersIndex(membership.index())
                .setLeader(serverState.member().flatMap(RaftMember::leader).orElse(""))
                .setExpect(parts.settings().expect())
                .addAllRemoved(membership.removed())
                .setReached(appliedIndexes.of(asking));
        if (membership.phase() == Phase.MEMBER) {
            membership.cluster().ifPresent(about::setCluster);
            membership.predecessor().ifPresent(about::setPredecessor);
            about.addAllMembers(servers(membership));
        }
        return Optional.of(about.build());
    }

    private static List<GroupServer> servers(RaftMembership membership) {
        return membership.members().entrySet().stream()
                .map(m -> GroupServer.newBuilder()
                        .setId(m.getKey())
                        .setAddress(m.getValue())
                        .build())
                .toList();
    }

    @Override
    public GroupFoundResponse found(GroupFoundRequest request) {
        return joining.get()
                .map(e -> e.accept(request))
                .orElseGet(() -> GroupFoundResponse.newBuilder()
                        .setRefusal("is still starting")
                        .build());
    }

    @Override
    public GroupAdmitResponse admit(GroupAdmitRequest request) {
        RaftMembership membership = serverState.membership();
        String id = request.getServer().getId();
        Optional<RaftMember> member = serverState.member();
        boolean ready = member.filter(RaftMember::ready).isPresent();
        String refusal = !ready
                ? "this server does not lead"
                : membership.removed().contains(id)
                        ? "server " + id + " was removed and cannot come back"
                        : member.get().present().contains(id) ? "server " + id + " is already running" : "";
        return GroupAdmitResponse.newBuilder()
                .setAdmitted(refusal.isEmpty())
                .setRefusal(refusal)
                .setCluster(membership.cluster().orElse(""))
                .setMembersIndex(membership.index())
                .addAllMembers(servers(membership))
                .build();
    }

    @Override
    public CompletionStage<Answer> remove(String server) {
        return operations.remove(server);
    }

    @Override
    public CompletionStage<Answer> promote(String server) {
        return operations.promote(server);
    }

    @Override
    public Snapshot snapshot(String cluster) throws IOException {
        // Not only once it is ready: a new leader may need the asking server to commit its first entry.
        RaftMember now = serverState
                .member()
                .filter(RaftMember::leads)
                .orElseThrow(() -> new IOException("this server does not lead"));
        if (!serverState.clusterId().filter(cluster::equals).isPresent()) {
            throw new IOException(
                    "this server belongs to cluster " + serverState.clusterId().orElse("none"));
        }
        return snapshots.of(now, serverState.machine().orElseThrow().store());
    }
}
