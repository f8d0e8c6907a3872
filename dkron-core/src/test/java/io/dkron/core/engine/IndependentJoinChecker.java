package io.dkron.core.engine;

import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.StepState;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.queue.QueuedRun;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Checks that a job whose parents have no common root runs once each time that all have succeeded (protocol P31). */
final class IndependentJoinChecker implements Checker {

    private static final JobName JOB = JobGenerator.INDEPENDENT_JOIN;

    private final HistoryChecker history;
    private final JoinChecker chains;
    private final Set<String> admitted = new HashSet<>(); // the chain runs in which the job was
    private final Set<JobName> surelyUnused = new HashSet<>(); // parents whose newest end is a success
    private final Set<JobName> perhapsUnused = new HashSet<>();
    private final Map<JobName, Instant> newestEnd = new HashMap<>(); // the instant that it worked for

    IndependentJoinChecker(HistoryChecker history, JoinChecker chains) {
        this.history = history;
        this.chains = chains;
    }

    @Override
    public void applied(ObservedCommit commit) {
        Job job = commit.jobs().get(JOB.value());
        if (job == null) {
            surelyUnused.clear();
            return;
        }
        Collection<JobName> parents = job.definition().parents();
        List<ObservedGroup> ended = commit.put().stream()
                .filter(e -> parents.contains(e.job()) && e.input().task().isEmpty()) // a task starts no followers
                .map(history::group)
                .filter(ObservedGroup::ended)
                .toList();
        List<JobName> succeeded = ended.stream()
                .filter(ObservedGroup::succeeded)
                .map(group -> group.first.job())
                .toList();
        perhapsUnused.addAll(succeeded);
        ended.forEach(
                group -> newestEnd.merge(group.first.job(), group.first.worksFor(), (a, b) -> a.isAfter(b) ? a : b));
        ended.stream()
                .filter(group -> group.succeeded() && !mayBeOvertaken(group.first, commit))
                .forEach(group -> surelyUnused.add(group.first.job()));
        ended.stream()
                .filter(group -> !group.succeeded() || group.wasLost())
                .forEach(group -> surelyUnused.remove(group.first.job()));
        for (ChainStep step : commit.steps().values()) {
            if (step.run()
                    .flatMap(run -> history.group(step.uid(), run.group()))
                    .filter(group -> group.endUnknown)
                    .isPresent()) {
                perhapsUnused.add(step.job());
            }
        }
        if (isAdmitted(commit)) {
            history.saw(Situation.INDEPENDENT_JOIN);
            if (!perhapsUnused.containsAll(parents)) {
                history.violation("P31 started before each independent parent ended again: " + JOB);
            }
            perhapsUnused.retainAll(succeeded); // a batch does not tell which came first
        }
        if (mayUseEnds(commit, parents)) {
            surelyUnused.clear();
        } else if (surelyUnused.containsAll(parents) && !history.hasRemainingWork()) {
            history.violation("P31 independent parents did not join: " + JOB);
            surelyUnused.clear();
        }
    }

    /** An end does not replace that of a newer instant, and that of a rerun may yield to any newer run. */
    private boolean mayBeOvertaken(Execution parent, ObservedCommit commit) {
        return parent.worksFor().isBefore(newestEnd.get(parent.job()))
                || (parent.input().rerun()
                        && commit.job(parent.job(), parent.key().jobUid())
                                .flatMap(job -> job.state().newestInstant())
                                .filter(parent.worksFor()::isBefore)
                                .isPresent());
    }

    /** A resume runs the job again with the ends that it had. */
    private boolean isAdmitted(ObservedCommit commit) {
        Stream<String> queued = commit.written(StoredKinds.QUEUED_RUNS).values().stream()
                .map(QueuedRun::run)
                .filter(run -> run.job().equals(JOB) && run.trigger() == Trigger.DEPENDENT)
                .map(run -> run.input().chain());
        Stream<String> started = commit.starts().stream()
                .filter(first -> first.job().equals(JOB) && first.trigger() == Trigger.DEPENDENT)
                .map(first -> first.input().chain());
        return admitted.addAll(Stream.concat(queued, started)
                .filter(chain -> !chains.wasResumed(chain))
                .toList());
    }

    /** Any run or verdict of the job may; and a resumed parent that does not start replaces its end. */
    private static boolean mayUseEnds(ObservedCommit commit, Collection<JobName> parents) {
        return commit.starts().stream().anyMatch(first -> first.job().equals(JOB))
                || commit.steps().values().stream()
                        .anyMatch(step -> step.job().equals(JOB)
                                ? step.state() != StepState.DEFERRED
                                : parents.contains(step.job())
                                        && step.state().ended()
                                        && step.state() != StepState.SUCCESS);
    }
}
