package io.dkron.server.leader;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.store.JobRepository;
import io.dkron.core.store.StoreException;
import io.dkron.core.store.Stored;
import io.dkron.core.store.UnreadableException;
import io.dkron.core.verdict.OutcomeMaintainer;
import io.dkron.server.service.model.NotLoadedException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Runs the {@link OutcomeMaintainer} on a worker thread while this server leads. Run it every {@link #INTERVAL}. */
public final class OutcomeCleanup implements Runnable {
    public static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final Logger LOG = System.getLogger(OutcomeCleanup.class.getName());

    private final OutcomeMaintainer maintainer;
    private final BooleanSupplier leads;
    private final Executor workers;
    private final InstantSource clock;
    private final AtomicBoolean busy = new AtomicBoolean();

    public OutcomeCleanup(OutcomeMaintainer maintainer, BooleanSupplier leads, Executor workers, InstantSource clock) {
        this.maintainer = maintainer;
        this.leads = leads;
        this.workers = workers;
        this.clock = clock;
    }

    /** Whether the store has such a job. One that cannot be read keeps its outcomes. */
    public static boolean isStored(JobRepository jobs, JobName name, Predicate<Job> wanted) {
        try {
            return jobs.find(name).map(Stored::value).filter(wanted).isPresent();
        } catch (UnreadableException e) {
            LOG.log(Level.WARNING, "outcomes kept, their job cannot be read: {0}", e.getMessage());
            return true;
        }
    }

    @Override
    public void run() {
        if (leads.getAsBoolean() && busy.compareAndSet(false, true)) {
            try {
                workers.execute(this::advance);
            } catch (RejectedExecutionException e) {
                busy.set(false);
                LOG.log(Level.DEBUG, "outcomes not pruned, the node is shutting down");
            }
        }
    }

    private void advance() {
        try {
            maintainer.advance(clock.instant());
        } catch (StoreException | NotLoadedException e) { // the store's own failure is logged where it is noticed
            LOG.log(Level.DEBUG, "outcomes not imported or pruned, trying again", e);
        } finally {
            busy.set(false);
        }
    }
}
