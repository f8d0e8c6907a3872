package io.dkron.kubernetes;

import io.dkron.agent.container.RunControl;
import io.dkron.agent.disk.DurableText;
import io.dkron.core.access.KubernetesPolicy;
import io.dkron.core.execution.KubernetesJobNames;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.executor.Run;
import io.dkron.core.executor.Run.StopReason;
import io.dkron.core.executor.RunContext;
import io.dkron.core.executor.RunResult;
import io.dkron.core.job.ContainerConfig;
import io.dkron.core.job.KubernetesConfig;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Creates or finds the Job of a run, and has it followed to its end (protocol P49). Safe for many threads. */
final class KubernetesRun implements Run {
    private static final Logger LOG = System.getLogger(KubernetesRun.class.getName());

    private final ClusterConnection cluster;
    private final KubernetesPolicy policy;
    private final RunContext context;
    private final RunControl control = new RunControl();
    private final CompletableFuture<RunResult> result = new CompletableFuture<>();

    KubernetesRun(ClusterConnection cluster, KubernetesPolicy policy, RunContext context) {
        this.cluster = cluster;
        this.policy = policy;
        this.context = context;
    }

    /** Blocks until the run has ended, or the node stops. @param restarted whether the node was restarted since it accepted the run */
    void execute(boolean restarted) {
        Instant began = context.clock().instant();
        try {
            RunJob job = obtainJob(restarted);
            began = job.acceptedAt().filter(began::isAfter).orElse(began);
            context.describe(RunDetails.KUBERNETES_JOB, job.qualifiedName());
            try (JobSupervisor supervisor =
                    new JobSupervisor(cluster.in(job.namespace()), job, context, control, began)) {
                end(supervisor.supervise(), began, supervisor.finishedAt());
            }
        } catch (RunEndedException e) {
            end(e.outcome(), began, Optional.empty());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the node's next start goes on, or another node
        } catch (IOException | RuntimeException | Error e) {
            if (!control.isDetached()) {
                LOG.log(
                        Level.ERROR,
                        "Kubernetes run failed execution=" + context.order().id(),
                        e);
            }
            end(
                    control.hasStarted()
                            ? JobOutcome.released(e.toString())
                            : JobOutcome.failed(Reason.OUTCOME_UNKNOWN, e.toString()),
                    began,
                    Optional.empty());
        }
    }

    /** Once the file with the namespace exists, the Job may have started, and is never created again. */
    private RunJob obtainJob(boolean restarted) throws RunEndedException, InterruptedException, IOException {
        Path created = context.directory().resolve("kubernetes-namespace");
        if (context.order().key().isTransferred() || Files.exists(created)) {
            control.markStarted();
            return find(
                    Files.exists(created) ? List.of(Files.readString(created).strip()) : policy.namespaceNames());
        }
        RunPhase.CREATING.show(context, "");
        RunJob job = new JobCreator(cluster, policy, context, control).create(restarted);
        DurableText.replace(created, job.namespace());
        return job;
    }

    private RunJob find(List<String> namespaces) throws RunEndedException, InterruptedException {
        String name =
                KubernetesJobNames.of(context.order().job(), context.order().key());
        Duration timeout = KubernetesConfig.parse(
                        context.order().config(), context.order().timeout())
                .match(KubernetesConfig::startTimeout, problems -> ContainerConfig.START_TIMEOUT);
        Backoff backoff = new Backoff();
        while (true) {
            Optional<String> failure = Optional.empty();
            for (String namespace : namespaces) {
                try {
                    Optional<RunJob> job = cluster.in(namespace).job(name);
                    if (job.isPresent()) {
                        return job.get();
                    }
                } catch (ApiException e) {
                    failure = Optional.of(e.getMessage());
                }
            }
            if (failure.isEmpty() || control.elapsed().compareTo(timeout) >= 0) {
                throw new RunEndedException(JobOutcome.released("the Job " + name + " cannot be found: "
                        + failure.orElse("it was deleted, or is in another cluster")));
            }
            RunPhase.RECONNECTING.show(context, failure.get());
            control.pause(backoff.next(timeout));
        }
    }

    /** @param finished by the clock of the pod's machine, in whole seconds */
    private void end(JobOutcome outcome, Instant began, Optional<Instant> finished) {
        if (control.isDetached()) {
            return; // a failure may be only that of the closed connections
        }
        RunPhase.NONE.show(context, "");
        context.describe(RunDetails.RELEASED, outcome.released() ? "true" : "");
        Instant now = context.clock().instant();
        Instant end = finished.filter(time -> time.isAfter(began) && time.isBefore(now))
                .orElse(now);
        result.complete(new RunResult(outcome.state(), began, end, outcome.error(), outcome.termination()));
    }

    /** Stops following the Job, which goes on. */
    void detach() {
        control.detach();
    }

    @Override
    public CompletionStage<RunResult> result() {
        return result.minimalCompletionStage();
    }

    @Override
    public void stop(StopReason reason) {
        control.stop(reason);
    }

    @Override
    public boolean isStarting() {
        return !control.hasStarted();
    }
}
