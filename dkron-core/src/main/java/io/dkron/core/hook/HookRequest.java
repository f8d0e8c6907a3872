package io.dkron.core.hook;

import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A request to a job's webhook, of which nothing is trusted yet.
 *
 * @param headers finds a header by its name in any case
 */
public record HookRequest(Function<String, Optional<String>> headers, byte[] body) {
    private static final String BEARER = "Bearer ";

    public Optional<String> header(String name) {
        return headers.apply(name);
    }

    /** What the sender shows for {@code verify: token}. GitLab cannot be made to send another header than its own. */
    public Optional<String> token() {
        return header("X-Gitlab-Token")
                .or(() -> header("Authorization")
                        .filter(value -> value.regionMatches(true, 0, BEARER, 0, BEARER.length()))
                        .map(value -> value.substring(BEARER.length()).strip()));
    }

    /** The sender's own id for the delivery, for people. It may be unsigned. */
    public String label() {
        return Stream.of("X-GitHub-Delivery", "X-Gitea-Delivery", "X-Request-UUID", "webhook-id", "Idempotency-Key")
                .flatMap(name -> header(name).stream())
                .findFirst()
                .orElse("");
    }
}
