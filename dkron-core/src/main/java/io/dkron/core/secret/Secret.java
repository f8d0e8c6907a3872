package io.dkron.core.secret;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Grant;
import io.dkron.core.job.JobDefinition;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * A secret as it is stored.
 *
 * @param sealed the encrypted value in base64
 * @param key which key sealed it; tells nothing about the key
 * @param jobs which jobs may refer to it, each by name or metadata as in a {@link Grant}; empty for all
 * @param callers names of callers who may save jobs that refer to it, whatever the scope of their grants
 * @param changedBy name of the account that set the value; empty where access is not controlled
 */
public record Secret(
        String name,
        String sealed,
        String key,
        List<String> jobs,
        List<String> callers,
        Instant changed,
        String changedBy) {
    public Secret {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(sealed, "sealed");
        Objects.requireNonNull(key, "key");
        jobs = List.copyOf(jobs);
        callers = List.copyOf(callers);
        Objects.requireNonNull(changed, "changed");
        Objects.requireNonNull(changedBy, "changedBy");
    }

    /** A secret that names no callers. */
    public Secret(String name, String sealed, String key, List<String> jobs, Instant changed, String changedBy) {
        this(name, sealed, key, jobs, List.of(), changed, changedBy);
    }

    /** Whether this job may refer to it. */
    public boolean serves(JobDefinition job) {
        return jobs.isEmpty() || jobs.stream().anyMatch(scope -> Grant.covers(scope, job));
    }

    /**
     * Whether the caller may save this job with a reference to the secret. {@link #serves} is not enough, because
     * whoever saves a job chooses its name and metadata. No limited grant lies within a secret without a scope.
     */
    public boolean isAvailableTo(Caller caller, JobDefinition job) {
        return callers.contains(caller.name())
                || caller.grantsToSave(job).stream()
                        .anyMatch(grant -> grant.unrestricted() || jobs.stream().anyMatch(grant::liesWithin));
    }

    /** The same secret, without those callers. */
    public Secret without(Set<String> removed) {
        List<String> others =
                callers.stream().filter(name -> !removed.contains(name)).toList();
        return new Secret(name, sealed, key, jobs, others, changed, changedBy);
    }

    @Override
    public String toString() {
        return "Secret[" + name + "]";
    }
}
