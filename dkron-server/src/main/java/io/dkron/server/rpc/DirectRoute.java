package io.dkron.server.rpc;

import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.server.rpc.ForwardClient.Tried;
import io.dkron.server.service.route.LeaderRoute;
import io.grpc.Channel;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Takes a request to the leader once, and lets the leader hold it. For workers, which repeat their requests themselves.
 * Unlike {@link RemoteRoute} it has no timer for each open request, and does not wait for this server's copy. Safe for
 * many threads.
 */
public final class DirectRoute implements LeaderRoute {
    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(28); // the longest poll, and a slow commit
    private static final Duration CONNECT_WITHIN = Duration.ofSeconds(2);
    private static final Outcome NO_LEADER = new Outcome.NoLeader(Duration.ofSeconds(1));
    private static final int MAX_OPEN = 30_000;

    /** @param leader empty for this server */
    private record Open(String id, Optional<Channel> leader) {}

    private final RemoteRoute.Parts parts;
    private final ForwardClient client;
    private final Map<CompletableFuture<Outcome>, Open> open = new ConcurrentHashMap<>();
    private volatile boolean closed;

    public DirectRoute(RemoteRoute.Parts parts) {
        this.parts = parts;
        client = new ForwardClient(parts.later());
    }

    @Override
    public CompletionStage<Outcome> ask(Request request, Function<Instant, ? extends Event.Command> event) {
        boolean here = parts.leads().getAsBoolean();
        Optional<Channel> leader = here ? Optional.empty() : parts.leader().get();
        if (closed || (!here && leader.isEmpty()) || open.size() >= MAX_OPEN) {
            return CompletableFuture.completedStage(NO_LEADER);
        }
        CompletionStage<Outcome> sent = leader.map(channel -> forward(channel, request, event))
                .orElseGet(() -> parts.engine().ask(request, event));
        CompletableFuture<Outcome> answer = new CompletableFuture<>();
        open.put(answer, new Open(request.id(), leader));
        answer.whenComplete((outcome, error) -> open.remove(answer));
        sent.whenComplete(
                (outcome, error) -> answer.complete(error == null ? outcome : unknown(request.id(), error.toString())));
        return answer.completeOnTimeout(
                unknown(request.id(), "the leader did not respond"), ANSWER_WITHIN.toSeconds(), TimeUnit.SECONDS);
    }

    private CompletionStage<Outcome> forward(
            Channel channel, Request request, Function<Instant, ? extends Event.Command> event) {
        return client.ask(channel, RequestMessages.of(event.apply(Instant.EPOCH)), ANSWER_WITHIN, CONNECT_WITHIN)
                .thenApplyAsync(tried -> outcome(request, tried), parts.answers());
    }

    private static Outcome outcome(Request request, Tried tried) {
        return switch (tried) {
            case Tried.Answered answered -> answered.outcome();
            case Tried.Lost lost -> unknown(request.id(), lost.reason());
            case Tried.Unsupported _ ->
                new Outcome.NeedsUpgrade("The leader has an older version that does not support this request.");
            case Tried.NotDone _ -> NO_LEADER;
        };
    }

    private static Outcome unknown(String id, String reason) {
        return new Outcome.Unavailable(id, reason);
    }

    /**
     * Ends the requests to a former leader, which does not close its connections if it was stopped or cut off. Call it
     * several times a second.
     */
    public void watchLeader() {
        boolean here = parts.leads().getAsBoolean();
        Optional<Channel> leader = here ? Optional.empty() : parts.leader().get();
        if (here || leader.isPresent()) {
            open.forEach((answer, request) -> {
                if (!request.leader().equals(leader)) {
                    end(answer, request, "another server became leader");
                }
            });
        }
    }

    /** Ends all requests, and takes no more, so that their senders turn to another server. */
    public void close() {
        closed = true;
        open.forEach((answer, request) -> end(answer, request, "this server is shutting down"));
    }

    private void end(CompletableFuture<Outcome> answer, Open request, String reason) {
        open.remove(answer);
        answer.completeAsync(() -> unknown(request.id(), reason), parts.answers());
    }
}
