package io.dkron.core.engine.placement;

import io.dkron.core.engine.state.Jobs;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.RunKey;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Which executions run on a node, or may: so a change of members costs only what runs on the members that changed. */
public final class RunsByNode {
    private record Run(JobName job, ExecutionId id, RunKey key, int weight) {}

    private final Jobs jobs;
    private final NodeSlots slots;
    private final Map<String, Map<RunKey, Run>> byNode = new HashMap<>();

    public RunsByNode(Jobs jobs, NodeSlots slots) {
        this.jobs = jobs;
        this.slots = slots;
    }

    /** The execution takes its slots, unless it has them. It gives back as many, even if its job changes meanwhile. */
    public void add(Execution execution) {
        add(execution, weight(execution));
    }

    /** The slots that the execution has taken, or would take. */
    public int weight(Execution execution) {
        Run known = byNode.getOrDefault(execution.node(), Map.of()).get(execution.key());
        return known != null
                ? known.weight()
                : jobs.find(execution.job())
                        .map(entry -> entry.definition().get(JobFields.WEIGHT))
                        .orElse(1);
    }

    public void add(Execution execution, int weight) {
        Map<RunKey, Run> runs = byNode.computeIfAbsent(execution.node(), n -> new LinkedHashMap<>());
        if (!runs.containsKey(execution.key())) {
            runs.put(execution.key(), new Run(execution.job(), execution.id(), execution.key(), weight));
            slots.take(execution.node(), weight);
        }
    }

    /** The execution neither takes slots nor waits for them any more. */
    public void remove(Execution execution) {
        slots.dequeue(execution);
        Map<RunKey, Run> runs = byNode.get(execution.node());
        Run removed = runs == null ? null : runs.remove(execution.key());
        if (removed != null) {
            if (runs.isEmpty()) {
                byNode.remove(execution.node());
            }
            slots.release(execution.node(), removed.weight());
        }
    }

    int count(String node) {
        return byNode.getOrDefault(node, Map.of()).size();
    }

    /** The executions without a result on this node, by job and number. */
    public List<Execution> on(String node) {
        List<Execution> all = new ArrayList<>();
        for (Run run : byNode.getOrDefault(node, Map.of()).values()) {
            jobs.find(run.job())
                    .flatMap(e -> e.find(run.id()))
                    .filter(e -> e.key().equals(run.key()) && !e.state().settled())
                    .ifPresent(all::add);
        }
        all.sort(Comparator.comparing(Execution::job).thenComparing(Execution::id));
        return all;
    }
}
