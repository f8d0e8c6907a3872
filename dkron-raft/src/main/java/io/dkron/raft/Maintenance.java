package io.dkron.raft;

import io.dkron.agent.gossip.Peer;
import io.dkron.agent.gossip.Peers;
import io.dkron.core.store.LocalStore;
import io.dkron.raft.consensus.Progress;
import io.dkron.raft.log.SnapshotReference;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A member's regular work. Each member limits the size of its log. The leader adds servers that have caught up, and
 * removes those that gossip forgot (protocol P22). Used by one thread.
 */
final class Maintenance {
    private static final Logger LOG = System.getLogger(Maintenance.class.getName());
    /** A new server becomes a voter once it is at most this many entries behind. */
    static final long MAX_BEHIND = 1000;
    /** And once it was heard within this time. */
    static final long MAX_SILENCE_MILLIS = 5000;
    /** With this many servers or fewer, only an operator removes one. */
    static final int MIN_SERVERS = 3;

    private static final long MIN_LOG_LIMIT = 16L << 20;
    private static final long MAX_LOG_LIMIT = 512L << 20;

    private final RaftMembershipFile file;
    private final Peers peers;
    /** Raft ids that gossip showed since this process started; only these can be forgotten. */
    private final Set<String> seen = new HashSet<>();

    Maintenance(RaftMembershipFile file, Peers peers) {
        this.file = Objects.requireNonNull(file, "file");
        this.peers = Objects.requireNonNull(peers, "peers");
    }

    /**
     * Notes which servers gossip shows. Followers do so too, since they may come to lead after gossip forgot one.
     *
     * @return their Raft ids
     */
    Set<String> observe() {
        Set<String> now = peers.all().stream()
                .flatMap(peer -> peer.attribute(Peer.RAFT_ID).stream())
                .collect(Collectors.toSet());
        seen.addAll(now);
        return now;
    }

    /** The leader's part. Call this only while it is ready. */
    void lead(RaftMember member) {
        Set<String> now = observe();
        List<String> members = member.members();
        if (addNext(member, members)) {
            return; // one change at a time
        }
        if (members.size() > MIN_SERVERS) {
            members.stream()
                    .filter(id -> seen.contains(id)
                            && !now.contains(id)
                            && !member.present().contains(id))
                    .findFirst()
                    .ifPresent(id -> remove(member, id, "gossip no longer knows it"));
        }
    }

    /**
     * Adds the first server that can become a voter, or removes the member that it replaces. A server that never
     * answers blocks neither the next one nor a removal.
     *
     * @return whether there was such a server
     */
    private boolean addNext(RaftMember member, List<String> members) {
        for (Progress joiner : member.progress()) {
            if (members.contains(joiner.id()) || file.membership().removed().contains(joiner.id())) {
                continue;
            }
            Optional<String> replaced = replacedBy(joiner.id(), member);
            if (replaced.isPresent()) {
                remove(member, replaced.get(), "its node came back with an empty disk");
                return true;
            }
            if (joiner.match() > 0 // it answered, so its progress is known
                    && joiner.behind() <= MAX_BEHIND
                    && joiner.silentMillis() <= MAX_SILENCE_MILLIS
                    && member.objection(joiner.id()).isEmpty()) {
                add(member, joiner.id());
                return true;
            }
        }
        return false;
    }

    /** The member that the same node was before it lost its disk. */
    private Optional<String> replacedBy(String joiner, RaftMember member) {
        return member.members().stream()
                .filter(id -> node(id).equals(node(joiner)) && !member.present().contains(id))
                .filter(id -> !isRenamed(id))
                .findFirst();
    }

    /** Whether gossip shows that member under a new node name. Then another server has the old name now. */
    private boolean isRenamed(String id) {
        return peers.all().stream()
                .anyMatch(
                        peer -> peer.attribute(Peer.RAFT_ID).filter(id::equals).isPresent()
                                && !peer.member().name().equals(node(id)));
    }

    /** The node's name in a Raft id. */
    static String node(String raftId) {
        int mark = raftId.lastIndexOf('#');
        return mark < 0 ? raftId : raftId.substring(0, mark);
    }

    private static void add(RaftMember member, String id) {
        member.add(id).whenComplete((done, failure) -> {
            if (failure != null) {
                LOG.log(Level.DEBUG, "server not added yet id=" + id, failure);
                return;
            }
            LOG.log(Level.INFO, "server added id={0}", id);
            if (member.members().size() == 2) {
                LOG.log(Level.WARNING, "two servers cannot survive the loss of one; add a third");
            }
        });
    }

    private static void remove(RaftMember member, String id, String why) {
        member.remove(id).whenComplete((done, failure) -> {
            if (failure == null) {
                LOG.log(Level.INFO, "server removed id={0} reason={1}", id, why);
            } else {
                LOG.log(Level.DEBUG, "server not removed yet id=" + id, failure);
            }
        });
    }

    /**
     * Limits the log to half of the store's live data, but at least 16 and at most 512 MiB. A longer log only spares another
     * server a snapshot, so a lone one keeps the least. Keeps the newer half of the entries for servers that are a little
     * behind.
     */
    static void bound(RaftMember member, LocalStore store) {
        long bytes = member.logBytes();
        if (bytes <= MIN_LOG_LIMIT) {
            return;
        }
        if (!member.isAlone() && bytes <= Math.min(MAX_LOG_LIMIT, store.size() / 2)) {
            return;
        }
        Optional<SnapshotReference> mark = member.mark();
        if (mark.isEmpty()) {
            return;
        }
        store.sync();
        int keep = (int) Math.min(Integer.MAX_VALUE, member.logEntries() / 2);
        member.compact(mark.get(), keep);
        LOG.log(
                Level.DEBUG,
                "log compacted index={0} bytes={1}",
                Long.toString(mark.get().index()),
                Long.toString(bytes));
    }
}
