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

/** Names the runs of deleted jobs that hold slots for which a job waits. For one request. */
record OrphanExplainer(JobFacts facts, Collection<OrphanedRun> orphans, WaitExplainer waits) {
    private static final int MAX_NAMED = 5;
    private static final Set<String> FOR_POOL = Set.of("pool", "tasks-pool");
    private static final Set<String> FOR_NODE = Set.of("node-full", "tasks-nodes");

    /** The reasons, each wait for slots followed by the runs that hold them. */
    List<SituationReason> addedTo(List<SituationReason> reasons, JobDefinition job) {
        List<SituationReason> all = new ArrayList<>();
        for (SituationReason reason : reasons) {
            all.add(reason);
            if (FOR_POOL.contains(reason.code()) || FOR_NODE.contains(reason.code())) {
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
        if (FOR_POOL.contains(wait.code())) {
            return Optional.ofNullable((String) wait.details().get("pool"))
                    .or(() -> waits.fullPool(job))
                    .filter(run.pools()::containsKey)
                    .map(pool -> "pool " + pool);
        }
        String node = run.execution().node();
        return Optional.ofNullable(facts.nodes().apply(job).get(node))
                .filter(Optional::isEmpty)
                .map(available -> "node " + node);
    }

    private SituationReason describe(OrphanedRun run, String held, SituationState state) {
        boolean visible = facts.caller().may(Role.READ, run.job());
        Execution execution = run.execution();
        SituationReason reason = new SituationReason(
                state,
                "deleted-job",
                (run.isLost() ? "A lost run of " : "A run of ")
                        + (visible ? "the deleted job " + execution.job() : "a deleted job") + " still holds slots of "
                        + held + ".");
        String command = run.isLost()
                ? "If you know that it has ended: dkron job cancel --settle "
                : "To stop it: dkron job cancel ";
        return visible
                ? reason.withAdvice(
                        command + MessageText.argument(execution.job()) + " " + MessageText.argument(execution.id()))
                : reason;
    }
}
