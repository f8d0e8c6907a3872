package io.dkron.raft.consensus;

import io.dkron.raft.consensus.FollowerProgress.Mode;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * The work of a leader: sends each node what it lacks, and commits what a majority of the {@link Voters} has. Only
 * entries of the leader's own term are committed by counting copies, together with all earlier ones (Raft, figure 8;
 * protocol P7).
 */
final class Replication {
    /** Maximum number of entries in a message. */
    static final int MESSAGE_ENTRIES = 4096;
    /** The size at which a message gets no further entry, in bytes. */
    static final long MESSAGE_BYTES = 1 << 20;

    private static final long HEARTBEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long PROBE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(800);
    private static final long OFFER_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final State state;
    private final Map<Node, FollowerProgress> followers = new LinkedHashMap<>();

    Replication(State state) {
        this.state = state;
    }

    /** Begins a leadership: nothing is known about the others yet. */
    void begin(Collection<Node> reachable) {
        followers.clear();
        reachable(reachable);
    }

    void reachable(Collection<Node> nodes) {
        followers.keySet().retainAll(nodes);
        for (Node node : nodes) {
            if (!node.equals(state.self)) {
                followers.computeIfAbsent(node, key -> new FollowerProgress(key, state.log.last() + 1, state.now));
            }
        }
    }

    void end() {
        followers.clear();
    }

    boolean hasFollowers() {
        return !followers.isEmpty();
    }

    /** Progress of the other nodes. */
    List<Progress> progress(long now) {
        return followers.values().stream()
                .map(follower -> new Progress(
                        follower.node.raftId(),
                        follower.match,
                        Math.max(0, state.log.last() - follower.match),
                        TimeUnit.NANOSECONDS.toMillis(now - follower.heardAt)))
                .toList();
    }

    /** How many voters were heard since then, including this member. One that appears twice counts once. */
    long heard(long since) {
        List<String> voters = state.voters.newest();
        long others = followers.values().stream()
                .filter(follower -> follower.heardAt - since >= 0)
                .map(follower -> follower.node.raftId())
                .filter(voters::contains)
                .distinct()
                .count();
        return others + (voters.contains(state.self.raftId()) ? 1 : 0);
    }

    /** Whether a node lacks something, so that the next tick should come soon. */
    boolean isBehind() {
        return followers.values().stream()
                .anyMatch(follower -> follower.mode != Mode.STREAM
                        || follower.match < state.log.last()
                        || follower.toldCommit < state.committed());
    }

    /**
     * Sends entries to the followers that keep up, and writes them to this member's log at the same time. Its own copy
     * counts once it is on disk.
     *
     * @param entries at most what one message can contain
     */
    void append(List<Entry> entries) {
        long first = state.log.last() + 1;
        for (FollowerProgress follower : followers.values()) {
            if (follower.mode == Mode.STREAM && follower.next == first && follower.hasRoom()) {
                send(follower, entries);
            }
        }
        state.persist(OptionalLong.empty(), entries);
    }

    void answered(Node from, Message.AppendResponse answer) {
        FollowerProgress follower = followers.get(from);
        if (follower == null) {
            return;
        }
        long now = state.now;
        follower.heardAt = now;
        if (answer.agreed()) {
            if (answer.index() > follower.match) {
                follower.agreed(answer.index());
                follower.movedAt = now;
            }
            if (follower.mode == Mode.PROBE && !answersProbe(follower, answer)) {
                return; // to an earlier request: it is still busy with those, and must not get more
            }
            follower.next =
                    follower.mode == Mode.STREAM ? Math.max(follower.next, follower.match + 1) : follower.match + 1;
            follower.mode = follower.mode == Mode.SNAPSHOT && gone(follower) ? Mode.SNAPSHOT : Mode.STREAM;
            follower.waiting = false;
            advance();
        } else if (follower.mode == Mode.STREAM && answer.index() > follower.match) {
            follower.probe(Math.min(answer.index(), follower.next), now);
        } else if (follower.mode == Mode.PROBE && answer.prevIndex() == follower.next - 1) {
            follower.probe(Math.max(follower.match + 1, Math.min(answer.index(), follower.next - 1)), now);
        }
    }

    private static boolean answersProbe(FollowerProgress follower, Message.AppendResponse answer) {
        boolean hadEntries = answer.index() > answer.prevIndex();
        return answer.prevIndex() == follower.next - 1 && !(follower.stalled && hadEntries);
    }

    /** Sends each node what is due. */
    void flush() {
        for (FollowerProgress follower : followers.values()) {
            switch (follower.mode) {
                case STREAM -> stream(follower);
                case PROBE -> probe(follower);
                case SNAPSHOT -> offer(follower);
            }
        }
    }

    private void stream(FollowerProgress follower) {
        long now = state.now;
        if (follower.inFlight() > 0 && now - follower.movedAt > STALL_NANOS) {
            follower.probe(follower.match + 1, now);
            follower.stalled = true;
            probe(follower);
            return;
        }
        boolean sent = false;
        while (follower.next <= state.log.last() && follower.hasRoom()) {
            if (gone(follower)) {
                follower.probe(follower.next, now);
                return;
            }
            send(follower, read(follower.next));
            sent = true;
        }
        boolean news = follower.toldCommit < state.committed();
        if (!sent && (news || now - follower.sentAt >= HEARTBEAT_NANOS)) {
            send(follower, List.of());
        }
    }

    /**
     * Repeats a probe until the node responds. Only the first one contains entries, since a slow node would collect a
     * copy of them with each. A node that stalled has entries waiting already, so its probes are all empty. It responds
     * in order: once it responds, it has handled all earlier requests.
     */
    private void probe(FollowerProgress follower) {
        long now = state.now;
        if (follower.waiting && now - follower.sentAt < PROBE_NANOS) {
            return;
        }
        if (gone(follower)) {
            follower.mode = Mode.SNAPSHOT;
            follower.sentAt = now - OFFER_NANOS;
            offer(follower);
            return;
        }
        boolean empty = follower.waiting || follower.stalled || follower.next > state.log.last();
        follower.waiting = true;
        send(follower, empty ? List.of() : read(follower.next));
    }

    private void offer(FollowerProgress follower) {
        if (state.now - follower.sentAt >= OFFER_NANOS) {
            follower.sentAt = state.now;
            state.send(follower.node, new Message.SnapshotOffer(state.term, state.log.first()));
        }
    }

    private boolean gone(FollowerProgress follower) {
        return state.log.termOf(follower.next - 1) < 0;
    }

    private void send(FollowerProgress follower, List<Entry> entries) {
        long prev = follower.next - 1;
        if (follower.mode == Mode.STREAM) {
            if (follower.inFlight() == 0) {
                follower.movedAt = state.now;
            }
            follower.next += entries.size();
            if (!entries.isEmpty()) {
                follower.sent(
                        follower.next - 1,
                        entries.stream()
                                .mapToLong(entry -> entry.payload().size())
                                .sum());
            }
            follower.toldCommit = state.committed();
        }
        follower.sentAt = state.now;
        state.send(
                follower.node,
                new Message.Append(
                        state.term, prev, state.log.termOf(prev), state.committed(), state.digests.newest(), entries));
    }

    private List<Entry> read(long from) {
        return state.log.read(from, MESSAGE_ENTRIES, MESSAGE_BYTES);
    }

    /** Commits what a majority has, if it is of the current term. */
    void advance() {
        long agreed = Math.min(majorityMatch(), state.log.last());
        if (agreed > state.committed() && state.log.termOf(agreed) == state.term) {
            state.commit(agreed);
        }
    }

    private long majorityMatch() {
        List<String> members = state.voters.newest();
        if (members.isEmpty()) {
            return 0;
        }
        long[] match = members.stream().mapToLong(this::matchOf).sorted().toArray();
        return match[match.length - (match.length / 2 + 1)];
    }

    private long matchOf(String member) {
        return member.equals(state.self.raftId())
                ? state.log.last()
                : followers.values().stream()
                        .filter(follower -> follower.node.raftId().equals(member))
                        .mapToLong(follower -> follower.match)
                        .max()
                        .orElse(0);
    }
}
