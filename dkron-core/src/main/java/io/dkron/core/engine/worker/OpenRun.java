package io.dkron.core.engine.worker;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.Workspace;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.queue.QueuedRun;
import io.dkron.core.time.Nanos;
import io.dkron.core.worker.WorkerRunId;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalDouble;

/** What the leader knows of an execution that waits for a worker or runs on one, beyond its record. */
final class OpenRun {
    final String id;
    final JobName job;
    final String method;
    final boolean isTask;
    final boolean needsPipelines; // an older worker would run it without its item, payload or workspace
    final Optional<String> workspacePlace;
    final QueuedRun.Rank rank;

    Optional<Worker> offeredTo = Optional.empty();
    Optional<String> ignoredBy = Optional.empty(); // the worker whose offer lapsed last
    Instant giveUpAt = Instant.MAX; // while unclaimed: the time at which it fails if no worker has its method

    Optional<String> claimedBy = Optional.empty();
    boolean unnamed; // granted by a refill, so a poll that is under way cannot name it yet
    long heard; // see ApplicationRegistry.second()
    OutputTail output = OutputTail.EMPTY;
    OptionalDouble progress = OptionalDouble.empty();
    String message = "";

    OpenRun(Execution execution, String method, JobDefinition definition) {
        this.id = WorkerRunId.of(execution);
        this.job = execution.job();
        this.method = method;
        this.isTask = execution.input().task().isPresent();
        workspacePlace = execution.input().context().workspace().map(Workspace::place);
        needsPipelines = workspacePlace.isPresent()
                || execution.input().item().isPresent()
                || execution.input().context().task().isPresent();
        long position = execution
                .input()
                .ticket()
                .queuedAt()
                .filter(any -> execution.attempt() == 1)
                .map(Nanos::of)
                .orElse(execution.id().number());
        this.rank = QueuedRun.Rank.of(definition, execution.runClass().yieldsSlots(), position, id);
    }

    /** Frees the slot that an offer of this run takes. */
    void withdrawOffer() {
        offeredTo.ifPresent(worker -> worker.offered--);
        offeredTo = Optional.empty();
    }
}
