package io.dkron.jaxrs.problem;

import io.dkron.core.feature.Feature;
import io.dkron.server.service.cluster.ClusterService;
import io.dkron.server.service.route.FeatureGate;
import java.util.Collection;

/**
 * Asks the {@link FeatureGate} early: for a request that sends no command, or several of them. A single command needs no
 * such call, since it passes the gate on its way to the leader. Stateless.
 */
public final class FeatureCheck {
    private FeatureCheck() {}

    /** @throws ApiProblem {@link ProblemType#NEEDS_UPGRADE}, naming the servers that lack one of the features */
    public static void require(ClusterService cluster, Collection<Feature> features) {
        new FeatureGate(cluster::serversWithout).refusal(features).ifPresent(refusal -> {
            throw ApiProblem.of(ProblemType.NEEDS_UPGRADE, refusal.reason());
        });
    }
}
