package io.dkron.kubernetes;

import io.dkron.agent.process.DaemonThreads;
import io.dkron.agent.run.TransferableExecutor;
import io.dkron.core.access.KubernetesPolicy;
import io.dkron.core.execution.KubernetesJobNames;
import io.dkron.core.execution.LocatedRuns;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunReport;
import io.dkron.core.executor.ConfigKey;
import io.dkron.core.executor.ContainerKeys;
import io.dkron.core.executor.Run;
import io.dkron.core.executor.RunContext;
import io.dkron.core.job.KubernetesConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import org.slf4j.LoggerFactory;

/**
 * Runs jobs as Jobs in Kubernetes (protocol P48, P49). It loads the client only for its first run or search. A run has two
 * threads, one of them for its log, and {@code max-runs} bounds them. Safe for many threads.
 */
public final class KubernetesExecutor implements TransferableExecutor, AutoCloseable {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(3);

    private final KubernetesPolicy policy;
    private final ExecutorService threads;
    private final ClusterConnection cluster;
    private final JobRemover remover;
    private final Set<KubernetesRun> runs = ConcurrentHashMap.newKeySet();
    private final Semaphore searches = new Semaphore(2);

    /** @param kubeconfig empty for the service account of the node's pod */
    public KubernetesExecutor(KubernetesPolicy policy, Optional<Path> kubeconfig) {
        LoggerFactory.getILoggerFactory(); // SLF4J prints warnings if two threads initialise it at once
        ThreadFactory daemons = DaemonThreads.numbered("dkron-kubernetes");
        ThreadFactory factory = work -> {
            Thread thread = daemons.newThread(work);
            thread.setContextClassLoader(KubernetesExecutor.class.getClassLoader()); // the client finds its parts there
            return thread;
        };
        this.policy = policy;
        this.threads = Executors.newCachedThreadPool(factory);
        this.cluster = new ClusterConnection(kubeconfig, threads);
        this.remover = new JobRemover(cluster.inBackground(), factory);
    }

    @Override
    public String name() {
        return KubernetesConfig.EXECUTOR;
    }

    @Override
    public List<ConfigKey> keys() {
        return ContainerKeys.kubernetes();
    }

    @Override
    public boolean takesPayload(RunOrder order) {
        return true;
    }

    @Override
    public boolean outlivesNode() {
        return true;
    }

    @Override
    public Run start(RunContext context) {
        return begin(context, false);
    }

    @Override
    public Optional<Run> adopt(RunContext context) {
        return Optional.of(begin(context, true));
    }

    private Run begin(RunContext context, boolean restarted) {
        KubernetesRun run = new KubernetesRun(cluster, policy, context);
        runs.add(run);
        threads.execute(() -> {
            run.execute(restarted);
            runs.remove(run);
        });
        remover.startSweeping(policy.namespaceNames());
        return run;
    }

    /** The leader repeats its question, so searches must not pile up while the API server hangs. */
    @Override
    public CompletionStage<LocatedRuns> locate(List<RunKey> keys) {
        if (!searches.tryAcquire()) {
            return CompletableFuture.completedStage(LocatedRuns.UNKNOWN);
        }
        CompletableFuture<LocatedRuns> located = new CompletableFuture<>();
        threads.execute(() -> {
            try {
                located.complete(new JobLocator(cluster, policy.namespaceNames()).locate(keys));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                searches.release();
                located.complete(LocatedRuns.UNKNOWN);
            }
        });
        return located;
    }

    @Override
    public void acknowledged(RunReport report) {
        String job = report.details().values().getOrDefault(RunDetails.KUBERNETES_JOB, "");
        if (!job.isEmpty() && !report.details().isReleased()) {
            // Details are masked, and a secret can be a word of the namespace.
            List<String> named = policy.namespaceNames().stream()
                    .filter(namespace -> job.startsWith(namespace + "/"))
                    .toList();
            (named.isEmpty() ? policy.namespaceNames() : named)
                    .forEach(namespace -> remover.remove(
                            namespace,
                            KubernetesJobNames.of(report.job(), report.key()),
                            !report.lost().isEmpty()));
        }
    }

    /** Stops following the Jobs; they go on. */
    @Override
    public void close() {
        runs.forEach(KubernetesRun::detach);
    }

    @Override
    public void disconnect() {
        close();
        try {
            remover.stop(STOP_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        cluster.close();
    }
}
