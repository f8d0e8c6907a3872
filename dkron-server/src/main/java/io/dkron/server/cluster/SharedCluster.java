package io.dkron.server.cluster;

import io.dkron.agent.gossip.Peer;
import io.dkron.core.store.Store;
import io.dkron.raft.RaftOperations;
import io.dkron.server.leader.Election;
import io.dkron.server.lease.LeaseElection;
import io.dkron.server.lease.Nonces;
import io.dkron.server.lease.SharedCopy;
import io.dkron.server.rpc.FeedFollower;
import io.dkron.server.rpc.FeedService;
import io.dkron.server.rpc.PeerChannels;
import io.grpc.BindableService;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;

/** Servers that share an external store: gossip, the lease in the store, and the leader's feed. */
public final class SharedCluster extends GossipedCluster {
    /**
     * What it needs.
     *
     * @param store the external store, without a guard
     * @param leaderKey the key of the leader record
     * @param nonces marks for this node's leaderships
     * @param contact gossip and connections
     * @param loops runs each of two long loops on a thread of its own
     */
    public record Parts(Store store, String leaderKey, Nonces nonces, Contact contact, Executor loops) {
        public Parts {
            Objects.requireNonNull(store, "store");
            Objects.requireNonNull(leaderKey, "leaderKey");
            Objects.requireNonNull(nonces, "nonces");
            Objects.requireNonNull(contact, "contact");
            Objects.requireNonNull(loops, "loops");
        }
    }

    private final Parts parts;
    private final SharedCopy copy;
    private final LeaseElection election;
    private final FeedFollower follower;
    private final List<AutoCloseable> watching = new ArrayList<>();

    public SharedCluster(Parts parts) {
        super(parts.contact());
        this.parts = parts;
        copy = new SharedCopy(parts.store(), this, parts.leaderKey());
        election = new LeaseElection(new LeaseElection.Parts(
                parts.store(),
                copy,
                parts.leaderKey(),
                peers(),
                parts.nonces(),
                () -> trouble().isEmpty(),
                parts.loops(),
                System::nanoTime));
        follower =
                new FeedFollower(copy, new PeerChannels(peers(), parts.contact().clients())::leader);
    }

    @Override
    public Election election() {
        return election;
    }

    @Override
    public Duration copyAge() {
        return election.copyAge();
    }

    @Override
    public Optional<RaftOperations> raft() {
        return Optional.empty();
    }

    @Override
    public List<BindableService> services() {
        return List.of(new FeedService(copy));
    }

    @Override
    public void start(Peer self) throws IOException {
        super.start(self);
        watching.add(peers().onChange(election::look));
        watching.add(peers().onChange(follower::changed));
        parts.loops().execute(follower);
    }

    /** {@inheritDoc} The only list of servers is that of gossip, and {@link #leaving} changes it. */
    @Override
    public Optional<String> leave() {
        return Optional.empty();
    }

    @Override
    public void stop() {
        follower.stop();
        for (AutoCloseable watch : watching) {
            try {
                watch.close();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }
        super.stop();
    }
}
