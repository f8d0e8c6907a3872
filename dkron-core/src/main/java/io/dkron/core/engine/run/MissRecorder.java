package io.dkron.core.engine.run;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.notice.IncompleteChainReporter;
import io.dkron.core.engine.notice.MissedRunReporter;
import io.dkron.core.engine.notice.RunWatch;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.job.MissedFirings;
import java.time.Instant;
import java.util.Collection;

/** Lists each run that ended without starting with its job, and has it notified. */
public record MissRecorder(Jobs jobs, Writes writes, MissedRunReporter misses, IncompleteChainReporter chains)
        implements RunListener {
    @Override
    public void ended(RunOutcome outcome, Instant now) {
        if (outcome instanceof RunOutcome.NotStarted dropped
                && dropped.run().input().runClass().servesSchedule()) {
            PendingRun run = dropped.run();
            dropped.reason()
                    .missedAs()
                    .filter(any -> counts(dropped))
                    .ifPresent(reason -> record(jobs.find(run.job()).orElseThrow(), run, reason, now));
        }
    }

    @Override
    public void chainEnded(ChainRun chain, Collection<ChainStep> steps) {
        if (chain.state() == ChainRun.State.INCOMPLETE && !chain.isForTask()) {
            jobs.find(chain.root())
                    .ifPresent(root -> chains.report(
                            root, chain, steps.stream().filter(ChainStep::isGap).toList()));
        }
    }

    /** A backfill's run leaves the queue only if it is cancelled or its backfill stops, which says nothing about the job. */
    private boolean counts(RunOutcome.NotStarted dropped) {
        PendingRun run = dropped.run();
        return !dropped.queued()
                || run.input()
                        .runClass()
                        .countsInTotals(jobs.find(run.job()).orElseThrow().definition());
    }

    private void record(JobEntry entry, PendingRun run, MissedFirings.Reason reason, Instant now) {
        jobs.quarantine().guardRecords(entry.name(), () -> {
            misses.missed(entry, run, reason, now);
            writes.put(entry.job());
        });
        if (reason == MissedFirings.Reason.SUSPENDED) {
            new RunWatch(jobs, writes).excuseChain(entry);
        }
    }
}
