package io.dkron.server.cluster;

import io.dkron.agent.gossip.Peer;
import io.dkron.core.feature.Feature;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

/** Remembers which servers lack a feature until gossip or the Raft group changes, since each task that is added asks. Thread-safe. */
final class FeatureSupportCache {
    /** All that the answers depend on. */
    record View(List<Peer> peers, List<String> raftIds) {}

    private record Known(View view, Map<Feature, List<String>> serversWithout) {}

    private final Supplier<View> view;
    private final Function<Feature, List<String>> compute;
    private volatile Known known = new Known(new View(List.of(), List.of()), new ConcurrentHashMap<>());

    FeatureSupportCache(Supplier<View> view, Function<Feature, List<String>> compute) {
        this.view = view;
        this.compute = compute;
    }

    List<String> serversWithout(Feature feature) {
        View before = view.get();
        Known current = known;
        if (!current.view().equals(before)) {
            current = new Known(before, new ConcurrentHashMap<>());
            known = current;
        }
        List<String> cached = current.serversWithout().get(feature);
        if (cached != null) {
            return cached;
        }
        List<String> servers = compute.apply(feature);
        if (view.get().equals(before)) {
            current.serversWithout().put(feature, servers);
        }
        return servers;
    }
}
