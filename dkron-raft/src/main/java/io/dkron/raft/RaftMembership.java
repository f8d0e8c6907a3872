package io.dkron.raft;

import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What a server stores about its group across restarts.
 *
 * @param raftId node name, {@code #} and a random suffix, created with the data directory: with an emptied directory
 *     this is a new server (protocol P10)
 * @param cluster id of the cluster; empty while it belongs to none
 * @param predecessor id of the cluster from which this one was recovered (protocol P20)
 * @param index index of the log entry that last changed the members; 0 for the initial ones
 * @param members Raft ids, each with the {@code host:port} where it was last seen, or an empty text
 * @param removed Raft ids of removed members, which can never come back
 * @param promised id of the one cluster that this server proposed to create or accepted
 * @param proposes whether this server made that proposal; only then may it create the cluster
 */
record RaftMembership(
        String raftId,
        Phase phase,
        Optional<String> cluster,
        Optional<String> predecessor,
        long index,
        SortedMap<String, String> members,
        SortedSet<String> removed,
        Optional<String> promised,
        boolean proposes) {
    /** The state of a server's membership. */
    enum Phase {
        /** It belongs to no cluster yet. */
        FRESH,
        /** It waits for admission to a cluster; the content of its store is obsolete. */
        VOID,
        /** It is a member; its store and its log are valid. */
        MEMBER,
        /** It was removed, or left. */
        GONE;

        /** Whether the store has the data of a membership that has ended. */
        boolean isOut() {
            return this == VOID || this == GONE;
        }
    }

    RaftMembership {
        Objects.requireNonNull(raftId, "raftId");
        Objects.requireNonNull(phase, "phase");
        Objects.requireNonNull(cluster, "cluster");
        Objects.requireNonNull(predecessor, "predecessor");
        Objects.requireNonNull(promised, "promised");
        members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
        removed = Collections.unmodifiableSortedSet(new TreeSet<>(removed));
    }

    static RaftMembership fresh(String raftId) {
        return new RaftMembership(
                raftId,
                Phase.FRESH,
                Optional.empty(),
                Optional.empty(),
                0,
                Collections.emptySortedMap(),
                Collections.emptySortedSet(),
                Optional.empty(),
                false);
    }

    RaftMembership in(Phase newPhase) {
        return new RaftMembership(raftId, newPhase, cluster, predecessor, index, members, removed, promised, proposes);
    }

    /** A member of this cluster, or about to become one. */
    RaftMembership in(Phase newPhase, String clusterId, long newIndex, Map<String, String> newMembers) {
        return new RaftMembership(
                raftId,
                newPhase,
                Optional.of(clusterId),
                predecessor,
                newIndex,
                new TreeMap<>(newMembers),
                removed,
                promised,
                proposes);
    }

    /** @param oldCluster the one from which its cluster was recovered, if any */
    RaftMembership after(Optional<String> oldCluster) {
        return new RaftMembership(raftId, phase, cluster, oldCluster, index, members, removed, promised, proposes);
    }

    /** Replaces the members as of that log entry. Removed ones can never come back. */
    RaftMembership with(long newIndex, SortedMap<String, String> newMembers) {
        SortedSet<String> gone = new TreeSet<>(removed);
        gone.addAll(members.keySet());
        gone.removeAll(newMembers.keySet());
        return new RaftMembership(raftId, phase, cluster, predecessor, newIndex, newMembers, gone, promised, proposes);
    }

    /** The same members with new addresses. */
    RaftMembership at(Map<String, String> addresses) {
        TreeMap<String, String> moved = new TreeMap<>(members);
        moved.replaceAll((id, address) -> addresses.getOrDefault(id, address));
        return new RaftMembership(raftId, phase, cluster, predecessor, index, moved, removed, promised, proposes);
    }

    /** A new server on the same disk, which waits for admission and keeps no data. */
    RaftMembership reborn(String newId) {
        RaftMembership fresh = fresh(newId);
        return fresh.in(Phase.VOID);
    }

    /** Accepts another server's proposal. */
    RaftMembership promising(String clusterId) {
        return new RaftMembership(
                raftId, phase, cluster, predecessor, index, members, removed, Optional.of(clusterId), false);
    }

    /** Makes a proposal of its own. */
    RaftMembership proposing(String clusterId) {
        return new RaftMembership(
                raftId, phase, cluster, predecessor, index, members, removed, Optional.of(clusterId), true);
    }

    /** Continues the old cluster as a new one. */
    RaftMembership recovered(String clusterId, long newIndex, SortedMap<String, String> newMembers) {
        return new RaftMembership(
                raftId,
                Phase.MEMBER,
                Optional.of(clusterId),
                cluster,
                newIndex,
                newMembers,
                Collections.emptySortedSet(),
                Optional.empty(),
                false);
    }
}
