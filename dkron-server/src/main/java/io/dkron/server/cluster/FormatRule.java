package io.dkron.server.cluster;

import io.dkron.agent.gossip.Peer;
import io.dkron.core.cluster.LeaderRecords;
import io.dkron.core.store.Batch;
import io.dkron.core.store.BatchListener;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Store;
import io.dkron.raft.LeaderRule;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Keeps a server of a Raft group from leading if it announces an older format than the store has (protocol P26). Such a server also
 * does not stand by itself, so one that gossip does not know yet can be trusted. Safe for many threads.
 */
final class FormatRule implements LeaderRule, BatchListener {
    private final String leaderKey;
    private final Supplier<Store> store;
    private final Function<String, Optional<Peer>> peers;
    private volatile int stored;

    /** @param peers finds a node by its Raft id */
    FormatRule(String leaderKey, Supplier<Store> store, Function<String, Optional<Peer>> peers) {
        this.leaderKey = leaderKey;
        this.store = store;
        this.peers = peers;
    }

    @Override
    public Optional<String> objection(String raftId, Stream<Batch> unapplied) {
        // The format never goes down, so the newest leader record is enough.
        int needed = unapplied
                .flatMap(batch -> recordedBy(batch).stream())
                .findFirst()
                .orElse(stored);
        return peers.apply(raftId)
                .filter(peer -> peer.format() < needed)
                .map(peer -> peer.member().name() + " needs an upgrade: the store has format " + needed);
    }

    @Override
    public void applied(long index, Batch batch, long version) {
        recordedBy(batch).ifPresent(format -> stored = format);
    }

    @Override
    public void replaced(long index) {
        stored = store.get()
                .get(leaderKey)
                .map(Entry::value)
                .map(FormatRule::format)
                .orElse(0);
    }

    private Optional<Integer> recordedBy(Batch batch) {
        return batch.writes().getOrDefault(leaderKey, Optional.empty()).map(FormatRule::format);
    }

    private static int format(byte[] leaderRecord) {
        return LeaderRecords.JSON.read(leaderRecord).format().version();
    }
}
