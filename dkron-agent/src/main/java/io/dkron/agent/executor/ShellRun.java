package io.dkron.agent.executor;

import io.dkron.agent.supervisor.ExitStatus;
import io.dkron.agent.supervisor.RunFile;
import io.dkron.agent.supervisor.SpawnOrder;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Termination;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.executor.Run;
import io.dkron.core.executor.RunContext;
import io.dkron.core.executor.RunResult;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A process run by a supervisor, from its order to its end. A run ends with its first process; one that was stopped ends
 * with its last. Safe for many threads.
 */
final class ShellRun implements Run {
    static final Supplier<CompletableFuture<Optional<String>>> NO_HINT =
            () -> CompletableFuture.completedFuture(Optional.empty());

    private static final Logger LOG = System.getLogger(ShellRun.class.getName());
    private static final Duration FIRST_STOP_POLL = Duration.ofMillis(20);
    private static final Duration STOP_POLL = Duration.ofMillis(100);
    private static final Duration LOOK = Duration.ofMillis(200);
    private static final Duration SETTLE = Duration.ofSeconds(2);
    /** Of shells: wrong syntax or option; no permission or interpreter; not found. */
    private static final Set<Integer> CANNOT_RUN = Set.of(2, 126, 127);

    private final RunContext context;
    private final RunFiles files;
    private final String text;
    private final Optional<Duration> timeout;
    private final OptionalLong memory;
    private final Supplier<CompletableFuture<Optional<String>>> hint;
    private final CompletableFuture<RunResult> result = new CompletableFuture<>();
    /** When the last process of a stopped run was gone; empty if none had to be awaited. */
    private final CompletableFuture<Optional<Instant>> terminated = new CompletableFuture<>();

    private final Instant orderedAt;
    private Optional<Reason> stopping = Optional.empty();
    private String remark = "";
    private Optional<Future<?>> timer = Optional.empty();
    private Optional<Instant> goneSince = Optional.empty();
    private Optional<Instant> blockedSince = Optional.empty();
    private volatile Optional<Supplier<SpawnOrder>> spawnOrder = Optional.empty();
    private volatile Optional<ProcessTable.Entry> first = Optional.empty();
    private volatile boolean foundAgain;
    private volatile boolean isWatched;
    /** A stop has reached the first process before that had ended. */
    private volatile boolean wasSignalled;
    /** Why it could not start when it last waited for a supervisor. */
    private volatile Optional<String> blockedBy = Optional.empty();
    /** The first process has ended, or will never start. */
    private volatile boolean exited;

    /** @param hint what to say if it fails as what cannot be run does */
    ShellRun(
            RunContext context,
            RunFiles files,
            String text,
            Optional<Duration> timeout,
            OptionalLong memory,
            Supplier<CompletableFuture<Optional<String>>> hint) {
        this.context = context;
        this.files = files;
        this.text = text;
        this.timeout = timeout;
        this.memory = memory;
        this.hint = hint;
        this.orderedAt = context.clock().instant();
        result.whenComplete((r, e) -> cancelTimer());
    }

    RunFiles files() {
        return files;
    }

    /** See {@link SpawnOrder#run}. */
    String name() {
        return files.directory().getFileName().toString();
    }

    void setSpawnOrder(Supplier<SpawnOrder> order) {
        spawnOrder = Optional.of(order);
    }

    /** Empty once it is too late to start. */
    Optional<SpawnOrder> spawnOrder() {
        return spawnOrder.filter(any -> !exited).map(Supplier::get);
    }

    void outputGrew() {
        context.output().grew();
    }

    /** No supervisor of this node will tell when the output grows or is closed, so the node has to look. */
    void shareOutput() {
        context.output().file();
    }

    OptionalLong memory() {
        return memory;
    }

    @Override
    public CompletionStage<RunResult> result() {
        return result.minimalCompletionStage();
    }

    @Override
    public boolean isStarting() {
        return !exited && !files.isClaimed();
    }

    /** The run was started before this start of the node. A stop that was in progress continues, with a new grace. */
    synchronized void foundAgain() throws IOException {
        foundAgain = true;
        Optional<RunFiles.Stop> stop = files.readStop();
        if (stop.isEmpty()) {
            return;
        }
        stopping = Optional.of(stop.get().reason());
        remark = stop.get().remark();
        first = files.readClaim().filter(claim -> isThisBoot(claim.boot())).flatMap(RunFiles.Claim::process);
        wasSignalled = first.filter(process -> stop.get().processes().stream().anyMatch(process::isSame))
                .isPresent();
        if (first.isEmpty() || stop.get().processes().isEmpty()) {
            terminated.complete(Optional.of(lastOutputAt())); // the only trace of a clean-up that no node watched
        } else {
            Instant killAt = context.clock().instant().plus(context.killGrace());
            poll(ProcessTerminator.resume(files, first.get(), stop.get().processes(), killAt));
        }
    }

    /** In 1970 if there is no output file. */
    private Instant lastOutputAt() {
        return byClock(Instant.ofEpochMilli(
                RunFile.OUTPUT.in(files.directory()).toFile().lastModified()));
    }

    /** Begins to count its time. */
    void arm(Duration since) {
        Duration used = since.isNegative() ? Duration.ZERO : since; // negative if the clock was set back
        if (!exited) {
            timeout.ifPresent(limit -> later(limit.minus(used), () -> stop(StopReason.TIMEOUT), true));
        }
    }

    private synchronized void cancelTimer() {
        timer.ifPresent(t -> t.cancel(false));
    }

    private void later(Duration delay, Runnable work, boolean cancellable) {
        try {
            Future<?> future = context.workers().schedule(work, Math.max(0, delay.toNanos()), TimeUnit.NANOSECONDS);
            synchronized (this) {
                if (cancellable) {
                    timer = Optional.of(future);
                }
            }
        } catch (RejectedExecutionException e) {
            // The node stops; its next start watches this run.
            return;
        }
    }

    /** The supervisor reports that the run ended. */
    void supervisorDone(Optional<ExitStatus> status) {
        if (status.isPresent()) {
            end(status, context.clock().instant(), "");
        } else {
            watch(); // it is unknown, or another supervisor has the claim
        }
    }

    /** Looks after a run that no supervisor will report: found after a restart, or its supervisor was killed. */
    void watch() {
        isWatched = true;
        shareOutput();
        keepLooking();
    }

    private void keepLooking() {
        if (!exited) {
            look();
            if (!exited) {
                later(LOOK, this::keepLooking, false);
            }
        }
    }

    private void look() {
        try {
            Optional<ExitStatus> status = files.readStatus();
            if (status.isPresent()) {
                end(status, byClock(files.endedAt()), "");
                return;
            }
            Optional<RunFiles.Claim> claim = files.readClaim();
            if (claim.filter(c -> isThisBoot(c.boot()) && isAlive(c)).isPresent()) {
                goneSince = Optional.empty();
            } else if (claim.isPresent()
                    && !isThisBoot(claim.get().boot())
                    && !claim.get().boot().isEmpty()) {
                fail(Reason.NODE_STOPPED, "the machine was restarted while it ran");
            } else if (files.wasInterrupted()) {
                endWithoutStatus("its supervisor got TERM while it ran, as in a shutdown");
            } else if (goneFor(SETTLE)) {
                context.output().lost("its supervisor ended first, so a part of it may be missing");
                endWithoutStatus("its supervisor was gone when it ended");
            }
        } catch (IOException e) {
            fail(Reason.OUTCOME_UNKNOWN, "exit status unknown: " + e.getMessage());
        }
    }

    /** The status does not matter if the node has ended the process itself. */
    private void endWithoutStatus(String why) {
        if (wasSignalled) {
            end(Optional.empty(), context.clock().instant(), "");
        } else {
            fail(Reason.OUTCOME_UNKNOWN, "exit status unknown: " + why);
        }
    }

    /** A supervisor can be killed after it has started the process, and before the claim names it. */
    private boolean isAlive(RunFiles.Claim claim) {
        return claim.process()
                .map(process ->
                        ProcessTable.find(process.pid()).filter(process::isSame).isPresent())
                .orElseGet(files::isOutputOpen);
    }

    /** The status comes a moment after the end, so an end without one has to last. */
    private boolean goneFor(Duration time) {
        Instant now = context.clock().instant();
        Instant since = goneSince.orElse(now);
        goneSince = Optional.of(since);
        return !now.isBefore(since.plus(time));
    }

    private static boolean isThisBoot(String boot) {
        try {
            return boot.equals(RunFiles.bootId());
        } catch (IOException e) {
            return false;
        }
    }

    /** It has to wait for this cause, which its result names if it never starts. */
    synchronized void blockedBy(String cause, Instant now) {
        blockedBy = Optional.of(cause);
        blockedSince = Optional.of(blockedSince.orElse(now));
    }

    synchronized boolean isBlockedSince(Instant time) {
        return blockedSince.filter(since -> !since.isAfter(time)).isPresent();
    }

    /** Ends a run that no supervisor of this node will get. */
    void giveUp() {
        String why = blockedBy.orElse("the node could not start commands");
        try {
            if (!exited && files.claim()) {
                fail(Reason.NOT_STARTED, "never started: " + why);
            } else {
                watch(); // a supervisor from before a restart may have it
            }
        } catch (IOException e) {
            fail(Reason.OUTCOME_UNKNOWN, "outcome unknown: " + e.getMessage() + "; " + why);
        }
    }

    /** Ends it without an exit status. */
    void fail(Reason reason, String error) {
        exited(
                context.clock().instant(),
                NO_HINT,
                end -> result.complete(
                        new RunResult(ExecutionState.FAILED, startedAt(end), end, error, Termination.of(reason))));
    }

    /** @param finish gets the time of the run's end: at once, or after a stop when no process is left */
    private void exited(Instant at, Supplier<CompletableFuture<Optional<String>>> advice, Consumer<Instant> finish) {
        synchronized (this) {
            if (exited) {
                return;
            }
            exited = true;
            if (stopping.isEmpty()) {
                terminated.complete(Optional.empty());
            }
        }
        var unused = advice.get()
                .thenAccept(line -> line.ifPresent(this::remark))
                .thenCompose(remarked -> terminated)
                .thenAccept(last -> {
                    if (context.order().config().containsKey("su")) {
                        JobDirectory.delete(files.directory());
                    }
                    finish.accept(last.filter(at::isBefore).orElse(at));
                })
                .exceptionally(failure -> {
                    result.completeExceptionally(failure);
                    return null;
                });
    }

    private Instant startedAt(Instant end) {
        try {
            Instant at = byClock(files.claimedAt());
            if (foundAgain) {
                return at.isAfter(end) ? end : at;
            }
            // File times lie a few milliseconds behind, and anywhere when the wall clock was set meanwhile.
            boolean possible = !at.isBefore(orderedAt) && !at.isAfter(end);
            return possible || end.isBefore(orderedAt) ? at : orderedAt;
        } catch (IOException e) {
            return end; // without a claim, it never started
        }
    }

    /** A file's time, which is by the wall clock, by the clock of the node (protocol P17). */
    private Instant byClock(Instant fileTime) {
        Instant wall = Instant.now();
        return fileTime.plus(Duration.between(wall, context.clock().instant()));
    }

    private void end(Optional<ExitStatus> status, Instant at, String unknown) {
        boolean cannotRun = status.filter(s -> CANNOT_RUN.contains(s.code())).isPresent();
        exited(at, cannotRun ? hint : NO_HINT, end -> finish(status, end, unknown));
    }

    private void finish(Optional<ExitStatus> status, Instant at, String unknown) {
        Optional<Reason> stopped;
        String note;
        synchronized (this) {
            stopped = stopping;
            note = remark;
        }
        if (!note.isEmpty()) {
            remark(note);
        }
        if (status.filter(ExitStatus::hasLostOutput).isPresent() || (foundAgain && files.hasLostOutput())) {
            context.output().lost("a part of it could not be written");
        }
        String error = status.map(ShellRun::describe).orElse(unknown);
        ExecutionState state = error.isEmpty() ? ExecutionState.SUCCESS : ExecutionState.FAILED;
        Termination termination = status.map(ShellRun::termination).orElse(Termination.of(Reason.NOT_STARTED));
        Instant start = startedAt(at);
        RunResult ended = new RunResult(state, start, at.isBefore(start) ? start : at, error, termination);
        result.complete(stopped.map(reason -> new StopCause(reason, note).applyTo(ended))
                .orElse(ended));
    }

    private static Termination termination(ExitStatus status) {
        if (status.signal().isPresent()) {
            return Termination.of(Reason.SIGNAL);
        }
        return new Termination(
                status.code() == 0 ? Optional.empty() : Optional.of(Reason.EXIT_CODE), OptionalInt.of(status.code()));
    }

    private void remark(String note) {
        try {
            files.append(note + "\n");
        } catch (IOException e) {
            context.output().lost("its last line could not be written: " + e.getMessage() + ": " + note);
        }
    }

    private static String describe(ExitStatus status) {
        if (status.signal().isPresent()) {
            return "signal: " + Signals.name(status.signal().getAsInt());
        }
        return status.code() == 0 ? "" : "exit status " + status.code();
    }

    @Override
    public void stop(StopReason reason) {
        StopCause cause = StopCause.of(reason, text, timeout);
        stop(cause.reason(), cause.remark(), context.killGrace());
    }

    /** It uses more memory than it may. */
    void stopForMemory(long used) {
        stop(
                Reason.MEMORY_LIMIT,
                "shell: Job '" + text + "' memory usage (" + used + " bytes) exceeding defined limit ("
                        + memory.orElse(0) + " bytes). Job was killed",
                Duration.ZERO);
    }

    private void stop(Reason reason, String note, Duration grace) {
        synchronized (this) {
            if (stopping.isPresent() || exited) {
                return;
            }
            stopping = Optional.of(reason);
            remark = note;
        }
        try {
            // As a timer, since other work may have to wait for runs to end.
            var unused = context.workers().schedule(() -> signal(reason, note, grace), 0, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            signal(reason, note, grace); // the node stops: what can be done is done here
        }
    }

    /** The run's first process, once it is known. */
    Optional<ProcessTable.Entry> first() throws IOException {
        if (first.isEmpty()) {
            first = files.readClaim().flatMap(RunFiles.Claim::process);
        }
        if (first.isEmpty() && isWatched && files.isOutputOpen()) { // its supervisor was killed before it could name it
            first = ProcessTable.read().firstWithFileIn(files.directory().toRealPath());
        }
        return first;
    }

    /** Keeps the run from starting, or signals its processes as soon as the first one is known. */
    private void signal(Reason reason, String note, Duration grace) {
        boolean mayStart = !exited;
        try {
            if (first().isPresent()) {
                ProcessTerminator terminator = ProcessTerminator.of(
                        files, first.get(), context.clock().instant().plus(grace));
                // Before the signal, or a node that dies in between would take the status of a trap for a success.
                files.writeStop(new RunFiles.Stop(reason, note, terminator.remaining()));
                wasSignalled = terminator.remaining().stream().anyMatch(first.get()::isSame);
                terminator.signal(grace);
                later(FIRST_STOP_POLL, () -> poll(terminator), false);
                return;
            }
            if (mayStart && files.claim()) {
                blockedBy.ifPresent(cause -> remark("never started: " + cause));
                end(Optional.empty(), context.clock().instant(), "stopped before it started");
                mayStart = false;
            }
        } catch (IOException e) {
            LOG.log(Level.WARNING, "run not ended, tried again directory=" + files.directory(), e);
        }
        if (mayStart || first.isPresent()) {
            later(STOP_POLL, () -> signal(reason, note, grace), false);
        } else {
            terminated.complete(Optional.empty());
        }
    }

    private void poll(ProcessTerminator terminator) {
        try {
            if (terminator.poll(context.clock().instant())) {
                terminated.complete(Optional.of(context.clock().instant()));
                return;
            }
        } catch (IOException e) {
            LOG.log(Level.WARNING, "run not ended, tried again directory=" + files.directory(), e);
        }
        later(STOP_POLL, () -> poll(terminator), false);
    }
}
