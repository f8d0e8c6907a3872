package io.dkron.core.engine.placement;

import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.cluster.TargetSelector;
import io.dkron.core.engine.Exclusion;
import io.dkron.core.engine.NodeFilter;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.engine.state.Members;
import io.dkron.core.engine.state.RunGroup;
import io.dkron.core.execution.CompositeRun;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.execution.Workspace;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.Place;
import io.dkron.core.job.RetryNode;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.maintenance.Cordon;
import io.dkron.core.queue.WaitReason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * Chooses the nodes of every execution, and knows their load. No other part of the engine matches jobs with members. It
 * records and sends nothing.
 */
public final class Placement {
    private static final int MAX_REMEMBERED = 100; // nodes in a job's record

    private final Members members;
    private final RunsByNode runs;
    private final NodeSlots slots;
    private final NodeFilter filter;
    private final Map<String, Cordon> cordons;
    private final NodeRanking ranking;
    private final WorkerCapacity workers;

    public Placement(
            LeaderContext context,
            Members members,
            RunsByNode runs,
            NodeSlots slots,
            Map<String, Cordon> cordons,
            WorkerCapacity workers) {
        this.workers = workers;
        this.members = members;
        this.runs = runs;
        this.slots = slots;
        this.cordons = cordons;
        this.filter = new NodeFilter(context.settings().region(), cordons);
        this.ranking = new NodeRanking(slots, context.random());
    }

    /** The nodes for a new run, ordered by name; empty if none is available. Full ones come last in the choice. */
    public List<Member> choose(JobEntry entry, ToIntFunction<String> reserved) {
        List<Member> candidates = candidates(entry);
        int count = TargetSelector.count(entry.definition().tags());
        return candidates.size() <= count ? candidates : ranking.best(entry, candidates, count, reserved);
    }

    /** The one node for a task, whatever count the job's tags have; empty if none has room. */
    public Optional<Member> chooseForTask(JobEntry entry, ToIntFunction<String> reserved) {
        JobDefinition job = entry.definition();
        if (job.isHead()) {
            return Optional.of(virtual(CompositeRun.STEPS.node(), CompositeRun.JOURNAL));
        }
        Optional<WorkerTarget> method = WorkerTarget.of(job);
        if (method.isPresent()) {
            return method.filter(target -> workers.takesTasks(target) && !workers.isBusy(target, entry))
                    .map(Placement::application);
        }
        return best(entry, withRoom(nodesForTasks(job), job, reserved));
    }

    /**
     * Whether {@link #chooseForTask} would find a node, and for a method, whether a worker would have a slot.
     *
     * @param ahead the methods of earlier tasks, each of which needs a worker's slot
     */
    public boolean hasRoomForTask(JobEntry entry, ToIntFunction<String> reserved, List<WorkerTarget> ahead) {
        JobDefinition job = entry.definition();
        return WorkerTarget.of(job)
                .map(method -> workers.hasRoomForTask(method, ahead) && !workers.isBusy(method, entry))
                .orElseGet(() -> job.isHead()
                        || !withRoom(nodesForTasks(job), job, reserved).isEmpty());
    }

    /** Where to keep slots for a waiting task: on the first node that has room, or else on all. */
    public List<String> nodesToReserve(JobEntry entry, ToIntFunction<String> reserved) {
        if (!members.anyHasSlots()) {
            return List.of();
        }
        List<Member> all = nodesForTasks(entry.definition());
        List<Member> free = withRoom(all, entry.definition(), reserved);
        return (free.isEmpty() ? all : free.subList(0, 1))
                .stream().map(Member::name).toList();
    }

    private List<Member> nodesForTasks(JobDefinition job) {
        return TargetSelector.wantsMoreThan(0, job.tags()) ? available(job) : List.of();
    }

    private List<Member> withRoom(List<Member> nodes, JobDefinition job, ToIntFunction<String> reserved) {
        return nodes.stream()
                .filter(member -> slots.hasRoom(member, job, reserved))
                .toList();
    }

    /** A node for the job's tasks, although it may be full. */
    public Optional<Member> anyForTask(JobEntry entry) {
        return canPlace(entry.definition()) ? best(entry, available(entry.definition())) : Optional.empty();
    }

    /** Whether {@link #choose} would find a node. */
    public boolean canPlace(JobDefinition job) {
        Optional<WorkerTarget> method = WorkerTarget.of(job);
        if (method.isPresent()) {
            return mayBeServed(method.get());
        }
        return job.isHead()
                || (TargetSelector.wantsMoreThan(0, job.tags())
                        && !available(job).isEmpty());
    }

    /** After an election that is assumed, until the workers had time to register again. */
    private boolean mayBeServed(WorkerTarget method) {
        return !workers.absence(method).equals(Optional.of(WaitReason.NO_WORKER));
    }

    /** Why the job has no node or worker for now. Empty if it has one, and if none is expected. */
    public Optional<WaitReason> absence(JobDefinition job) {
        Optional<WorkerTarget> method = WorkerTarget.of(job);
        if (method.isPresent()) {
            return workers.absence(method.get());
        }
        if (allCordoned(job)) {
            return Optional.of(WaitReason.CORDON);
        }
        return away(job).isEmpty() || canPlace(job) ? Optional.empty() : Optional.of(WaitReason.NODE_AWAY);
    }

    /** Whether the job has no node, and none is expected back. */
    public boolean expectsNone(JobDefinition job) {
        return !canPlace(job) && absence(job).isEmpty();
    }

    /** See {@link WaitReason#WORKERS_BUSY}. */
    public boolean workersAreBusy(JobEntry entry) {
        return WorkerTarget.of(entry.definition())
                .filter(method -> workers.isBusy(method, entry))
                .isPresent();
    }

    /**
     * Whether a new run need not wait for slots; also true if no node is available at all. A run on several nodes begins
     * as soon as one has room, and its other executions wait for theirs. Only one run of a job does so at a time, so a
     * node that stays full collects no backlog.
     *
     * @param reserved the slots of a node that are kept for runs ahead of this one, so that heavy runs do not starve
     */
    public boolean hasRoom(JobEntry entry, ToIntFunction<String> reserved) {
        if (!members.anyHasSlots()) {
            return true;
        }
        JobDefinition job = entry.definition();
        List<Member> candidates = candidates(entry);
        List<Member> full = candidates.stream()
                .filter(m -> !slots.hasRoom(m, job, reserved))
                .toList();
        int free = candidates.size() - full.size();
        if (full.isEmpty() || free >= TargetSelector.count(job.tags())) {
            return true;
        }
        return free > 0
                && !slots.hasWaiter(job.name())
                && full.stream().allMatch(member -> reserved.applyAsInt(member.name()) == 0);
    }

    /** Whether a run that starts on all its nodes at once would need one that has no room. */
    public boolean wouldOverfill(JobEntry entry, ToIntFunction<String> reserved) {
        int full = fullNodes(entry, reserved).size();
        return full > 0
                && candidates(entry).size() - full
                        < TargetSelector.count(entry.definition().tags());
    }

    /** The nodes among which a new run would choose, and that have no room for it. */
    public List<String> fullNodes(JobEntry entry, ToIntFunction<String> reserved) {
        return candidates(entry).stream()
                .filter(member -> !slots.hasRoom(member, entry.definition(), reserved))
                .map(Member::name)
                .toList();
    }

    /** How many of the node's {@code slots} are not taken. */
    public long freeSlots(String node) {
        return members.find(node).map(Member::slots).orElse(0) - slots.used(node);
    }

    /** The listener gets a node that may have room again. It is called in the middle of a step, so it must start nothing. */
    public void onRoom(Consumer<String> listener) {
        slots.onRoom(listener);
    }

    /** As {@link #onRoom}, for the slots of workers. */
    public void onWorkerRoom(Runnable listener) {
        workers.onRoom(listener);
    }

    /** Whether the job would run on more nodes than are available. */
    public boolean wantsMoreNodes(JobDefinition job) {
        return TargetSelector.wantsMoreThan(available(job).size(), job.tags());
    }

    /** The members that match the job, are out of reach, and are expected back or to be replaced. */
    public List<Member> away(JobDefinition job) {
        return TargetSelector.wantsMoreThan(0, job.tags()) ? judged(job, Optional.of(Exclusion.AWAY)) : List.of();
    }

    /** The members that match the job, whatever their state. */
    public List<Member> matching(JobDefinition job) {
        return members.all().stream()
                .filter(member -> filter.matches(member, job))
                .toList();
    }

    /** Whether cordons are the only reason why the job has no node: none is available or about to come back. */
    public boolean allCordoned(JobDefinition job) {
        return !cordons.isEmpty()
                && WorkerTarget.of(job).isEmpty() // it runs on no member
                && !judged(job, Optional.of(Exclusion.CORDONED)).isEmpty()
                && !canPlace(job)
                && away(job).isEmpty();
    }

    public boolean isCordoned(String node) {
        return cordons.containsKey(node);
    }

    /** A member that has the job's tags but can never run it, with the reason; for a message. */
    public Optional<String> describeUnfit(JobDefinition job) {
        return members.all().stream()
                .filter(member -> member.alive() && TargetSelector.accepts(member, job.tags()))
                .sorted(Comparator.comparing(member -> member.lacksExecutor(job.executor())))
                .flatMap(member -> filter.mismatch(member, job).map(reason -> describe(reason, member, job)).stream())
                .findFirst();
    }

    private String describe(Exclusion reason, Member member, JobDefinition job) {
        return "node " + member.name() + " " + filter.describe(reason, member, job);
    }

    /** The member to which an execution is bound; empty if it cannot take the job now. It may be full. */
    public Optional<Member> bound(JobDefinition job, String node) {
        Optional<WorkerTarget> method = WorkerTarget.of(job);
        if (method.isPresent()) {
            return method.map(Placement::application).filter(app -> app.name().equals(node));
        }
        return members.find(node)
                .filter(member -> filter.mismatch(member, job).isEmpty()
                        && filter.unavailable(member).isEmpty());
    }

    /** Whether the node is a member that takes no work now, but may do so again. */
    public boolean isExpectedBack(String node) {
        return members.find(node)
                .flatMap(filter::unavailable)
                .filter(Exclusion::isTemporary)
                .isPresent();
    }

    /**
     * Whether the node is known not to run this job. A run that was bound to it earlier must not start then: it would
     * get the job's present command, whose author may have no access to that node.
     */
    public boolean excludes(JobDefinition job, String node) {
        if (WorkerTarget.of(job).isPresent()) {
            return bound(job, node).isEmpty();
        }
        return members.find(node)
                .flatMap(member -> filter.mismatch(member, job))
                .isPresent();
    }

    /** The node to which the next attempt moves; empty if it stays where this one failed. */
    public Optional<Member> chooseForRetry(JobEntry entry, Execution failed) {
        return best(entry, alternatives(entry, failed, failed.attempt() + 1, wasReplaced(failed.node(), false)));
    }

    /**
     * Where the next attempt runs unless it moves. After a transfer that is the new owner, but not if the owner has its own part
     * of the run, whose retry would get the same key.
     */
    public static String nodeOfRetry(JobEntry entry, Execution failed) {
        boolean taken = failed.key().isTransferred()
                && entry.groups().get(failed.group()).executions().stream()
                        .anyMatch(each -> !each.origin().equals(failed.origin())
                                && each.key().original().node().equals(failed.node()));
        return taken ? failed.key().original().node() : failed.node();
    }

    /** As {@link #chooseForRetry}, for the attempt in place of a lost one, which ignores {@code retry_node}. */
    public Optional<Member> chooseForRepeat(JobEntry entry, Execution lost) {
        return best(entry, alternatives(entry, lost, lost.attempt() + 1, true));
    }

    /** Whether {@link #chooseForRepeat} would find a node. */
    public boolean hasNodeForRepeat(JobEntry entry, Execution lost) {
        return !alternatives(entry, lost, lost.attempt() + 1, true).isEmpty();
    }

    /**
     * Whether the node has said that it will not come back, and is gone.
     *
     * @param awaited it has been away for the grace, so that a failed one counts as gone too
     */
    public boolean wasReplaced(String node, boolean awaited) {
        return members.wasRemovedAsReplaceable(node)
                || members.find(node)
                        .filter(member -> member.isReplaceable() && !member.present() && (awaited || !member.away()))
                        .isPresent();
    }

    /** Whether the execution's replaceable node is gone, and the successor that could take it has yet to join. */
    public boolean awaitsSuccessor(JobEntry entry, Execution execution) {
        JobDefinition job = entry.definition();
        return wasReplaced(execution.node(), false)
                && isMovable(entry, execution)
                && !canPlace(job)
                && !away(job).isEmpty();
    }

    /** Whether another node may take the execution if its own stays away. */
    public boolean isMovable(JobEntry entry, Execution execution) {
        return mayMove(entry.definition(), execution.attempt(), isUnbound(execution, true))
                && execution
                        .input()
                        .context()
                        .workspace()
                        .flatMap(own -> Workspace.nodeOf(own.place()))
                        .isEmpty();
    }

    private boolean isUnbound(Execution execution, boolean awaited) {
        return execution.repeats() > 0 || wasReplaced(execution.node(), awaited);
    }

    /** A job without a count runs everywhere, so it has no other member. */
    private static boolean mayMove(JobDefinition job, int attempt, boolean unbound) {
        return TargetSelector.counted(job.tags())
                && (attempt == 1 || unbound || job.get(JobFields.RETRY_NODE) != RetryNode.SAME);
    }

    /** Another node for an execution that its own node did not take (protocol P11). For {@code awaited}, see {@link #wasReplaced}. */
    public Optional<Member> chooseSubstitute(JobEntry entry, Execution refused, boolean awaited) {
        return best(entry, alternatives(entry, refused, refused.attempt(), isUnbound(refused, awaited)));
    }

    /** Whether {@link #chooseSubstitute} would find a node. */
    public boolean hasSubstitute(JobEntry entry, Execution execution) {
        return !alternatives(entry, execution, execution.attempt(), isUnbound(execution, false))
                .isEmpty();
    }

    private Optional<Member> best(JobEntry entry, List<Member> candidates) {
        return candidates.isEmpty()
                ? Optional.empty()
                : Optional.of(ranking.best(entry, candidates, 1, NodeSlots.NONE_RESERVED)
                        .get(0));
    }

    /**
     * The members that could have been chosen too, and that the group does not use yet. If there are none, a retry may
     * return to a node on which one of its own earlier attempts failed.
     */
    private List<Member> alternatives(JobEntry entry, Execution from, int attempt, boolean unbound) {
        JobDefinition job = entry.definition();
        boolean task = from.input().task().isPresent();
        if (!task && !mayMove(job, attempt, unbound)) {
            return List.of();
        }
        Set<String> used = new HashSet<>();
        Set<String> closed = new HashSet<>(Set.of(from.node()));
        for (Execution each : entry.groups().get(from.group()).executions()) {
            String node = each.key().original().node();
            used.add(node);
            if (!each.origin().equals(from.origin()) || each.attempt() >= attempt) {
                closed.add(node); // it has its own part of the run, or has seen this run key
            }
        }
        List<Member> open = available(job).stream()
                .filter(m -> !closed.contains(m.name()))
                .filter(m -> from.input()
                        .context()
                        .workspace()
                        .map(own -> own.place().equals(m.workspacePlace()))
                        .orElse(true))
                .toList();
        List<Member> unused =
                open.stream().filter(m -> !used.contains(m.name())).toList();
        return unused.isEmpty() ? open : unused;
    }

    /** The nodes that the job's record keeps for the next choice. A group without a node does not change them. */
    public static List<String> nodesToRemember(JobEntry entry, RunGroup group) {
        JobDefinition job = entry.definition();
        if (job.get(JobFields.PLACE) != Place.SAME || !TargetSelector.counted(job.tags())) {
            return List.of();
        }
        List<String> nodes = group.lastAttempts().stream()
                .filter(execution -> !execution.journal().isEmpty())
                .map(Execution::node)
                .sorted()
                .limit(MAX_REMEMBERED)
                .toList();
        return nodes.isEmpty() || group.number() < entry.state().lastGroup()
                ? entry.state().lastNodes()
                : nodes;
    }

    /** How many executions run on the node, or may still run there. A retry counts from the end of its pause. */
    public int load(String node) {
        return runs.count(node);
    }

    /** A job that stays on its nodes waits for them if they are full, so it has no others while they are available. */
    private List<Member> candidates(JobEntry entry) {
        JobDefinition job = entry.definition();
        List<Member> available = available(job);
        if (job.get(JobFields.PLACE) != Place.SAME) {
            return available;
        }
        List<Member> last = available.stream()
                .filter(member -> entry.state().lastNodes().contains(member.name()))
                .toList();
        return last.size() >= TargetSelector.count(job.tags()) ? last : available;
    }

    /** The members that can take the job now, whatever their load. */
    public List<Member> available(JobDefinition job) {
        return judged(job, Optional.empty());
    }

    /** The members with this verdict, ordered by name. */
    private List<Member> judged(JobDefinition job, Optional<Exclusion> verdict) {
        Optional<WorkerTarget> method = WorkerTarget.of(job);
        if (method.isPresent()) { // an application always takes a run, which then waits for a worker
            boolean away = verdict.equals(Optional.of(Exclusion.AWAY)) && !mayBeServed(method.get());
            return verdict.isEmpty() || away ? List.of(application(method.get())) : List.of();
        }
        List<Member> found = new ArrayList<>();
        Function<Member, Optional<Exclusion>> check = filter.among(members.all(), job);
        for (Member member : members.all()) {
            if (check.apply(member).equals(verdict)) {
                found.add(member);
            }
        }
        found.sort(Comparator.comparing(Member::name));
        return found;
    }

    /** Stands for all workers of an application; which one gets a run is decided by its claim (protocol P34). */
    private static Member application(WorkerTarget method) {
        return virtual(WorkerClaim.node(method.app()), WorkerClaim.UNCLAIMED);
    }

    private static Member virtual(String node, String journal) {
        return new Member(node, node, "", 0, 0, false, new TreeMap<>(), MemberStatus.ALIVE, journal);
    }

    /** Where a run of the job could begin a workspace now, with the places of these nodes first. */
    public List<String> workspacePlaces(JobEntry entry, List<Member> preferred) {
        return WorkerTarget.of(entry.definition())
                .map(workers::workspacePlaces)
                .orElseGet(() -> Stream.concat(preferred.stream(), available(entry.definition()).stream())
                        .map(Member::workspacePlace)
                        .distinct()
                        .toList());
    }

    /** Whether a later run of the job could use a workspace there. Nodes and workers that are not known yet may have any volume. */
    public boolean mayUseWorkspace(JobDefinition job, String place) {
        List<String> places = WorkerTarget.of(job)
                .map(workers::workspacePlaces)
                .orElseGet(() -> matching(job).stream()
                        .filter(member -> member.status() != MemberStatus.LEFT)
                        .map(Member::workspacePlace)
                        .toList());
        return places.isEmpty() ? job.runsOnNodes() || Workspace.nodeOf(place).isEmpty() : places.contains(place);
    }

    /** An available node that has the workspaces of this place; one of the preferred ones if possible. */
    public Optional<Member> chooseAt(JobEntry entry, String place, List<Member> preferred) {
        Predicate<Member> isThere = member -> member.workspacePlace().equals(place);
        return preferred.stream()
                .filter(isThere)
                .findFirst()
                .or(() -> best(
                        entry,
                        available(entry.definition()).stream().filter(isThere).toList()));
    }
}
