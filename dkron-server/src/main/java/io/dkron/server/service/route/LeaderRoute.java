package io.dkron.server.service.route;

import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import java.time.Instant;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Takes requests to the leader, whichever server that is. The request's id makes it safe to repeat it (protocol P16).
 * Safe for many threads.
 */
@FunctionalInterface
public interface LeaderRoute {
    /**
     * Sends a request.
     *
     * @param event the request as the engine's event, at the engine's time
     * @return completes with the answer, never exceptionally; {@link Outcome.NoLeader} if there was no leader for ten
     *     seconds
     */
    CompletionStage<Outcome> ask(Request request, Function<Instant, ? extends Event.Command> event);
}
