package io.dkron.worker;

import io.dkron.client.JsonMap;
import io.dkron.worker.internal.WorkerApi;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Claims the accepted offers in batches, and starts what is granted. */
final class RunClaimer implements RetryLoop.Step {
    private static final System.Logger LOG = System.getLogger(DkronWorker.class.getName());

    private final String app;
    private final WorkerApi api;
    private final RunTable table;
    private final Map<String, JobRegistry.Entry> jobs;
    private final Supplier<Optional<OutboxGate>> gate;
    private final Optional<WorkspaceFolders> workspaces;
    private final Executor executor;
    private final ScheduledExecutorService timeouts;
    private final Verdict outOfMemory = Verdict.OUT_OF_MEMORY; // initializes that class while there is memory

    RunClaimer(
            String app,
            WorkerApi api,
            RunTable table,
            Map<String, JobRegistry.Entry> jobs,
            Supplier<Optional<OutboxGate>> gate,
            Optional<WorkspaceFolders> workspaces,
            Executor executor,
            ScheduledExecutorService timeouts) {
        this.app = app;
        this.api = api;
        this.table = table;
        this.jobs = jobs;
        this.workspaces = workspaces;
        this.gate = gate;
        this.executor = executor;
        this.timeouts = timeouts;
    }

    @Override
    public void run() throws InterruptedException {
        RunTable.Claim claim = table.nextClaim();
        for (JsonMap grant : api.claim(claim.token(), claim.ids())) {
            ActiveRun run = runOf(grant);
            if (table.accept(run)) {
                start(run);
            }
        }
        table.settleClaim();
    }

    /**
     * Starts a run that was granted to a report.
     *
     * @param handOver keeps the executor from blocking the caller, as it does if it is full and lets callers run its tasks
     */
    void startRefill(JsonMap grant, Executor handOver) {
        ActiveRun run = runOf(grant);
        if (table.acceptRefill(run)) {
            try {
                handOver.execute(() -> start(run));
            } catch (RuntimeException | Error e) {
                notStarted(run, e);
            }
        }
    }

    private ActiveRun runOf(JsonMap grant) {
        Optional<JobDeclaration> pipeline = grant.string("method")
                .map(jobs::get)
                .flatMap(job -> job.declaration().head());
        return new ActiveRun(pipeline.map(head -> app + "-" + head.name()).orElse(app), grant);
    }

    private void start(ActiveRun run) {
        try {
            JobRegistry.Entry job = Objects.requireNonNull(jobs.get(run.method()), "the worker lacks the method");
            Optional<String> owner = taskBegunBy(run, job.declaration());
            Optional<OutboxGate> outbox = owner.flatMap(name -> gate.get());
            if (outbox.isPresent() || run.grantedWorkspace().string("id").isPresent()) {
                run.hold();
                executor.execute(() ->
                        executeAfter(() -> outbox.flatMap(rows -> rows.await(run, owner.get())), run, job.handler()));
            } else {
                scheduleTimeout(run);
                executor.execute(() -> run.execute(job.handler()));
            }
        } catch (RuntimeException | Error e) {
            notStarted(run, e);
        }
    }

    /** The job or pipeline whose task begins with this run. A pipeline's task begins with its first steps. */
    private static Optional<String> taskBegunBy(ActiveRun run, JobDeclaration job) {
        if (run.isTask()) {
            return Optional.of(job.name());
        }
        return job.head()
                .map(JobDeclaration::name)
                .filter(pipeline -> run.taskKey().isPresent() && job.parents().contains(pipeline));
    }

    /** @param outbox waits, and gives how the run ends instead of beginning */
    private void executeAfter(Supplier<Optional<Verdict>> outbox, ActiveRun run, JobHandler handler) {
        try {
            outbox.get().or(() -> acquireWorkspace(run)).ifPresent(run::stop);
            if (!run.hasEnded()) {
                run.release();
                scheduleTimeout(run);
            }
        } catch (RuntimeException | Error e) {
            notStarted(run, e);
        }
        try {
            run.execute(handler); // does nothing if the run has ended
        } finally {
            run.usedWorkspace().ifPresent(folder -> workspaces.orElseThrow().release(folder));
        }
    }

    private Optional<Verdict> acquireWorkspace(ActiveRun run) {
        JsonMap workspace = run.grantedWorkspace();
        return workspace
                .string("id")
                .flatMap(id -> workspaces
                        .orElseThrow(() -> new IllegalStateException("dkron.workspace-dir is not set"))
                        .acquire(run, id, workspace.isTrue("new")));
    }

    private void scheduleTimeout(ActiveRun run) {
        if (run.timeoutMs() > 0) {
            Future<?> timeout = timeouts.schedule(run::stopIfOverdue, run.timeoutMs(), TimeUnit.MILLISECONDS);
            run.ended().thenRun(() -> timeout.cancel(false));
        }
    }

    /** An executor refuses the run, or gets no thread. */
    private void notStarted(ActiveRun run, Throwable cause) {
        Verdict verdict = outOfMemory;
        try {
            verdict = Verdict.failed("the worker could not start the method: " + cause);
            LOG.log(Level.WARNING, "run not started job=" + run.job(), cause);
        } finally {
            run.stop(verdict);
        }
    }
}
