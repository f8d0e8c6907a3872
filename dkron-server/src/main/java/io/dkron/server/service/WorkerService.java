package io.dkron.server.service;

import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.worker.WorkerRequest;
import java.util.concurrent.CompletionStage;

/**
 * Takes requests about applications to the leader, which alone knows their workers. Thread-safe.
 *
 * @param leader waits for a leader, and until this server's copy shows what was changed
 * @param direct does neither, and lets the leader hold a poll
 */
public record WorkerService(LeaderRoute leader, LeaderRoute direct) {

    /** See {@link Event.Work} for the outcomes. */
    public CompletionStage<Outcome> ask(Request request, WorkerRequest work) {
        LeaderRoute route = switch (work.kind()) {
            case REGISTER, LEAVE, DESCRIBE -> leader;
            case POLL, CLAIM, REPORT, READ_OUTPUT -> direct;
        };
        return route.ask(request, now -> new Event.Work(now, request, work));
    }
}
