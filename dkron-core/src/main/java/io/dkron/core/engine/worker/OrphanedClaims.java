package io.dkron.core.engine.worker;

import io.dkron.core.engine.run.OrphanTracker;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.queue.OrphanedRun;
import io.dkron.core.worker.WorkerCall;
import io.dkron.core.worker.WorkerRunId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Passes what workers say about the runs of deleted jobs to the {@link OrphanTracker}. */
record OrphanedClaims(OrphanTracker orphans) {

    /**
     * Notes that the runs of this poll are alive, and returns those that the worker has yet to cancel. Only these take its slots,
     * since it may have restarted under the same id.
     */
    List<String> polled(Application app, String worker, WorkerCall.Poll poll) {
        app.clearOrphans(worker);
        List<String> cancel = new ArrayList<>();
        for (String id : poll.running()) {
            find(app.name, worker, id).ifPresent(run -> {
                app.addOrphan(worker, id);
                orphans.heard(run);
                if (run.execution().cancelAsked() && !poll.cancelling().contains(id)) {
                    cancel.add(id);
                }
            });
        }
        return cancel;
    }

    void ended(String app, String worker, String id) {
        find(app, worker, id).ifPresent(run -> orphans.release(run, "it has ended"));
    }

    boolean contains(Execution execution) {
        return orphans.find(execution.job(), execution.id()).isPresent();
    }

    private Optional<OrphanedRun> find(String app, String worker, String id) {
        return orphans.isEmpty()
                ? Optional.empty()
                : WorkerRunId.parse(app, id)
                        .flatMap(run -> orphans.find(run.job(), run.execution()))
                        .filter(run -> WorkerClaim.of(run.execution())
                                .filter(claim -> claim.worker().equals(worker))
                                .isPresent());
    }
}
