package io.dkron.server.cluster;

import io.dkron.agent.gossip.Peer;
import io.dkron.core.cluster.LeaderRecords;
import io.dkron.core.feature.FeatureSet;
import io.dkron.core.store.Batch;
import io.dkron.core.store.BatchListener;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Store;
import io.dkron.raft.LeaderRule;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Lets only those servers of a Raft group lead that announce all features in use (protocol P26). The group opens its
 * store before it connects, so these are known before the first vote. Safe for many threads.
 */
final class FeatureRule implements LeaderRule, BatchListener {
    /**
     * How long after its start this server ignores announcements that it only remembers: the other server may have come
     * back with an older version. Later they count, so that Raft can elect without gossip.
     */
    static final Duration GOSSIP_TIMEOUT = Duration.ofSeconds(10);

    private final String leaderKey;
    private final Supplier<Store> store;
    private final Function<String, Optional<Peer>> peers;
    private final LongSupplier nanoTime;
    private final long started;
    private volatile FeatureSet stored = FeatureSet.NONE;

    /** @param peers finds a node by its Raft id */
    FeatureRule(
            String leaderKey, Supplier<Store> store, Function<String, Optional<Peer>> peers, LongSupplier nanoTime) {
        this.leaderKey = leaderKey;
        this.store = store;
        this.peers = peers;
        this.nanoTime = nanoTime;
        started = nanoTime.getAsLong();
    }

    @Override
    public Optional<String> objection(String raftId, Stream<Batch> unapplied) {
        // Each leader record repeats the features of the one before it, so the newest is enough.
        FeatureSet used = unapplied
                .flatMap(batch -> recordedBy(batch).stream())
                .findFirst()
                .map(stored::plus)
                .orElse(stored);
        if (used.isEmpty()) {
            return Optional.empty();
        }
        Optional<Peer> peer = peers.apply(raftId).filter(this::isCurrent);
        if (peer.isEmpty()) {
            return Optional.of("gossip has not told yet which features " + raftId + " has");
        }
        FeatureSet announced = peer.get().features();
        return announced.containsAll(used)
                ? Optional.empty()
                : Optional.of(peer.get().member().name() + " lacks features that are in use: "
                        + used.minus(announced).text());
    }

    private boolean isCurrent(Peer peer) {
        return peer.attribute(Peer.UNHEARD).isEmpty() || nanoTime.getAsLong() - started >= GOSSIP_TIMEOUT.toNanos();
    }

    @Override
    public void applied(long index, Batch batch, long version) {
        recordedBy(batch).ifPresent(features -> stored = features);
    }

    @Override
    public void replaced(long index) {
        stored = store.get()
                .get(leaderKey)
                .map(Entry::value)
                .map(FeatureRule::features)
                .orElse(FeatureSet.NONE);
    }

    private Optional<FeatureSet> recordedBy(Batch batch) {
        return batch.writes().getOrDefault(leaderKey, Optional.empty()).map(FeatureRule::features);
    }

    private static FeatureSet features(byte[] leaderRecord) {
        return LeaderRecords.JSON.read(leaderRecord).features();
    }
}
