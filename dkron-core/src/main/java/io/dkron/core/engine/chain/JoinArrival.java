package io.dkron.core.engine.chain;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.JoinRule;
import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.PeriodJoin;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Join;
import io.dkron.core.job.JoinPeriod;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The parents of a job have ended in one chain run, and the job may need ends from others too.
 *
 * @param own the ends of the job's parents in this chain run
 * @param joined the other ends that it started with before a resume
 */
record JoinArrival(
        OpenChainRun chain,
        JobEntry job,
        JoinRule rule,
        Map<JobName, ParentEnd> own,
        Map<JobName, ParentEnd> joined,
        Instant now) {
    ChainRun run() {
        return chain.run();
    }

    /** The verdict by the ends of a period or round. Runs with different inherited parameters do not join. */
    JoinRule.Verdict verdict(JoinRule by, PeriodJoin join) {
        JoinRule.Verdict verdict = by.judge(Join.ALL, join.ends());
        List<JobName> differing = join.ends().keySet().stream()
                .filter(parent -> Stream.concat(own.values().stream(), join.ends().values().stream())
                        .map(ParentEnd::params)
                        .anyMatch(join.ends().get(parent)::contradicts))
                .filter(parent -> !join.ends().get(parent).equals(own.get(parent)))
                .toList();
        return differing.isEmpty() || verdict.state() != StepState.READY
                ? verdict
                : new JoinRule.Verdict(
                        StepState.DEFERRED, new StepReason(StepReason.PARAMS_DIFFER, differing), verdict.ends(), true);
    }

    /**
     * When the period counts as missed. If the usual time has passed, a late run gives the other parents some time, and a rerun
     * is owed nothing.
     *
     * @param endOfNext the end of the period after this one
     */
    Optional<Instant> deadline(JoinPeriod.Range range, Optional<Instant> endOfNext) {
        return endOfNext
                .filter(now::isBefore)
                .or(() -> run().isRerun()
                        ? Optional.empty()
                        : Optional.of(now.plus(Duration.between(range.from(), range.until()))));
    }
}
