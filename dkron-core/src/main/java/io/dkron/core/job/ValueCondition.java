package io.dkron.core.job;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A {@code when}: each key must be there, with a value that the condition allows. Values are compared as text.
 *
 * @param allowed by key
 */
public record ValueCondition(SortedMap<String, Values> allowed) {
    public static final ValueCondition NONE = new ValueCondition(Collections.emptySortedMap());

    /** The key in JSON under which the values stand that are not allowed. */
    public static final String NOT = "not";

    /** @param negated whether it stands for all values but the listed ones */
    public record Values(List<String> listed, boolean negated) {
        public Values {
            listed = List.copyOf(listed);
        }

        public boolean contains(String value) {
            return listed.contains(value) != negated;
        }

        /** Two negations always leave values that both allow. */
        boolean excludes(Values other) {
            return negated
                    ? !other.negated && other.excludes(this)
                    : listed.stream().noneMatch(other::contains);
        }

        Object json() {
            return negated ? Map.of(NOT, listed) : listed;
        }

        @Override
        public String toString() {
            return "Values[" + listed.size() + (negated ? ", negated]" : "]");
        }
    }

    public ValueCondition {
        allowed = allowed.isEmpty()
                ? Collections.emptySortedMap()
                : Collections.unmodifiableSortedMap(new TreeMap<>(allowed));
    }

    public boolean isEmpty() {
        return allowed.isEmpty();
    }

    /** The first of its keys that the values lack. */
    public Optional<String> missingKey(Map<String, String> values) {
        return allowed.keySet().stream().filter(key -> !values.containsKey(key)).findFirst();
    }

    /** The first of its keys that is there, but with a value that is not allowed. */
    public Optional<String> differingKey(Map<String, String> values) {
        return allowed.keySet().stream()
                .filter(key -> values.containsKey(key) && !allowed.get(key).contains(values.get(key)))
                .findFirst();
    }

    /** Whether no values can meet both. */
    public boolean excludes(ValueCondition other) {
        return allowed.keySet().stream()
                .filter(other.allowed::containsKey)
                .anyMatch(key -> allowed.get(key).excludes(other.allowed.get(key)));
    }

    /** For each key a list, or an object with the list under {@link #NOT}. */
    public SortedMap<String, Object> json() {
        SortedMap<String, Object> json = new TreeMap<>();
        allowed.forEach((key, values) -> json.put(key, values.json()));
        return json;
    }

    @Override
    public String toString() {
        return "ValueCondition" + allowed.keySet();
    }
}
