package io.dkron.worker;

import io.dkron.client.JsonMap;
import io.dkron.worker.internal.WorkerApi;
import java.lang.System.Logger.Level;
import java.util.Map;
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
    private final Map<String, JobHandler> handlers;
    private final Supplier<Optional<OutboxGate>> gate;
    private final Executor executor;
    private final ScheduledExecutorService timeouts;
    private final Verdict outOfMemory = Verdict.OUT_OF_MEMORY; // initializes that class while there is memory

    RunClaimer(
            String app,
            WorkerApi api,
            RunTable table,
            Map<String, JobHandler> handlers,
            Supplier<Optional<OutboxGate>> gate,
            Executor executor,
            ScheduledExecutorService timeouts) {
        this.app = app;
        this.api = api;
        this.table = table;
        this.handlers = handlers;
        this.gate = gate;
        this.executor = executor;
        this.timeouts = timeouts;
    }

    @Override
    public void run() throws InterruptedException {
        RunTable.Claim claim = table.nextClaim();
        for (JsonMap grant : api.claim(claim.token(), claim.ids())) {
            ActiveRun run = new ActiveRun(app, grant);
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
        ActiveRun run = new ActiveRun(app, grant);
        if (table.acceptRefill(run)) {
            try {
                handOver.execute(() -> start(run));
            } catch (RuntimeException | Error e) {
                notStarted(run, e);
            }
        }
    }

    private void start(ActiveRun run) {
        try {
            JobHandler handler = handlers.get(run.method());
            Optional<OutboxGate> outbox = gate.get().filter(any -> run.taskKey().isPresent());
            if (outbox.isPresent()) {
                run.hold();
                executor.execute(() -> executeAfter(outbox.get(), run, handler));
            } else {
                scheduleTimeout(run);
                executor.execute(() -> run.execute(handler));
            }
        } catch (RuntimeException | Error e) {
            notStarted(run, e);
        }
    }

    private void executeAfter(OutboxGate outbox, ActiveRun run, JobHandler handler) {
        try {
            outbox.await(run).ifPresent(run::stop);
            if (run.hasEnded()) {
                return;
            }
            run.release();
            scheduleTimeout(run);
        } catch (RuntimeException | Error e) {
            notStarted(run, e);
        }
        run.execute(handler); // does nothing if the run has ended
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
