package io.dkron.server.service.execution;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.engine.Condition;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.GroupResult;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.execution.RunInput;
import io.dkron.core.job.ContainerConfig;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.RecentGroup;
import io.dkron.core.store.ExecutionRepository;
import io.dkron.core.store.StoreException;
import io.dkron.server.live.OutputChunk;
import io.dkron.server.live.OutputExtent;
import io.dkron.server.live.OutputHub;
import io.dkron.server.live.OutputSubscription;
import io.dkron.server.service.memory.BusyException;
import io.dkron.server.service.memory.ReadRoom;
import io.dkron.server.service.model.CatalogJob;
import io.dkron.server.service.model.GroupWaits;
import io.dkron.server.service.model.NotLoadedException;
import io.dkron.server.service.model.ReadModel;
import io.dkron.server.service.output.NodeOutputs;
import io.dkron.server.service.output.PrintedOutput;
import io.dkron.server.service.route.LeaderRoute;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Reads, starts, cancels and deletes executions. Ended ones are read from the store, running ones have their output so
 * far. Reads may wait for the store, and throw {@link io.dkron.core.store.StoreException}. Safe for many threads.
 */
public final class ExecutionService {
    private static final Logger LOG = System.getLogger(ExecutionService.class.getName());

    private static final int READING = 2 << 20; // bytes for parts of an output, and for what is made of them

    private final ReadModel model;
    private final ExecutionRepository stored;
    private final KnownExecutions lists;
    private final ReadRoom reading;
    private final ReadRoom sending;
    private final ShownExecutions.Source shown;
    private final LeaderRoute leader;
    private final GroupWaits waits;
    private final NodeOutputs outputs;
    private final OutputHub hub;
    private final HeadExecutionView heads;
    private final ScheduledExecutorService later;

    /**
     * What this service needs.
     *
     * @param lists cached lists of stored executions; they get the same batches as the model
     * @param reading memory for requests that read outputs and end soon
     * @param sending memory for requests that read outputs while they send them
     * @param outputLimit maximum number of bytes shown of an output
     */
    public record Parts(
            ReadModel model,
            ExecutionRepository stored,
            KnownExecutions lists,
            ReadRoom reading,
            ReadRoom sending,
            LeaderRoute leader,
            GroupWaits waits,
            NodeOutputs outputs,
            OutputHub hub,
            ScheduledExecutorService later,
            int outputLimit,
            Function<String, Optional<ChainRun>> chainRuns) {}

    public ExecutionService(Parts parts) {
        model = Objects.requireNonNull(parts.model(), "model");
        stored = Objects.requireNonNull(parts.stored(), "stored");
        lists = Objects.requireNonNull(parts.lists(), "lists");
        reading = Objects.requireNonNull(parts.reading(), "reading");
        sending = Objects.requireNonNull(parts.sending(), "sending");
        leader = Objects.requireNonNull(parts.leader(), "leader");
        waits = Objects.requireNonNull(parts.waits(), "waits");
        outputs = Objects.requireNonNull(parts.outputs(), "outputs");
        hub = Objects.requireNonNull(parts.hub(), "hub");
        later = Objects.requireNonNull(parts.later(), "later");
        heads = new HeadExecutionView(parts.chainRuns());
        shown = new ShownExecutions.Source(stored, lists, outputs, parts.outputLimit(), reading, sending);
    }

    // ------------------------------------------------------------------ reading

    /**
     * The executions of a job, oldest id first, without their outputs: {@link #shown} adds those.
     *
     * @return empty when there is no such job
     * @throws BusyException if too many requests are reading
     */
    public Optional<List<Execution>> list(JobName job) {
        return list(job, Long.MIN_VALUE);
    }

    /**
     * As {@link #list(JobName)}, without reading older ones.
     *
     * @param from the lowest id number that is wanted
     */
    public Optional<List<Execution>> list(JobName job, long from) {
        return known(job)
                .map(found -> lists.list(job, from).stream()
                        .map(each -> heads.of(found.job(), known(each)))
                        .toList());
    }

    /** One execution, without its output; empty when the job or the execution is unknown. */
    public Optional<Execution> find(JobName job, ExecutionId id) {
        Optional<CatalogJob> found = known(job);
        if (found.isEmpty()) {
            return Optional.empty();
        }
        Optional<Execution> listed = lists.known(job, id.number())
                .flatMap(all -> all.stream().filter(e -> e.id().equals(id)).findFirst());
        return listed.or(() -> stored.find(job, id, 0))
                .map(each -> heads.of(found.get().job(), known(each)));
    }

    /** The first line of the stored output, cut after 2 KiB. */
    public String firstLine(Execution execution) {
        return stored.find(execution.job(), execution.id())
                .map(found -> found.output().bytes())
                .flatMap(bytes -> new String(bytes, 0, Math.min(bytes.length, 2 << 10), StandardCharsets.UTF_8)
                        .lines()
                        .findFirst())
                .orElse("");
    }

    /** The execution with what its node says about its container, if one runs for it. That may take a call to the node. */
    public Execution withDetails(Execution execution) {
        boolean inContainer = execution.state() == ExecutionState.RUNNING
                && model.jobs()
                        .find(execution.job())
                        .filter(found -> ContainerConfig.isContainerExecutor(
                                found.job().definition().executor()))
                        .isPresent();
        return inContainer
                ? execution
                        .with()
                        .details(outputs.details(execution)
                                .with(
                                        RunDetails.OVERDUE,
                                        execution.details().overdue().orElse("")))
                        .build()
                : execution;
    }

    /**
     * Executions with their outputs, which are read while the answer is written. Close it afterwards.
     *
     * @param limit how many bytes of the end of each output are wanted; negative for all
     * @throws BusyException if other requests use the memory for that
     */
    public ShownExecutions shown(List<Execution> rows, int limit) {
        return ShownExecutions.of(shown, rows, limit);
    }

    /**
     * Reserves memory for a request that reads an output and ends soon. Close it then.
     *
     * @throws BusyException if other requests use it
     */
    public ReadRoom.Part reading() {
        return reading.take(READING);
    }

    /**
     * Reserves memory for this many bytes of an output while they are sent. Close it when the request is answered.
     *
     * @throws BusyException if other requests use it
     */
    public ReadRoom.Part sending(long bytes) {
        return sending.take(bytes);
    }

    /** The running executions of the whole cluster, ordered by start, without outputs. */
    public List<Execution> busy() {
        known(new JobName("any")); // throws if the jobs are not loaded yet
        return model.unended().stream()
                .filter(e -> e.state() == ExecutionState.RUNNING)
                .toList();
    }

    /** The executions that run or wait, without outputs. */
    public List<Execution> unended() {
        return model.unended();
    }

    /** From memory; empty unless it runs or waits. */
    public Optional<Execution> unended(JobName job, ExecutionId id) {
        return model.unended(job, id);
    }

    /** Executions that run, wait or are lost, in no order. */
    public List<Execution> unsettled() {
        return model.unsettled();
    }

    /**
     * A part of an execution's output, from the node while it has the output, else from the store.
     *
     * @param offset position of the first wanted byte in the whole output
     * @param reason whether the output of a failed execution begins with the reason of the failure, which offsets then
     *     include. Not wanted by clients that began to read while it ran, since their offsets do not include it
     * @return at most {@code limit} bytes, beginning later than {@code offset} if earlier ones are no longer kept;
     *     empty if there is no such execution
     */
    public Optional<OutputChunk> output(JobName job, ExecutionId id, long offset, int limit, boolean reason) {
        return find(job, id)
                .map(execution -> execution.state().ended()
                        ? part(printed(execution), offset, limit, reason)
                        : outputs.read(execution, offset, limit)
                                .orElseGet(() -> part(stored(execution), offset, limit, reason)));
    }

    /**
     * All that is left of an execution's output. It is read from the node while the execution runs, if its job keeps
     * logs, or while a process that it left behind still prints; otherwise from the store.
     *
     * @return empty when there is no such execution
     */
    public Optional<PrintedOutput> printed(JobName job, ExecutionId id) {
        return find(job, id).map(this::printed);
    }

    private PrintedOutput printed(Execution execution) {
        boolean keptThere = !execution.state().ended()
                || model.jobs()
                        .find(execution.job())
                        .filter(found -> found.job().definition().keepLogs().isPresent())
                        .isPresent();
        // Any other output will soon be deleted on the node, unless a process still prints.
        Optional<OutputExtent> extent = outputs.extent(execution).filter(e -> keptThere || e.growing());
        return extent.isPresent() ? PrintedOutput.onNode(execution, extent.get(), outputs) : stored(execution);
    }

    private PrintedOutput stored(Execution execution) {
        return PrintedOutput.stored(stored.find(execution.job(), execution.id()).orElse(execution));
    }

    /**
     * Watches the output of a running execution.
     *
     * @return empty when there are too many watchers
     */
    public Optional<OutputSubscription> watch(JobName job, ExecutionId id, Runnable ready) {
        OutputHub.Source source = new OutputHub.Source(job, id);
        Optional<OutputSubscription> watching = hub.subscribe(source, ready);
        if (watching.isPresent() && model.unended(job, id).isEmpty()) {
            hub.ended(source); // it has ended before: tells the watcher at once
        }
        return watching;
    }

    // ------------------------------------------------------------------ changing

    /**
     * Runs a job now and waits for the end of its group.
     *
     * @param evenDisabled whether to run a disabled job too, as API v1 does
     * @param atMost how long to wait; zero for not at all
     */
    public CompletionStage<RunAnswer> run(
            Request request, JobName job, boolean evenDisabled, RunInput input, Condition condition, Duration atMost) {
        return leader.ask(
                        request, now -> new Event.Run(now, request, job, evenDisabled, input, false, false, condition))
                .thenCompose(outcome -> follow(outcome, atMost));
    }

    /** Waits for the end of the group, if the outcome names one. */
    public CompletionStage<RunAnswer> follow(Outcome outcome, Duration atMost) {
        return begun(outcome)
                .map(run -> awaitEnd(run, atMost))
                .orElseGet(() -> CompletableFuture.completedStage(new RunAnswer(outcome, Optional.empty(), false)));
    }

    /** The rerun of an older instant does not set its job's status, but its caller reads the result there. May read the store. */
    public RunAnswer withOwnStatus(RunAnswer answer) {
        Optional<Long> group = begun(answer.outcome()).map(Begun::group);
        Optional<Job> shown = answer.job()
                .map(job -> group.map(number -> job.with(job.state()
                                .with()
                                .status(statusOf(job, number, answer))
                                .build()))
                        .orElse(job));
        return new RunAnswer(answer.outcome(), shown, answer.ended());
    }

    /** {@link JobStatus#NONE} if it cannot be known. */
    private JobStatus statusOf(Job job, long group, RunAnswer answer) {
        if (!answer.ended() && answer.outcome() instanceof Outcome.RunStarted) {
            return JobStatus.RUNNING;
        }
        if (job.definition().ephemeral() && model.jobs().find(job.name()).isEmpty()) {
            return job.state().status(); // its success has deleted it with its executions
        }
        return job.state().lastGroups().stream()
                .filter(recent -> recent.group() == group)
                .map(RecentGroup::status)
                .findFirst()
                .orElseGet(() -> storedStatus(job.name(), group));
    }

    private JobStatus storedStatus(JobName job, long group) {
        try {
            List<Execution> own = list(job, group).orElse(List.of()).stream()
                    .filter(each -> each.group() == group)
                    .toList();
            return own.isEmpty() ? JobStatus.NONE : new GroupResult(own).status();
        } catch (BusyException | NotLoadedException | StoreException e) { // an error would make the caller run it again
            LOG.log(Level.WARNING, "result of a rerun not read", e);
            return JobStatus.NONE;
        }
    }

    /** A started group. */
    private record Begun(Outcome outcome, Job job, long group) {}

    /** The group of a run. If the request is a repetition, the group that the first one started. */
    private static Optional<Begun> begun(Outcome outcome) {
        if (outcome instanceof Outcome.RunStarted started) {
            return Optional.of(new Begun(started, started.job(), started.group()));
        }
        return outcome instanceof Outcome.Repeated before
                        && before.job().isPresent()
                        && before.before().group().isPresent()
                ? Optional.of(new Begun(
                        before, before.job().get(), before.before().group().getAsLong()))
                : Optional.empty();
    }

    /** See {@link Event.DeleteExecutions}. */
    public CompletionStage<Outcome> deleteAll(Request request, JobName job) {
        return leader.ask(request, now -> new Event.DeleteExecutions(now, request, job));
    }

    /** See {@link Event.CancelExecutions}. */
    public CompletionStage<Outcome> cancel(
            Request request, JobName job, Optional<ExecutionId> id, boolean settle, boolean queued) {
        return leader.ask(request, now -> new Event.CancelExecutions(now, request, job, id, settle, queued));
    }

    /** See {@link Event.SettleRuns}. */
    public CompletionStage<Outcome> settle(Request request, JobName job, Optional<ExecutionId> id, boolean retry) {
        return leader.ask(request, now -> new Event.SettleRuns(now, request, job, id, retry));
    }

    private CompletionStage<RunAnswer> awaitEnd(Begun started, Duration atMost) {
        JobName name = started.job().name();
        if (atMost.isZero()) {
            return CompletableFuture.completedStage(
                    new RunAnswer(started.outcome(), Optional.of(started.job()), false));
        }
        CompletableFuture<Job> end = waits.await(started.job(), started.group());
        model.lookAgain(name); // it may have ended before
        CompletableFuture<RunAnswer> answer = new CompletableFuture<>();
        Optional<ScheduledFuture<?>> limit = limit(atMost, () -> {
            waits.forget(name, end);
            answer.complete(new RunAnswer(started.outcome(), Optional.of(now(started.job())), false));
        });
        if (limit.isEmpty()) { // the node stops
            return CompletableFuture.completedStage(
                    new RunAnswer(started.outcome(), Optional.of(started.job()), false));
        }
        end.thenAccept(job -> {
            limit.get().cancel(false);
            answer.complete(new RunAnswer(started.outcome(), Optional.of(job), true));
        });
        return answer;
    }

    private Optional<ScheduledFuture<?>> limit(Duration atMost, Runnable then) {
        try {
            return Optional.of(later.schedule(then, atMost.toNanos(), TimeUnit.NANOSECONDS));
        } catch (RejectedExecutionException e) {
            return Optional.empty();
        }
    }

    private Job now(Job started) {
        return model.jobs().find(started.name()).map(CatalogJob::job).orElse(started);
    }

    private Optional<CatalogJob> known(JobName job) {
        if (!model.loaded()) {
            throw new NotLoadedException();
        }
        return model.jobs().find(job);
    }

    /** Replaces a running execution by the one in memory, which may be newer than what was read. */
    private Execution known(Execution execution) {
        return execution.state().ended()
                ? execution
                : model.unended(execution.job(), execution.id()).orElse(execution);
    }

    private static OutputChunk part(PrintedOutput output, long offset, int limit, boolean reason) {
        int skipped = reason ? 0 : output.reason();
        long position = Math.min(output.length(), Math.max(0, offset - output.cut()) + skipped);
        long from = output.cut() + position - skipped;
        try {
            return new OutputChunk(from, output.read(position, limit));
        } catch (IOException e) { // as if it ended here: watchers ask again, and then get the stored output
            LOG.log(Level.DEBUG, "output not read", e);
            return new OutputChunk(from, new byte[0]);
        }
    }
}
