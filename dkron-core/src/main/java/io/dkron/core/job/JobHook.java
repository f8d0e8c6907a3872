package io.dkron.core.job;

import io.dkron.core.time.GoDuration;
import java.time.Duration;
import java.util.Collections;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Lets an incoming webhook start a job.
 *
 * @param secret name of the secret that the sender knows too
 * @param params by name of a parameter: the JSON Pointer to its value in the body
 * @param when by JSON Pointer: the values that the body may have there; likewise by {@code header:NAME}
 * @param dedupe for how long an equal body is a repetition, as the user wrote it; empty if it never is
 * @param acceptSkipped whether a skipped delivery is answered as accepted
 */
public record JobHook(
        String secret,
        Scheme verify,
        SortedMap<String, String> params,
        ValueCondition when,
        String dedupe,
        boolean acceptSkipped) {
    private static final String HEADER = "header:";

    /** How a sender proves that it knows the secret. */
    public enum Scheme {
        GITHUB,
        STANDARD,
        TOKEN;

        /** The form in JSON. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public JobHook {
        Objects.requireNonNull(secret, "secret");
        Objects.requireNonNull(verify, "verify");
        params = Collections.unmodifiableSortedMap(new TreeMap<>(params));
    }

    public JobHook(String secret, Scheme verify, SortedMap<String, String> params, ValueCondition when) {
        this(secret, verify, params, when, "", false);
    }

    /** The header that a key of {@link #when} names; empty for a JSON Pointer. */
    public static Optional<String> headerOf(String condition) {
        return condition.startsWith(HEADER) ? Optional.of(condition.substring(HEADER.length())) : Optional.empty();
    }

    /** Empty if {@link #dedupe} is not set, or is not a duration. */
    public Optional<Duration> dedupeWindow() {
        return GoDuration.parse(dedupe);
    }

    public boolean readsBody() {
        return !params.isEmpty()
                || when.allowed().keySet().stream()
                        .anyMatch(key -> headerOf(key).isEmpty());
    }
}
