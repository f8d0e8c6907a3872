package io.dkron.server.service.queue;

import static io.dkron.agent.metrics.MetricSet.Kind.GAUGE;

import io.dkron.agent.metrics.MetricSet;
import io.dkron.core.cluster.Member;
import io.dkron.core.engine.Exclusion;
import io.dkron.core.engine.NodeFilter;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.ExecutionWait;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.server.service.job.RecordService;
import io.dkron.server.service.model.ReadModel;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Where jobs can run, and how busy the nodes are, as this server sees it. Safe for many threads. */
public final class PlacementService {
    /**
     * The verdict on one member.
     *
     * @param exclusion why it cannot take the job; empty if it can
     * @param detail the same for people; empty if it can
     * @param load the total weight of its running executions
     * @param full whether the job would have to wait for its slots
     */
    public record Verdict(Member member, Optional<Exclusion> exclusion, String detail, long load, boolean full) {}

    private final Supplier<List<Member>> members;
    private final Supplier<NodeFilter> filters;
    private final ReadModel model;
    private final RecordService records;

    /**
     * @param members as the engine gets them, ordered by name
     * @param filters the filter that the leader applies now
     */
    public PlacementService(
            Supplier<List<Member>> members, Supplier<NodeFilter> filters, ReadModel model, RecordService records) {
        this.members = members;
        this.filters = filters;
        this.model = model;
        this.records = records;
    }

    /** A verdict for each member. Counts in tags are ignored. */
    public List<Verdict> explain(JobDefinition job) {
        NodeFilter filter = filters.get();
        Map<String, Long> loads = loads();
        List<Member> all = members.get();
        Function<Member, Optional<Exclusion>> check = filter.among(all, job);
        return all.stream()
                .map(member -> {
                    Optional<Exclusion> exclusion = check.apply(member);
                    String detail = exclusion
                            .map(why -> filter.describe(why, member, job))
                            .orElse("");
                    long load = loads.getOrDefault(member.name(), 0L);
                    boolean full = member.slots() > 0 && load + job.get(JobFields.WEIGHT) > member.slots();
                    return new Verdict(member, exclusion, detail, load, full);
                })
                .toList();
    }

    /** The names of the members that cannot report on their runs. */
    public Set<String> unreachable() {
        return members.get().stream()
                .filter(member -> !member.present())
                .map(Member::name)
                .collect(Collectors.toSet());
    }

    private Map<String, Long> loads() {
        Map<String, Long> loads = model.unendedInAnyOrder()
                .filter(execution -> execution.state() == ExecutionState.RUNNING)
                .collect(Collectors.groupingBy(Execution::node, HashMap::new, Collectors.summingLong(this::weight)));
        records.all(StoredKinds.ORPHANED_RUNS)
                .values()
                .forEach(run -> loads.merge(run.execution().node(), (long) run.weight(), Long::sum));
        return loads;
    }

    private long weight(Execution execution) {
        return model.jobs()
                .find(execution.job())
                .map(known -> known.job().definition().get(JobFields.WEIGHT))
                .orElse(1);
    }

    /** Adds the waiting executions, and the slots of the nodes that have any. */
    public void writeMetrics(MetricSet out, Instant now) {
        Map<ExecutionWait, Long> waiting = model.unendedInAnyOrder()
                .filter(execution -> execution.state() == ExecutionState.WAITING)
                .collect(Collectors.groupingBy(execution -> ExecutionWait.of(execution, now), Collectors.counting()));
        out.metric(GAUGE, "dkron_executions_waiting", "Executions that wait for a retry, their wave, or their node.");
        for (ExecutionWait cause : ExecutionWait.values()) {
            out.sample(
                    "dkron_executions_waiting",
                    "for",
                    cause.name().toLowerCase(Locale.ROOT),
                    waiting.getOrDefault(cause, 0L));
        }
        List<Member> limited = members.get().stream()
                .filter(member -> member.present() && member.slots() > 0)
                .toList();
        Map<String, Long> loads = limited.isEmpty() ? Map.of() : loads();
        out.metric(GAUGE, "dkron_node_slots", "The setting slots of a node.");
        limited.forEach(member -> out.sample("dkron_node_slots", "node", member.name(), member.slots()));
        out.metric(GAUGE, "dkron_node_slots_used", "Total weight of the running executions on a node with slots.");
        limited.forEach(member ->
                out.sample("dkron_node_slots_used", "node", member.name(), loads.getOrDefault(member.name(), 0L)));
    }
}
