package io.dkron.core.situation;

import io.dkron.core.access.Role;
import io.dkron.core.execution.Execution;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.queue.OrphanedRun;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Names the runs of deleted jobs that hold the slots or the turn for which a job waits. For one request. */
record OrphanExplainer(JobFacts facts, Collection<OrphanedRun> orphans, WaitExplainer waits) {
    private static final int MAX_NAMED = 5;
    private static final Set<String> FOR_POOL = Set.of("pool", "tasks-pool");
    private static final Set<String> FOR_NODE = Set.of("node-full", "tasks-nodes");
    private static final Set<String> FOR_TURN = Set.of("overlap", "forbid");

    /** The reasons, each such wait followed by the runs that cause it. */
    List<SituationReason> addedTo(List<SituationReason> reasons, JobDefinition job) {
        List<SituationReason> all = new ArrayList<>();
        for (SituationReason reason : reasons) {
            all.add(reason);
            if (FOR_POOL.contains(reason.code())
                    || FOR_NODE.contains(reason.code())
                    || FOR_TURN.contains(reason.code())) {
                orphans.stream()
                        .sorted(Comparator.comparing(run -> run.execution().id()))
                        .flatMap(
                                run -> held(run, job, reason).map(what -> describe(run, what, reason.state())).stream())
                        .distinct()
                        .limit(MAX_NAMED)
                        .filter(named -> !all.contains(named))
                        .forEach(all::add);
            }
        }
        return all;
    }

    private Optional<String> held(OrphanedRun run, JobDefinition job, SituationReason wait) {
        if (FOR_TURN.contains(wait.code())) {
            return Optional.of("counts as an earlier run of this job")
                    .filter(any -> job.isExclusive() && run.job().name().equals(job.name()));
        }
        if (FOR_POOL.contains(wait.code())) {
            return Optional.ofNullable((String) wait.details().get("pool"))
                    .or(() -> waits.fullPool(job))
                    .filter(run.pools()::containsKey)
                    .map(pool -> "holds slots of pool " + pool);
        }
        String node = run.execution().node();
        return Optional.ofNullable(facts.nodes().apply(job).get(node))
                .filter(Optional::isEmpty)
                .map(available -> "holds slots of node " + node);
    }

    private SituationReason describe(OrphanedRun run, String held, SituationState state) {
        boolean visible = facts.caller().may(Role.READ, run.job());
        Execution execution = run.execution();
        SituationReason reason = new SituationReason(
                state,
                "deleted-job",
                (run.isLost() ? "A lost run of " : "A run of ")
                        + (visible ? "the deleted job " + execution.job() : "a deleted job") + " still "
                        + held + ".");
        if (!visible) {
            return reason;
        }
        if (execution.isOverdue()) {
            return new StallExplainer(facts).withRemedy(reason, run.job(), execution);
        }
        return run.isLost()
                ? new LostRunExplainer(facts).withRemedy(reason, run.job(), execution)
                : reason.withAdvice("To stop it: dkron job cancel " + MessageText.argument(execution.job()) + " "
                        + MessageText.argument(execution.id()));
    }
}
