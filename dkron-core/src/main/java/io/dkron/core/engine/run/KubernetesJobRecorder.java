package io.dkron.core.engine.run;

import io.dkron.core.access.KubernetesPolicy;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.Members;
import io.dkron.core.engine.state.Timers;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.KubernetesJobNames;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.KubernetesConfig;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Notes in an execution where its Job in Kubernetes is (protocol P48). A node's details come only with its result, so the leader
 * derives that, and stores it once the run is lost or an edit would hide it.
 */
public record KubernetesJobRecorder(Jobs jobs, Members members, Timers timers, Writes writes) {

    /** The runs are written in later steps, since they can be too many for that of the edit. */
    public void beforeEdit(JobEntry entry, JobDefinition edited) {
        JobDefinition job = entry.definition();
        if (!job.executor().equals(KubernetesConfig.EXECUTOR)
                || (edited.executor().equals(job.executor())
                        && edited.executorConfig().equals(job.executorConfig()))) {
            return;
        }
        for (Execution run : entry.unsettled()) {
            if (WorkerClaim.mayHaveStarted(run) && recordedNamespace(run).isEmpty()) {
                namespaceOf(run).ifPresent(namespace -> timers.at(Instant.MIN, now -> store(run, namespace)));
            }
        }
    }

    private void store(Execution before, String namespace) {
        jobs.find(before.job())
                .ifPresent(entry -> entry.find(before.id())
                        .filter(run -> !run.state().settled())
                        .ifPresent(run -> jobs.quarantine().guard(run.job(), () -> {
                            Execution named = named(run, namespace);
                            entry.update(named);
                            writes.put(named);
                            writes.guard(entry.name());
                        })));
    }

    /** Unchanged if its namespace is not known. */
    Execution withJobName(Execution run) {
        return namespaceOf(run).map(namespace -> named(run, namespace)).orElse(run);
    }

    private static Execution named(Execution run, String namespace) {
        String name = namespace + "/" + KubernetesJobNames.of(run.job(), run.key());
        return run.with()
                .details(run.details().with(RunDetails.KUBERNETES_JOB, name))
                .build();
    }

    /** A job that names no namespace runs in the default one of its node, which another node may lack. */
    Optional<String> namespaceOf(Execution run) {
        Optional<JobDefinition> job = jobs.find(run.job())
                .map(JobEntry::definition)
                .filter(own -> own.executor().equals(KubernetesConfig.EXECUTOR));
        KubernetesPolicy creator = members.find(run.key().original().node())
                .map(KubernetesPolicy::of)
                .orElseGet(() -> KubernetesPolicy.of(List.of(), List.of()));
        return recordedNamespace(run).or(() -> job.flatMap(own -> creator.namespaceOf(own.executorConfig())));
    }

    /** Empty also if the node has masked a secret in it. */
    static Optional<String> recordedNamespace(Execution run) {
        return run.details()
                .kubernetesJob()
                .map(name -> name.split("/", 2)[0])
                .filter(namespace -> namespace.matches(KubernetesConfig.NAMESPACE_PATTERN));
    }

    /** The job as far as the choice of the run's next owner goes: in the run's namespace, whatever it is now. */
    JobDefinition asStarted(Execution run) {
        JobDefinition job = jobs.find(run.job()).orElseThrow().definition();
        return recordedNamespace(run)
                .map(namespace -> job.with()
                        .executor(KubernetesConfig.EXECUTOR)
                        .executorConfig(Map.of(KubernetesConfig.NAMESPACE, namespace))
                        .build())
                .orElse(job);
    }
}
