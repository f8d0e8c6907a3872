package io.dkron.core.job;

import java.util.Collections;
import java.util.Locale;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Lets an incoming webhook start a job.
 *
 * @param secret name of the secret that the sender knows too
 * @param params by name of a parameter: the JSON Pointer to its value in the body
 * @param when by JSON Pointer: the value that the body must have there
 */
public record JobHook(String secret, Scheme verify, SortedMap<String, String> params, SortedMap<String, String> when) {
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
        when = Collections.unmodifiableSortedMap(new TreeMap<>(when));
    }
}
