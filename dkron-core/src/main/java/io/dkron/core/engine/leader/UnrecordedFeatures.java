package io.dkron.core.engine.leader;

import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.Takeover;
import io.dkron.core.feature.Feature;
import io.dkron.core.feature.FeatureSet;
import io.dkron.core.job.JobFeatures;
import java.util.EnumSet;
import java.util.Set;

/**
 * Finds the features in stored data whose use an earlier version did not record, or whose record it erased when it led
 * (protocol P26). Later features are not looked for: a field that another program wrote must not prevent a downgrade.
 */
final class UnrecordedFeatures {
    private UnrecordedFeatures() {}

    static FeatureSet in(Takeover takeover) {
        Set<Feature> found = EnumSet.noneOf(Feature.class);
        takeover.jobs().forEach(job -> found.addAll(JobFeatures.of(job.value().definition())));
        takeover.records(StoredKinds.ACCOUNTS).values().forEach(account -> found.addAll(account.features()));
        takeover.records(StoredKinds.SECRETS).values().forEach(secret -> found.addAll(secret.features()));
        takeover.records(StoredKinds.CALENDARS).values().forEach(calendar -> found.addAll(calendar.features()));
        found.removeIf(feature -> !feature.predatesRecord());
        return FeatureSet.of(found);
    }
}
