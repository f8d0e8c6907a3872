package io.dkron.core.situation;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.engine.ChainRunRepository;
import io.dkron.core.engine.PipelineGraph;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JoinPeriod;
import io.dkron.core.job.Lineage;
import io.dkron.core.queue.JobView;
import io.dkron.core.queue.QueueSnapshot;
import io.dkron.core.queue.WaitView;
import io.dkron.core.store.StoreException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Shows a server's copy of the store to {@link io.dkron.core.queue.WaitRule}. It reads the open chain runs once, and only
 * if a root has {@code overlap_scope}. For one request.
 */
public final class StoredWaitView implements WaitView {
    private static final Logger LOG = System.getLogger(StoredWaitView.class.getName());

    private final JobFacts facts;
    private final ChainRunRepository chains;
    private final Map<JobName, List<Execution>> unsettled;
    private final Set<JobName> withOrphans;
    private final Map<JobName, List<Job>> scopedRoots = new HashMap<>();
    private Optional<Map<JobName, List<ChainRun>>> openByRoot = Optional.empty();
    private boolean read;

    public StoredWaitView(JobFacts facts, QueueSnapshot queue, ChainRunRepository chains) {
        this.facts = facts;
        this.chains = chains;
        unsettled = queue.unsettled().stream().collect(Collectors.groupingBy(Execution::job));
        withOrphans = queue.orphans().stream().map(run -> run.job().name()).collect(Collectors.toSet());
    }

    @Override
    public JobView jobs() {
        return facts;
    }

    @Override
    public Stream<Instant> openRuns(JobName job) {
        return unsettled.getOrDefault(job, List.of()).stream().map(Execution::worksFor);
    }

    @Override
    public boolean hasOrphans(JobName job) {
        return withOrphans.contains(job);
    }

    @Override
    public Optional<Job> awaitedRoot(PendingRun run) {
        String chain = run.input().chain();
        if (chain.isEmpty()) {
            return facts.jobs().apply(run.job());
        }
        return run.input().runClass().isFresh()
                ? Optional.empty() // it is not part of a resume
                : scopedRoots.computeIfAbsent(run.job(), this::findScopedRoots).stream()
                        .filter(root -> hasOpen(
                                root,
                                open -> open.id().equals(chain) && open.resume().waiting()))
                        .findFirst();
    }

    private List<Job> findScopedRoots(JobName job) {
        return Lineage.reachable(List.of(job), facts::parents).stream()
                .flatMap(name -> facts.jobs().apply(name).stream())
                .filter(root -> root.definition().isSet(JobFields.OVERLAP_SCOPE))
                .toList();
    }

    @Override
    public boolean hasChainRun(Job root) {
        return hasOpen(root, open -> !open.resume().waiting());
    }

    /** While the store is away, the lock is the likeliest reason, and the overview must still answer. */
    private boolean hasOpen(Job root, Predicate<ChainRun> wanted) {
        if (!read) {
            read = true;
            openByRoot = readOpen();
        }
        return openByRoot
                .map(open -> open.getOrDefault(root.name(), List.of()).stream().anyMatch(wanted))
                .orElse(true);
    }

    private Optional<Map<JobName, List<ChainRun>>> readOpen() {
        try {
            return Optional.of(chains.list("", 0).collect(Collectors.groupingBy(this::firstJob)));
        } catch (StoreException e) {
            LOG.log(Level.DEBUG, "a queued run counts as held by its chain run, which cannot be read", e);
            return Optional.empty();
        }
    }

    /** A resume can add a job above the root, and the chain run then holds that job's lock. */
    private JobName firstJob(ChainRun run) {
        if (run.resumes() == 0) {
            return run.root();
        }
        List<JobName> parentless = chains.steps(run)
                .filter(step -> step.needs().isEmpty())
                .map(ChainStep::job)
                .sorted()
                .toList();
        return parentless.isEmpty() || parentless.contains(run.root()) ? run.root() : parentless.get(0);
    }

    @Override
    public Optional<JoinPeriod.Range> period(Job job, Instant at) {
        return new PipelineGraph(facts.jobs(), facts::timetable).period(job, at);
    }
}
