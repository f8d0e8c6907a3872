package io.dkron.core.feature;

import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The names of some {@linkplain Feature features}: those that a server supports, or those that a cluster uses. It holds
 * names instead of constants, because a later version may have added features that this one does not know.
 */
public record FeatureSet(SortedSet<String> names) {
    public static final FeatureSet NONE = new FeatureSet(new TreeSet<>());
    /** All features of this version. */
    public static final FeatureSet SUPPORTED = of(List.of(Feature.values()));

    public FeatureSet {
        names = Collections.unmodifiableSortedSet(new TreeSet<>(names));
    }

    public static FeatureSet of(Collection<Feature> features) {
        return named(features.stream().map(Feature::text));
    }

    /** Reads {@link #text}. */
    public static FeatureSet parse(String text) {
        return named(Arrays.stream(text.split(",")).filter(name -> !name.isEmpty()));
    }

    private static FeatureSet named(Stream<String> names) {
        return new FeatureSet(new TreeSet<>(names.toList()));
    }

    public boolean isEmpty() {
        return names.isEmpty();
    }

    public boolean containsAll(FeatureSet other) {
        return names.containsAll(other.names);
    }

    public FeatureSet plus(FeatureSet other) {
        return containsAll(other) ? this : named(Stream.concat(names.stream(), other.names.stream()));
    }

    public FeatureSet minus(FeatureSet other) {
        return named(names.stream().filter(name -> !other.names.contains(name)));
    }

    /** The names joined by commas, as in gossip and in the leader record. */
    public String text() {
        return String.join(",", names);
    }
}
