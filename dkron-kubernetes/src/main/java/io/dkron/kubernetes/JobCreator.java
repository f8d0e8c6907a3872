package io.dkron.kubernetes;

import io.dkron.agent.container.RunControl;
import io.dkron.core.access.KubernetesPolicy;
import io.dkron.core.execution.KubernetesJobNames;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunVariables;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.executor.Run.StopReason;
import io.dkron.core.executor.RunContext;
import io.dkron.core.job.KubernetesConfig;
import io.dkron.core.job.SecretUse;
import io.dkron.core.problem.Problem;
import io.dkron.core.problem.Validated;
import io.fabric8.kubernetes.api.model.batch.v1.JobTemplateSpec;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Creates the suspended Job of a run, and its Secret. Nothing has run yet, so each call may be repeated. For the run's thread. */
final class JobCreator {
    private final RunContext context;
    private final RunOrder order;
    private final KubernetesConfig config;
    private final NamespaceApi api;
    private final RunControl control;
    private final Instant accepted;

    JobCreator(ClusterConnection cluster, KubernetesPolicy policy, RunContext context, RunControl control)
            throws RunEndedException {
        this.context = context;
        this.order = context.order();
        this.control = control;
        this.accepted = context.clock().instant().minus(control.elapsed());
        this.config = checked(order, policy);
        this.api = cluster.until(this::isOver)
                .in(policy.namespaceOf(order.config()).orElseThrow());
        order.timeout().ifPresent(control::timeOutAt);
    }

    private static KubernetesConfig checked(RunOrder order, KubernetesPolicy policy) throws RunEndedException {
        Validated<KubernetesConfig> parsed = KubernetesConfig.parse(order.config(), order.timeout());
        if (!parsed.problems().isEmpty()) {
            throw RunEndedException.notStarted(parsed.problems().stream()
                    .map(problem -> problem.field() + " " + problem.message())
                    .collect(Collectors.joining("; ")));
        }
        Optional<Problem> denied = policy.denied(order.config(), scope -> true); // the leader has checked the scopes
        if (denied.isPresent()) {
            throw RunEndedException.notStarted(
                    "the node does not allow " + denied.get().message());
        }
        return parsed.orThrow();
    }

    /** @param restarted whether the node was restarted since it accepted the run */
    RunJob create(boolean restarted) throws RunEndedException, InterruptedException {
        Backoff backoff = new Backoff();
        boolean wasAway = false;
        for (boolean mayExist = restarted; ; mayExist = true) {
            try {
                return attempt(mayExist, restarted);
            } catch (ApiException e) {
                wasAway |= e.isUnanswered(); // a server that is starting refuses calls until it has read the roles
                if (!e.isTemporary() && !wasAway) {
                    throw RunEndedException.notStarted(e.getMessage());
                }
                giveUpIfDue(e.getMessage());
                RunPhase.CREATING.show(context, e.getMessage());
                control.pause(backoff.next(config.startTimeout()));
            }
        }
    }

    private boolean isOver() {
        return control.stopWanted().isPresent()
                || control.isDetached()
                || control.elapsed().compareTo(config.startTimeout()) >= 0;
    }

    private void giveUpIfDue(String problem) throws RunEndedException {
        Optional<StopReason> stop = control.stopWanted();
        if (stop.isPresent()) {
            throw new RunEndedException(
                    JobOutcome.stopped(stop.get(), order.timeout()).whileWaiting(problem));
        }
        if (control.elapsed().compareTo(config.startTimeout()) >= 0) {
            throw new RunEndedException(JobOutcome.startTimedOut(config.startTimeout(), problem));
        }
    }

    private RunJob attempt(boolean mayExist, boolean restarted)
            throws ApiException, InterruptedException, RunEndedException {
        // First, so that no Job starts which the node cannot follow.
        api.cluster().watcher(api.namespace()).open(api.cluster());
        Optional<RunJob> found = mayExist ? api.job(KubernetesJobNames.of(order.job(), order.key())) : Optional.empty();
        RunJob job = found.isPresent() ? found.get() : createJob(restarted);
        if (!job.isFor(order)) {
            throw new RunEndedException(JobOutcome.failed(
                    Reason.OUTCOME_UNKNOWN, "the Job " + job.name() + " exists already, for another execution"));
        }
        context.describe(RunDetails.KUBERNETES_JOB, job.qualifiedName());
        RunSecret secret = new RunSecret(order, config);
        if (!secret.isEmpty()
                && (found.isEmpty()
                        || api.secret(job.name())
                                .filter(stored -> RunSecret.belongsTo(stored, job))
                                .isEmpty())) {
            requireSecrets();
            api.create(secret.ownedBy(job));
        }
        return job;
    }

    private RunJob createJob(boolean restarted) throws ApiException, InterruptedException, RunEndedException {
        if (restarted && accepted.isAfter(order.deadline())) {
            throw RunEndedException.notStarted("never started: the node was stopped until after its deadline");
        }
        if (order.variables().run().containsKey(RunVariables.WORKSPACE)
                && context.workspaceVolume().isEmpty()) {
            throw RunEndedException.notStarted(
                    "never started: a pod needs the node's workspace-volume for its workspace");
        }
        requireSecrets();
        return api.create(
                new JobFactory(order, config, context.killGrace(), context.traceParent(), context.workspaceVolume())
                        .create(template(), accepted));
    }

    private void requireSecrets() throws RunEndedException {
        Optional<String> missing = SecretUse.missingForContainer(order.config(), order.secrets());
        if (missing.isPresent()) {
            throw RunEndedException.notStarted("never started: " + missing.get());
        }
    }

    private Optional<JobTemplateSpec> template() throws ApiException, InterruptedException, RunEndedException {
        if (config.template().isEmpty()) {
            return Optional.empty();
        }
        List<JobTemplateSpec> found = api.templates(config.template());
        if (found.size() != 1) {
            throw RunEndedException.notStarted("the namespace " + api.namespace()
                    + (found.isEmpty() ? " has no PodTemplate or CronJob" : " has both a PodTemplate and a CronJob")
                    + " named " + config.template());
        }
        return Optional.of(found.get(0));
    }
}
