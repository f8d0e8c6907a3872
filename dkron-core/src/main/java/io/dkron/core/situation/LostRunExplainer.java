package io.dkron.core.situation;

import io.dkron.core.access.Role;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Explains runs whose node or worker is out of reach, and how to free what they block. */
record LostRunExplainer(JobFacts facts) {
    private static final Set<String> FOR_TASK = Set.of(TaskExplainer.PARTITION, TaskExplainer.PARALLEL);

    /** Names the nodes of running executions that are out of reach, before those count as lost. */
    SituationReason withUnreachable(SituationReason reason, List<Execution> running) {
        List<String> nodes = running.stream()
                .filter(run -> !WorkerClaim.isForWorker(run))
                .map(Execution::node)
                .filter(facts.unreachable()::contains)
                .distinct()
                .toList();
        if (nodes.isEmpty()) {
            return reason;
        }
        String subject =
                nodes.size() == 1 ? "Node " + nodes.get(0) + " is" : "Nodes " + MessageText.list(nodes) + " are";
        return reason.followedBy(subject + " out of reach.")
                .withAdvice("If the machine is gone for good: dkron node remove " + MessageText.argument(nodes.get(0)));
    }

    Optional<SituationReason> ofLost(Job job, List<Execution> executions) {
        return lost(executions).findFirst().map(run -> {
            SituationReason reason = new SituationReason(
                    SituationState.UNKNOWN,
                    "lost",
                    run.isReleased() || run.details().kubernetesJob().isPresent()
                            ? "A run is lost: no node can find its Job in Kubernetes"
                                    + run.details()
                                            .kubernetesJob()
                                            .map(name -> ", " + name)
                                            .orElse("") + ", which may still run."
                            : "A run is lost: " + run.node() + " is out of reach, and may still run it.");
            return withRemedy(WaitExplainer.about(run, reason), job.definition(), run);
        });
    }

    /** A wait for an earlier run or task of the job may not end by itself if that one is lost. */
    SituationReason withBlocker(SituationReason reason, List<Execution> unsettled) {
        boolean forTask = FOR_TASK.contains(reason.code());
        if (!forTask && !reason.code().equals("overlap")) {
            return reason;
        }
        return lost(unsettled)
                .filter(run -> !forTask || run.input().task().isPresent())
                .findFirst()
                .map(run -> reason.followedBy((forTask ? "A task" : "A run") + " on " + run.node() + " is lost.")
                        .withAdvice(advice(run)))
                .orElse(reason);
    }

    /** @param job that of the lost run; the caller may see it */
    SituationReason withRemedy(SituationReason reason, JobDefinition job, Execution run) {
        SituationReason advised = reason.withAdvice(advice(run));
        return facts.caller().may(Role.RUN, job)
                ? advised.with(
                        "settle",
                        new TreeMap<>(Map.of(
                                "job", run.job().value(), "execution", run.id().toString())))
                : advised;
    }

    private static String advice(Execution run) {
        return "If you know that it has ended: dkron job settle " + MessageText.argument(run.job()) + " "
                + MessageText.argument(run.id());
    }

    private static Stream<Execution> lost(List<Execution> executions) {
        return executions.stream().filter(run -> run.state() == ExecutionState.LOST);
    }
}
