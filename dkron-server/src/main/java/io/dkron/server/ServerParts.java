package io.dkron.server;

import io.dkron.agent.gossip.Peer;
import io.dkron.agent.gossip.SelfMember;
import io.dkron.agent.node.NodeData;
import io.dkron.agent.rpc.RpcSecurity;
import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.StoreFormat;
import io.dkron.core.config.Settings;
import io.dkron.core.store.Layout;
import io.dkron.server.cluster.ClusterPart;
import io.dkron.server.leader.EngineLoop;
import io.dkron.server.leader.OwnAgent;
import io.dkron.server.rpc.PeerChannels;
import io.dkron.server.service.memory.Heap;
import io.grpc.Channel;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;

/**
 * The parts that a server is made of.
 *
 * @param settings checked
 * @param identity of the node
 * @param version of the program
 * @param cluster the other members and the store, not started; the server adds a {@link StoreGuard}
 * @param agent the node's agent part, not started
 * @param engines makes engines
 * @param workers threads for the engine and all that serves it
 * @param answers threads that complete answers to clients, and may wait until these read them
 * @param loops runs each of the two long loops on a thread of its own
 * @param threads creates threads for work that may take long
 * @param later runs things later
 * @param limits timer for time limits of requests: there are many, and few are ever reached
 * @param exit ends the process with a code, after a leave
 */
public record ServerParts(
        Settings settings,
        NodeData.Identity identity,
        String version,
        ClusterPart cluster,
        OwnAgent agent,
        EngineFactory engines,
        ExecutorService workers,
        Executor answers,
        Executor loops,
        ThreadFactory threads,
        ScheduledExecutorService later,
        ScheduledExecutorService limits,
        IntConsumer exit) {
    public ServerParts {
        Objects.requireNonNull(settings, "settings");
        Objects.requireNonNull(identity, "identity");
        Objects.requireNonNull(version, "version");
        Objects.requireNonNull(cluster, "cluster");
        Objects.requireNonNull(agent, "agent");
        Objects.requireNonNull(engines, "engines");
        Objects.requireNonNull(workers, "workers");
        Objects.requireNonNull(answers, "answers");
        Objects.requireNonNull(loops, "loops");
        Objects.requireNonNull(threads, "threads");
        Objects.requireNonNull(later, "later");
        Objects.requireNonNull(limits, "limits");
        Objects.requireNonNull(exit, "exit");
    }

    /** Makes the engine of a server. */
    @FunctionalInterface
    public interface EngineFactory {
        EngineLoop.Brain engine(Settings settings, String node, Layout layout);
    }

    /** The connections to the other servers that are alive, by name. */
    Map<String, Channel> otherServers() {
        return cluster.clients()
                .map(clients -> new PeerChannels(cluster.peers(), clients).otherServers())
                .orElse(Map.of());
    }

    /** This node as gossip shows it to the others; call it after the agent has started. */
    Peer self() {
        Member member = SelfMember.of(settings, identity.id(), version, agent.rpcPort(), agent.journalId());
        SortedMap<String, String> attributes = new TreeMap<>(RpcSecurity.attributes(settings));
        attributes.put(
                Peer.EXECUTORS, agent.executors().keySet().stream().sorted().collect(Collectors.joining(",")));
        attributes.put(Peer.TASKS, "yes");
        attributes.put(Peer.FEATURES, StoreFormat.ANNOUNCEMENT);
        attributes.put(Peer.JOBS_HEAP, Long.toString(Heap.forJobs()));
        return new Peer(member, identity.starts(), Optional.empty(), attributes);
    }
}
