package io.dkron.core.engine.placement;

import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.TargetSelector;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.engine.state.Members;
import io.dkron.core.execution.Execution;
import io.dkron.core.job.JobDefinition;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Chooses the nodes of every execution, and knows their load. No other part of the engine matches jobs with members. It
 * records and sends nothing.
 */
public final class Placement {
    private final Members members;
    private final RunsByNode runs;
    private final String region;
    private final RandomGenerator random;

    public Placement(LeaderContext context, Members members, RunsByNode runs) {
        this.members = members;
        this.runs = runs;
        this.region = context.settings().region();
        this.random = context.random();
    }

    /** The nodes for a new run, ordered by name; empty if none is available. */
    public List<Member> choose(JobDefinition job) {
        return TargetSelector.select(job.tags(), members.all(), region, random);
    }

    /** Whether {@link #choose} would find a node. */
    public boolean canPlace(JobDefinition job) {
        return TargetSelector.wantsMoreThan(0, job.tags()) && !available(job).isEmpty();
    }

    /** Whether the job would run on more nodes than are available. */
    public boolean wantsMoreNodes(JobDefinition job) {
        return TargetSelector.wantsMoreThan(available(job).size(), job.tags());
    }

    /** The members that match the job, are out of reach, and are expected back. */
    public List<Member> away(JobDefinition job) {
        return TargetSelector.away(job.tags(), members.all(), region);
    }

    /** The node for the next attempt, which is that of the previous one; empty if it cannot take the attempt now. */
    public Optional<Member> chooseForRetry(JobDefinition job, Execution attempt) {
        return members.alive(attempt.node()).filter(member -> TargetSelector.accepts(member, job.tags()));
    }

    /**
     * Whether the node is known not to run this job. A run that was bound to it earlier must not start then: it would
     * get the job's present command, whose author may have no access to that node.
     */
    public boolean excludes(JobDefinition job, String node) {
        return members.find(node)
                .filter(member -> !TargetSelector.accepts(member, job.tags()))
                .isPresent();
    }

    /** Another node for an execution that its own node did not take (protocol P11); empty if there is none. */
    public Optional<Member> chooseSubstitute(JobEntry entry, Execution refused) {
        List<Member> others = substitutes(entry, refused);
        return others.isEmpty() ? Optional.empty() : Optional.of(others.get(random.nextInt(others.size())));
    }

    /** Whether {@link #chooseSubstitute} would find a node. */
    public boolean hasSubstitute(JobEntry entry, Execution execution) {
        return !substitutes(entry, execution).isEmpty();
    }

    /** The members that could have been chosen too, and that the group does not use yet. */
    private List<Member> substitutes(JobEntry entry, Execution execution) {
        if (execution.attempt() > 1
                || !TargetSelector.counted(entry.definition().tags())) {
            return List.of(); // an attempt is repeated where it failed; a job that runs everywhere has no other member
        }
        Set<String> taken = new HashSet<>();
        entry.groups().get(execution.group()).executions().forEach(e -> taken.add(e.node()));
        return available(entry.definition()).stream()
                .filter(member -> !taken.contains(member.name()))
                .toList();
    }

    /** How many executions run on the node, or may still run there. A retry counts from the end of its pause. */
    public int load(String node) {
        return runs.count(node);
    }

    private List<Member> available(JobDefinition job) {
        return TargetSelector.matching(job.tags(), members.all(), region);
    }
}
