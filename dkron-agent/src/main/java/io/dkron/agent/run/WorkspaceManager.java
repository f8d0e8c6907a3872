package io.dkron.agent.run;

import io.dkron.agent.platform.CannotRunException;
import io.dkron.agent.process.DaemonThreads;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.execution.Workspace;
import io.dkron.core.executor.Executor;
import io.dkron.core.executor.Run;
import io.dkron.core.job.ContainerConfig;
import io.dkron.core.time.GoDuration;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Prepares the workspaces of runs, marks them as used, and deletes them. Any call to a dead mount can hang, so only threads of this class
 * make them: no method blocks, and a run that waits can still time out or be cancelled. Deleting has its own thread, since it can take
 * minutes. Safe for many threads.
 */
final class WorkspaceManager {
    private static final Logger LOG = System.getLogger(WorkspaceManager.class.getName());
    private static final Duration PREPARE_TIMEOUT = Duration.ofMinutes(1);
    private static final int MAX_WAITING = 20_000;

    /** Why a run does not start. */
    record Refusal(Reason reason, String why, RunDetails details) {}

    private interface FileWork {
        void run() throws IOException;
    }

    private final WorkspaceFolders folders;
    private final ScheduledExecutorService timers;
    private final InstantSource clock;
    private final Collection<ActiveRun> runs;
    private final ThreadPoolExecutor threads =
            DaemonThreads.pool(DaemonThreads.numbered("dkron-workspace"), 4, MAX_WAITING);
    private final ThreadPoolExecutor cleaner =
            DaemonThreads.pool(DaemonThreads.named("dkron-workspace-cleaner"), 1, MAX_WAITING);
    private volatile Optional<Future<?>> schedule = Optional.empty();

    /** @param runs a live view of the open runs */
    WorkspaceManager(
            WorkspaceFolders folders,
            ScheduledExecutorService timers,
            InstantSource clock,
            Collection<ActiveRun> runs) {
        this.folders = folders;
        this.timers = timers;
        this.clock = clock;
        this.runs = runs;
    }

    void start() {
        schedule = Optional.of(timers.scheduleWithFixedDelay(
                this::maintain, 1, WorkspaceFolders.TOUCH_INTERVAL.toMinutes(), TimeUnit.MINUTES));
    }

    void stop() {
        schedule.ifPresent(timer -> timer.cancel(false));
        threads.shutdown();
        cleaner.shutdown();
    }

    /** Completes with nothing once the run can start; never exceptionally. */
    CompletionStage<Optional<Refusal>> prepare(ActiveRun run, Optional<Executor> executor) {
        CompletableFuture<Optional<Refusal>> outcome = new CompletableFuture<>();
        Runnable work = () -> outcome.complete(open(run, executor));
        try {
            run.stopRequest()
                    .thenAccept(why -> outcome.complete(
                            why == Run.StopReason.CANCEL
                                    ? refusal(Reason.CANCELLED, "cancelled")
                                    : refusal(Reason.NODE_STOPPED, "node stopped")));
            Duration limit = run.order().timeLimit(Optional.of(PREPARE_TIMEOUT)).orElseThrow();
            Optional<Refusal> late = refusal(
                    limit.equals(PREPARE_TIMEOUT) ? Reason.NOT_STARTED : Reason.TIMEOUT,
                    "workspace-dir " + folders.directory() + " did not respond within " + GoDuration.format(limit));
            Future<?> timer = timers.schedule(() -> outcome.complete(late), limit.toMillis(), TimeUnit.MILLISECONDS);
            threads.execute(work);
            var _ = outcome.thenRun(() -> {
                timer.cancel(false);
                threads.remove(work);
            });
        } catch (RejectedExecutionException e) {
            outcome.complete(refusal(Reason.NOT_STARTED, "no thread is available to prepare its workspace"));
        }
        return outcome;
    }

    private Optional<Refusal> open(ActiveRun run, Optional<Executor> executor) {
        String id = run.workspaceId().orElseThrow();
        try {
            Optional<CommandExecutor.User> user = executor.orElse(null) instanceof CommandExecutor shell
                    ? shell.userOf(run.order())
                    : Optional.empty();
            if (!folders.provide(id, run.mayCreateWorkspace())) {
                return Optional.of(new Refusal(
                        Reason.NOT_STARTED,
                        "its workspace is gone: " + folders.directory() + " no longer has the folder " + id
                                + "; run the whole pipeline again",
                        RunDetails.NONE.withWorkspaceGone()));
            }
            if (user.isPresent()) {
                folders.admit(id, user.get());
            } else if (ContainerConfig.isContainerExecutor(run.order().executor())) {
                folders.admitContainer(
                        id, run.order().config().getOrDefault("user", "").strip());
            }
            folders.touch(id, clock.instant());
            return Optional.empty();
        } catch (CannotRunException e) {
            return refusal(Reason.NOT_STARTED, e.getMessage());
        } catch (IOException | RuntimeException e) {
            return refusal(Reason.NOT_STARTED, "its workspace in " + folders.directory() + " cannot be used: " + e);
        }
    }

    private static Optional<Refusal> refusal(Reason reason, String why) {
        return Optional.of(new Refusal(reason, why, RunDetails.NONE));
    }

    void touch(String id) {
        submit(threads, "workspace not marked as used", () -> folders.touch(id, clock.instant()));
    }

    /** @return why it refuses */
    Optional<String> delete(String id) {
        if (!Workspace.isValidId(id)) {
            return Optional.of("that is not the id of a workspace");
        }
        submit(cleaner, "workspace not deleted id=" + id, () -> folders.delete(id));
        return Optional.empty();
    }

    private void maintain() {
        inUse().distinct().forEach(this::touch);
        submit(
                cleaner,
                "expired workspaces not deleted",
                () -> folders.sweep(clock.instant(), id -> inUse().anyMatch(id::equals)));
    }

    private Stream<String> inUse() {
        return runs.stream().flatMap(run -> run.workspaceId().stream());
    }

    private void submit(ThreadPoolExecutor pool, String failure, FileWork work) {
        String message = failure + " directory=" + folders.directory();
        try {
            pool.execute(() -> {
                try {
                    work.run();
                } catch (IOException | RuntimeException e) {
                    LOG.log(Level.WARNING, message, e);
                }
            });
        } catch (RejectedExecutionException e) {
            LOG.log(pool.isShutdown() ? Level.DEBUG : Level.WARNING, message, e);
        }
    }
}
