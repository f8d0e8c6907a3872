package io.dkron.core.engine.worker;

import io.dkron.core.engine.run.OrphanTracker;
import io.dkron.core.engine.run.SupersededRunTracker;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.queue.OrphanedRun;
import io.dkron.core.worker.WorkerCall;
import io.dkron.core.worker.WorkerRunId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Handles what workers say about runs that their jobs no longer have: those of deleted jobs, and superseded attempts. */
record OrphanedClaims(OrphanTracker orphans, SupersededRunTracker superseded) {

    /**
     * Notes that the runs of this poll are alive, and returns those that the worker has yet to cancel. Only these take its slots,
     * since it may have restarted under the same id.
     */
    List<String> polled(Application app, String worker, WorkerCall.Poll poll, Instant now) {
        app.clearOrphans(worker);
        List<String> cancel = new ArrayList<>();
        for (String id : poll.running()) {
            if (findSuperseded(app.name, worker, id).isPresent()) {
                app.addOrphan(worker, id);
                if (!poll.cancelling().contains(id)) {
                    cancel.add(id);
                }
            }
            find(app.name, worker, id).ifPresent(run -> {
                app.addOrphan(worker, id);
                orphans.heard(run, now);
                if (run.execution().cancelAsked() && !poll.cancelling().contains(id)) {
                    cancel.add(id);
                }
            });
        }
        return cancel;
    }

    void ended(String app, String worker, String id, Instant now) {
        find(app, worker, id).ifPresent(run -> orphans.release(run, "it has ended", now));
    }

    void abandoned(String app, String worker, Instant now) {
        for (OrphanedRun run : orphans.all()) {
            if (isClaimedBy(worker, run.execution()) && run.execution().node().equals(WorkerClaim.node(app))) {
                orphans.abandoned(run, now);
            }
        }
    }

    boolean contains(Execution execution) {
        return orphans.find(execution.job(), execution.id()).isPresent();
    }

    Optional<OrphanedRun> find(String app, String worker, String id) {
        return orphans.isEmpty()
                ? Optional.empty()
                : WorkerRunId.parse(app, id)
                        .flatMap(run -> orphans.find(run.job(), run.execution()))
                        .filter(run -> isClaimedBy(worker, run.execution()));
    }

    Optional<Execution> findSuperseded(String app, String worker, String id) {
        return superseded.isEmpty()
                ? Optional.empty()
                : WorkerRunId.parse(app, id)
                        .flatMap(run -> superseded.find(run.job(), run.execution()))
                        .filter(run -> isClaimedBy(worker, run));
    }

    private static boolean isClaimedBy(String worker, Execution run) {
        return WorkerClaim.of(run)
                .filter(claim -> claim.worker().equals(worker))
                .isPresent();
    }
}
