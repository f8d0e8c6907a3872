package io.dkron.raft;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Shows the Raft group to operators and lets them change it. Only with the embedded store. Safe for many threads. */
public interface RaftOperations {
    /**
     * A server of the group.
     *
     * @param id its Raft id
     * @param node name of its node; empty if gossip does not know it
     * @param address {@code host:port} of Raft
     * @param state {@code leader}, {@code follower} or {@code failed}
     * @param voter whether it counts for majorities; a new server does once it has caught up
     */
    record Server(String id, String node, String address, String state, boolean voter) {
        public Server {
            Objects.requireNonNull(id, "id");
            Objects.requireNonNull(node, "node");
            Objects.requireNonNull(address, "address");
            Objects.requireNonNull(state, "state");
        }
    }

    /**
     * The group as this node knows it.
     *
     * @param term of Raft; unrelated to the fencing term in the store
     * @param leader Raft id; empty if none is known
     * @param commit index of the newest committed entry
     */
    record Status(long term, Optional<String> leader, long commit, List<Server> servers) {
        public Status {
            Objects.requireNonNull(leader, "leader");
            servers = List.copyOf(servers);
        }
    }

    /** How a change ended. */
    enum Change {
        DONE,
        /** No server of that id or node name is in the group. */
        UNKNOWN,
        /** There is no leader, or the group did not confirm the change in time; it may still take effect. */
        UNAVAILABLE,
        /** The chosen leader is not up to date, or the change would leave no majority. */
        REFUSED
    }

    /**
     * How a change ended, for the operator.
     *
     * @param detail the reason; empty if done
     */
    record Answer(Change change, String detail) {
        public Answer {
            Objects.requireNonNull(change, "change");
            Objects.requireNonNull(detail, "detail");
        }
    }

    Status status();

    /** Removes a server. @param server its Raft id or node name */
    CompletionStage<Answer> remove(String server);

    /** Transfers leadership to a server. @param server its Raft id or node name */
    CompletionStage<Answer> promote(String server);
}
