package io.dkron.jaxrs.problem;

import io.dkron.core.feature.Feature;
import io.dkron.core.schedule.At;
import io.dkron.server.service.ClusterService;
import java.util.List;
import java.util.regex.Pattern;

/** Refuses the use of a feature during a rolling upgrade. Stateless. */
public final class FeatureCheck {
    private static final Pattern WEEKDAY_BEFORE_LAST_DAY = Pattern.compile("(?i)[\\s,]L-\\d+W");

    private FeatureCheck() {}

    /** Refuses a schedule that an older leader cannot parse, and so would never fire. */
    public static void requireSchedule(ClusterService cluster, String schedule) {
        if (WEEKDAY_BEFORE_LAST_DAY.matcher(schedule).find()) {
            require(cluster, Feature.WEEKDAY_BEFORE_LAST_DAY);
        }
        if (At.withGrace(schedule).isPresent()) {
            require(cluster, Feature.GRACE_PERIODS);
        }
    }

    /** @throws ApiProblem {@link ProblemType#NEEDS_UPGRADE}, naming the servers that lack the feature */
    public static void require(ClusterService cluster, Feature feature) {
        List<String> servers = cluster.serversWithout(feature);
        if (!servers.isEmpty()) {
            throw ApiProblem.of(
                    ProblemType.NEEDS_UPGRADE,
                    "These servers do not support " + feature.description() + ": " + String.join(", ", servers)
                            + ". Upgrade them, or remove those that are gone for good. Nothing was changed.");
        }
    }
}
