package io.dkron.core.engine.admission;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.job.JobName;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Says which chain runs hold a root with {@code overlap_scope: chain}. One does from its first start until it has ended and none
 * of its runs is lost; after a resume, from its next start. All of that follows from the open chain runs.
 */
public final class ChainLocks {
    /** @param active a live view of its jobs that are queued or running */
    record Chain(ChainRun run, JobName root, Set<JobName> active) {
        boolean holds() {
            return !run.resume().waiting();
        }
    }

    private final Jobs jobs;
    private final Consumer<JobName> onChange;
    private final Map<String, Chain> byId = new HashMap<>();
    private final Map<JobName, Map<String, Chain>> byRoot = new HashMap<>();

    /** The ids of those that are {@link ChainRun.Resume#inTurn in turn}. There are few, and mostly none. */
    private final Set<String> inTurn = new HashSet<>();

    /** @param onChange is told the root */
    ChainLocks(Jobs jobs, Consumer<JobName> onChange) {
        this.jobs = jobs;
        this.onChange = onChange;
    }

    /** The chain run is open, and it or one of its steps has changed. */
    public void update(ChainRun run, JobName root, Set<JobName> active) {
        if (byId.containsKey(run.id()) && !byId.get(run.id()).root().equals(root)) {
            remove(run);
        }
        Chain chain = new Chain(run, root, active);
        byId.put(run.id(), chain);
        byRoot.computeIfAbsent(root, any -> new TreeMap<>()).put(run.id(), chain);
        if (run.resume().inTurn()) {
            inTurn.add(run.id());
        }
        changed(root, false);
    }

    public void remove(ChainRun run) {
        Optional.ofNullable(byId.get(run.id())).map(Chain::root).ifPresent(root -> {
            byId.remove(run.id());
            byRoot.computeIfPresent(root, (any, own) -> {
                own.remove(run.id());
                return own.isEmpty() ? null : own;
            });
            changed(root, inTurn.remove(run.id()));
        });
    }

    private void changed(JobName root, boolean wasInTurn) {
        if (wasInTurn || scoped(root).isPresent() || takesTurns(root)) {
            onChange.accept(root);
        }
    }

    /** Whether the reruns of this root wait for each other, as a repair of several days is under way. */
    public boolean takesTurns(JobName root) {
        return !inTurn.isEmpty()
                && of(root).anyMatch(chain -> inTurn.contains(chain.run().id()));
    }

    boolean isTurnTaken(JobName root) {
        return takesTurns(root) && of(root).anyMatch(chain -> chain.run().hasTurn());
    }

    private Optional<JobEntry> scoped(JobName root) {
        return jobs.find(root).filter(entry -> entry.definition().excludesChainRuns());
    }

    Stream<Chain> holders(JobName root) {
        return scoped(root).isPresent() ? of(root).filter(Chain::holds) : Stream.empty();
    }

    private Stream<Chain> of(JobName root) {
        return byRoot.getOrDefault(root, Map.of()).values().stream();
    }

    /** See {@link io.dkron.core.queue.WaitView#awaitedRoot}. */
    Optional<JobName> awaitedRoot(PendingRun run) {
        Chain own = byId.get(run.input().chain());
        return own == null ? Optional.of(run.job()) : Optional.of(own.root()).filter(any -> !own.holds());
    }

    /** Whether other chain runs of its root wait for the end of this run's. */
    boolean isScoped(PendingRun run) {
        Chain own = byId.get(run.input().chain());
        return scoped(own == null ? run.job() : own.root()).isPresent();
    }

    boolean isResumed(PendingRun run) {
        Chain own = byId.get(run.input().chain());
        return own != null && own.run().resumes() > 0;
    }

    /** The jobs whose resumed runs may have to be judged again after a change of this root. */
    List<JobName> resumedJobs(JobName root) {
        return byRoot.containsKey(root)
                ? of(root).filter(chain -> chain.run().resumes() > 0)
                        .flatMap(chain -> chain.active().stream())
                        .toList()
                : List.of();
    }
}
