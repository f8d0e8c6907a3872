package io.dkron.core.engine;

import io.dkron.core.backfill.BackfillHistory;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunSteps;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.PipelineGraph;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.GroupResult;
import io.dkron.core.execution.Trigger;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.history.Change;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobStatus;
import io.dkron.core.outcome.OutcomeEntry;
import io.dkron.core.outcome.OutcomeMarker;
import io.dkron.core.verdict.RunArchive;
import io.dkron.core.verdict.Verdict;
import io.dkron.core.verdict.VerdictProvider;
import io.dkron.core.verdict.VerdictReader;
import io.dkron.core.verdict.VerdictSource;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Holds the verdicts that a reader derives from the final store against all runs that there ever were. Retention may make a
 * verdict unknown, but never wrong: work that is done must not be offered for a repair, and no failure may show as a success.
 */
final class VerdictChecker implements Checker, RunArchive {
    private final SimulatedCluster cluster;
    private final ChainRunRepository chains;
    private final Map<String, Map<Long, Map<ExecutionId, Execution>>> everRun = new HashMap<>(); // by uid and group
    private final Set<JobName> erased = new HashSet<>();

    VerdictChecker(SimulatedCluster cluster) {
        this.cluster = cluster;
        chains = new ChainRunRepository(cluster.store, cluster.layout.keys());
    }

    @Override
    public void handling(Event event) {
        if (event instanceof Event.DeleteExecutions deletion) {
            erased.add(deletion.job());
        }
    }

    @Override
    public void applied(ObservedCommit commit) {
        for (Execution run : commit.put()) {
            if (run.input().task().isEmpty()) {
                everRun.computeIfAbsent(run.key().jobUid(), any -> new TreeMap<>())
                        .computeIfAbsent(run.group(), any -> new TreeMap<>())
                        .put(run.id(), run);
            }
        }
    }

    /** A foreign writer erases the uid by which runs belong to a job. */
    @Override
    public void finish() {
        if (cluster.scenario.has(Scenario.Option.FOREIGN_WRITES)) {
            return;
        }
        Collection<Job> jobs = cluster.history.jobs().values();
        PipelineGraph graph = new PipelineGraph(
                name -> Optional.ofNullable(cluster.history.jobs().get(name.value())),
                job -> new ScheduleTimetables(ZoneId.of("UTC"))
                        .of(job.definition(), job.state().anchor()));
        VerdictReader verdicts = new VerdictProvider(new VerdictSource(
                        cluster.engineTime(),
                        graph,
                        name -> jobs.stream()
                                .filter(job -> job.definition().parents().contains(name))
                                .map(Job::name)
                                .toList(),
                        this,
                        job -> BackfillHistory.of(job, List.of(), id -> Optional.empty()),
                        List.of()))
                .reader();
        Set<Instant> ofOtherWork = jobs.stream()
                .flatMap(job -> groups(job).stream()
                        .map(group -> group.get(0))
                        .filter(run -> !graph.hasParams(job, run.input().params(), Map.of())))
                .map(Execution::worksFor)
                .collect(Collectors.toCollection(HashSet::new));
        ofOtherWork.addAll(sharedByChance(jobs));
        for (Job job : jobs) {
            if (!erased.contains(job.name()) && !job.definition().isSet(JobFields.JOIN_PERIOD)) {
                groups(job).stream()
                        .filter(group -> !ofOtherWork.contains(group.get(0).worksFor()))
                        .collect(Collectors.groupingBy(
                                group -> group.get(0).worksFor(), TreeMap::new, Collectors.toList()))
                        .forEach((at, groups) -> check(verdicts.of(job, at), at, groups));
            }
        }
    }

    /** The seconds in which a run was requested without a time, and that another run has worked for too. */
    private List<Instant> sharedByChance(Collection<Job> jobs) {
        return jobs.stream()
                .flatMap(job -> groups(job).stream().map(group -> group.get(0)))
                .filter(run -> run.trigger() != Trigger.DEPENDENT)
                .collect(Collectors.groupingBy(Execution::worksFor))
                .values()
                .stream()
                .filter(runs -> runs.size() > 1
                        && runs.stream()
                                .anyMatch(run -> run.trigger() != Trigger.SCHEDULE
                                        && run.runClass().isFresh()))
                .map(runs -> runs.get(0).worksFor())
                .toList();
    }

    private List<List<Execution>> groups(Job job) {
        return everRun.getOrDefault(job.state().uid(), Map.of()).values().stream()
                .map(group -> List.copyOf(group.values()))
                .toList();
    }

    /** @param groups all that worked for that time, oldest first */
    private void check(Verdict verdict, Instant at, List<List<Execution>> groups) {
        Set<Long> own = groups.stream().map(group -> group.get(0).group()).collect(Collectors.toSet());
        if (!verdict.at().equals(at) || !own.containsAll(verdict.groups())) {
            return; // other times stand for the same instant
        }
        List<Boolean> succeeded = groups.stream()
                .map(group -> new GroupResult(group).status() == JobStatus.SUCCESS)
                .toList();
        boolean isDone = succeeded.get(succeeded.size() - 1);
        boolean wrong = switch (verdict.state()) {
            case SUCCESS, STALE -> !isDone;
            case CANCELLED -> isDone && !verdict.runs().isEmpty() && !isCancelledStep(groups.get(groups.size() - 1));
            case FAILED, MISSED, NOT_REACHED -> isDone && !verdict.runs().isEmpty();
            default -> false;
        };
        cluster.history.saw(
                Situation.VERDICT_OF_REPEATED_INSTANT, verdict.runs().size() > 1);
        if (wrong) {
            cluster.history.violation("verdict " + verdict.job() + " "
                    + verdict.unit().name() + " " + verdict.state() + ", but its runs "
                    + groups.stream()
                            .map(group -> group.get(0))
                            .map(run -> run.trigger() + " " + run.runClass() + " "
                                    + run.input().params() + " "
                                    + run.input().unit().map(WorkUnit::name).orElse(""))
                            .toList()
                    + " succeeded: " + succeeded + "; the last has "
                    + groups.get(groups.size() - 1).stream()
                            .map(run -> run.id() + " " + run.state() + " attempt " + run.attempt())
                            .toList());
        }
    }

    /** In a chain run, a user's cancellation counts even if the process succeeded before it arrived. */
    private static boolean isCancelledStep(List<Execution> group) {
        return group.stream()
                .anyMatch(run -> ObservedCommit.cancelledByUser(run)
                        && !run.input().chain().isEmpty());
    }

    @Override
    public List<Execution> executions(JobName job) {
        return cluster.layout.executions(cluster.store).list(job);
    }

    @Override
    public Stream<ChainRun> chainRuns(String prefix) {
        return chains.list(prefix, Integer.MAX_VALUE);
    }

    @Override
    public List<OutcomeEntry> outcomes(Job job) {
        return new BenchReader(cluster).outcomes(job);
    }

    @Override
    public OutcomeMarker marker(Instant now) {
        return new BenchReader(cluster).marker(now);
    }

    @Override
    public ChainRunSteps withSteps(ChainRun run) {
        return new ChainRunSteps(
                run, chains.steps(run).collect(Collectors.toMap(ChainStep::job, ChainStep::withoutResults)));
    }

    @Override
    public Optional<ChainStep> step(ChainRun run, JobName job) {
        return chains.step(run, job);
    }

    @Override
    public Optional<JobName> observedOpener(Job join) {
        return Optional.empty();
    }

    @Override
    public List<Change> changes(JobName job) {
        return new BenchReader(cluster).changes(job);
    }

    @Override
    public Optional<Instant> restoredAt() {
        return new BenchReader(cluster).restoredAt();
    }

    @Override
    public int executionsKept() {
        return cluster.settings.executionsKept();
    }
}
