package io.dkron.core.situation;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.PipelineGraph;
import io.dkron.core.engine.ChainRunRepository;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.job.Job;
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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Shows a server's copy of the store to {@link io.dkron.core.queue.WaitRule}. It reads the open chain runs once, and only
 * if a queued run has {@code overlap_scope} or may belong to a resume. For one request.
 */
public final class StoredWaitView implements WaitView {
    private static final Logger LOG = System.getLogger(StoredWaitView.class.getName());

    /**
     * @param awaitedRoots the first jobs of the resumes that have not started a run yet, by the id of their chain run
     * @param heldRoots the first jobs of all other open chain runs
     * @param turnTaken see {@link #isTurnTaken}
     */
    private record Locks(Map<String, JobName> awaitedRoots, Set<JobName> heldRoots, Set<JobName> turnTaken) {}

    private final JobFacts facts;
    private final ChainRunRepository chains;
    private final Map<JobName, List<Execution>> unsettled;
    private final Set<JobName> withOrphans;
    private Optional<Locks> locks = Optional.empty();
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
        if (run.input().runClass().isFresh()) {
            return Optional.empty(); // it is not part of a resume
        }
        return locks().isEmpty()
                ? scopedAncestor(run.job())
                : locks().map(read -> read.awaitedRoots().get(chain)).flatMap(facts.jobs());
    }

    /** The likeliest root while the chain runs cannot be read. */
    private Optional<Job> scopedAncestor(JobName job) {
        return Lineage.reachable(List.of(job), facts::parents).stream()
                .flatMap(name -> facts.jobs().apply(name).stream())
                .filter(root -> root.definition().excludesChainRuns())
                .findFirst();
    }

    /** While the store is away, the lock is the likeliest reason, and the overview must still answer. */
    @Override
    public boolean hasChainRun(Job root) {
        return locks().map(read -> read.heldRoots().contains(root.name())).orElse(true);
    }

    @Override
    public boolean isTurnTaken(Job root) {
        return locks().filter(read -> read.turnTaken().contains(root.name())).isPresent();
    }

    private Optional<Locks> locks() {
        if (!read) {
            read = true;
            locks = readLocks();
        }
        return locks;
    }

    private Optional<Locks> readLocks() {
        try {
            Map<ChainRun, JobName> open = chains.list("", 0).collect(Collectors.toMap(run -> run, this::firstJob));
            Map<String, JobName> awaited = new HashMap<>();
            open.forEach((run, root) -> {
                if (run.resume().waiting()) {
                    awaited.put(run.id(), root);
                }
            });
            Set<JobName> turnTaken = rootsOf(open, ChainRun::hasTurn);
            turnTaken.retainAll(rootsOf(open, run -> run.resume().inTurn()));
            return Optional.of(
                    new Locks(awaited, rootsOf(open, run -> !run.resume().waiting()), turnTaken));
        } catch (StoreException e) {
            LOG.log(Level.DEBUG, "the chain runs that queued runs may wait for cannot be read", e);
            return Optional.empty();
        }
    }

    private static Set<JobName> rootsOf(Map<ChainRun, JobName> open, Predicate<ChainRun> wanted) {
        return open.keySet().stream().filter(wanted).map(open::get).collect(Collectors.toCollection(HashSet::new));
    }

    private JobName firstJob(ChainRun run) {
        return run.resumes() == 0
                ? run.root() // spares reading its steps
                : run.firstJob(chains.steps(run)
                        .filter(ChainStep::isEntryPoint)
                        .map(ChainStep::job)
                        .collect(Collectors.toCollection(TreeSet::new)));
    }

    @Override
    public Optional<JoinPeriod.Range> period(Job job, Instant at) {
        return new PipelineGraph(facts.jobs(), facts::timetable).period(job, at);
    }
}
