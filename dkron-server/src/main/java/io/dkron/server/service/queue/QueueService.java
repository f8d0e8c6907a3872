package io.dkron.server.service.queue;

import io.dkron.agent.metrics.MetricSet;
import io.dkron.core.engine.ChainRunRepository;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.engine.RequestRecord;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.WorkFault;
import io.dkron.core.engine.WorkOwner;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.maintenance.Suspension;
import io.dkron.core.queue.DropReason;
import io.dkron.core.queue.QueueSnapshot;
import io.dkron.core.queue.QueuedRun;
import io.dkron.server.service.execution.ExecutionService;
import io.dkron.server.service.execution.RunAnswer;
import io.dkron.server.service.job.RecordService;
import io.dkron.server.service.model.CatalogJob;
import io.dkron.server.service.model.NotLoadedException;
import io.dkron.server.service.model.ReadModel;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/** Reads the queue and the pools on this server, and follows manual runs through the queue. Safe for many threads. */
public final class QueueService {
    private final QueueCache cache;
    private final ReadModel model;
    private final RecordService records;
    private final ExecutionService executions;
    private final ChainRunRepository chains;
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
    public QueueService(
            QueueCache cache,
            ReadModel model,
            RecordService records,
            ExecutionService executions,
            ChainRunRepository chains,
            Executor answers,
            ScheduledExecutorService later) {
        this.cache = cache;
        this.model = model;
        this.records = records;
        this.executions = executions;
        this.chains = chains;
        this.answers = answers;
        this.later = later;
    }

    public QueueSnapshot snapshot() {
        return new QueueSnapshot(
                cache.all(),
                model.unsettled().stream()
                        .filter(run -> quarantineOf(run.job())
                                .map(fault -> fault.holdsSlots(run))
                                .orElse(true))
                        .toList(),
                records.all(StoredKinds.ORPHANED_RUNS).values(),
                records.all(StoredKinds.POOLS),
                this::job);
    }

    /** All queued runs, in their order. @throws NotLoadedException before the jobs were read from the store */
    public List<QueueSnapshot.Item> items() {
        requireLoaded();
        Collection<Suspension> suspensions =
                records.all(StoredKinds.SUSPENSIONS).values();
        return snapshot()
                .items(
                        job -> Suspension.isSuspended(job, suspensions),
                        job -> quarantineOf(job.name()).isPresent(),
                        new ChainLockReader(this::job, chains)::blocks);
    }

    /** Those of {@link #items()} that match. If there are none, the queue is not sorted. */
    public List<QueueSnapshot.Item> items(Predicate<PendingRun> wanted) {
        requireLoaded();
        return cache.all().stream().map(QueuedRun::run).noneMatch(wanted)
                ? List.of()
                : items().stream().filter(item -> wanted.test(item.run().run())).toList();
    }

    private void requireLoaded() {
        if (!model.loaded()) {
            throw new NotLoadedException();
        }
    }

    /** How many runs of such jobs wait. */
    public long count(Predicate<Job> wanted) {
        QueueSnapshot now = snapshot();
        return now.runs().stream()
                .filter(run -> now.jobOf(run).filter(wanted).isPresent())
                .count();
    }

    /** How many runs of the job wait. */
    public long count(JobName job) {
        return cache.all().stream()
                .filter(queued -> queued.run().job().equals(job))
                .count();
    }

    /** The job whose run waits under this id. */
    public Optional<JobName> jobOf(String id) {
        return cache.find(id).map(queued -> queued.run().job());
    }

    /** The request of a run that left the queue recently, with its group or its drop reason. */
    public Optional<RequestRecord> outcome(String id) {
        return cache.outcome(id);
    }

    /** See {@link Event.CancelQueued}. */
    public CompletionStage<Outcome> cancel(Request request, JobName job, String id) {
        return records.leader().ask(request, now -> new Event.CancelQueued(now, request, job, id));
    }

    /** See {@link Event.StartQueued}. */
    public CompletionStage<Outcome> start(Request request, JobName job, String id) {
        return records.leader().ask(request, now -> new Event.StartQueued(now, request, job, id));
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
                records.leader().ask(request, command::apply).thenCompose(outcome -> follow(outcome, before, atMost));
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

    /** Adds the gauges of the queue and of each pool. */
    public void writeMetrics(MetricSet out) {
        QueueSnapshot now = snapshot();
        out.single(
                MetricSet.Kind.GAUGE,
                "dkron_queue_runs",
                "Runs that wait in the queue.",
                now.runs().size());
        out.single(
                MetricSet.Kind.GAUGE,
                "dkron_queue_longest_wait_seconds",
                "How long the oldest run in the queue has waited.",
                now.runs().stream()
                        .map(QueuedRun::queuedAt)
                        .min(Comparator.naturalOrder())
                        .map(oldest -> Duration.between(oldest, Instant.now()))
                        .filter(waited -> !waited.isNegative())
                        .orElse(Duration.ZERO));
        if (!now.pools().isEmpty()) {
            Map<String, Long> slots = new HashMap<>();
            now.pools().forEach((name, pool) -> slots.put(name, (long) pool.slots()));
            Set<String> names = now.pools().keySet();
            byPool(out, "dkron_pool_slots", "Slots of a pool.", names, slots);
            byPool(out, "dkron_pool_slots_used", "Slots of a pool that runs hold.", names, now.used());
            byPool(out, "dkron_pool_queued_runs", "Queued runs that need slots of a pool.", names, now.waiting());
        }
    }

    private static void byPool(MetricSet out, String name, String help, Set<String> pools, Map<String, Long> values) {
        out.metric(MetricSet.Kind.GAUGE, name, help);
        pools.forEach(pool -> out.sample(name, "pool", pool, values.getOrDefault(pool, 0L)));
    }

    private Optional<WorkFault> quarantineOf(JobName job) {
        return records.find(StoredKinds.QUARANTINE, WorkOwner.of(job).key());
    }
}
