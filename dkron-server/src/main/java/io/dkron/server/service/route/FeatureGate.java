package io.dkron.server.service.route;

import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.feature.Feature;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Refuses commands that use a feature while a server lacks it (protocol P26). The leader has this gate in front of its
 * engine, since a follower's view of the servers may be outdated. A follower has it too, since the leader may be the
 * server that is too old. Safe for many threads.
 *
 * @param serversWithout the names of the servers that lack a feature
 * @param whyHeld why {@code hold-features} refuses a feature. The engine checks that too, but an older one does not
 */
public record FeatureGate(Function<Feature, List<String>> serversWithout, Function<Feature, Optional<String>> whyHeld) {
    /** Why these features cannot be used now; empty if they can. */
    public Optional<Outcome.NeedsUpgrade> refusal(Collection<Feature> features) {
        return features.stream()
                .sorted()
                .flatMap(feature -> refusal(feature).stream())
                .findFirst();
    }

    private Optional<Outcome.NeedsUpgrade> refusal(Feature feature) {
        return unsupported(feature).or(() -> whyHeld.apply(feature).map(Outcome.NeedsUpgrade::new));
    }

    private Optional<Outcome.NeedsUpgrade> unsupported(Feature feature) {
        List<String> servers = serversWithout.apply(feature);
        return servers.isEmpty()
                ? Optional.empty()
                : Optional.of(new Outcome.NeedsUpgrade("These servers do not support " + feature.description() + ": "
                        + String.join(", ", servers)
                        + ". Upgrade them, or remove those that are gone for good. Nothing was changed."));
    }

    /** The route with this gate in front of it. */
    public LeaderRoute before(LeaderRoute route) {
        return (request, command) -> ask(route, request, command);
    }

    private CompletionStage<Outcome> ask(
            LeaderRoute route, Request request, Function<Instant, ? extends Event.Command> command) {
        // The engine sets the time later; it does not affect the features.
        Event.Command asked = command.apply(Instant.EPOCH);
        Optional<Outcome.NeedsUpgrade> refusal = refusal(asked.features())
                .or(() -> asked.unrecordedFeatures().stream()
                        .flatMap(feature -> unsupported(feature).stream())
                        .findFirst());
        return refusal.isPresent() ? CompletableFuture.completedStage(refusal.get()) : route.ask(request, command);
    }
}
