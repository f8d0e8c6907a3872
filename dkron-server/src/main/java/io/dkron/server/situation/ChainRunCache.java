package io.dkron.server.situation;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.chain.ChainRunSteps;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.engine.ChainRunRepository;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.job.Job;
import io.dkron.core.store.Batch;
import io.dkron.core.store.BatchListener;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The current chain run of each root. It is read on demand, and forgotten when a record of that root changes. Thread-safe. */
public final class ChainRunCache implements BatchListener {
    private static final int MAX_ROOTS = 20_000; // nothing else removes a deleted job that had no chain run
    private static final int MAX_EXAMINED = 500;

    private final ChainRunRepository stored;
    private final List<String> prefixes;
    private final Map<String, Slot> byRoot = new ConcurrentHashMap<>();

    /** It is listed before it is filled, so a commit during the read discards the result. */
    private static final class Slot {
        private volatile boolean filled;
        private volatile Optional<ChainRunSteps> chain = Optional.empty();
    }

    public ChainRunCache(ChainRunRepository stored) {
        this.stored = stored;
        prefixes = Stream.of(StoredKinds.OPEN_CHAIN_RUNS, StoredKinds.CHAIN_RUNS, StoredKinds.CHAIN_STEPS)
                .map(kind -> kind.prefix(stored.keys()))
                .toList();
    }

    /** @param beforeRead may throw, to keep a request from waiting for the store */
    Optional<ChainRunSteps> current(Job root, Runnable beforeRead) {
        if (byRoot.size() > MAX_ROOTS) {
            byRoot.clear();
        }
        Slot slot = byRoot.computeIfAbsent(ChainRunIds.prefixOf(root.state().uid()), any -> new Slot());
        if (!slot.filled) {
            beforeRead.run();
            slot.chain = kept(ChainRunIds.prefixOf(root.state().uid()))
                    .max(ChainRunSteps.CURRENT_LAST)
                    .map(this::withSteps);
            slot.filled = true;
        }
        return slot.chain;
    }

    /** Not cached. */
    Stream<ChainRun> kept(String prefix) {
        return stored.list(prefix, MAX_EXAMINED);
    }

    ChainRunSteps withSteps(ChainRun run) {
        return new ChainRunSteps(
                run,
                stored.steps(run)
                        .collect(Collectors.toMap(ChainStep::job, ChainStep::withoutResults, (first, other) -> first)));
    }

    @Override
    public void applied(long index, Batch batch, long version) {
        if (byRoot.isEmpty()) {
            return;
        }
        for (String key : batch.writes().keySet()) {
            for (String prefix : prefixes) {
                if (key.startsWith(prefix)) {
                    String name = key.substring(prefix.length());
                    byRoot.remove(name.substring(0, name.indexOf('-') + 1));
                }
            }
        }
    }

    @Override
    public void replaced(long index) {
        byRoot.clear();
    }
}
