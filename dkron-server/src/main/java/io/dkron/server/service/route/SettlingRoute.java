package io.dkron.server.service.route;

import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Holds back answers for the moment after a stall in which the age of requests is unknown. Otherwise a client's next
 * change would look older than its previous one, and be refused for undoing it (protocol P16).
 *
 * @param answers executor on which delayed answers are completed
 */
public record SettlingRoute(LeaderRoute route, StallWatch stalls, Executor answers) implements LeaderRoute {
    /** One stall may follow another. */
    private static final Duration MAX_DELAY = StallWatch.SETTLING.multipliedBy(3);

    @Override
    public CompletionStage<Outcome> ask(Request request, Function<Instant, ? extends Event.Command> event) {
        return route.ask(request, event).thenCompose(this::delayed);
    }

    private CompletionStage<Outcome> delayed(Outcome outcome) {
        if (!stalls.stalled()) {
            return CompletableFuture.completedStage(outcome);
        }
        return stalls.settled()
                .completeOnTimeout(null, MAX_DELAY.toMillis(), TimeUnit.MILLISECONDS)
                .thenApplyAsync(settled -> outcome, answers)
                .exceptionally(rejected -> outcome); // the node stops
    }
}
