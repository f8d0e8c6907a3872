package io.dkron.core.engine.chain;

import io.dkron.core.chain.BranchRule;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.engine.run.RunOutcome;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.RunGroup;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.Need;
import java.time.Instant;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Continues a chain run with the result of a run that had counted as lost (protocol P31). Its followers were judged as after a
 * failure. After a success or an exit code, those that were not reached are judged again, and no step that has run is repeated.
 */
record LateResultHandler(Jobs jobs, OpenChainRuns chains) {
    /** Whether a run of the chain run is unsettled although its step has ended. */
    boolean isExpected(OpenChainRun chain) {
        return chain.steps().stream().anyMatch(step -> isUnsettled(step, jobs));
    }

    /** The run of a pipeline's task does not count: it waits for the chain run. */
    static boolean isUnsettled(ChainStep step, Jobs jobs) {
        return step.run()
                .flatMap(run -> jobs.find(step).map(entry -> entry.groups().get(run.group())))
                .filter(group -> !group.runClass().retriesAsNewRun())
                .isPresent();
    }

    /** Stores the final outcome in its step, unless an older leader's resume has put a newer run there. */
    void record(OpenChainRun chain, RunOutcome.Started outcome, Instant now) {
        chains.recheck(chain); // it may have been kept for this run alone
        RunGroup group = outcome.group();

        chain.step(outcome.entry().name())
                .filter(step ->
                        step.run().filter(run -> run.group() == group.number()).isPresent())
                .ifPresent(step -> {
                    if (chain.run().finishedAt().isPresent()) {
                        chains.reopen(chain, chain.run().reopened());
                    }
                    ParentEnd end = GroupEnds.of(outcome);
                    boolean news = end.countsAsSuccess()
                            || !end.exitCodes().isEmpty()
                            || !end.result().isEmpty();
                    chains.put(
                            chain, step.ended(end, StepReason.NONE, now).withFollowersDue(news || step.followersDue()));
                });
    }

    /** The steps below a late result that have not run for want of it. The answer stays right while they are reset. */
    List<ChainStep> unreached(OpenChainRun chain, ChainStep ended) {
        Set<StepState> unstarted = EnumSet.of(StepState.NOT_REACHED, StepState.DEFERRED, StepState.WAITING);
        Function<JobName, Collection<JobName>> followers = parent -> jobs.childrenOf(parent).stream()
                .filter(child -> chain.step(child)
                        .filter(step -> unstarted.contains(step.state()))
                        .isPresent())
                .toList();
        List<JobName> direct = followers.apply(ended.job()).stream()
                .filter(child -> ended.status().countsAsSuccess() || needsReport(child, ended))
                .toList();
        return Lineage.reachable(direct, followers).stream()
                .flatMap(job -> chain.step(job).stream())
                .toList();
    }

    /** Whether the follower's condition needs an exit code or a result, which a lost run lacks. */
    private boolean needsReport(JobName follower, ChainStep parent) {
        return jobs.find(follower).stream()
                .flatMap(entry -> entry.definition().needs().stream())
                .anyMatch(need -> need.job().equals(parent.job())
                        && (need.on() instanceof Need.ExitCode || !need.when().isEmpty())
                        && BranchRule.isJudged(need, parent.end()));
    }
}
