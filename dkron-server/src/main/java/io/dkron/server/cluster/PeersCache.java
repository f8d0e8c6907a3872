package io.dkron.server.cluster;

import io.dkron.agent.gossip.Peer;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Keeps a value that is derived from the members until they change. Each call compares the present members with those
 * that the value was derived from, so it needs no notification and is never stale. The comparison is cheap, since gossip
 * returns the same list until something changes. Thread-safe; two threads may derive the same value.
 */
final class PeersCache<T> {
    private record Entry<T>(List<Peer> peers, T value) {}

    private final Function<List<Peer>, T> derive;
    private volatile Optional<Entry<T>> last = Optional.empty();

    /** @param derive must return an immutable value, and depend on nothing else that changes */
    PeersCache(Function<List<Peer>, T> derive) {
        this.derive = derive;
    }

    /** @param peers an immutable list */
    T get(List<Peer> peers) {
        Entry<T> entry = last.filter(known -> known.peers().equals(peers))
                .orElseGet(() -> new Entry<>(peers, derive.apply(peers)));
        last = Optional.of(entry);
        return entry.value();
    }
}
