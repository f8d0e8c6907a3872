package io.dkron.core.engine;

import io.dkron.core.chain.StepState;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.Termination;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.Alert;
import io.dkron.core.job.Concurrency;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.task.TaskNames;
import io.dkron.core.task.TaskState;
import io.dkron.core.worker.WorkerRunId;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Checks the sixth promise: work that a missing machine blocks can start elsewhere, or an alert says how to free it, within
 * two minutes. It compares the store with the simulated processes, once {@link MachineReplacement} is the only fault.
 */
final class ProgressChecker implements Checker {
    static final Duration LIMIT = Duration.ofMinutes(2);

    /** Enough for gossip, a question and a commit. */
    private static final Duration NOTICED = Duration.ofSeconds(5);

    private final SimulatedCluster cluster;
    private final HistoryChecker history;
    private final JoinChecker chains;
    private final RepeatChecker repeats;
    private final Set<Execution> superseded = new LinkedHashSet<>();
    private final Map<RunKey, Execution> lost = new LinkedHashMap<>();
    private final Set<RunKey> wiped = new HashSet<>();
    private boolean started;

    ProgressChecker(SimulatedCluster cluster, JoinChecker chains, RepeatChecker repeats) {
        this.cluster = cluster;
        this.history = cluster.history;
        this.chains = chains;
        this.repeats = repeats;
    }

    void start() {
        started = true;
        checkFoundRuns();
    }

    void diskLost(String node) {
        history.open()
                .filter(run -> run.node().equals(node) && cluster.agent(node).hasProcess(run.key()))
                .forEach(run -> wiped.add(run.key()));
    }

    @Override
    public void applied(ObservedCommit commit) {
        commit.written(StoredKinds.SUPERSEDED_RUNS).values().forEach(run -> superseded.add(run.execution()));
        for (Execution run : commit.put()) {
            boolean wasLost = lost.remove(run.key()) != null;
            if (run.state() == ExecutionState.LOST) {
                lost.put(run.key(), run);
            } else if (run.state() == ExecutionState.RUNNING) {
                history.saw(
                        WorkerClaim.isForWorker(run) ? Situation.FOUND_ON_WORKER : Situation.FOUND_ON_AGENT, wasLost);
            } else if (started && run.state() == ExecutionState.FAILED) {
                if (runsInReach(run)) {
                    history.violation("P12 given up though it runs in reach: " + run);
                }
                commit.steady(run.job(), run.key().jobUid()).ifPresent(job -> {
                    checkRetryMoved(run, job);
                    checkTaskKeptSlots(run, job, commit);
                });
            }
        }
    }

    private void checkFoundRuns() {
        lost.values().stream()
                .filter(run -> history.isOpen(run) && runsInReach(run))
                .forEach(run -> history.violation("P12 still lost though it runs in reach: " + run));
        superseded.stream()
                .filter(run -> runsInReach(run)
                        && worker(run)
                                .filter(worker -> worker.isCancelling(WorkerRunId.of(run)))
                                .isEmpty())
                .forEach(run -> history.violation("P45 superseded, but not stopped: " + run));
        cluster.simulation.after(NOTICED, this::checkFoundRuns);
    }

    private boolean runsInReach(Execution run) {
        return machine(run).filter(ProgressChecker::isInReach).isPresent()
                && worker(run)
                        .map(worker -> worker.isExecuting(WorkerRunId.of(run)))
                        .orElseGet(() -> cluster.agent(run.node()).hasProcess(run.key()));
    }

    private static boolean isInReach(SimulatedNode machine) {
        return machine.works() && machine.unchanged().compareTo(NOTICED) > 0;
    }

    private Optional<SimulatedWorker> worker(Execution run) {
        return WorkerClaim.of(run)
                .flatMap(claim -> cluster.workers.stream()
                        .filter(worker -> worker.process.name.equals(claim.worker()))
                        .findFirst());
    }

    private Optional<SimulatedNode> machine(Execution run) {
        return worker(run)
                .map(worker -> worker.process)
                .or(() -> cluster.agents.stream()
                        .map(agent -> agent.node)
                        .filter(node -> node.name.equals(run.node()))
                        .findFirst());
    }

    private boolean isStranded(Execution run) {
        return wiped.contains(run.key())
                || machine(run).filter(machine -> machine.gone).isPresent();
    }

    /** A retry does not end with a replaceable agent while a node that its group has not used could take it. */
    private void checkRetryMoved(Execution failed, JobDefinition job) {
        boolean dropped = failed.attempt() > 1
                && failed.input().task().isEmpty()
                && !WorkerClaim.isForWorker(failed)
                && ObservedCommit.endedFor(failed, Termination.Reason.NOT_STARTED)
                && history.group(failed).lastAttempts().anyMatch(failed::equals);
        if (dropped && isStranded(failed) && cluster.agent(failed.node()).replaceable && hasOtherNode(failed, job)) {
            history.violation("P46 a retry ended with its replaceable agent: " + failed);
        }
    }

    private void checkTaskKeptSlots(Execution failed, JobDefinition job, ObservedCommit commit) {
        boolean requeued = failed.input()
                .task()
                .map(input -> commit.written(StoredKinds.TASKS)
                        .get(TaskNames.of(failed.key().jobUid()).task(input.key())))
                .filter(task ->
                        task.state() == TaskState.SCHEDULED && task.attempts().repeats() > failed.repeats())
                .isPresent();
        boolean active = !job.disabledOrRetired()
                && job.startsAt().isEmpty()
                && job.expiresAt().isEmpty()
                && !commit.isSuspended(history.jobs().get(job.name().value()));
        if (requeued && active && !failed.input().ticket().pools().isEmpty() && hasOtherNode(failed, job)) {
            history.violation("P45 a task lost its slots: " + failed);
        }
    }

    private boolean hasOtherNode(Execution run, JobDefinition job) {
        return WorkerTarget.of(job).isEmpty()
                && JobGenerator.hasCount(job)
                && cluster.agents.stream()
                        .map(agent -> agent.node)
                        .filter(node -> isInReach(node) && !node.draining && !history.isCordoned(node.name))
                        .anyMatch(node -> history.group(run)
                                .executions()
                                .noneMatch(each -> each.node().equals(node.name)));
    }

    /** To be called {@link #LIMIT} after the machines went. */
    void checkNothingIsBlockedInSilence() {
        for (Execution run : history.open().filter(this::isStranded).toList()) {
            if (run.state() == ExecutionState.RUNNING || wiped.contains(run.key())) {
                history.violation("P46 open though its process is gone: " + run);
            } else if (run.state() == ExecutionState.LOST || hasWaitedLong(run)) {
                if (history.hasJobOf(run)
                        && couldRunElsewhere(
                                run, history.jobs().get(run.job().value()).definition())) {
                    history.violation("P46 waits though it could run elsewhere: " + run);
                }
                history.saw(Situation.LOST_RUN_ALERT, hasAlert(run));
                held(run)
                        .filter(any -> !hasAlert(run))
                        .ifPresent(what -> history.violation("P46 no alert though it holds " + what + ": " + run));
            }
        }
    }

    /** One that became due later, such as in a later wave, has not been blocked for that long. */
    private boolean hasWaitedLong(Execution run) {
        Duration wait =
                run.repeats() > 0 ? NOTICED : cluster.settings.lostAfter().plus(NOTICED.multipliedBy(2));
        return run.notBefore()
                .filter(due -> due.plus(wait).isBefore(cluster.engineTime()))
                .isPresent();
    }

    private boolean couldRunElsewhere(Execution run, JobDefinition job) {
        return run.state() == ExecutionState.LOST
                ? repeats.isOwed(run, job)
                        && (WorkerClaim.isForWorker(run) || run.input().task().isPresent() || hasOtherNode(run, job))
                : run.repeats() > 0 && hasOtherNode(run, job);
    }

    private boolean hasAlert(Execution run) {
        return alerts().containsKey(run.job());
    }

    /** The texts of the open alerts {@code run_lost}. */
    Map<JobName, String> alerts() {
        Map<JobName, String> texts = new TreeMap<>();
        Stream.concat(history.jobs().values().stream(), history.queue.alertedOrphans().stream())
                .forEach(job -> job.state().watch().alerts().stream()
                        .filter(alert -> alert.isOpen() && alert.kind() == Alert.Kind.RUN_LOST)
                        .forEach(alert -> texts.put(job.name(), alert.text())));
        return texts;
    }

    @Override
    public void finish() {
        alerts().forEach((job, text) -> history.violation("P46 the alert stays open: " + job + " " + text));
    }

    private Optional<String> held(Execution run) {
        Optional<JobDefinition> job =
                Optional.ofNullable(history.jobs().get(run.job().value())).map(Job::definition);
        if (!run.input().ticket().pools().isEmpty()) {
            return Optional.of("a pool");
        } else if (job.filter(its -> its.concurrency() == Concurrency.FORBID).isPresent()) {
            return Optional.of("its job");
        } else if (run.input().task().isPresent()) {
            return Optional.of("a task");
        }
        return Optional.ofNullable(chains.stepsOf(run.input().chain()).get(run.job()))
                .filter(step ->
                        step.state() == StepState.RUNNING && history.group(run).ended())
                .map(step -> "a pipeline");
    }
}
