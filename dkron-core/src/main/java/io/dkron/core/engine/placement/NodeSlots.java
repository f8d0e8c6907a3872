package io.dkron.core.engine.placement;

import io.dkron.core.cluster.Member;
import io.dkron.core.engine.state.Members;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.RunKey;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/**
 * The slots of each node: how many are taken, and who is next (protocol P29). Nothing of this is stored. A new leader
 * counts the unfinished executions, so no slot can leak.
 *
 * <p>Executions that are bound to a node wait for it in the order of their arrival, and come before new runs. So a heavy
 * one is not overtaken by light ones forever.
 */
public final class NodeSlots {
    public static final ToIntFunction<String> NONE_RESERVED = node -> 0;

    /** An execution that waits for slots. */
    public record Waiter(JobName job, ExecutionId id) {}

    private final Members members;
    private final Map<String, Long> used = new HashMap<>();
    private final Map<String, Map<RunKey, Waiter>> lines = new TreeMap<>();
    private final Map<JobName, Integer> waitersByJob = new HashMap<>();
    private final List<Consumer<String>> listeners = new ArrayList<>();

    public NodeSlots(Members members) {
        this.members = members;
    }

    /** The listener gets the name of a node that may have room again. It is called in the middle of a step. */
    public void onRoom(Consumer<String> listener) {
        listeners.add(listener);
    }

    void take(String node, int weight) {
        used.merge(node, (long) weight, Long::sum);
    }

    void release(String node, int weight) {
        used.computeIfPresent(node, (name, sum) -> sum == weight ? null : sum - weight);
        if (members.find(node).filter(member -> member.slots() > 0).isPresent()) {
            listeners.forEach(listener -> listener.accept(node));
        }
    }

    /** The weights of all executions that run on the node, or may still run there. */
    long used(String node) {
        return used.getOrDefault(node, 0L);
    }

    /** Whether a new run of the job could start on the member now, and leave the reserved slots free. */
    boolean hasRoom(Member member, JobDefinition job, ToIntFunction<String> reserved) {
        return member.slots() == 0
                || (!lines.containsKey(member.name()) && fits(member, job, reserved.applyAsInt(member.name())));
    }

    /** Whether a new execution for which this member was chosen may start at once. */
    public boolean admits(Member member, JobDefinition job) {
        return hasRoom(member, job, NONE_RESERVED);
    }

    /** Whether the waiting execution may start on its member now. */
    public boolean isTurnOf(Execution waiting, Member member, JobDefinition job) {
        return fits(member, job, 0)
                && (member.slots() == 0
                        || first(member.name())
                                .map(new Waiter(waiting.job(), waiting.id())::equals)
                                .orElse(true));
    }

    private boolean fits(Member member, JobDefinition job, int reserved) {
        int slots = member.slots();
        return slots == 0 || used(member.name()) + reserved + job.get(JobFields.WEIGHT) <= slots;
    }

    /** Puts the execution at the end of its node's line, unless it is in it already. */
    public void enqueue(Execution waiting) {
        Map<RunKey, Waiter> line = lines.computeIfAbsent(waiting.node(), node -> new LinkedHashMap<>());
        if (line.putIfAbsent(waiting.key(), new Waiter(waiting.job(), waiting.id())) == null) {
            waitersByJob.merge(waiting.job(), 1, Integer::sum);
        }
    }

    /** Takes the execution out of its node's line, if it is in it. */
    public void dequeue(Execution execution) {
        Map<RunKey, Waiter> line = lines.get(execution.node());
        if (line == null || line.remove(execution.key()) == null) {
            return;
        }
        if (line.isEmpty()) {
            lines.remove(execution.node());
        }
        waitersByJob.computeIfPresent(execution.job(), (job, count) -> count == 1 ? null : count - 1);
        listeners.forEach(listener -> listener.accept(execution.node()));
    }

    /** The execution that is next on the node. */
    public Optional<Waiter> first(String node) {
        return Optional.ofNullable(lines.get(node))
                .map(line -> line.values().iterator().next());
    }

    /** The nodes for which executions wait. */
    public List<String> awaitedNodes() {
        return List.copyOf(lines.keySet());
    }

    int waiting(String node) {
        return lines.getOrDefault(node, Map.of()).size();
    }

    boolean hasWaiter(JobName job) {
        return waitersByJob.containsKey(job);
    }
}
