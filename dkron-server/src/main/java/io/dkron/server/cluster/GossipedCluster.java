package io.dkron.server.cluster;

import io.dkron.agent.gossip.Gossip;
import io.dkron.agent.gossip.GossipConfig;
import io.dkron.agent.gossip.GossipHost;
import io.dkron.agent.gossip.Peer;
import io.dkron.agent.gossip.Peers;
import io.dkron.agent.rpc.RpcClients;
import io.dkron.core.store.Batch;
import io.dkron.core.store.BatchListener;
import io.dkron.server.service.cluster.ClusterService.ForgetAnswer;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** The part that embedded and external stores have in common: servers find each other by gossip. */
public abstract class GossipedCluster implements ClusterPart, BatchListener {
    /**
     * What it needs.
     *
     * @param gossip how this server finds the others
     * @param clients connections to other nodes' RPC ports
     * @param fatal ends the process for the given reason
     */
    public record Contact(GossipConfig gossip, RpcClients clients, Consumer<String> fatal) {
        public Contact {
            Objects.requireNonNull(gossip, "gossip");
            Objects.requireNonNull(clients, "clients");
            Objects.requireNonNull(fatal, "fatal");
        }
    }

    private final Contact contact;
    private final LatePeers peers = new LatePeers();
    private volatile Optional<Gossip> gossip = Optional.empty();
    private volatile Optional<BatchListener> listener = Optional.empty();
    private volatile Optional<Consumer<String>> forgotten = Optional.empty();

    GossipedCluster(Contact contact) {
        this.contact = contact;
    }

    @Override
    public final Peers peers() {
        return peers;
    }

    @Override
    public final Optional<RpcClients> clients() {
        return Optional.of(contact.clients());
    }

    @Override
    public final void listener(BatchListener batches) {
        listener = Optional.of(batches);
    }

    @Override
    public final void onForgotten(Consumer<String> callback) {
        forgotten = Optional.of(callback);
    }

    @Override
    public final void applied(long index, Batch batch, long version) {
        listener.ifPresent(l -> l.applied(index, batch, version));
    }

    @Override
    public final void replaced(long index) {
        listener.ifPresent(l -> l.replaced(index));
    }

    @Override
    public void start(Peer self) throws IOException {
        Gossip started = Gossip.start(contact.gossip(), self, new GossipHost() {
            @Override
            public void fatal(String reason) {
                contact.fatal().accept(reason);
            }

            @Override
            public void reaped(Peer peer) {
                forgotten.ifPresent(callback -> callback.accept(peer.member().name()));
            }

            @Override
            public void superseded(Peer by) {
                onSuperseded(by);
            }

            @Override
            public boolean believes(Peer peer) {
                return contact.clients().believes(peer);
            }
        });
        contact.clients().onDisproved(started::judgeAgain);
        gossip = Optional.of(started);
        peers.begin(started);
    }

    /** See {@link GossipHost#superseded}. */
    void onSuperseded(Peer by) {}

    @Override
    public Optional<String> trouble() {
        return gossip.filter(g -> !g.joined()).map(g -> "none of the nodes to join has admitted this one yet");
    }

    @Override
    public final void leaving(boolean forGood) {
        gossip.ifPresent(g -> g.leaving(forGood));
    }

    @Override
    public final ForgetAnswer forget(String name) {
        return gossip.map(g -> switch (g.forget(name)) {
                    case DONE -> ForgetAnswer.DONE;
                    case UNKNOWN -> ForgetAnswer.UNKNOWN;
                    case ALIVE -> ForgetAnswer.ALIVE;
                })
                .orElse(ForgetAnswer.UNKNOWN);
    }

    @Override
    public void stop() {
        gossip.ifPresent(Gossip::close);
    }
}
