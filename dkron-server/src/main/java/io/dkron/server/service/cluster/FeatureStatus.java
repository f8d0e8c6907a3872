package io.dkron.server.service.cluster;

import java.util.List;

/**
 * A feature as operators see it.
 *
 * @param description empty for a feature of a later version
 * @param inUse whether the cluster has recorded its first use
 * @param missingOn the names of the servers that lack it, sorted
 */
public record FeatureStatus(String name, String description, boolean inUse, List<String> missingOn) {
    public FeatureStatus {
        missingOn = List.copyOf(missingOn);
    }
}
