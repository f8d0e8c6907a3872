package io.dkron.kubernetes;

import io.dkron.agent.container.RunControl;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.execution.RunKey;
import io.dkron.core.executor.Run.StopReason;
import io.dkron.core.executor.RunContext;
import io.dkron.core.time.GoDuration;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * Takes an existing Job to its end (protocol P49). Each step does what the state of the Job and its pod calls for, so a new run,
 * a restarted one and a transferred one take the same path. The watch wakes it for changes of the pod. It reads the Job before
 * each decision, and at growing intervals. For the run's thread.
 */
final class JobSupervisor implements AutoCloseable {
    private static final Duration TICK = Duration.ofSeconds(1);
    private static final Duration CONFLICT_PAUSE = Duration.ofMillis(50);

    /** For the pod's phase, once all its containers have ended. */
    private static final Duration PHASE_TIMEOUT = Duration.ofSeconds(10);

    /** How long a Job stays whose log could not be copied. */
    private static final Duration KEEP_FOR_LOG = Duration.ofDays(1);

    /** For the end of a pod, beyond its grace period. */
    private static final Duration END_TIMEOUT = Duration.ofMinutes(2);

    private final NamespaceApi api;
    private final RunContext context;
    private final RunControl control;
    private final PodWatcher watcher;
    private final ObservedPods pods;
    private final OutputCollector output;
    private final StartMonitor start;
    private final Backoff backoff = new Backoff();
    private final Backoff idleReads = new Backoff(Duration.ofSeconds(4));

    private RunJob job;
    private boolean deleted;
    private boolean podsUnknown;
    private boolean wasAway;
    private Duration nextRead = Duration.ZERO;
    private Optional<Duration> failingSince = Optional.empty();
    private Optional<Duration> endingSince = Optional.empty();

    /** @param began when the first node accepted the run; the timeouts count from then */
    JobSupervisor(NamespaceApi api, RunJob job, RunContext context, RunControl control, Instant began) {
        this.api = api;
        this.job = job;
        this.context = context;
        this.control = control;
        this.watcher = api.cluster().watcher(api.namespace());
        this.pods = new ObservedPods(job.container(), control::wake);
        this.output = new OutputCollector(api, job, context, control);
        this.podsUnknown = job.isStarted();
        Duration usedBefore = Duration.between(began, context.clock().instant()).minus(control.elapsed());
        this.start = new StartMonitor(
                api, job.startTimeout(), job.initContainers(), () -> usedBefore.plus(control.elapsed()));
        job.timeout().ifPresent(limit -> control.timeOutAt(limit.minus(usedBefore)));
        watcher.subscribe(job, pods);
    }

    /** @throws InterruptedException if the node stops first */
    JobOutcome supervise() throws InterruptedException {
        while (true) {
            Optional<JobOutcome> outcome;
            try {
                outcome = step();
                failingSince = Optional.empty();
            } catch (ApiException e) {
                outcome = retryLater(e);
            }
            if (outcome.isPresent()) {
                return outcome.get();
            }
        }
    }

    Optional<Instant> finishedAt() {
        return pod().flatMap(PodState::finishedAt);
    }

    private Optional<JobOutcome> step() throws ApiException, InterruptedException {
        pod().ifPresent(start::observe);
        boolean fresh = control.elapsed().compareTo(nextRead) >= 0
                || podOutcome().isPresent()
                || stopDue().isPresent();
        if (fresh) {
            read();
            Optional<JobOutcome> outcome = decide();
            if (outcome.isPresent()) {
                return outcome;
            }
        }
        pod().ifPresent(output::follow);
        describe();
        control.pause(TICK);
        return Optional.empty();
    }

    private void read() throws ApiException, InterruptedException {
        Optional<RunJob> found = api.job(job.name()).filter(same -> same.uid().equals(job.uid()));
        deleted = found.isEmpty();
        job = found.orElse(job);
        watcher.open();
        output.loadSecrets();
        if (podsUnknown) {
            start.contactRestored();
            watcher.known(job).forEach(pod -> pods.update(pod, false));
            podsUnknown = false;
        }
        if (podOutcome().isEmpty() && (deleted || job.isFinished() || stopDue().isPresent())) {
            pods.refresh(api, job);
        }
        pod().ifPresent(start::observe);
        if (job.isStarted() && !isEnding()) {
            start.investigate(job, pod());
        }
        // Only a stop makes the Job change soon in a way that the watch on pods does not show.
        nextRead = control.elapsed().plus((isEnding() ? backoff : idleReads).next(job.startTimeout()));
    }

    private Optional<JobOutcome> decide() throws ApiException, InterruptedException {
        RunKey key = context.order().key();
        if (job.transfers() > key.transfers()) {
            return Optional.of(JobOutcome.released("node " + job.owner() + " has taken the Job over"));
        }
        if (job.transfers() < key.transfers() && !deleted) {
            job = api.patch(job, job.claimPatch(key));
        }
        if (podOutcome().isPresent()) {
            return Optional.of(finish());
        }
        if (pod().isEmpty()
                && (deleted
                        || job.isFinished()
                        || (!job.isStarted() && job.stopped().isPresent()))) {
            return Optional.of(outcomeWithoutPod());
        }
        Optional<JobOutcome> stop = stopDue();
        if (stop.isPresent()) {
            job = api.patch(job, job.stopPatch(stop.get()));
            backoff.reset();
            nextRead = Duration.ZERO;
        } else if (!job.isStarted() && !isEnding()) {
            job = api.patch(job, job.startPatch());
        } else if (!isEnding()
                && !job.hasSidecars()
                && pod().filter(PodState::hasSidecars).isPresent()) {
            job = api.patch(job, job.sidecarPatch());
        }
        if (job.isStarted()) {
            control.markStarted();
        }
        return isEnding() ? giveUpIfStuck() : Optional.empty();
    }

    private JobOutcome finish() throws ApiException, InterruptedException {
        describe();
        Duration limit = control.elapsed().plus(PHASE_TIMEOUT);
        while (pod().orElseThrow().awaitsPhase() && control.elapsed().compareTo(limit) < 0) {
            control.pause(TICK);
        }
        if (output.collect(pod().orElseThrow()) && !deleted) {
            keep();
        }
        Optional<JobOutcome> outcome = new OutcomeResolver(job, deleted).byPod(pod().orElseThrow());
        return outcome.isPresent() ? outcome.get() : outcomeWithoutPod();
    }

    private void keep() throws ApiException, InterruptedException {
        Instant now = context.clock().instant();
        Instant until = now.plus(KEEP_FOR_LOG).truncatedTo(ChronoUnit.SECONDS);
        job = api.patch(job, job.keepPatch(now, until));
        context.output()
                .lost("the Job " + job.qualifiedName() + " is kept until " + until + " for: kubectl logs -n "
                        + job.namespace() + " --all-containers "
                        + pod().orElseThrow().name());
    }

    private JobOutcome outcomeWithoutPod() throws InterruptedException {
        OutcomeResolver resolver = new OutcomeResolver(job, deleted);
        if (pod().isEmpty() && job.isStarted() && job.recordedStop().isEmpty()) {
            context.output().lost("the pod was deleted before this node could read its log");
        }
        try {
            return resolver.withoutPod(resolver.needsEvents() ? api.disruption(job) : Optional.empty());
        } catch (ApiException e) {
            return resolver.withoutPod(Optional.of("its events cannot be read: " + e.getMessage()));
        }
    }

    private boolean isEnding() {
        return deleted
                || job.stopped().isPresent()
                || pod().filter(PodState::isTerminating).isPresent();
    }

    /** Why this node has to stop the Job now. */
    private Optional<JobOutcome> stopDue() {
        Optional<StopReason> wanted = control.stopWanted();
        if (isEnding()) {
            return Optional.empty();
        }
        return wanted.map(why -> JobOutcome.stopped(why, job.timeout()).whileWaiting(start.activity(pod())))
                .or(() -> start.failure(pod()));
    }

    /** A pod on a dead machine stays in the state Terminating until somebody removes the machine. */
    private Optional<JobOutcome> giveUpIfStuck() {
        endingSince = endingSince.or(() -> Optional.of(control.elapsed()));
        Duration limit = job.gracePeriod().plus(END_TIMEOUT);
        if (control.elapsed().minus(endingSince.get()).compareTo(limit) < 0) {
            return Optional.empty();
        }
        String cause = job.stopped()
                .map(JobOutcome::error)
                .or(() -> pod().flatMap(PodState::cause))
                .orElse("the Job was deleted by somebody else");
        return Optional.of(JobOutcome.unknown(cause + "; Kubernetes has not confirmed the pod's end within "
                + GoDuration.format(limit) + ", so its machine may be down"));
    }

    private Optional<JobOutcome> retryLater(ApiException failure) throws InterruptedException {
        nextRead = Duration.ZERO;
        if (failure.isConflict()) { // usually with the controller's update of the status
            control.pause(CONFLICT_PAUSE);
            return Optional.empty();
        }
        wasAway |= failure.isTemporary();
        if (!job.isStarted() && !failure.isTemporary() && !wasAway) {
            return Optional.of(JobOutcome.notStarted(failure.getMessage()));
        }
        if (failingSince.isEmpty()) {
            failingSince = Optional.of(control.elapsed());
            backoff.reset();
        } else if (control.elapsed().minus(failingSince.get()).compareTo(job.startTimeout()) >= 0) {
            return Optional.of(JobOutcome.released("no contact with the Job " + job.qualifiedName() + " for "
                    + GoDuration.format(job.startTimeout()) + " (start_timeout): " + failure.getMessage()));
        }

        podsUnknown = true;
        RunPhase.RECONNECTING.show(context, failure.getMessage());
        control.pause(backoff.next(job.startTimeout()));
        return Optional.empty();
    }

    private void describe() {
        Optional<PodState> pod = pod();
        pod.ifPresent(found -> context.describe(RunDetails.POD, found.name()));
        pods.all().stream()
                .skip(1)
                .findFirst()
                .ifPresent(second -> context.output()
                        .lost("Kubernetes has created a second pod, " + second.name()
                                + ", so the work may have run twice; this is the output of the first"));
        RunPhase phase = pod.map(found -> found.hasStarted()
                        ? RunPhase.NONE
                        : found.isScheduled() ? RunPhase.STARTING : RunPhase.SCHEDULING)
                .orElse(RunPhase.CREATING);
        String problem = start.problem(pod);
        (isEnding() ? RunPhase.STOPPING : phase).show(context, problem.isEmpty() ? output.problem() : problem);
    }

    private Optional<PodState> pod() {
        return pods.all().stream().findFirst();
    }

    private Optional<JobOutcome> podOutcome() {
        return pod().flatMap(PodState::outcome);
    }

    @Override
    public void close() {
        watcher.unsubscribe(pods);
        output.close();
    }
}
