package io.dkron.server.service.queue;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.engine.ChainRunRepository;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.RunInput;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.core.store.StoreException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Tells which queued runs {@code overlap_scope: chain} holds; the counterpart of the engine's {@code ChainLocks}. It reads the
 * store only for roots with that field, once for each. For one request.
 */
final class ChainLockReader {
    private static final Logger LOG = System.getLogger(ChainLockReader.class.getName());

    private final Function<JobName, Optional<Job>> jobs;
    private final ChainRunRepository stored;
    private final Map<JobName, List<Job>> scopedRoots = new HashMap<>();
    private final Map<JobName, List<ChainRun>> openByRoot = new HashMap<>();

    ChainLockReader(Function<JobName, Optional<Job>> jobs, ChainRunRepository stored) {
        this.jobs = jobs;
        this.stored = stored;
    }

    /** While the store is away, the lock is the likeliest reason, and the overview must still answer. */
    boolean blocks(PendingRun run, Job job) {
        try {
            return isLocked(run, job);
        } catch (StoreException e) {
            LOG.log(Level.DEBUG, "a queued run counts as held by its chain run, which cannot be read", e);
            return true;
        }
    }

    private boolean isLocked(PendingRun run, Job job) {
        RunInput input = run.input();
        if (input.chain().isEmpty()) {
            return isScoped(job) && isBusy(job);
        }
        boolean mayBeResumed = !input.runClass().isFresh();
        if (mayBeResumed
                && job.definition().isSet(JobFields.JOIN_PERIOD)
                && !job.state().live().isEmpty()) {
            return true; // most likely for the same period
        }
        return mayBeResumed
                && scopedRoots.computeIfAbsent(job.name(), this::findScopedRoots).stream()
                        .anyMatch(root -> awaitsResume(root, input.chain()) && isBusy(root));
    }

    private List<Job> findScopedRoots(JobName job) {
        return Lineage.reachable(List.of(job), this::parents).stream()
                .flatMap(name -> jobs.apply(name).stream())
                .filter(ChainLockReader::isScoped)
                .toList();
    }

    private List<JobName> parents(JobName name) {
        return jobs.apply(name).map(job -> job.definition().parents()).orElse(List.of());
    }

    private static boolean isScoped(Job job) {
        return job.definition().isSet(JobFields.OVERLAP_SCOPE);
    }

    private boolean awaitsResume(Job root, String chain) {
        return open(root).stream()
                .anyMatch(run -> run.id().equals(chain) && run.resume().waiting());
    }

    private boolean isBusy(Job root) {
        return !root.state().live().isEmpty()
                || open(root).stream().anyMatch(run -> !run.resume().waiting());
    }

    private List<ChainRun> open(Job root) {
        String prefix = ChainRunIds.prefixOf(root.state().uid());
        return openByRoot.computeIfAbsent(
                root.name(), any -> stored.list(prefix, 0).toList());
    }
}
