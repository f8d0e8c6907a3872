package io.dkron.core.worker;

import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.WorkerTarget;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What one version of an application declares, or one profile of that version.
 *
 * @param digest identifies the version and the declarations, whatever their order
 * @param jobs as they would be created; parents come before their followers
 * @param bytes the size of the declarations as JSON
 */
public record Deployment(
        String digest,
        String version,
        List<JobDefinition> jobs,
        Set<String> methods,
        Set<String> taskMethods,
        int bytes) {
    public Deployment(String digest, String version, List<JobDefinition> jobs, Set<String> methods, int bytes) {
        this(digest, version, jobs, methods, taskMethods(jobs), bytes);
    }

    /** The methods of those declarations that have {@code tasks}. */
    public static Set<String> taskMethods(Collection<JobDefinition> declarations) {
        return declarations.stream()
                .filter(job -> job.taskPolicy().isPresent())
                .flatMap(job -> WorkerTarget.of(job).stream())
                .map(WorkerTarget::method)
                .collect(Collectors.toUnmodifiableSet());
    }

    public Deployment {
        taskMethods = Set.copyOf(taskMethods);
        jobs = List.copyOf(jobs);
        methods = Set.copyOf(methods);
    }
}
