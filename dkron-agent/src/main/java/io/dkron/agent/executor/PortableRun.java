package io.dkron.agent.executor;

import io.dkron.agent.platform.CannotRunException;
import io.dkron.agent.platform.CommandInterpreter;
import io.dkron.agent.platform.Platform;
import io.dkron.agent.platform.ProcessTree;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Termination;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.executor.Run;
import io.dkron.core.executor.Run.StopReason;
import io.dkron.core.executor.RunContext;
import io.dkron.core.executor.RunResult;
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
import java.util.concurrent.TimeUnit;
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

    RunResult execute(CommandInterpreter interpreter, ExecutorService threads)
            throws CannotRunException, IOException, InterruptedException {
        ChildProcess child = ChildProcess.start(context, interpreter);
        Process process = child.process();
        startedAt = now();
        ProcessTree tree = ProcessTree.of(process.toHandle());
        save(tree);
        threads.execute(child.copier());
        watch(tree, Optional.of(process));
        RunResult ended = stopped.isPresent() ? failure(Reason.ERROR, "stopped") : exited(process.exitValue());
        child.copier().finish();
        try {
            child.convertResult();
        } catch (IOException e) {
            remark("dkron: the result was not converted to UTF-8: " + e);
        }
        return ended;
    }

    /** After a restart of the node. Never starts the command, since a missing record does not prove that it has not run. */
    RunResult awaitSurvivors() throws IOException, InterruptedException {
        saved = ProcessRecord.read(context.directory());
        if (saved.isPresent()) {
            startedAt = saved.get().startedAt();
            stopped = saved.get().stop();
            ProcessTree tree = ProcessTree.find(saved.get().processes());
            if (!tree.pids().isEmpty()) {
                remark("dkron: the node was restarted, and waits for the processes " + tree.pids());
            }
            context.output().lost("what it printed after the node ended is not kept");
            watch(tree, Optional.empty());
        }
        return failure(Reason.OUTCOME_UNKNOWN, "outcome unknown: the node was restarted while it ran");
    }

    /** @param first present if this node started it */
    private void watch(ProcessTree tree, Optional<Process> first) throws InterruptedException {
        Instant scannedAt = now();
        while (stopped.isEmpty()) {
            if (first.isPresent()
                    ? first.get().waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)
                    : tree.awaitEnd(POLL_MILLIS)) {
                return;
            }
            if (timeout.filter(limit -> hasPassed(limit, startedAt)).isPresent()) {
                stop(StopReason.TIMEOUT);
            }
            stopped = Optional.ofNullable(stopRequest.get());
            if (stopped.isPresent() || hasPassed(scanInterval.get(), scannedAt)) {
                scannedAt = now();
                tree.refresh();
                save(tree); // before the signal, so that a restarted node knows why the run ended
            }
            if (stopped.isPresent()) {
                tree.destroy(context.killGrace().isZero());
            }
        }
        awaitTermination(tree, first);
    }

    private void awaitTermination(ProcessTree tree, Optional<Process> first) throws InterruptedException {
        Instant since = now();
        Duration grace = Platform.hasPosixProcesses() ? context.killGrace() : Duration.ZERO;
        while (!tree.awaitEnd(POLL_MILLIS)
                || (first.isPresent() && !first.get().waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS))) {
            tree.refresh();
            save(tree);
            if (hasPassed(grace, since)) {
                tree.destroy(true);
                first.map(Process::toHandle)
                        .ifPresent(ProcessHandle::destroyForcibly); // a system may list no processes
            }
            if (hasPassed(grace.plus(FINAL_WAIT), since)) {
                remark("dkron: these processes could not be killed: " + tree.pids());
                return;
            }
        }
    }

    private void save(ProcessTree tree) {
        ProcessRecord record = new ProcessRecord(startedAt, tree.ids(), stopped);
        if (saved.equals(Optional.of(record))) {
            return;
        }
        saved = Optional.of(record);
        try {
            record.write(context.directory());
        } catch (IOException e) { // a full disk must not keep a run from ending
            LOG.log(Level.WARNING, "processes of a run not recorded directory=" + context.directory(), e);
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
        StopCause cause = StopCause.of(stopped.get(), context.order().config().getOrDefault("command", ""), timeout);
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
