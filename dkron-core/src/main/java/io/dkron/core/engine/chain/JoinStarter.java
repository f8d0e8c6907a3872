package io.dkron.core.engine.chain;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.JoinRule;
import io.dkron.core.chain.PeriodJoin;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import java.util.Optional;
import java.util.function.Predicate;

/** Starts the join of a complete period or round, or holds it while a parent is still to end in another chain run. */
record JoinStarter(Jobs jobs, PeriodRegistry periods, OpenChainRuns chains) {
    static JoinDecision alreadyJoined() {
        return new JoinDecision(StepState.DEFERRED, StepReason.of(StepReason.PERIOD_JOINED));
    }

    static JoinRule.Verdict byStoredEnds(JoinArrival arrival, PeriodJoin join) {
        return arrival.verdict(JoinRule.elsewhere(arrival.job().definition().needs(), join.ends()), join);
    }

    /**
     * @param counts whether the join waits for that chain run
     * @param moreToCome a backfill will start another one. That may need the {@code overlap_scope} of this one, which then goes on
     */
    JoinDecision start(
            JoinArrival arrival,
            JoinRule.Verdict verdict,
            PeriodJoin join,
            Predicate<ChainRun> counts,
            boolean moreToCome) {
        if (verdict.state() != StepState.READY) {
            return new JoinDecision(verdict);
        }
        if ((moreToCome && !isScoped(arrival.chain().firstJob()))
                || chains.all().stream().anyMatch(other -> counts.test(other.run()) && isAwaited(other, arrival))) {
            periods.put(join.reopened()); // so that only one of the chain runs starts the job
            return new JoinDecision(StepState.WAITING, StepReason.of(StepReason.RUNS_UNDER_WAY));
        }
        periods.put(join.asJoined());
        return new JoinDecision(
                verdict, () -> periods.put(join.withDeadline(Optional.empty()))); // the skip is its miss
    }

    /** Whether a parent has yet to end in the other chain run. Not if that waits for the {@code overlap_scope} of this one. */
    private boolean isAwaited(OpenChainRun other, JoinArrival arrival) {
        ChainRun run = other.run();
        return run.finishedAt().isEmpty()
                && !run.id().equals(arrival.run().id())
                && !(isScoped(arrival.chain().firstJob())
                        && waitsForScope(other, arrival.chain().firstJob()))
                && !new ParentLocator(jobs)
                        .rule(other, arrival.job().definition().needs(), false)
                        .at(JoinRule.Position.PENDING)
                        .isEmpty();
    }

    private boolean isScoped(JobName job) {
        return jobs.find(job)
                .filter(entry -> entry.definition().isSet(JobFields.OVERLAP_SCOPE))
                .isPresent();
    }

    private static boolean waitsForScope(OpenChainRun chain, JobName holder) {
        return chain.run().resume().waiting()
                || chain.step(holder)
                        .filter(step -> step.state() == StepState.QUEUED)
                        .isPresent();
    }
}
