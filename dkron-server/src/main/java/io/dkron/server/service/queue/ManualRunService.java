package io.dkron.server.service.queue;

import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.engine.RequestRecord;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.queue.DropReason;
import io.dkron.core.queue.QueuedRun;
import io.dkron.server.service.execution.ExecutionService;
import io.dkron.server.service.execution.RunAnswer;
import io.dkron.server.service.model.CatalogJob;
import io.dkron.server.service.model.ReadModel;
import io.dkron.server.service.route.LeaderRoute;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Starts manual runs, and follows them through the queue to their end. Safe for many threads. */
public final class ManualRunService {
    private final QueueCache cache;
    private final ReadModel model;
    private final LeaderRoute leader;
    private final ExecutionService executions;
    private final Executor answers;
    private final ScheduledExecutorService later;

    /**
     * What became of a manual run.
     *
     * @param first the leader's answer
     * @param run that answer too, unless the run has started from the queue since
     * @param queueId empty unless it had to wait
     * @param reason why it was dropped; empty also if the leader did not record that
     */
    public record Progress(
            Outcome first, RunAnswer run, Optional<String> queueId, State state, Optional<DropReason> reason) {
        public enum State {
            /** Started or refused, as {@code run} says. */
            DECIDED,
            QUEUED,
            DROPPED
        }
    }

    /** @param answers reads executions when a run has left the queue */
    public ManualRunService(
            QueueCache cache,
            ReadModel model,
            LeaderRoute leader,
            ExecutionService executions,
            Executor answers,
            ScheduledExecutorService later) {
        this.cache = cache;
        this.model = model;
        this.leader = leader;
        this.executions = executions;
        this.answers = answers;
        this.later = later;
    }

    /**
     * Runs a job, and waits for its start and for the end of its group.
     *
     * @param atMost how long to wait for both together; zero for not at all
     */
    public CompletionStage<Progress> run(Request request, Function<Instant, Event.Run> command, Duration atMost) {
        Event.Run run = command.apply(Instant.EPOCH);
        // An ephemeral job may be gone by the time that its start is seen.
        Optional<Job> before = job(run.job());
        CompletionStage<Progress> progress =
                leader.ask(request, command::apply).thenCompose(outcome -> follow(outcome, before, atMost));
        return run.input().at().isPresent() ? progress.thenApplyAsync(this::withOwnStatus, answers) : progress;
    }

    private Progress withOwnStatus(Progress progress) {
        RunAnswer own = executions.withOwnStatus(progress.run());
        return new Progress(progress.first(), own, progress.queueId(), progress.state(), progress.reason());
    }

    private CompletionStage<Progress> follow(Outcome first, Optional<Job> before, Duration atMost) {
        if (first instanceof Outcome.RunQueued queued) {
            return awaitStart(first, queued, before, atMost);
        }
        if (!(first instanceof Outcome.Repeated repeated)) {
            return awaitEnd(first, first, Optional.empty(), atMost);
        }
        RequestRecord record = repeated.before();
        Optional<String> recordedId = record.told().queued().map(RequestRecord.Queued::id);
        if (record.group().isPresent()) {
            return awaitEnd(first, first, recordedId, atMost);
        }
        JobName job = record.job().orElseThrow();
        Outcome.RunQueued queued = new Outcome.RunQueued(
                job, recordedId.orElseGet(() -> PendingRun.id(job, PendingRun.causeOfRequest(record.id()))));
        return record.dropped().isPresent()
                ? notStarted(first, queued, Progress.State.DROPPED, record.dropped())
                : awaitStart(first, queued, repeated.job(), atMost);
    }

    private CompletionStage<Progress> awaitStart(
            Outcome first, Outcome.RunQueued queued, Optional<Job> before, Duration atMost) {
        long deadline = System.nanoTime() + atMost.toNanos();
        CompletableFuture<Boolean> left = cache.awaitLeave(queued.id(), first instanceof Outcome.RunQueued);
        try {
            Future<?> limit = later.schedule(() -> left.complete(false), atMost.toNanos(), TimeUnit.NANOSECONDS);
            left.thenRun(() -> limit.cancel(false));
        } catch (RejectedExecutionException e) {
            left.complete(false); // the node stops
        }
        return left.thenComposeAsync(
                gone -> gone
                        ? afterQueue(first, queued, before, Duration.ofNanos(Math.max(0, deadline - System.nanoTime())))
                        : notStarted(first, queued, Progress.State.QUEUED, Optional.empty()),
                answers);
    }

    private CompletionStage<Progress> afterQueue(
            Outcome first, Outcome.RunQueued queued, Optional<Job> before, Duration atMost) {
        Optional<RequestRecord> record = cache.outcome(queued.id());
        OptionalLong group = record.map(RequestRecord::group).orElseGet(() -> groupInExecutions(queued));
        Optional<Job> job = job(queued.job()).or(() -> before);
        return group.isPresent() && job.isPresent()
                ? awaitEnd(
                        first, new Outcome.RunStarted(job.get(), group.getAsLong()), Optional.of(queued.id()), atMost)
                : notStarted(first, queued, Progress.State.DROPPED, record.flatMap(RequestRecord::dropped));
    }

    private CompletionStage<Progress> awaitEnd(Outcome first, Outcome run, Optional<String> queueId, Duration atMost) {
        return executions
                .follow(run, atMost)
                .thenApply(answer -> new Progress(first, answer, queueId, Progress.State.DECIDED, Optional.empty()));
    }

    private CompletionStage<Progress> notStarted(
            Outcome first, Outcome.RunQueued queued, Progress.State state, Optional<DropReason> reason) {
        RunAnswer answer = new RunAnswer(first, job(queued.job()), false);
        return CompletableFuture.completedStage(new Progress(first, answer, Optional.of(queued.id()), state, reason));
    }

    /** An older leader does not record the outcome with the request. */
    private OptionalLong groupInExecutions(Outcome.RunQueued queued) {
        return executions.list(queued.job()).orElse(List.of()).stream()
                .filter(each -> QueuedRun.idOf(each).filter(queued.id()::equals).isPresent())
                .mapToLong(Execution::group)
                .max();
    }

    private Optional<Job> job(JobName name) {
        return model.jobs().find(name).map(CatalogJob::job);
    }
}
