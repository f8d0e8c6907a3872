package io.dkron.server.leader;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.engine.ChainRunRepository;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.store.Entries;
import io.dkron.core.store.Keys;
import io.dkron.core.store.Layout;
import io.dkron.core.store.Store;
import io.dkron.core.store.StoreException;
import io.dkron.core.store.UnreadableException;
import io.dkron.core.task.TaskNames;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Bounds the ended chain runs: while this server leads, it has those deleted that their root does not keep.
 * Run it every {@link #INTERVAL}.
 *
 * @param engine receives events; never refuses one
 */
public record ChainRunCleanup(
        Store store,
        Layout layout,
        BooleanSupplier leads,
        Executor workers,
        InstantSource clock,
        Consumer<Function<Instant, Event>> engine)
        implements Runnable {
    public static final Duration INTERVAL = Duration.ofHours(1);

    private static final Logger LOG = System.getLogger(ChainRunCleanup.class.getName());
    private static final int PAGE = 500;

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
            Map<String, Predicate<ChainRun>> byRoot = new HashMap<>();
            new ChainRunRepository(store, layout.keys())
                    .list("", Integer.MAX_VALUE)
                    .filter(run -> run.finishedAt().isPresent())
                    .forEachOrdered(run -> {
                        Predicate<ChainRun> kept =
                                byRoot.computeIfAbsent(ChainRunIds.prefixIn(run.id()), root -> retention(run));
                        if (!kept.test(run)) {
                            delete(run.id());
                        }
                    });
        } catch (StoreException e) {
            LOG.log(Level.WARNING, "chain runs not pruned, trying again in an hour: {0}", e.getMessage());
        }
    }

    /** Which chain runs the root of this one keeps: none if it was deleted. */
    private Predicate<ChainRun> retention(ChainRun run) {
        try {
            Optional<Job> root = layout.jobs(store)
                    .find(run.root())
                    .filter(job ->
                            ChainRunIds.allPrefixesOf(job.value().state().uid()).anyMatch(run.id()::startsWith))
                    .map(job -> job.value());
            if (root.isEmpty()) {
                return any -> false;
            }
            ChainRunRetention retention =
                    new ChainRunRetention(root.get().definition().get(JobFields.KEEP), clock.instant());
            return each -> retention.keeps(each) || mayBeContinued(root.get(), each);
        } catch (UnreadableException e) {
            LOG.log(Level.WARNING, "chain runs kept, their root cannot be read: {0}", e.getMessage());
            return any -> true;
        }
    }

    /** Without its chain run, a retry of the task would have to repeat the steps that succeeded. */
    private boolean mayBeContinued(Job head, ChainRun run) {
        return run.origin()
                .task()
                .flatMap(input -> StoredKinds.TASKS.find(
                        store, layout.keys(), TaskNames.of(head.state().uid()).task(input.key())))
                .filter(task -> task.isRetriable() || !task.state().ended())
                .flatMap(task -> task.attempts().last())
                .filter(last -> last.chainRun().equals(run.id()))
                .isPresent();
    }

    /** The steps go first, so that a deletion that is cut short is found again. */
    private void delete(String id) {
        Keys keys = layout.keys();
        List<String> records = new ArrayList<>();
        new Entries(store, StoredKinds.CHAIN_STEPS.prefix(keys) + ChainRunIds.steps(id), "", PAGE)
                .forEachRemaining(entry -> records.add(entry.key()));
        records.add(StoredKinds.CHAIN_RUNS.key(keys, id));
        if (store.get(StoredKinds.OPEN_CHAIN_RUNS.key(keys, id)).isEmpty()) { // it may have been resumed meanwhile
            engine.accept(now -> new Event.Forget(now, records));
        }
    }
}
