package io.dkron.core.feature;

import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The servers that have the setting {@code hold-features}. While there are any, no feature comes into first use, so that an
 * upgrade can be taken back (protocol P26).
 *
 * @param servers their names, sorted
 */
public record FeatureHold(List<String> servers) {
    public static final FeatureHold NONE = new FeatureHold(List.of());

    public FeatureHold {
        servers = List.copyOf(servers);
    }

    public boolean isOn() {
        return !servers.isEmpty();
    }

    /** Why a request with these features is refused, for the user; empty if it is not. */
    public Optional<String> refusal(Collection<Feature> wanted, FeatureSet used) {
        if (!isOn()) {
            return Optional.empty();
        }
        return wanted.stream()
                .filter(feature -> !used.names().contains(feature.text()))
                .sorted()
                .findFirst()
                .map(feature -> "This would be the first use of the feature " + feature.text() + " ("
                        + feature.description() + "), but hold-features is set on " + String.join(", ", servers)
                        + ". Restart without that setting once you no longer need to downgrade. Nothing was changed.");
    }
}
