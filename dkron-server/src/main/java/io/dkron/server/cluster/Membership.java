package io.dkron.server.cluster;

import io.dkron.agent.gossip.Peer;
import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.StoreFormat;
import io.dkron.core.executor.ConfigKey;
import io.dkron.core.executor.ContainerKeys;
import io.dkron.core.job.ContainerConfig;
import io.dkron.core.job.KubernetesConfig;
import io.dkron.raft.RaftOperations;
import io.dkron.server.leader.OwnAgent;
import io.dkron.server.leader.StoreWriter;
import io.dkron.server.service.cluster.ClusterService;
import io.dkron.server.service.cluster.Installed;
import io.dkron.server.service.model.ReadModel;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;

/** The cluster as this server sees it by gossip, the election and its copy of the store. */
public final class Membership implements ClusterService.View {
    private final ClusterPart cluster;
    private final OwnAgent agent;
    private final ReadModel model;
    private final StoreWriter writer;
    private final Supplier<Map<String, Duration>> clocks;
    private final ExecutorService workers;

    // Each save needs both for its warnings. Plug-ins are loaded only at the start, so only the members change.
    private final PeersCache<List<Member>> outlook =
            new PeersCache<>(peers -> peers.stream().map(Peer::outlook).toList());
    private final PeersCache<List<Installed>> executors = new PeersCache<>(this::executorsOf);

    /** @param clocks how far the clocks of other servers are ahead, by name */
    public Membership(
            ClusterPart cluster,
            OwnAgent agent,
            ReadModel model,
            StoreWriter writer,
            Supplier<Map<String, Duration>> clocks,
            ExecutorService workers) {
        this.cluster = cluster;
        this.agent = agent;
        this.model = model;
        this.writer = writer;
        this.clocks = clocks;
        this.workers = workers;
    }

    @Override
    public Member self() {
        return cluster.peers().self().member();
    }

    @Override
    public List<Member> members() {
        return cluster.peers().all().stream().map(Peer::listed).toList();
    }

    /** The members as the engine needs them, see {@link Peer#outlook}. */
    @Override
    public List<Member> outlook() {
        return outlook.get(cluster.peers().all());
    }

    /** {@inheritDoc} This node counts as leader only while its engine is in step with the store. */
    @Override
    public Optional<Member> leader() {
        return cluster.peers()
                .leader()
                .map(Peer::member)
                .filter(leader -> !leader.id().equals(self().id())
                        || model.loaded() && writer.trouble().isEmpty());
    }

    @Override
    public long term() {
        return model.term();
    }

    @Override
    public boolean hasExecutor(String name) {
        return offers(cluster.peers().all()).containsKey(name);
    }

    @Override
    public List<Installed> executors() {
        return executors.get(cluster.peers().all());
    }

    private List<Installed> executorsOf(List<Peer> peers) {
        Map<String, List<ConfigKey>> own = new HashMap<>(agent.executors());
        Map.of(ContainerConfig.EXECUTOR, ContainerKeys.all(), KubernetesConfig.EXECUTOR, ContainerKeys.kubernetes())
                .forEach((name, keys) -> {
                    if (peers.stream()
                            .map(Peer::member)
                            .anyMatch(member -> member.alive() && member.hasBuiltIn(name))) {
                        own.putIfAbsent(name, keys); // often only agents have it
                    }
                });
        return offers(peers).entrySet().stream()
                .map(each -> new Installed(
                        each.getKey(), own.getOrDefault(each.getKey(), List.of()), List.copyOf(each.getValue())))
                .toList();
    }

    @Override
    public List<Installed> processors() {
        List<String> here = List.of(self().name());
        return agent.processors().entrySet().stream()
                .map(each -> new Installed(each.getKey(), each.getValue(), here))
                .sorted(Comparator.comparing(Installed::name))
                .toList();
    }

    /** Names of executors, each with the names of the living members that have it. */
    private static SortedMap<String, SortedSet<String>> offers(List<Peer> peers) {
        SortedMap<String, SortedSet<String>> offers = new TreeMap<>();
        for (Peer peer : peers) {
            if (peer.member().alive()) {
                peer.executors()
                        .forEach(name -> offers.computeIfAbsent(name, any -> new TreeSet<>())
                                .add(peer.member().name()));
            }
        }
        return offers;
    }

    @Override
    public ClusterService.Format format() {
        return new ClusterService.Format(
                model.leader().map(record -> record.format().data()).orElse(0),
                cluster.peers().all().stream()
                        .filter(peer ->
                                peer.member().server() && peer.expectedBack() && peer.format() < StoreFormat.VERSION)
                        .map(peer -> peer.member().name())
                        .sorted()
                        .toList());
    }

    @Override
    public Map<String, Duration> clockOffsets() {
        return clocks.get();
    }

    @Override
    public Optional<RaftOperations> raft() {
        return cluster.raft();
    }

    @Override
    public CompletionStage<ClusterService.ForgetAnswer> forget(String name) {
        return CompletableFuture.supplyAsync(() -> cluster.forget(name), workers);
    }
}
