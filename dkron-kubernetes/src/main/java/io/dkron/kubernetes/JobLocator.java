package io.dkron.kubernetes;

import io.dkron.agent.log.RateLimitedLog;
import io.dkron.agent.log.VisibleText;
import io.dkron.core.execution.KubernetesJobNames;
import io.dkron.core.execution.LocatedRuns;
import io.dkron.core.execution.RunKey;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Looks for the Jobs of other nodes in this node's namespaces. Finding one is the proof that both use the same cluster. */
record JobLocator(ClusterConnection cluster, List<String> namespaces) {
    private static final Logger LOG = System.getLogger(JobLocator.class.getName());
    private static final RateLimitedLog WARNINGS = new RateLimitedLog(System::nanoTime);

    /** Keeps the URL within the limits of proxies. */
    private static final int KEYS_PER_CALL = 100;

    /** A Job that is not started counts as missing: its node may still start it, or create it again (protocol P49). */
    LocatedRuns locate(List<RunKey> keys) throws InterruptedException {
        List<String> ids = keys.stream().map(KubernetesJobNames::runId).toList();
        Set<String> started = new HashSet<>();
        boolean complete = true;
        for (String namespace : namespaces) {
            try {
                cluster.watcher(namespace).open(); // a node that could not follow the Job must not get it
                for (int from = 0; from < ids.size(); from += KEYS_PER_CALL) {
                    cluster
                            .in(namespace)
                            .jobs(RunJob.RUN, ids.subList(from, Math.min(ids.size(), from + KEYS_PER_CALL)))
                            .stream()
                            .filter(RunJob::isStarted)
                            .forEach(job -> started.add(job.runId()));
                }
            } catch (ApiException e) {
                complete = false;
                if (WARNINGS.allows(namespace)) {
                    LOG.log(
                            Level.WARNING,
                            "search for Jobs to take over failed namespace={0} cause={1}",
                            namespace,
                            VisibleText.quoted(e.getMessage()));
                }
            }
        }
        Map<Boolean, List<RunKey>> found = keys.stream()
                .collect(Collectors.partitioningBy(key -> started.contains(KubernetesJobNames.runId(key))));
        return new LocatedRuns(found.get(true), complete ? found.get(false) : List.of());
    }
}
