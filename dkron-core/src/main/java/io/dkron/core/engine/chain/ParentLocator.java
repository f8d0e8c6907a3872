package io.dkron.core.engine.chain;

import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.JoinRule;
import io.dkron.core.chain.JoinRule.Position;
import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.ResumePlan;
import io.dkron.core.chain.StepState;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.Need;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds where the parents of a job stand in a chain run, by the jobs as they are now. */
record ParentLocator(Jobs jobs) {
    /** @param stalled nothing of the chain run is active, so a parent that has not ended in it never will */
    JoinRule rule(OpenChainRun chain, List<Need> needs, boolean stalled) {
        Map<JobName, Position> positions = new HashMap<>();
        for (Need need : needs) {
            Position position = position(chain, need.job());
            positions.put(need.job(), stalled && position == Position.PENDING ? Position.ABSENT : position);
        }
        return new JoinRule(needs, positions, ended(chain, needs));
    }

    /** The ends of those parents that have one in the chain run. */
    static Map<JobName, ParentEnd> ended(OpenChainRun chain, List<Need> needs) {
        Map<JobName, ParentEnd> ends = new HashMap<>();
        needs.forEach(need -> chain.step(need.job())
                .filter(step -> step.state().ended() && step.state() != StepState.DEFERRED)
                .ifPresent(step -> ends.put(step.job(), step.end())));
        return ends;
    }

    /** The parents whose steps in the chain run are {@link ChainStep#isTooLateFor(ChainStep) too late} for the job's. */
    static Set<JobName> tooLateFor(OpenChainRun chain, JobEntry job) {
        return chain.step(job.name()).stream()
                .flatMap(step -> job.definition().parents().stream()
                        .flatMap(parent -> chain.step(parent).stream())
                        .filter(parent -> parent.isTooLateFor(step)))
                .map(ChainStep::job)
                .collect(Collectors.toSet());
    }

    private Position position(OpenChainRun chain, JobName parent) {
        Optional<StepState> state = chain.step(parent).map(ChainStep::state);
        if (state.isEmpty()) {
            return withoutStep(chain, parent);
        } else if (state.get() == StepState.DEFERRED) {
            return Position.DEFERRED;
        }
        return state.get().ended() ? Position.ENDED : Position.PENDING;
    }

    private Position withoutStep(OpenChainRun chain, JobName parent) {
        Set<JobName> above = withAncestors(parent);
        if (above.stream().anyMatch(job -> chain.step(job).isPresent())) {
            return Position.PENDING;
        }
        return Collections.disjoint(above, withAncestors(chain.run().root())) ? Position.INDEPENDENT : Position.ABSENT;
    }

    /** Whether that run of the job began after all steps above it, none of which has gone wrong in this chain run. */
    boolean followsAllAbove(OpenChainRun chain, JobName job, long group) {
        return withAncestors(job).stream()
                .flatMap(above -> chain.step(above).stream())
                .allMatch(step -> step.status().countsAsSuccess()
                        ? step.run().filter(run -> run.group() >= group).isEmpty()
                        : step.isUnreached());
    }

    ResumePlan.JobLookup lookup() {
        return new ResumePlan.JobLookup(
                name -> jobs.find(name).map(JobEntry::job),
                jobs::childrenOf,
                job -> jobs.find(job.name()).filter(jobs::isSuspended).isPresent());
    }

    Set<JobName> withAncestors(JobName job) {
        return Lineage.reachable(List.of(job), jobs::parentsOf);
    }
}
