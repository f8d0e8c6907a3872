package io.dkron.core.engine;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.Jitter;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.Wave;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Checks the slots of nodes and the waves of groups in each batch (protocol P29). */
final class PlacementChecker implements Checker {

    /** What has held for a group all the time, while its job may have been saved with other values. */
    private record Rules(int weight, Optional<Wave> wave) {
        Rules and(Rules other) {
            return new Rules(Math.min(weight, other.weight), wave.equals(other.wave) ? wave : Optional.empty());
        }
    }

    private final HistoryChecker history;
    private final int slots;
    private final UnaryOperator<JobDefinition> intended;
    private final Map<RunKey, Execution> unsettled = new HashMap<>();
    private final Map<String, Rules> rules = new HashMap<>(); // by group
    private final Set<String> failedTooOften = new HashSet<>(); // groups, before the present batch

    /**
     * @param slots of each node
     * @param intended gives a stored job as its user meant it
     */
    PlacementChecker(HistoryChecker history, int slots, UnaryOperator<JobDefinition> intended) {
        this.history = history;
        this.slots = slots;
        this.intended = intended;
    }

    @Override
    public void applied(ObservedCommit commit) {
        List<Execution> written = commit.put().stream()
                .filter(e -> history.hasJobOf(e) && !WorkerClaim.isForWorker(e))
                .toList();
        List<Execution> started = new ArrayList<>();
        for (Execution execution : written) {
            Execution before = unsettled.put(execution.key(), execution);
            boolean waited = before != null && before.state() == ExecutionState.WAITING;
            if (execution.state() == ExecutionState.RUNNING && (before == null || waited)) {
                started.add(execution);
                history.saw(Situation.WAIT_FOR_SLOTS, waited && execution.attempt() == 1 && execution.wave() <= 1);
                history.saw(Situation.LATER_WAVE, execution.wave() > 1);
                history.saw(Situation.MOVED_RETRY, execution.firstNode().isPresent());
            }
            history.saw(Situation.NODE_LEFT_OUT, execution.isLeftOut() && waited);
        }
        unsettled.values().forEach(execution -> updateRules(execution, commit));
        unsettled.values().removeIf(execution -> execution.state().settled() || !history.hasJobOf(execution));
        for (Execution execution : started) {
            checkSlots(execution, started);
            checkWave(execution);
        }
        for (Execution execution : written) {
            if (hasTooManyFailures(execution)) {
                failedTooOften.add(ObservedCommit.groupOf(execution));
            } else {
                failedTooOften.remove(ObservedCommit.groupOf(execution));
            }
        }
        commit.starts()
                .forEach(first ->
                        commit.steady(first.job(), first.key().jobUid()).ifPresent(job -> checkJitter(first, job)));
        commit.updatedJobs().forEach(job -> checkSuccesses(commit.previous(job), job));
    }

    private void updateRules(Execution execution, ObservedCommit commit) {
        String group = ObservedCommit.groupOf(execution);
        commit.job(execution.job(), execution.key().jobUid())
                .filter(job -> !rules.containsKey(group)
                        || commit.previous(job).state().revision()
                                != job.state().revision())
                .ifPresent(job -> rules.merge(group, rulesOf(job).and(rulesOf(commit.previous(job))), Rules::and));
    }

    private Rules rulesOf(Job job) {
        JobDefinition definition = intended.apply(job.definition());
        return new Rules(definition.get(JobFields.WEIGHT), definition.get(JobFields.WAVE));
    }

    /** A forced run may overfill its node, also after another start in the same batch. */
    private void checkSlots(Execution started, List<Execution> sameBatch) {
        int load = unsettled.values().stream()
                .filter(e ->
                        e.node().equals(started.node()) && e.state() != ExecutionState.WAITING && history.isOpen(e))
                .filter(e -> !(sameBatch.contains(e) && isForced(e)))
                .mapToInt(e -> rules.get(ObservedCommit.groupOf(e)).weight())
                .sum();
        if (load > slots && !isForced(started)) {
            history.violation("P29 overfull: a load of " + load + " with " + started);
        }
    }

    private boolean isForced(Execution execution) {
        return execution.attempt() == 1 && execution.wave() <= 1 && history.queue.isForced(execution);
    }

    /** Only a run that starts in the step of its firing shows the time of that step, whatever the clock does later. */
    private void checkJitter(Execution first, JobDefinition job) {
        Duration delay = Jitter.delay(intended.apply(job));
        boolean direct = first.state() == ExecutionState.RUNNING
                && first.input().ticket().queuedAt().isEmpty()
                && !history.startedByRescheduling(first);
        first.scheduledAt()
                .filter(due -> direct && !delay.isZero() && first.startedAt().isBefore(due.plus(delay)))
                .ifPresent(due -> history.violation("P18 started before its jitter was over: " + first));
    }

    /** A node that was lost has counted as failed, so the waves went on without it. */
    private void checkWave(Execution started) {
        ObservedGroup group = history.group(started);
        rules.get(ObservedCommit.groupOf(started)).wave().ifPresent(wave -> {
            long active = group.executions()
                    .filter(e -> !e.state().ended() && (e.state() == ExecutionState.RUNNING || e.attempt() > 1))
                    .filter(e -> !group.wasLost(e))
                    .count();
            if (active > Integer.parseInt(wave.size())) {
                history.violation("P29 wave too large: " + active + " nodes with " + started);
            }
        });
        boolean planned = started.attempt() == 1 && started.id().number() == started.group();
        if (planned && failedTooOften.contains(ObservedCommit.groupOf(started)) && hasTooManyFailures(started)) {
            history.violation("P29 started beyond max_failures: " + started);
        }
    }

    private boolean hasTooManyFailures(Execution member) {
        Stream<Execution> failed = history.group(member)
                .lastAttempts()
                .filter(e -> e.state() == ExecutionState.FAILED
                        || (e.state() == ExecutionState.LOST
                                && !ObservedCommit.hasRepeatLeft(
                                        e, history.jobs().get(e.job().value()).definition())));
        return rules.get(ObservedCommit.groupOf(member))
                .wave()
                .filter(wave -> failed.count() > wave.maxFailures())
                .isPresent();
    }

    private void checkSuccesses(Job old, Job job) {
        job.state().recent().stream()
                .filter(recent -> recent.status() == JobStatus.SUCCESS
                        && !old.state().recent().contains(recent))
                .flatMap(recent -> history.group(job.state().uid(), recent.group()).stream())
                .flatMap(ObservedGroup::executions)
                .filter(Execution::isLeftOut)
                .forEach(execution -> history.violation("P29 a success that left out " + execution));
    }
}
