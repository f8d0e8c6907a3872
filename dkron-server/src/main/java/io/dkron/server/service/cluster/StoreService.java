package io.dkron.server.service.cluster;

import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.history.Change.Subject;
import io.dkron.server.service.job.HistoryService;
import io.dkron.server.service.pipeline.ChainRunService;
import io.dkron.server.service.route.LeaderRoute;
import java.util.Objects;
import java.util.concurrent.CompletionStage;

/** The operator's commands for the store, and the history that it keeps. Safe for many threads. */
public final class StoreService {
    private final LeaderRoute leader;
    private final HistoryService history;
    private final ChainRunService chainRuns;

    public StoreService(LeaderRoute leader, HistoryService history, ChainRunService chainRuns) {
        this.chainRuns = Objects.requireNonNull(chainRuns, "chainRuns");
        this.leader = Objects.requireNonNull(leader, "leader");
        this.history = Objects.requireNonNull(history, "history");
    }

    public ChainRunService chainRuns() {
        return chainRuns;
    }

    public HistoryService history() {
        return history;
    }

    /** See {@link Event.AcceptRollback}; call it on the server that reports that the store went back in time. */
    public CompletionStage<Outcome> acceptRollback(Request request) {
        return leader.ask(request, now -> new Event.AcceptRollback(now, request))
                .thenApply(outcome -> {
                    if (outcome instanceof Outcome.RollbackAccepted) {
                        request.origin()
                                .ifPresent(origin ->
                                        history.note(origin, new Subject("cluster", "store"), "rollback accepted"));
                    }
                    return outcome;
                });
    }
}
