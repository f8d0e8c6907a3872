package io.dkron.raft;

import io.dkron.agent.gossip.Peer;
import io.dkron.agent.gossip.Peers;
import io.dkron.agent.rpc.RpcClients;
import io.dkron.core.store.BatchListener;
import io.dkron.core.store.LocalStore;
import io.dkron.core.store.Store;
import io.grpc.BindableService;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jgroups.stack.Protocol;

/**
 * This server as a member of the group that replicates one store.
 *
 * <p>Order of calls: create it; register {@link #services} and start the RPC server; start gossip; call {@link #start},
 * which returns at once. The group then creates a cluster, alone or with the expected servers, asks for admission, or
 * rejoins as a member; {@link #trouble} says what it waits for. The {@link Leadership} learns who leads. The group
 * itself adds Raft id, address, cluster id and the expected number of servers to this node's gossip. To stop, call
 * {@link #handOver} while the node still works, then {@link #close}. To leave for good, call {@link #leave}, then
 * {@link #close}.
 *
 * <p>Safe for many threads.
 */
public final class RaftGroup implements AutoCloseable {
    /**
     * What a group needs.
     *
     * @param store opens this server's store; called again after it failed
     * @param knownCluster reads the cluster id from the store of a single server that had no group
     * @param encryption creates the protocols that encrypt the channel, above its transport; an empty list for none
     * @param listeners told of every batch that is applied here
     * @param leadership told who leads
     * @param rule which servers may lead
     * @param workers runs short tasks, and two long loops
     * @param later runs delayed tasks
     * @param fatal ends the process for the given reason, if only a restart can help
     */
    public record Parts(
            RaftSettings settings,
            Peers peers,
            RpcClients clients,
            Supplier<LocalStore> store,
            Function<Store, Optional<String>> knownCluster,
            Supplier<List<Protocol>> encryption,
            List<BatchListener> listeners,
            Leadership leadership,
            LeaderRule rule,
            Executor workers,
            ScheduledExecutorService later,
            Consumer<String> fatal) {
        public Parts {
            Objects.requireNonNull(settings, "settings");
            Objects.requireNonNull(peers, "peers");
            Objects.requireNonNull(clients, "clients");
            Objects.requireNonNull(store, "store");
            Objects.requireNonNull(knownCluster, "knownCluster");
            Objects.requireNonNull(encryption, "encryption");
            Objects.requireNonNull(leadership, "leadership");
            Objects.requireNonNull(rule, "rule");
            Objects.requireNonNull(workers, "workers");
            Objects.requireNonNull(later, "later");
            Objects.requireNonNull(fatal, "fatal");
            listeners = List.copyOf(listeners);
        }
    }

    private final RaftSettings settings;
    private final ServerLifecycle lifecycle;
    private final ServerState serverState;
    private final GroupService service;
    private final ReplicatedStore store;
    private final Duration silence;

    public RaftGroup(Parts parts) {
        Objects.requireNonNull(parts, "parts");
        settings = parts.settings();
        lifecycle = new ServerLifecycle(parts);
        serverState = lifecycle.serverState();
        service = new GroupService(lifecycle.requestHandler());
        store = new ReplicatedStore(serverState, parts.settings().timeout());
        silence = parts.settings().silence();
    }

    /**
     * Adds the cluster of this node's data to what gossip first tells about it. Without that, any cluster would admit
     * the node until its store is open. Likewise, a retired server would get runs until then.
     *
     * @throws IOException if a file is damaged, or the cluster was recovered without this server; the message names the file
     */
    public Peer introduced(Peer self) throws IOException {
        Optional<RaftMembership> known =
                Recovery.isAsked(settings) ? Optional.empty() : RaftMembershipFile.peek(settings.folder());
        if (known.isPresent()) {
            Optional<String> refusal = new SupersededMarker(settings.folder()).refusal(known.get());
            if (refusal.isPresent()) {
                throw new IOException(refusal.get());
            }
        }
        Optional<RaftMembership> member = known.filter(membership -> membership.phase() == RaftMembership.Phase.MEMBER);
        return member.flatMap(RaftMembership::cluster)
                .map(self::inCluster)
                .orElse(self)
                .withRetired(member.isEmpty() && Files.exists(settings.retiredFile()));
    }

    /** Starts to take part; returns at once. Call it once. */
    public void start() {
        lifecycle.start();
    }

    /** The gRPC services for other servers; register them before {@link #start}. */
    public List<BindableService> services() {
        return List.of(service);
    }

    /** The replicated store. It exists from the beginning, but its calls fail until this server's copy is open. */
    public ReplicatedStore store() {
        return store;
    }

    /** Shows the group to operators and lets them change it; works on any server. */
    public RaftOperations operations() {
        return lifecycle.operations();
    }

    /** The id of the cluster that this server belongs to; empty while it belongs to none. */
    public Optional<String> clusterId() {
        return serverState.clusterId();
    }

    /** This server's Raft id; empty before the data directory was read. */
    public Optional<String> raftId() {
        return serverState.raftId();
    }

    /** The node with that Raft id, if gossip knows it. */
    public Optional<Peer> peer(String raftId) {
        return serverState.peer(raftId);
    }

    /** Why this server takes no part, or why there is no leader; empty while all is well. */
    public Optional<String> trouble() {
        return serverState.trouble();
    }

    /** What an operator should know about this server's data although all is well; one or two sentences each. */
    public List<String> notices() {
        return serverState.notices();
    }

    /** Whether damage was found in this server's store or log; {@link #notices} describes it. */
    public boolean storeDamaged() {
        return serverState.damage().isPresent();
    }

    /** For how long this server's copy may have missed commits; the time before its start counts too. */
    public Duration copyAge() {
        return lifecycle.copyAge();
    }

    /** That node claims that its cluster was recovered from this one. It is asked while this server has no leader. */
    public void heardOfRecovery(Peer by) {
        serverState.successor(by);
    }

    /** Whether this server is the only member, because the others were removed or lost in a recovery. */
    public boolean isLastMember() {
        RaftMembership membership = serverState.membership();
        return serverState.isSoleMember()
                && (membership.predecessor().isPresent()
                        || !membership.removed().isEmpty());
    }

    /** Whether this server knows that it was removed, and has not caught up as a new member since. */
    public boolean removed() {
        return lifecycle.removed();
    }

    /** Whether this server leads and has applied all earlier commits. */
    public boolean leads() {
        return serverState.member().filter(RaftMember::ready).isPresent();
    }

    /**
     * Whether this server still leads: true only if a majority accepted a new entry from it after this call. Blocks, at
     * most for the time after which a silent server counts as failed.
     */
    public boolean confirm() {
        Optional<RaftMember> now = serverState.member();
        if (now.isEmpty() || !now.get().ready() || serverState.isQuiet()) {
            return false;
        }
        long term = now.get().term();
        try {
            now.get().barrier().get(silence.toMillis(), TimeUnit.MILLISECONDS);
            return now.get().leads() && now.get().term() == term;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        }
    }

    /** Time since a majority last heard this server as the leader; practically infinite if it does not lead. */
    public Duration sinceMajority() {
        return serverState.sinceMajority();
    }

    /**
     * Time without a heartbeat: on the leader since a majority heard it, on others since they heard the leader.
     * Practically infinite if no leader is known.
     */
    public Duration silence() {
        return serverState.silence();
    }

    /**
     * Transfers leadership to the most up-to-date follower. New commits are refused from now on; those in flight finish
     * first. Does nothing if this server does not lead. Blocks.
     *
     * @return whether another server can lead now; if not, this one accepts commits again
     */
    public boolean handOver(Duration atMost) {
        try {
            return lifecycle.operations().transferLeadership(Optional.empty(), atMost);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /**
     * Leaves the group for good: transfers leadership, removes this server from the members, and marks its data, so
     * that the next start joins as a new server. The only server keeps its data valid. Call {@link #close} afterwards.
     * Blocks for up to half a minute.
     *
     * @return done, or the reason why this server is still a member
     */
    public RaftOperations.Answer leave() {
        try {
            return lifecycle.operations().leave();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new RaftOperations.Answer(RaftOperations.Change.UNAVAILABLE, "interrupted");
        }
    }

    /** Stops taking part; the server remains a member. */
    @Override
    public void close() {
        lifecycle.close();
    }

    /** Ends as a killed process does. For tests. */
    void kill() {
        lifecycle.kill();
    }

    ServerState serverState() {
        return serverState;
    }

    GroupRequestHandler requestHandler() {
        return lifecycle.requestHandler();
    }
}
