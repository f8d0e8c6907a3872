package io.dkron.core.job;

import java.util.Objects;

/**
 * The name of a job. Any text that is not empty: the stricter rules for new jobs are in {@link JobRules}, since the
 * store may contain other names from Dkron 1.x.
 */
public record JobName(String value) implements Comparable<JobName> {
    public JobName {
        Objects.requireNonNull(value, "value");
        if (value.isEmpty()) {
            throw new IllegalArgumentException("empty job name");
        }
    }

    @Override
    public int compareTo(JobName other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }

    // Written out, since this is a key of many maps, and the first compiler makes slow code of the generated methods.

    @Override
    public boolean equals(Object other) {
        return other instanceof JobName that && value.equals(that.value);
    }

    @Override
    public int hashCode() {
        return value.hashCode();
    }
}
