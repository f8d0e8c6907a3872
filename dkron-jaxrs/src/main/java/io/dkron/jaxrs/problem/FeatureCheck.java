package io.dkron.jaxrs.problem;

import io.dkron.core.feature.Feature;
import io.dkron.server.service.cluster.ClusterService;
import io.dkron.server.service.route.FeatureGate;
import java.util.Collection;
import java.util.Optional;

/**
 * Asks the {@link FeatureGate} early: for a request that sends no command, or several of them. A single command needs no
 * such call, since it passes the gate on its way to the leader. Stateless.
 */
public final class FeatureCheck {
    private FeatureCheck() {}

    /** @throws ApiProblem {@link ProblemType#NEEDS_UPGRADE}, naming the servers that lack or hold one of the features */
    public static void require(ClusterService cluster, Collection<Feature> features) {
        require(new FeatureGate(cluster::serversWithout, cluster::whyHeld), features);
    }

    /** For a request that needs the feature on all servers but stores nothing of it, so that a hold does not apply. */
    public static void requireSupport(ClusterService cluster, Collection<Feature> features) {
        require(new FeatureGate(cluster::serversWithout, feature -> Optional.empty()), features);
    }

    private static void require(FeatureGate gate, Collection<Feature> features) {
        gate.refusal(features).ifPresent(refusal -> {
            throw ApiProblem.of(ProblemType.NEEDS_UPGRADE, refusal.reason());
        });
    }
}
