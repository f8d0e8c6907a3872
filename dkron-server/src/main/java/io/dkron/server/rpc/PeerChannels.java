package io.dkron.server.rpc;

import io.dkron.agent.gossip.Peer;
import io.dkron.agent.gossip.Peers;
import io.dkron.agent.rpc.RpcClients;
import io.dkron.core.cluster.Member;
import io.grpc.Channel;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** Connections to the nodes that are alive according to gossip. Safe for many threads. */
public final class PeerChannels {
    private final Peers peers;
    private final RpcClients clients;

    public PeerChannels(Peers peers, RpcClients clients) {
        this.peers = Objects.requireNonNull(peers, "peers");
        this.clients = Objects.requireNonNull(clients, "clients");
    }

    /** The connection to the leader; empty if none is known or this server leads. */
    public Optional<Channel> leader() {
        return peers.leader().map(Peer::member).filter(this::isOther).flatMap(this::channel);
    }

    /** The connection to the node of this name; empty if it is not alive or is this one. */
    public Optional<Channel> node(String name) {
        return peers.named(name)
                .map(Peer::member)
                .filter(m -> m.alive() && isOther(m))
                .flatMap(this::channel);
    }

    /** The connections to the other servers that are alive, by name. */
    public Map<String, Channel> otherServers() {
        Map<String, Channel> servers = new TreeMap<>();
        peers.all().stream()
                .map(Peer::member)
                .filter(Member::server)
                .forEach(server -> node(server.name()).ifPresent(channel -> servers.put(server.name(), channel)));
        return servers;
    }

    private boolean isOther(Member member) {
        return !member.id().equals(peers.self().member().id());
    }

    private Optional<Channel> channel(Member member) {
        try {
            return Optional.of(clients.channel(new InetSocketAddress(member.address(), member.rpcPort())));
        } catch (IllegalStateException e) {
            return Optional.empty(); // the node stops
        }
    }
}
