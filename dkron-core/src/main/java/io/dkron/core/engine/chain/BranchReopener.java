package io.dkron.core.engine.chain;

import io.dkron.core.chain.BranchReviewer;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import java.util.List;

/** Starts the branches that an edit has made needed, when another branch of their fork is left out (protocol P52). */
record BranchReopener(Jobs jobs, OpenChainRuns chains, Writes writes) {

    BranchReviewer reviewer(OpenChainRun chain) {
        return new BranchReviewer(
                chain.run(), chain::step, step -> jobs.find(step).map(JobEntry::job));
    }

    /** Each write is a step of the engine. The branches go last, so that a new leader finds them again. */
    void reopen(OpenChainRun chain, List<ChainStep> branches) {
        List<JobName> direct = branches.stream()
                .flatMap(branch -> idleFollowers(chain, branch.job()).stream())
                .toList();
        Lineage.reachable(direct, job -> idleFollowers(chain, job))
                .forEach(job -> put(chain, chain.step(job).orElseThrow(), StepState.WAITING));
        branches.stream()
                .filter(branch -> chain.step(branch.job()).orElseThrow().state().ended())
                .forEach(branch -> put(chain, branch, StepState.READY));
    }

    /** A run that is under way or lost must not be repeated. */
    private List<JobName> idleFollowers(OpenChainRun chain, JobName parent) {
        return jobs.childrenOf(parent).stream()
                .filter(child -> chain.step(child)
                        .filter(step -> !step.state().isActive() && !LateResultHandler.isUnsettled(step, jobs))
                        .isPresent())
                .toList();
    }

    private void put(OpenChainRun chain, ChainStep step, StepState state) {
        chains.put(chain, step.become(state, StepReason.NONE));
        writes.endStep();
    }
}
