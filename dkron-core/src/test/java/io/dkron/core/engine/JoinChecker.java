package io.dkron.core.engine;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.StepState;
import io.dkron.core.engine.state.RunGroup;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.Join;
import io.dkron.core.job.Need;
import io.dkron.core.store.Batch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Watches each batch for the rules of joins (protocol P31): a follower starts once, never early, and always if it should. It
 * judges by executions, not by the records of chain runs, and for jobs that do not change.
 */
final class JoinChecker {
    /** A run group, as far as it is stored. */
    private static final class Run {
        final Map<ExecutionId, Execution> executions = new HashMap<>();
        boolean wasLost; // its end may have counted as a failure, whatever it is now
        boolean ended;

        RunGroup group() {
            RunGroup group = new RunGroup(0);
            executions.values().forEach(group::put);
            return group;
        }

        boolean succeeded() {
            return group().status() == JobStatus.SUCCESS && !group().cancelled();
        }

        boolean mayMeet(Need.Condition on) {
            return wasLost
                    || (group().ended()
                            && !group().cancelled()
                            && (on == Need.Outcome.ALWAYS || succeeded() == (on == Need.Outcome.SUCCESS)));
        }
    }

    private record Step(String chain, JobName job) {}

    int joins;
    int independentJoins;

    private final SimulatedCluster cluster;
    private final Map<JobName, JobDefinition> jobs;
    private final JobDefinition independent;
    private final Map<String, Run> runs = new HashMap<>();
    private final Map<Step, Run> newest = new HashMap<>();
    private final Map<String, Long> groupsByCause = new HashMap<>();
    private final Map<JobName, Run> endedSinceJoin = new HashMap<>();
    private final Set<JobName> mayHaveEndedSinceJoin = new HashSet<>();

    /** @param independent the one job whose parents have no common root */
    JoinChecker(SimulatedCluster cluster, List<JobDefinition> jobs, JobDefinition independent) {
        this.cluster = cluster;
        this.jobs = jobs.stream().collect(Collectors.toMap(JobDefinition::name, job -> job));
        this.independent = independent;
    }

    void applied(Batch batch) {
        List<Execution> starts = new ArrayList<>();
        Map<Run, JobName> changed = new HashMap<>();
        batch.writes()
                .forEach((key, value) -> StoredKinds.EXECUTIONS
                        .nameOf(cluster.layout.keys(), key)
                        .flatMap(name -> value.flatMap(
                                bytes -> StoredKinds.EXECUTIONS.read(name, bytes, cluster.history::violation)))
                        .ifPresent(execution -> changed.put(note(execution, starts), execution.job())));
        Set<JobName> endedNow = new HashSet<>();
        changed.forEach((run, job) -> {
            if (run.group().ended()
                    && (!run.ended || run.wasLost)
                    && independent.parents().contains(job)) {
                run.ended = true;
                endedNow.add(job);
                endedSinceJoin.put(job, run);
            }
        });
        mayHaveEndedSinceJoin.addAll(endedNow);
        starts.stream()
                .filter(first -> first.trigger() == Trigger.DEPENDENT)
                .forEach(first -> started(first, endedNow));
        if (endedSinceJoin.size() == independent.parents().size()
                && endedSinceJoin.values().stream().allMatch(run -> run.succeeded() && !run.wasLost)
                && cluster.store.get(cluster.layout.keys().todo()).isEmpty()) {
            cluster.history.violation("P31 independent parents did not join: " + independent.name());
            endedSinceJoin.clear();
        }
    }

    private Run note(Execution execution, List<Execution> starts) {
        Run run = runs.computeIfAbsent(execution.job() + " " + execution.group(), key -> {
            starts.add(execution);
            Run begun = new Run();
            newest.put(new Step(execution.input().chain(), execution.job()), begun);
            return begun;
        });
        run.executions.put(execution.id(), execution);
        run.wasLost |= execution.state() == ExecutionState.LOST;
        return run;
    }

    private void started(Execution first, Set<JobName> endedNow) {
        Long earlier = groupsByCause.put(first.job() + " " + first.key().cause(), first.group());
        if (earlier != null) {
            cluster.history.violation("P31 started twice: " + first);
        }
        JobDefinition job = jobs.get(first.job());
        if (job.equals(independent)) {
            independentJoins++;
            if (!mayHaveEndedSinceJoin.containsAll(job.parents())) {
                cluster.history.violation("P31 started before each independent parent ended again: " + first);
            }
            mayHaveEndedSinceJoin.retainAll(endedNow); // a batch does not tell which came first
            endedSinceJoin.clear();
        } else {
            joins += job.needs().size() > 1 ? 1 : 0;
            if (!mayStart(first.input().chain(), job)) {
                cluster.history.violation("P31 started early: " + first);
            }
        }
    }

    private boolean mayStart(String chain, JobDefinition job) {
        long met = job.needs().stream().filter(need -> mayBeMet(chain, need)).count();
        return job.get(JobFields.JOIN) == Join.ANY
                ? met > 0
                : met == job.needs().size();
    }

    private boolean mayBeMet(String chain, Need need) {
        Optional<Run> run = Optional.ofNullable(newest.get(new Step(chain, need.job())));
        if (need.on() != Need.Outcome.ALWAYS) {
            // A chain run that begins with a late success has the id of the first one, and a suffix.
            return run.map(own -> own.mayMeet(need.on())).orElse(chain.endsWith("-1"));
        }
        return isQuiet(chain, need.job());
    }

    /** Whether nothing runs of this job and of those above it. */
    private boolean isQuiet(String chain, JobName job) {
        Run run = newest.get(new Step(chain, job));
        return (run == null || run.wasLost || run.group().ended())
                && jobs.get(job).parents().stream().allMatch(parent -> isQuiet(chain, parent));
    }

    /** Call when nothing runs any more. */
    void checkAllFollowed(ChainRunRepository stored) {
        for (ChainRun chain : stored.list("", Integer.MAX_VALUE).toList()) {
            if (chain.finishedAt().isEmpty()) {
                cluster.history.violation("P31 never ended: " + stored.records(chain));
                continue;
            }
            Map<JobName, ChainStep> steps = stored.steps(chain).collect(Collectors.toMap(ChainStep::job, step -> step));
            boolean cancelled = steps.values().stream().anyMatch(step -> step.state() == StepState.CANCELLED);
            jobs.values().stream()
                    .filter(job -> !cancelled && !job.equals(independent) && isDue(chain, job))
                    .filter(job -> !newest.containsKey(new Step(chain.id(), job.name())))
                    .filter(job -> !steps.containsKey(job.name())
                            || steps.get(job.name()).state() != StepState.SKIPPED)
                    .forEach(job -> cluster.history.violation("P31 did not follow: " + job.name() + " in " + steps));
        }
    }

    private boolean isDue(ChainRun chain, JobDefinition job) {
        long met = job.needs().stream()
                .filter(need -> need.on() == Need.Outcome.ALWAYS
                        ? isAtOrBelow(need.job(), chain.root())
                        : Optional.ofNullable(newest.get(new Step(chain.id(), need.job())))
                                .filter(run -> !run.wasLost && run.mayMeet(need.on()))
                                .isPresent())
                .count();
        return met > 0
                && (job.get(JobFields.JOIN) == Join.ANY || met == job.needs().size());
    }

    private boolean isAtOrBelow(JobName job, JobName root) {
        return job.equals(root) || jobs.get(job).parents().stream().anyMatch(parent -> isAtOrBelow(parent, root));
    }
}
