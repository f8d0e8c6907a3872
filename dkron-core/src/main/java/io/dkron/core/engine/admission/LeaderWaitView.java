package io.dkron.core.engine.admission;

import io.dkron.core.engine.placement.Placement;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.RunGroup;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JoinPeriod;
import io.dkron.core.queue.JobView;
import io.dkron.core.queue.WaitReason;
import io.dkron.core.queue.WaitView;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/** Shows the leader's memory to {@link io.dkron.core.queue.WaitRule}. */
record LeaderWaitView(Jobs all, Placement placement, ChainLocks locks) implements JobView, WaitView {
    @Override
    public boolean isQuarantined(Job job) {
        return all.quarantine().contains(job.name());
    }

    @Override
    public boolean isSuspended(Job job) {
        return all.find(job.name()).filter(all::isSuspended).isPresent();
    }

    @Override
    public Optional<WaitReason> absence(Job job) {
        return placement.absence(job.definition());
    }

    @Override
    public boolean expectsNoNode(Job job) {
        return placement.expectsNone(job.definition());
    }

    @Override
    public boolean workersAreBusy(Job job) {
        return all.find(job.name()).filter(placement::workersAreBusy).isPresent();
    }

    @Override
    public JobView jobs() {
        return this;
    }

    @Override
    public Stream<Instant> openRuns(JobName job) {
        return all.find(job)
                .map(entry -> entry.groups().values().stream().map(RunGroup::worksFor))
                .orElseGet(Stream::empty);
    }

    @Override
    public boolean hasOrphans(JobName job) {
        return all.find(job).filter(JobEntry::hasOrphans).isPresent();
    }

    @Override
    public Optional<Job> awaitedRoot(PendingRun run) {
        return locks.awaitedRoot(run).flatMap(all::find).map(JobEntry::job);
    }

    @Override
    public boolean hasChainRun(Job root) {
        return locks.holders(root.name()).findAny().isPresent();
    }

    @Override
    public boolean isTurnTaken(Job root) {
        return locks.isTurnTaken(root.name());
    }

    @Override
    public Optional<JoinPeriod.Range> period(Job job, Instant at) {
        return all.graph().period(job, at);
    }
}
