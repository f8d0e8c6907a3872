package io.dkron.server.leader;

import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.engine.Event;
import io.dkron.core.history.ChangeRepository;
import io.dkron.core.store.StoreException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/** Bounds the history of changes: while this server leads, it has the oldest records deleted. Run it {@link #EACH}. */
public final class HistoryCleanup implements Runnable {
    public static final Duration EACH = Duration.ofHours(1);

    private static final Logger LOG = System.getLogger(HistoryCleanup.class.getName());
    private static final int EACH_SUBJECT = 100;
    private static final int AT_ONCE = 1_000;

    private final ChangeRepository changes;
    private final ChangeRepository.Limit limit;
    private final BooleanSupplier leads;
    private final Executor workers;
    private final InstantSource clock;
    private final Consumer<Function<Instant, Event>> engine;

    /** @param engine receives events; never refuses one */
    public HistoryCleanup(
            ChangeRepository changes,
            Settings settings,
            BooleanSupplier leads,
            Executor workers,
            InstantSource clock,
            Consumer<Function<Instant, Event>> engine) {
        this.changes = Objects.requireNonNull(changes, "changes");
        this.limit = new ChangeRepository.Limit(
                EACH_SUBJECT, settings.duration(Setting.AUDIT_KEPT), settings.bytes(Setting.AUDIT_MAX));
        this.leads = Objects.requireNonNull(leads, "leads");
        this.workers = Objects.requireNonNull(workers, "workers");
        this.clock = Objects.requireNonNull(clock, "clock");
        this.engine = Objects.requireNonNull(engine, "engine");
    }

    @Override
    public void run() {
        if (leads.getAsBoolean()) {
            try {
                workers.execute(this::prune);
            } catch (RejectedExecutionException e) {
                LOG.log(Level.DEBUG, "history not pruned, the node stops");
            }
        }
    }

    private void prune() {
        try {
            List<String> beyond = changes.beyond(limit, clock.instant());
            for (int from = 0; from < beyond.size(); from += AT_ONCE) {
                List<String> keys = beyond.subList(from, Math.min(beyond.size(), from + AT_ONCE));
                engine.accept(now -> new Event.Forget(now, keys));
            }
        } catch (StoreException e) {
            LOG.log(Level.WARNING, "history not pruned, trying again in an hour: {0}", e.getMessage());
        }
    }
}
