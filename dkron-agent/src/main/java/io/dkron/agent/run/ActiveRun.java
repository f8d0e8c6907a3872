package io.dkron.agent.run;

import io.dkron.agent.journal.AcceptedRun;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.ResultValues;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunVariables;
import io.dkron.core.execution.Termination;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.executor.Run;
import io.dkron.core.executor.RunContext;
import io.dkron.core.executor.RunResult;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicReference;

/** An open run and what its executor is given. Safe for many threads. */
final class ActiveRun implements RunContext {
    private static final String SIGTERM = "signal: terminated";

    private final AcceptedRun accepted;
    private final RunOrder order;
    private final BufferedOutput output;
    private final Optional<MaskedOutput> masked;
    private final RunnerSettings settings;
    private final ScheduledExecutorService workers;
    private final InstantSource clock;
    private final boolean outlivesNode;
    private final AtomicReference<RunDetails> details = new AtomicReference<>(RunDetails.NONE);
    private final CompletableFuture<Run.StopReason> stopRequest = new CompletableFuture<>();
    private Optional<Run> run = Optional.empty();
    private volatile Optional<Run.StopReason> stopWanted = Optional.empty();
    private volatile Optional<ResultValues> givenResult = Optional.empty();

    ActiveRun(
            AcceptedRun accepted,
            BufferedOutput output,
            RunnerSettings settings,
            ScheduledExecutorService workers,
            InstantSource clock,
            boolean outlivesNode) {
        this.accepted = accepted;
        this.order = withWorkspacePath(accepted.order().filled(), settings.workspaces());
        this.output = output;
        this.masked = Optional.of(order.secrets())
                .filter(secrets -> !secrets.isNone())
                .map(secrets -> new MaskedOutput(output, secrets));
        this.settings = settings;
        this.workers = workers;
        this.clock = clock;
        this.outlivesNode = outlivesNode;
    }

    /** The executor gets the path in place of the two variables that are meant for the node. */
    private static RunOrder withWorkspacePath(RunOrder order, WorkspaceFolders folders) {
        RunVariables given = order.variables();
        if (!given.run().containsKey(RunVariables.WORKSPACE_ID)) {
            return order;
        }
        SortedMap<String, String> run = new TreeMap<>(given.run());
        run.remove(RunVariables.WORKSPACE_NEW);
        run.put(RunVariables.WORKSPACE, folders.directory() + File.separator + run.remove(RunVariables.WORKSPACE_ID));
        return order.with(new RunVariables(run, given.params(), given.upstream(), given.payload()));
    }

    Optional<String> workspaceId() {
        return Optional.ofNullable(accepted.order().variables().run().get(RunVariables.WORKSPACE_ID));
    }

    /** Whether its workspace must be prepared before it starts. A run that is taken over has started elsewhere. */
    boolean needsWorkspace() {
        return workspaceId().isPresent() && !order.key().isTransferred();
    }

    boolean mayCreateWorkspace() {
        return "true".equals(accepted.order().variables().run().get(RunVariables.WORKSPACE_NEW));
    }

    /** Completes when it is first asked to end. */
    CompletionStage<Run.StopReason> stopRequest() {
        return stopRequest;
    }

    static Path directory(RunnerSettings settings, AcceptedRun accepted) {
        return settings.directory().resolve(Long.toString(accepted.number()));
    }

    AcceptedRun accepted() {
        return accepted;
    }

    boolean outlivesNode() {
        return outlivesNode;
    }

    /** What it printed, with secrets masked. */
    BufferedOutput printed() {
        return output;
    }

    synchronized void begun(Run begun) {
        run = Optional.of(begun);
        stopWanted.ifPresent(begun::stop);
    }

    synchronized boolean isStarting() {
        return run.map(Run::isStarting).orElse(true);
    }

    /** Asks it to end, now or as soon as it has begun. */
    synchronized void stop(Run.StopReason reason) {
        stopWanted = stopWanted.or(() -> Optional.of(reason));
        run.ifPresent(r -> r.stop(reason));
        stopRequest.complete(reason);
    }

    /**
     * The result with the reason {@code node-stopped} if the node's stop made it fail. A plug-in may report that as an
     * error or a cancellation, which {@code on_lost} would not repeat.
     *
     * @param nodeStops if so, a SIGTERM counts as part of the shutdown, whoever sent it
     */
    RunResult withStopReason(RunResult result, boolean nodeStops) {
        boolean terminated = nodeStops
                && result.termination().isAnyOf(Reason.SIGNAL)
                && result.error().equals(SIGTERM);
        // A run that outlives the node may have been cancelled before a restart, which only its executor knows.
        boolean interrupted = stopWanted.equals(Optional.of(Run.StopReason.NODE_STOP))
                && result.termination()
                        .reason()
                        .filter(reason -> outlivesNode ? reason == Reason.ERROR : reason != Reason.TIMEOUT)
                        .isPresent();
        if (!interrupted && !terminated) {
            return result;
        }
        Termination stopped = new Termination(
                Optional.of(Reason.NODE_STOPPED), result.termination().exitCode());
        String error = result.error().isEmpty() ? "node stopped" : result.error();
        return new RunResult(ExecutionState.FAILED, result.startedAt(), result.finishedAt(), error, stopped);
    }

    /** Its result is in the journal. */
    synchronized void recorded() {
        run.ifPresent(Run::recorded);
    }

    RunDetails details() {
        return details.get();
    }

    @Override
    public void describe(String name, String value) {
        String masked = order.secrets().masked(value);
        details.updateAndGet(before -> before.with(name, masked));
    }

    @Override
    public void result(ResultValues values) {
        givenResult = Optional.of(values);
    }

    /** The result that its executor has set, or else that in its file. Only after its end. */
    ResultValues readResult() {
        return givenResult.orElseGet(() -> output.onDisk().isPresent() // else it has no directory
                ? ResultFileReader.read(resultFile(), accepted.order())
                : ResultValues.NONE);
    }

    @Override
    public RunOrder order() {
        return order;
    }

    @Override
    public Path directory() {
        return output.directory();
    }

    @Override
    public OutputSink output() {
        return masked.isPresent() ? masked.get() : output;
    }

    /** Its executor writes no more. */
    void endOutput() {
        masked.ifPresent(MaskedOutput::end);
        output.end();
    }

    @Override
    public ScheduledExecutorService workers() {
        return workers;
    }

    @Override
    public InstantSource clock() {
        return clock;
    }

    @Override
    public Duration killGrace() {
        return settings.killGrace();
    }

    @Override
    public String workspaceVolume() {
        return settings.workspaces().volume();
    }

    @Override
    public int nice() {
        return settings.nice();
    }
}
