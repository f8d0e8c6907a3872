package io.dkron.core.job;

import java.util.Objects;

/** A stored job: the definition by its user, and the state that the leader maintains. Immutable. */
public record Job(JobDefinition definition, JobState state) {
    public Job {
        Objects.requireNonNull(definition, "definition");
        Objects.requireNonNull(state, "state");
    }

    public JobName name() {
        return definition.name();
    }

    public Job with(JobDefinition changed) {
        return new Job(changed, state);
    }

    public Job with(JobState changed) {
        return new Job(definition, changed);
    }

    /** Changes with each save, and differs between jobs of the same name. */
    public String version() {
        return state.uid() + ":" + state.revision();
    }
}
