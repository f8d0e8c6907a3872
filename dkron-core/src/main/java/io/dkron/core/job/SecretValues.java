package io.dkron.core.job;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The secrets that a run gets. They are in memory and on the way to the node alone; {@link #toString} does not show them. */
public final class SecretValues {
    /** In place of a secret. */
    public static final String MASK = "***";

    public static final SecretValues NONE = new SecretValues(Map.of(), "");

    private static final int SHORTEST = 4; // masking shorter lines would garble texts, and tell them

    private final SortedMap<String, String> byName;
    private final String trouble;

    /** @param trouble why some are missing; empty if none is */
    public SecretValues(Map<String, String> byName, String trouble) {
        this.byName = Collections.unmodifiableSortedMap(new TreeMap<>(byName));
        this.trouble = Objects.requireNonNull(trouble, "trouble");
    }

    public SortedMap<String, String> byName() {
        return byName;
    }

    public String trouble() {
        return trouble;
    }

    /** Whether there is nothing to send. */
    public boolean isNone() {
        return byName.isEmpty() && trouble.isEmpty();
    }

    /** Why the run cannot start; empty if all of these are there. */
    Optional<String> missing(Collection<String> names) {
        if (!trouble.isEmpty()) {
            return Optional.of(trouble);
        }
        return names.stream()
                .filter(name -> !byName.containsKey(name))
                .findFirst()
                .map(name -> "this node does not have the secret " + name
                        + ": it was restarted before the run began, or the leader has an older version");
    }

    /**
     * The texts to mask, longest first: each line of a value, also as it stands in JSON and in an address. Lines of fewer than
     * four characters are left out.
     */
    public List<String> forms() {
        if (byName.isEmpty()) {
            return List.of();
        }
        return byName.values().stream()
                .flatMap(String::lines)
                .flatMap(line -> Stream.of(line, line.strip()))
                .filter(line -> line.length() >= SHORTEST)
                .flatMap(line -> Stream.of(line, SecretUse.inJson(line), encoded(line)))
                .distinct()
                .sorted(Comparator.comparingInt(String::length).reversed().thenComparing(Comparator.naturalOrder()))
                .toList();
    }

    /** As it stands in the query of an address. */
    static String encoded(String value) {
        return URLEncoder.encode(value, StandardCharsets.UTF_8).replace("+", "%20");
    }

    public SecretMatcher matcher() {
        return new SecretMatcher(forms());
    }

    /** The text without secrets. */
    public String masked(String text) {
        if (byName.isEmpty()) {
            return text;
        }
        return new String(matcher().masked(text.getBytes(StandardCharsets.UTF_8)), StandardCharsets.UTF_8);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof SecretValues o && o.byName.equals(byName) && o.trouble.equals(trouble);
    }

    @Override
    public int hashCode() {
        return Objects.hash(byName.keySet(), trouble);
    }

    /** Their names. */
    @Override
    public String toString() {
        return byName.keySet() + (trouble.isEmpty() ? "" : " " + trouble);
    }
}
