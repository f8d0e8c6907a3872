package io.dkron.server.cluster;

import io.dkron.agent.gossip.Encryption;
import io.dkron.agent.gossip.Peer;
import io.dkron.core.store.LocalStore;
import io.dkron.core.store.Store;
import io.dkron.raft.RaftGroup;
import io.dkron.raft.RaftOperations;
import io.dkron.raft.RaftSettings;
import io.dkron.server.leader.Election;
import io.grpc.BindableService;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.function.Supplier;

/** Servers that replicate the embedded store: gossip, and Raft with a store on each server's disk. */
public final class EmbeddedCluster extends GossipedCluster {
    /**
     * What it needs.
     *
     * @param raft the settings of Raft
     * @param contact gossip and connections
     * @param store opens the store on this node's disk
     * @param leaderKey the key of the leader record
     * @param knownCluster reads the cluster id from a store that an earlier version wrote
     * @param workers threads for short work
     */
    public record Parts(
            RaftSettings raft,
            Contact contact,
            Supplier<LocalStore> store,
            String leaderKey,
            Function<Store, Optional<String>> knownCluster,
            Executor workers,
            ScheduledExecutorService later) {
        public Parts {
            Objects.requireNonNull(raft, "raft");
            Objects.requireNonNull(contact, "contact");
            Objects.requireNonNull(store, "store");
            Objects.requireNonNull(leaderKey, "leaderKey");
            Objects.requireNonNull(knownCluster, "knownCluster");
            Objects.requireNonNull(workers, "workers");
            Objects.requireNonNull(later, "later");
        }
    }

    /** Longer than a server that follows a leader needs to confirm that its copy is current. */
    private static final Duration SYNC_MARGIN = Duration.ofSeconds(5);

    private static final Duration NOTICE_FOR = Duration.ofHours(1);

    private final RaftGroup group;
    private final RaftElection election;
    private volatile OptionalLong supersededAt = OptionalLong.empty(); // time of nanoTime

    public EmbeddedCluster(Parts parts) {
        super(parts.contact());
        election = new RaftElection(this::group);
        Encryption encryption = parts.contact().gossip().encryption();
        FormatRule rule = new FormatRule(parts.leaderKey(), election::store, raftId -> group().peer(raftId));
        group = new RaftGroup(new RaftGroup.Parts(
                parts.raft(),
                peers(),
                parts.contact().clients(),
                parts.store(),
                parts.knownCluster(),
                () -> List.of(encryption.protocol("raft")),
                List.of(rule, this),
                election,
                rule,
                parts.workers(),
                parts.later(),
                parts.contact().fatal()));
    }

    private RaftGroup group() {
        return group;
    }

    @Override
    public Election election() {
        return election;
    }

    @Override
    public Optional<RaftOperations> raft() {
        return Optional.of(group.operations());
    }

    /** {@inheritDoc} The last server of a cluster works, although the ones in its {@code join} list are gone. */
    @Override
    public Optional<String> trouble() {
        return super.trouble().filter(any -> !group.isLastMember());
    }

    @Override
    public Duration copyAge() {
        return group.copyAge();
    }

    @Override
    public boolean removed() {
        return group.removed() || isSuperseded();
    }

    @Override
    void onSuperseded(Peer by) {
        group.heardOfRecovery(by);
        supersededAt = OptionalLong.of(System.nanoTime());
    }

    /** Only while this server has no leader: the recovery of a copy must not disturb a cluster that works. */
    private boolean isSuperseded() {
        OptionalLong told = supersededAt;
        return told.isPresent()
                && group.copyAge().compareTo(SYNC_MARGIN.plusNanos(System.nanoTime() - told.getAsLong())) > 0;
    }

    @Override
    public List<String> notices() {
        List<String> notices = new ArrayList<>(group.notices());
        if (isSuperseded()) {
            notices.add("the cluster was recovered without this server; empty its data directory to join as a new one");
        } else if (supersededAt.isPresent() && System.nanoTime() - supersededAt.getAsLong() < NOTICE_FOR.toNanos()) {
            notices.add("a cluster that was recovered from this one is running too, so jobs may run twice; unless that"
                    + " is a copy, stop the servers of this one and empty their data directories");
        }
        return notices;
    }

    @Override
    public boolean storeDamaged() {
        return group.storeDamaged();
    }

    @Override
    public List<BindableService> services() {
        return group.services();
    }

    @Override
    public void start(Peer self) throws IOException {
        super.start(group.introduced(self));
    }

    @Override
    public Optional<String> leave() {
        RaftOperations.Answer answer = group.leave();
        return answer.change() == RaftOperations.Change.DONE ? Optional.empty() : Optional.of(answer.detail());
    }
}
