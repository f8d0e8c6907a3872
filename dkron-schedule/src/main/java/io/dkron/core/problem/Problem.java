package io.dkron.core.problem;

import java.util.Objects;

/**
 * A problem of an input.
 *
 * @param field path of the wrong field, as the user wrote it ({@code executor_config.timeout}); empty for the whole
 *     input
 * @param message what is wrong, with the value unless it may be secret
 */
public record Problem(String field, String message) {
    public Problem {
        Objects.requireNonNull(field, "field");
        Objects.requireNonNull(message, "message");
    }
}
