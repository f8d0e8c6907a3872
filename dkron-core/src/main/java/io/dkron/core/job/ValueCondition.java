package io.dkron.core.job;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A {@code when}: each key must have one of the listed values, compared as text.
 *
 * @param allowed by key
 */
public record ValueCondition(SortedMap<String, List<String>> allowed) {
    public static final ValueCondition NONE = new ValueCondition(Collections.emptySortedMap());

    public ValueCondition {
        SortedMap<String, List<String>> copy = new TreeMap<>();
        allowed.forEach((key, values) -> copy.put(key, List.copyOf(values)));
        allowed = copy.isEmpty() ? Collections.emptySortedMap() : Collections.unmodifiableSortedMap(copy);
    }

    public boolean isEmpty() {
        return allowed.isEmpty();
    }

    /** The first of its keys that the values lack. */
    public Optional<String> missingKey(Map<String, String> values) {
        return allowed.keySet().stream().filter(key -> !values.containsKey(key)).findFirst();
    }

    /** The first of its keys that is there, but with another value. */
    public Optional<String> differingKey(Map<String, String> values) {
        return allowed.keySet().stream()
                .filter(key -> values.containsKey(key) && !allowed.get(key).contains(values.get(key)))
                .findFirst();
    }

    /** Whether no values can meet both. */
    public boolean excludes(ValueCondition other) {
        return allowed.keySet().stream()
                .filter(other.allowed::containsKey)
                .anyMatch(key -> Collections.disjoint(allowed.get(key), other.allowed.get(key)));
    }

    @Override
    public String toString() {
        return "ValueCondition" + allowed.keySet();
    }
}
