package io.dkron.agent.executor;

import io.dkron.agent.platform.CannotRunException;
import io.dkron.agent.platform.CommandInterpreter;
import io.dkron.agent.platform.LaunchedProcess;
import io.dkron.agent.platform.Platform;
import io.dkron.agent.platform.ProcessGroup;
import io.dkron.agent.platform.ProcessLauncher;
import io.dkron.agent.platform.ProcessTree;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.ResultValues;
import io.dkron.core.execution.Termination;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.executor.Run;
import io.dkron.core.executor.Run.StopReason;
import io.dkron.core.executor.RunContext;
import io.dkron.core.executor.RunResult;
import io.dkron.core.job.JobScript;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * A run of the portable executor, watched by one thread. It ends with its first process; one that was stopped or found after a
 * restart ends with its last. Other threads call only the methods of {@link Run}.
 */
final class PortableRun implements Run {
    private static final Logger LOG = System.getLogger(PortableRun.class.getName());
    private static final long POLL_MILLIS = 100;

    /** KILL does not end a process that hangs in the kernel, or that belongs to another user. */
    private static final Duration FINAL_WAIT = Duration.ofSeconds(3);

    /** The blocking work of a run's thread. */
    interface Body {
        RunResult run(PortableRun run) throws CannotRunException, IOException, InterruptedException;
    }

    private final RunContext context;
    private final Supplier<Duration> scanInterval;
    private final CompletableFuture<RunResult> result = new CompletableFuture<>();
    private final AtomicReference<StopReason> stopRequest = new AtomicReference<>();

    private Instant startedAt;
    private Optional<Duration> timeout = Optional.empty();
    private Optional<StopReason> stopped = Optional.empty();
    private Optional<ProcessRecord> saved = Optional.empty();

    PortableRun(RunContext context, Supplier<Duration> scanInterval) {
        this.context = context;
        this.scanInterval = scanInterval;
        this.startedAt = context.clock().instant();
    }

    @Override
    public CompletionStage<RunResult> result() {
        return result.minimalCompletionStage();
    }

    @Override
    public void stop(StopReason reason) {
        stopRequest.compareAndSet(null, reason);
    }

    void completeWith(Body body) {
        try {
            timeout = context.order()
                    .timeLimit(ShellCommand.timeout(context.order().config().getOrDefault("timeout", "")));
            result.complete(withStopCause(body.run(this)));
        } catch (CannotRunException e) {
            result.complete(failure(Reason.NOT_STARTED, e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the node stops, and its next start finds the run
        } catch (IOException | RuntimeException | Error e) { // without a result, the run would block its job for ever
            result.complete(failure(Reason.OUTCOME_UNKNOWN, "outcome unknown: " + e));
        }
    }

    RunResult execute(CommandInterpreter interpreter, ProcessLauncher launcher, ExecutorService threads)
            throws CannotRunException, IOException, InterruptedException {
        ChildProcess child = ChildProcess.start(context, interpreter, launcher);
        RunResult ended;
        try (LaunchedProcess process = child.process()) {
            threads.execute(child.copier());
            ProcessTree tree = recordStart(process);
            process.resume();
            watch(tree, Optional.of(process));
            ended = stopped.isPresent()
                    ? failure(Reason.ERROR, "stopped")
                    : exited(process.awaitExit(0).orElseThrow());
        }
        child.copier().finish();
        try {
            child.convertResult();
        } catch (IOException e) {
            context.result(ResultValues.invalid("it could not be read: " + e.getMessage()));
        }
        return ended;
    }

    /** Without this record, a restarted node would let the job run beside the command. */
    private ProcessTree recordStart(LaunchedProcess process) throws CannotRunException {
        startedAt = now();
        ProcessTree tree = ProcessTree.of(process);
        try {
            write(tree);
        } catch (IOException e) {
            throw new CannotRunException("shell: cannot record the process: " + e);
        }
        return tree;
    }

    /** After a restart of the node. Never starts the command, since a power failure can lose the record. */
    RunResult awaitSurvivors(ProcessLauncher launcher) throws IOException, InterruptedException {
        saved = ProcessRecord.read(context.directory());
        if (saved.isPresent()) {
            startedAt = saved.get().startedAt();
            stopped = saved.get().stop();
            Optional<ProcessGroup> group = launcher.find(saved.get().group());
            try {
                ProcessTree tree = ProcessTree.find(saved.get().processes(), group);
                if (!tree.pids().isEmpty()) {
                    remark("dkron: the node was restarted, and waits for the processes " + tree.pids());
                }
                context.output().lost("what it printed after the node ended is not kept");
                watch(tree, Optional.empty());
            } finally {
                group.ifPresent(ProcessGroup::close);
            }
        }
        return failure(Reason.OUTCOME_UNKNOWN, "outcome unknown: the node was restarted while it ran");
    }

    /** @param first present if this node started it */
    private void watch(ProcessTree tree, Optional<LaunchedProcess> first) throws IOException, InterruptedException {
        Duration grace = Platform.hasPosixProcesses() ? context.killGrace() : Duration.ZERO;
        Instant scannedAt = now();
        while (stopped.isEmpty()) {
            if (first.isPresent() ? first.get().awaitExit(POLL_MILLIS).isPresent() : tree.awaitEnd(POLL_MILLIS)) {
                return;
            }
            if (timeout.filter(limit -> hasPassed(limit, startedAt)).isPresent()) {
                stop(StopReason.TIMEOUT);
            }
            stopped = Optional.ofNullable(stopRequest.get());
            if (stopped.isPresent()) {
                scan(tree, true); // before the signal, so that a restarted node knows why the run ended
                tree.destroy(grace.isZero());
            } else if (hasPassed(scanInterval.get(), scannedAt)) {
                scannedAt = now();
                scan(tree, first.isEmpty());
            }
        }
        awaitTermination(tree, grace);
    }

    private void awaitTermination(ProcessTree tree, Duration grace) throws InterruptedException {
        Instant since = now();
        while (!tree.awaitEnd(POLL_MILLIS)) {
            scan(tree, true);
            if (hasPassed(grace, since)) {
                tree.destroy(true);
            }
            if (hasPassed(grace.plus(FINAL_WAIT), since)) {
                remark("dkron: these processes could not be killed: " + tree.pids());
                return;
            }
        }
    }

    private void scan(ProcessTree tree, boolean withGroup) {
        tree.refresh();
        if (withGroup) {
            tree.refreshGroup();
        }
        try {
            write(tree);
        } catch (IOException e) { // a full disk must not keep a run from ending
            LOG.log(Level.WARNING, "processes of a run not recorded directory=" + context.directory(), e);
        }
    }

    private void write(ProcessTree tree) throws IOException {
        ProcessRecord record = new ProcessRecord(startedAt, tree.ids(), stopped, tree.groupId());
        if (!saved.equals(Optional.of(record))) {
            saved = Optional.of(record);
            record.write(context.directory());
        }
    }

    private RunResult exited(int code) {
        // Crashes on Windows have codes such as 0xc0000005.
        String error = "exit status " + (code < 0 ? "0x" + Integer.toHexString(code) : Integer.toString(code));
        return code == 0
                ? new RunResult(
                        ExecutionState.SUCCESS,
                        startedAt,
                        endedAt(),
                        "",
                        new Termination(Optional.empty(), OptionalInt.of(0)))
                : new RunResult(
                        ExecutionState.FAILED,
                        startedAt,
                        endedAt(),
                        error,
                        new Termination(Optional.of(Reason.EXIT_CODE), OptionalInt.of(code)));
    }

    private RunResult failure(Reason reason, String error) {
        return new RunResult(ExecutionState.FAILED, startedAt, endedAt(), error, Termination.of(reason));
    }

    /** Drops the exit code, since Java cannot tell it from the effect of the kill. */
    private RunResult withStopCause(RunResult ended) {
        if (stopped.isEmpty()) {
            return ended;
        }
        StopCause cause =
                StopCause.of(stopped.get(), JobScript.code(context.order().config()), timeout);
        if (!cause.remark().isEmpty()) {
            remark(cause.remark());
        }
        return cause.applyTo(failure(cause.reason(), "killed after its timeout"));
    }

    private void remark(String line) {
        byte[] bytes = (line + "\n").getBytes(StandardCharsets.UTF_8);
        context.output().write(bytes, 0, bytes.length);
    }

    private boolean hasPassed(Duration time, Instant since) {
        return Duration.between(since, now()).compareTo(time) >= 0;
    }

    private Instant endedAt() {
        return Collections.max(List.of(startedAt, now()));
    }

    private Instant now() {
        return context.clock().instant();
    }
}
