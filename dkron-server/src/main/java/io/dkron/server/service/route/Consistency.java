package io.dkron.server.service.route;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Makes sure that reads see everything that was committed before. Safe for many threads. */
@FunctionalInterface
public interface Consistency {
    /**
     * Waits until this node shows at least what the leader had committed when this was called.
     *
     * @return completes within a few seconds, never exceptionally: empty if it does, else the reason, for people
     */
    CompletionStage<Optional<String>> barrier();
}
