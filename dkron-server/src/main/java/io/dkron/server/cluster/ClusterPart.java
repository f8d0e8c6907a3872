package io.dkron.server.cluster;

import io.dkron.agent.gossip.Peer;
import io.dkron.agent.gossip.Peers;
import io.dkron.agent.rpc.RpcClients;
import io.dkron.core.store.BatchListener;
import io.dkron.raft.RaftOperations;
import io.dkron.server.leader.Election;
import io.dkron.server.service.cluster.ClusterService.ForgetAnswer;
import io.grpc.BindableService;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Connects a server with the others: the members, the election, and the store that they share. Order of calls: {@link
 * #services} go to the RPC server, {@link #listener}, {@link #start}, the election is started; at the end {@link
 * #leaving}, {@link #leave} if it is for good, {@link #stop}.
 */
public interface ClusterPart {
    /** The members; none are known before {@link #start}. */
    Peers peers();

    /** The election, which also provides the store. */
    Election election();

    /** The operator's commands for the Raft group; empty with an external store. */
    Optional<RaftOperations> raft();

    /** Services for other nodes on the RPC port. */
    List<BindableService> services();

    /** Connections to the other nodes; empty if there can be none. */
    Optional<RpcClients> clients();

    /** Sets the listener for batches that are applied to the store. Call it once, before {@link #start}. */
    void listener(BatchListener listener);

    /**
     * Announces this node to the others.
     *
     * @throws IOException if a port cannot be bound
     */
    void start(Peer self) throws IOException;

    /** Why this node is not part of the cluster yet; empty if it is. */
    Optional<String> trouble();

    /** For how long this server's copy of the store may have missed commits. */
    Duration copyAge();

    /** Whether this server knows that it was removed from its cluster, and has not caught up as a new member since. */
    default boolean removed() {
        return false;
    }

    /** Warnings about this node's data, for an operator; the node takes part nevertheless. */
    default List<String> notices() {
        return List.of();
    }

    /** Whether damage was found in this node's own copy of the store; {@link #notices} describes it. */
    default boolean storeDamaged() {
        return false;
    }

    /**
     * Announces that this node leaves. The others send it no new work, and expect it back unless it leaves for good.
     */
    void leaving(boolean forGood);

    /** Makes all members forget one that failed. */
    ForgetAnswer forget(String name);

    /** Sets the listener for names of members that are removed for good. Call it once, before {@link #start}. */
    void onForgotten(Consumer<String> callback);

    /**
     * Takes this node out of the cluster for good; blocks for up to half a minute.
     *
     * @return why it could not be taken out; empty when it was
     */
    Optional<String> leave();

    /** Stops taking part. This node stays a member unless it left. */
    void stop();
}
