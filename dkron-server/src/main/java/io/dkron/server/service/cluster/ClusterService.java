package io.dkron.server.service.cluster;

import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.cluster.TargetSelector;
import io.dkron.raft.RaftOperations;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The cluster as this node sees it, and the node itself. Safe for many threads. */
public final class ClusterService {
    /** What this node knows about itself and the others. */
    public interface View {
        Member self();

        /** All known members, ordered by name. */
        List<Member> members();

        /** See {@link ClusterService#outlook}. */
        List<Member> outlook();

        /** The leader; empty if none is known. */
        Optional<Member> leader();

        /** The leader's term; 0 while none is known. */
        long term();

        /** Whether a living member has an executor of this name. */
        boolean hasExecutor(String name);

        /** The executors of living members, ordered by name. */
        List<Installed> executors();

        /** The processors of this node, ordered by name. */
        List<Installed> processors();

        Format format();

        /**
         * How far the clocks of other servers are ahead of this node's, by node name; negative if they are behind. Only
         * those that were measured recently.
         */
        Map<String, Duration> clockOffsets();

        /** The Raft group; empty with an external store, which has none. */
        Optional<RaftOperations> raft();

        /** Removes a failed member from the lists of all nodes; see {@link ClusterService#forget}. */
        CompletionStage<ForgetAnswer> forget(String name);
    }

    private final View view;
    private final Readiness readiness;
    private final String backend;
    private final Supplier<CompletionStage<LeaveAnswer>> leave;

    /**
     * @param backend the name of the store's backend
     * @param leave makes this node leave for good
     */
    public ClusterService(
            View view, Readiness readiness, String backend, Supplier<CompletionStage<LeaveAnswer>> leave) {
        this.view = Objects.requireNonNull(view, "view");
        this.readiness = Objects.requireNonNull(readiness, "readiness");
        this.backend = Objects.requireNonNull(backend, "backend");
        this.leave = Objects.requireNonNull(leave, "leave");
    }

    /** This node. */
    public Member self() {
        return view.self();
    }

    /** All known members, ordered by name. */
    public List<Member> members() {
        return view.members();
    }

    /** The members as the engine sees them: one that was stopped is expected back, and has not left. */
    public List<Member> outlook() {
        return view.outlook();
    }

    /** How many members have this status. */
    public int count(MemberStatus status) {
        return (int) members().stream().filter(m -> m.status() == status).count();
    }

    /** The leader; empty if none is known. */
    public Optional<Member> leader() {
        return view.leader();
    }

    /** Whether this node leads. */
    public boolean leads() {
        return view.leader().filter(l -> l.id().equals(self().id())).isPresent();
    }

    /** The leader's term; 0 while none is known. */
    public long term() {
        return view.term();
    }

    /** Whether a living member has an executor of this name. */
    public boolean hasExecutor(String name) {
        return view.hasExecutor(name);
    }

    /** The executors of living members, ordered by name; with keys if this node has them too. */
    public List<Installed> executors() {
        return view.executors();
    }

    /** The processors of this node, ordered by name. */
    public List<Installed> processors() {
        return view.processors();
    }

    /**
     * The state of an upgrade.
     *
     * @param version of the stored data; 0 until this server has read them
     * @param olderServers those with an older format than this server, sorted; also those that are down
     */
    public record Format(int version, List<String> olderServers) {}

    public Format format() {
        return view.format();
    }

    /** How far the clocks of other servers are ahead of this node's, by node name; only those measured recently. */
    public Map<String, Duration> clockOffsets() {
        return view.clockOffsets();
    }

    /** The Raft group; empty with an external store, which has none. */
    public Optional<RaftOperations> raft() {
        return view.raft();
    }

    /**
     * The living members from which a job with these tags would choose now, ordered by name: those in the leader's
     * region with all tags. Counts in tags are ignored.
     */
    public List<Member> match(SortedMap<String, String> tags) {
        return TargetSelector.matching(tags, members(), region());
    }

    /** The region in which the leader chooses nodes. */
    public String region() {
        return leader().orElseGet(this::self).tags().getOrDefault("region", "");
    }

    /**
     * Removes a failed member at once, without its grace time: it is no longer listed, a server is removed from Raft,
     * and its runs are no longer waited for. A member that only seemed to have failed joins again when it is back.
     */
    public CompletionStage<ForgetAnswer> forget(String name) {
        return view.forget(name);
    }

    /** The vote that a failed or departed member still has in the Raft group. */
    public Optional<RaftOperations.Server> voterOfAbsent(String name) {
        boolean isAbsent = members().stream().anyMatch(member -> member.name().equals(name) && !member.alive());
        return raft().filter(any -> isAbsent).stream()
                .flatMap(raft -> raft.status().servers().stream())
                .filter(server -> server.voter() && server.node().equals(name))
                .findFirst();
    }

    /** The name of the store's backend. */
    public String backend() {
        return backend;
    }

    /** Whether the store answers. */
    public boolean storeUp() {
        return readiness.storeTrouble().isEmpty();
    }

    /** Whether this node is ready, and why not. */
    public Readiness readiness() {
        return readiness;
    }

    /**
     * Leaves the cluster for good: waits for this node's running executions, answers, and ends the process. If living
     * agents would be left without a server, it is refused, and nothing is done.
     */
    public CompletionStage<LeaveAnswer> leave() {
        return leavesAgentsAlone() ? CompletableFuture.completedFuture(LeaveAnswer.LAST_SERVER) : leave.get();
    }

    private boolean leavesAgentsAlone() {
        List<Member> others = members().stream()
                .filter(member -> member.alive() && !member.id().equals(self().id()))
                .toList();
        return !others.isEmpty() && others.stream().noneMatch(Member::server);
    }

    /** How a request to remove a failed member ended. */
    public enum ForgetAnswer {
        DONE,
        /** No member has that name. */
        UNKNOWN,
        /** Refused: it has not failed. */
        ALIVE
    }

    /** How a request to leave ended. */
    public enum LeaveAnswer {
        /** Done; the process ends. */
        LEFT,
        /** The process ends, but no leader could take its vote away. */
        STILL_VOTER,
        /** Refused: this is the last server and agents are alive. */
        LAST_SERVER
    }
}
