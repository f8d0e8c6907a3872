package io.dkron.core.engine;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Checks that retention keeps its limit, and deletes an execution only after its end was stored. */
final class RetentionChecker implements Checker {

    private final SimulatedCluster cluster;
    private final HistoryChecker history;
    private final Map<String, Execution> lastStored = new HashMap<>(); // by key
    private final Map<String, JobName> clearing = new HashMap<>(); // by the id of an open request to delete executions

    RetentionChecker(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.history = cluster.history;
    }

    @Override
    public void handling(Event event) {
        if (event instanceof Event.DeleteExecutions delete) {
            clearing.put(delete.request().id(), delete.job());
        }
    }

    @Override
    public void answered(Answer answer) {
        if (!(answer.outcome() instanceof Outcome.Unavailable || answer.outcome() instanceof Outcome.NoLeader)) {
            clearing.remove(answer.command().request().id());
        }
    }

    @Override
    public void applied(ObservedCommit commit) {
        commit.put().forEach(e -> lastStored.put(commit.keys().execution(e.job(), e.id()), e));
        for (String name : commit.deleted(StoredKinds.EXECUTIONS)) {
            JobName job = new JobName(name.substring(0, name.lastIndexOf('/')));
            Execution last = lastStored.get(StoredKinds.EXECUTIONS.prefix(commit.keys()) + name);
            boolean unseenEnd = last == null
                    ? commit.updatedJobs().stream()
                            .anyMatch(updated -> updated.name().equals(job))
                    : !last.state().settled() && history.hasJobOf(last);
            history.saw(Situation.EXECUTION_DELETED);
            if (last != null && !last.state().settled()) {
                history.group(last).endUnknown = true;
            }
            if (unseenEnd && !clearing.containsValue(job)) {
                history.violation("deleted before its end was stored: " + name + ", last stored as " + last);
            }
        }
    }

    @Override
    public void finish() {
        int late = 2 * cluster.agents.size(); // two groups' worth may wait for the next run
        for (Job job : history.jobs().values()) {
            // Failures and the runs of backfills and tasks have limits of their own, and the newest run stays whole.
            // So does the one run that reaches into a limit, however large it is.
            cluster.executions(job.name().value()).stream()
                    .filter(e -> e.group() != job.state().lastGroup())
                    .collect(Collectors.groupingBy(
                            e -> List.of(
                                    isFailure(e),
                                    e.input().backfill().isPresent(),
                                    e.input().task().isPresent()),
                            Collectors.groupingBy(Execution::group, TreeMap::new, Collectors.counting())))
                    .values()
                    .stream()
                    .filter(runs -> runs.values().stream()
                                    .sorted(Comparator.reverseOrder())
                                    .skip(1)
                                    .mapToLong(size -> size)
                                    .sum()
                            > cluster.settings.executionsKept() + late)
                    .forEach(runs -> history.violation("keeps too many executions of " + job.name() + ": " + runs));
        }
    }

    /** A failed attempt that was replaced, or whose retry succeeded, counts among the recent runs instead. */
    private boolean isFailure(Execution execution) {
        return execution.state() == ExecutionState.FAILED
                && execution.replacement().isEmpty()
                && history.group(execution)
                        .executions()
                        .noneMatch(retry -> retry.success() && retry.origin().equals(execution.origin()));
    }
}
