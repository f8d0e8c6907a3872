package io.dkron.core.engine.state;

import io.dkron.core.engine.commit.CommitQueue;
import io.dkron.core.feature.FeatureSet;

/** Guards behaviour that the leader begins by itself, and whose records an older server would misread (protocol P26). */
public record FeatureSwitch(FeatureSet feature, Members members, CommitQueue commits) {
    public boolean isOn() {
        return commits.uses(feature) || (isSupported() && !members.hold().isOn());
    }

    /** For a feature that stores nothing. It never prevents a downgrade, so {@code hold-features} does not apply. */
    public boolean isSupported() {
        return members.supported().containsAll(feature);
    }

    /** Uses the feature in the present step if it {@link #isOn}, and returns whether it is. */
    public boolean tryUse() {
        boolean on = isOn();
        if (on) {
            use();
        }
        return on;
    }

    /** Call in the step that stores such a record. No older server leads from then on. */
    public void use() {
        commits.found(feature);
    }
}
