package io.dkron.server.leader;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.engine.ChainRunRepository;
import io.dkron.core.engine.Event;
import io.dkron.core.store.Layout;
import io.dkron.core.store.Store;
import io.dkron.core.store.StoreException;
import io.dkron.core.store.UnreadableException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Bounds the ended chain runs: while this server leads, it has the oldest of each root deleted. Run it every {@link #INTERVAL}.
 *
 * @param engine receives events; never refuses one
 */
public record ChainRunCleanup(
        Store store, Layout layout, BooleanSupplier leads, Executor workers, Consumer<Function<Instant, Event>> engine)
        implements Runnable {
    public static final Duration INTERVAL = Duration.ofHours(1);

    private static final Logger LOG = System.getLogger(ChainRunCleanup.class.getName());
    private static final int KEPT = 100;

    @Override
    public void run() {
        if (leads.getAsBoolean()) {
            try {
                workers.execute(this::prune);
            } catch (RejectedExecutionException e) {
                LOG.log(Level.DEBUG, "chain runs not pruned, the node is shutting down");
            }
        }
    }

    private void prune() {
        try {
            new ChainRunRepository(store, layout.keys())
                    .expired(KEPT, this::rootExists, keys -> engine.accept(now -> new Event.Forget(now, keys)));
        } catch (StoreException e) {
            LOG.log(Level.WARNING, "chain runs not pruned, trying again in an hour: {0}", e.getMessage());
        }
    }

    private boolean rootExists(ChainRun run) {
        try {
            return layout.jobs(store)
                    .find(run.root())
                    .filter(job -> run.id()
                            .startsWith(ChainRunIds.prefixOf(job.value().state().uid())))
                    .isPresent();
        } catch (UnreadableException e) {
            LOG.log(Level.WARNING, "chain runs kept, their root cannot be read: {0}", e.getMessage());
            return true;
        }
    }
}
