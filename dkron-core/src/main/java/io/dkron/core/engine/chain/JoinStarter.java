package io.dkron.core.engine.chain;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.JoinRule;
import io.dkron.core.chain.PeriodJoin;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.job.JobName;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Starts the join of a complete period or round, or holds it while a parent is still to end in another chain run. */
record JoinStarter(Jobs jobs, PeriodRegistry periods, OpenChainRuns chains, JoinHoldRegistry holds) {
    static JoinDecision alreadyJoined() {
        return new JoinDecision(StepState.DEFERRED, StepReason.of(StepReason.PERIOD_JOINED));
    }

    static JoinRule.Verdict byStoredEnds(JoinArrival arrival, PeriodJoin join) {
        return arrival.verdict(JoinRule.elsewhere(arrival.job().definition().needs(), join.ends()), join);
    }

    /**
     * @param counts whether the join waits for that chain run
     * @param moreToCome a backfill will start another one
     * @param incomplete the parents that have not succeeded for an earlier instant of the period
     */
    JoinDecision start(
            JoinArrival arrival,
            JoinRule.Verdict verdict,
            PeriodJoin join,
            Predicate<ChainRun> counts,
            boolean moreToCome,
            List<JobName> incomplete) {
        if (verdict.state() != StepState.READY) {
            return withoutStart(arrival, verdict, join, counts);
        }
        boolean isRerun = arrival.run().isRerun();
        JobName first = arrival.chain().firstJob();
        boolean scoped = isScoped(first) || (isRerun && chains.takesTurns(first));
        List<OpenChainRun> pending = pending(arrival, counts);
        if ((isRerun && holds.isHeld(arrival.job().name()))
                || (moreToCome && !scoped)
                || pending.stream().anyMatch(other -> !scoped || !waitsForScope(other, first))) {
            return postpone(join, StepState.WAITING);
        }
        // The others may need the overlap_scope of this chain run. So it goes on, and the last of them starts the job.
        if (isRerun
                && (moreToCome || pending.stream().anyMatch(other -> other.run().isRerun()))) {
            return postpone(join, StepState.DEFERRED);
        }
        if (!incomplete.isEmpty()) {
            return new JoinDecision(StepState.DEFERRED, new StepReason(StepReason.INCOMPLETE_PERIOD, incomplete));
        }
        periods.put(join.asJoined());
        return new JoinDecision(
                verdict, () -> periods.put(join.withDeadline(Optional.empty()))); // the skip is its miss
    }

    /** While another rerun may still replace a parent's failure, that one decides. A clean-up below would otherwise run in both. */
    private JoinDecision withoutStart(
            JoinArrival arrival, JoinRule.Verdict verdict, PeriodJoin join, Predicate<ChainRun> counts) {
        boolean mayChange = verdict.isBlockedByFailure() && arrival.run().isRerun() && !join.joined();
        if (mayChange && holds.isHeld(arrival.job().name())) {
            return postpone(join, StepState.WAITING);
        }
        return mayChange && !pending(arrival, counts.and(ChainRun::isRerun)).isEmpty()
                ? postpone(join, StepState.DEFERRED)
                : new JoinDecision(verdict);
    }

    private List<OpenChainRun> pending(JoinArrival arrival, Predicate<ChainRun> counts) {
        return chains.all().stream()
                .filter(other -> counts.test(other.run()) && hasPendingParent(other, arrival))
                .toList();
    }

    private JoinDecision postpone(PeriodJoin join, StepState state) {
        periods.put(join.reopened()); // so that only one of the chain runs starts the job
        return new JoinDecision(state, StepReason.of(StepReason.RUNS_UNDER_WAY));
    }

    private boolean hasPendingParent(OpenChainRun other, JoinArrival arrival) {
        ChainRun run = other.run();
        return run.finishedAt().isEmpty()
                && !run.id().equals(arrival.run().id())
                && !new ParentLocator(jobs)
                        .rule(other, arrival.job().definition().needs(), false)
                        .at(JoinRule.Position.PENDING)
                        .isEmpty();
    }

    private boolean isScoped(JobName job) {
        return jobs.find(job)
                .filter(entry -> entry.definition().excludesChainRuns())
                .isPresent();
    }

    private static boolean waitsForScope(OpenChainRun chain, JobName holder) {
        return chain.run().resume().waiting()
                || chain.step(holder)
                        .filter(step -> step.state() == StepState.QUEUED)
                        .isPresent();
    }
}
