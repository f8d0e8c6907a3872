package io.dkron.agent.run;

import io.dkron.agent.disk.DurableText;
import io.dkron.agent.journal.AcceptedRun;
import io.dkron.agent.journal.Journal;
import io.dkron.agent.log.VisibleText;
import io.dkron.agent.telemetry.TracedExecutor;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.ResultValues;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunReport;
import io.dkron.core.execution.Termination;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.executor.Executor;
import io.dkron.core.executor.Run;
import io.dkron.core.executor.RunResult;
import io.dkron.core.job.JobScript;
import io.dkron.core.job.KubernetesConfig;
import io.dkron.core.job.SecretUse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Predicate;

/**
 * The open runs of this node: has executors start them, or find them again, and writes their results to the journal.
 * Safe for many threads.
 */
final class ActiveRuns {
    private static final Logger LOG = System.getLogger(Runner.class.getName());
    private static final Duration LOOK_EACH = Duration.ofMillis(100);
    /** A file in the run's directory. Without it, an executor that adopts the run might start it with no workspace. */
    private static final String WORKSPACE_READY = "workspace-ready";

    private final Journal journal;
    private final Map<String, Executor> executors;
    private final RunnerSettings settings;
    private final ScheduledExecutorService workers;
    private final ScheduledExecutorService runWorkers;
    private final InstantSource clock;
    private final RunOutputs outputs;
    private final WorkspaceManager workspaces;
    private final ResultWriter results;
    private final Map<RunKey, ActiveRun> runs = new ConcurrentHashMap<>();
    /** The executors may be closed. A run that has not begun stays open in the journal, for the node's next start. */
    private volatile boolean stopping;

    private volatile boolean stopped;

    /**
     * @param executors by name
     * @param onResults called after results were written
     */
    ActiveRuns(
            Journal journal,
            Map<String, Executor> executors,
            RunnerSettings settings,
            ScheduledExecutorService workers,
            ScheduledExecutorService runWorkers,
            InstantSource clock,
            Runnable onResults) {
        this.journal = journal;
        this.executors = Map.copyOf(executors);
        this.settings = settings;
        this.workers = workers;
        this.runWorkers = runWorkers;
        this.clock = clock;
        this.outputs = new RunOutputs(journal, settings, workers, clock, this::files);
        this.workspaces = new WorkspaceManager(settings.workspaces(), workers, clock, runs.values());
        this.results = new ResultWriter(journal, workers, runs::size, reports -> {
            reports.forEach(this::written);
            onResults.run();
        });
    }

    RunOutputs outputs() {
        return outputs;
    }

    WorkspaceManager workspaces() {
        return workspaces;
    }

    private Collection<OutputFile> files() {
        return runs.values().stream()
                .flatMap(run -> run.printed().onDisk().stream())
                .filter(OutputFile::mayGrow)
                .toList();
    }

    Optional<ActiveRun> find(RunKey key) {
        return Optional.ofNullable(runs.get(key));
    }

    int size() {
        return runs.size();
    }

    /** Counts a run as open from now on; {@link #begin} starts it. */
    ActiveRun add(AcceptedRun accepted) {
        boolean outlivesNode =
                executor(accepted.order()).filter(Executor::outlivesNode).isPresent();
        BufferedOutput output =
                new BufferedOutput(ActiveRun.directory(settings, accepted), settings, workers, outputs::begun);
        ActiveRun run = new ActiveRun(accepted, output, settings, runWorkers, clock, outlivesNode);
        runs.put(accepted.order().key(), run);
        return run;
    }

    private Optional<Executor> executor(RunOrder order) {
        return Optional.ofNullable(executors.get(order.executor()));
    }

    // ---- how a run begins

    /** Starts a run even if its leader was replaced since, because the new leader finds it open (protocol P1). */
    void begin(ActiveRun run) {
        if (!run.needsWorkspace()) {
            start(run);
            return;
        }
        workspaces
                .prepare(run, executor(run.order()).map(TracedExecutor::unwrap))
                .thenAcceptAsync(
                        refusal -> refusal.ifPresentOrElse(why -> refuse(run, why), () -> start(run)), runWorkers);
    }

    private void refuse(ActiveRun run, WorkspaceManager.Refusal refusal) {
        if (!stopped) {
            refusal.details().values().forEach(run::describe);
            Instant now = clock.instant();
            ExecutionState state =
                    refusal.reason() == Reason.CANCELLED ? ExecutionState.CANCELLED : ExecutionState.FAILED;
            ended(
                    run,
                    new RunResult(
                            state, now, now, "never started: " + refusal.why(), Termination.of(refusal.reason())));
        }
    }

    private void start(ActiveRun run) {
        if (stopped) {
            return;
        }
        RunOrder order = run.order();
        Optional<Executor> executor = executor(order);
        Optional<String> collision =
                SecretUse.hasVariables(order.executor()) ? order.variables().upstreamCollision() : Optional.empty();
        try {
            if (executor.isEmpty()) {
                fail(run, Reason.NOT_STARTED, missing(order));
            } else if (!order.variables().payload().isEmpty() && !executor.get().takesPayload(order)) {
                fail(
                        run,
                        Reason.NOT_STARTED,
                        "never started: the task has a payload, which the plug-in " + order.executor()
                                + " does not take; use parameters, or payloadKey if it is a program");
            } else if (collision.isPresent()) {
                run.describe(RunDetails.RETRY, RunDetails.NEVER); // a retry would get the same results
                fail(run, Reason.NOT_STARTED, "never started: in the results of its parents, " + collision.get());
            } else {
                Optional<String> missing = SecretUse.missing(
                        order.executor(), run.accepted().order().config(), order.secrets());
                if (missing.isPresent()) {
                    fail(run, Reason.NOT_STARTED, "never started: " + missing.get());
                    return;
                }
                if (run.outlivesNode() || order.keep().isPresent()) {
                    run.directory(); // the output must outlast the node, or the result
                }
                if (run.needsWorkspace()) {
                    DurableText.replace(run.directory().resolve(WORKSPACE_READY), "");
                }
                Run started = executor.get().start(run);
                if (!stopped) { // else it may have failed only because its executor was closed meanwhile
                    follow(run, started);
                }
            }
        } catch (IOException
                | RuntimeException
                | Error e) { // as for a missing class or thread; nothing else would end the run
            if (order.secrets().isNone()) {
                LOG.log(Level.ERROR, "executor failed to start a run executor=" + VisibleText.of(order.executor()), e);
            } else { // the exception may tell them
                LOG.log(
                        Level.ERROR,
                        "executor failed to start a run executor={0} cause={1}",
                        VisibleText.of(order.executor()),
                        VisibleText.of(order.secrets().masked(e.toString())));
            }
            if (!stopped) {
                fail(run, Reason.ERROR, order.executor() + ": " + e);
            }
        }
    }

    /** Finds a run again that was open when the node ended. */
    void adopt(AcceptedRun accepted) {
        RunOrder order = accepted.order();
        ActiveRun run = add(accepted);
        run.printed().file(); // with what it printed before, and processes may have it open
        Optional<Executor> executor = executor(order);
        if (executor.isEmpty()) {
            if (order.executor().equals(KubernetesConfig.EXECUTOR)) {
                run.describe(RunDetails.RELEASED, "true"); // another node may still have the executor
            }
            fail(run, Reason.OUTCOME_UNKNOWN, missing(order));
            return;
        }
        if (run.needsWorkspace() && !Files.exists(run.directory().resolve(WORKSPACE_READY))) {
            fail(run, Reason.NODE_STOPPED, "the node was restarted while it prepared the workspace");
            return;
        }
        Optional<Run> found = executor.get().adopt(run);
        LOG.log(
                Level.INFO,
                "execution found after restart job={0} execution={1} adopted={2}",
                VisibleText.of(order.job().value()),
                order.id(),
                found.isPresent());
        found.ifPresentOrElse(
                r -> follow(run, r), () -> fail(run, Reason.NODE_STOPPED, "the node was restarted while it ran"));
    }

    private static String missing(RunOrder order) {
        return order.executor().isEmpty()
                ? "No executor defined, nothing to do"
                : "Specified executor is not present: " + order.executor();
    }

    // ---- how it ends

    private void follow(ActiveRun active, Run run) {
        active.begun(run);
        run.result().whenComplete((result, error) -> {
            if (error == null) {
                ended(active, result);
            } else {
                fail(active, Reason.ERROR, active.order().executor() + ": " + error);
            }
        });
    }

    private void fail(ActiveRun run, Reason reason, String why) {
        if (run.order().key().isTransferred()) {
            run.describe(RunDetails.RELEASED, "true"); // a fault of this node does not end the work
        }
        Instant now = clock.instant();
        ended(run, new RunResult(ExecutionState.FAILED, now, now, why, Termination.of(reason)));
    }

    private void ended(ActiveRun run, RunResult reported) {
        RunResult result = run.withStopReason(reported, stopping);
        explainBrokenPipe(run, result.termination());
        run.endOutput();
        outputs.ended(run);
        run.workspaceId().ifPresent(workspaces::touch);
        results.add(() -> report(run, result));
    }

    /** The guard on a script's pipes causes this failure, and the command that it ends prints nothing. */
    private static void explainBrokenPipe(ActiveRun run, Termination termination) {
        if (termination.exitCode().orElse(0) == JobScript.BROKEN_PIPE
                && JobScript.EXECUTORS.contains(run.order().executor())
                && JobScript.of(run.order().config()).isPresent()) {
            byte[] line = (JobScript.BROKEN_PIPE_ADVICE + "\n").getBytes(StandardCharsets.UTF_8);
            run.output().write(line, 0, line.length);
        }
    }

    private RunReport report(ActiveRun run, RunResult result) {
        RunOrder order = run.order();
        RetryHint retry = result.state() == ExecutionState.FAILED
                        && run.printed().onDisk().isPresent()
                ? RetryHint.read(run.retryFile(), result.finishedAt())
                : RetryHint.NONE;
        String error = retry.warning().isEmpty() ? result.error() : result.error() + "; " + retry.warning();
        RunReport report = new RunReport(
                order.id(),
                order.key(),
                order.job(),
                result.state(),
                result.startedAt(),
                result.finishedAt(),
                order.secrets().masked(error),
                tail(run), // before lost(): reading may fail too
                order.secrets().masked(run.printed().lost()),
                result.termination(),
                ResultValues.NONE,
                retry.addTo(run.details().with(RunDetails.PHASE, "")));
        return report.with(run.readResult());
    }

    private OutputTail tail(ActiveRun run) {
        try {
            return run.printed().tail(settings.outputLimit());
        } catch (UncheckedIOException e) {
            LOG.log(Level.WARNING, "output lost execution=" + run.order().id(), e);
            run.printed().lost("it could not be read: " + e.getMessage());
            return OutputTail.EMPTY;
        }
    }

    private void written(RunReport report) {
        find(report.key()).ifPresent(run -> {
            outputs.reported(run, report);
            run.recorded(); // first: a node that stops closes its executors once no run is left
            runs.remove(report.key());
        });
    }

    // ---- how the node ends

    /**
     * Waits for these runs to end, and kills those that take too long. The other runs get the same time to start: after
     * a restart their deadline may have passed, and their secrets are gone.
     *
     * @return whether all ended by themselves
     */
    boolean end(Predicate<ActiveRun> which, Duration patience) {
        stopping = true;
        await(which.or(ActiveRun::isStarting), patience);
        boolean ended = matching(which).isEmpty();
        if (!ended) {
            matching(which).forEach(run -> run.stop(Run.StopReason.NODE_STOP));
            await(which, settings.killGrace().plusSeconds(5));
            matching(which).forEach(run -> fail(run, Reason.NODE_STOPPED, "node stopped"));
        }
        stopped = true;
        results.flush();
        return ended;
    }

    private List<ActiveRun> matching(Predicate<ActiveRun> which) {
        return runs.values().stream().filter(which).toList();
    }

    private void await(Predicate<ActiveRun> which, Duration atMost) {
        long deadline = System.nanoTime() + atMost.toNanos();
        while (runs.values().stream().anyMatch(which)) {
            long left = deadline - System.nanoTime();
            if (left <= 0 || !results.awaitChange(Duration.ofNanos(Math.min(left, LOOK_EACH.toNanos())))) {
                return;
            }
        }
    }
}
