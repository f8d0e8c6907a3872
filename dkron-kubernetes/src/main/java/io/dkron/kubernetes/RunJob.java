package io.dkron.kubernetes;

import io.dkron.core.execution.KubernetesJobNames;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.Termination;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.executor.Run.StopReason;
import io.dkron.core.job.ContainerConfig;
import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonNumber;
import io.dkron.core.time.GoDuration;
import io.dkron.core.time.Rfc3339;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The Job of an attempt. Its labels and annotations hold all that a node needs to follow it, and later releases must keep
 * reading them. Each change names the version that it is based on, so a former owner can change nothing (protocol P49).
 */
record RunJob(Job resource) {
    static final String RUN = "dkron.io/run";
    static final String STARTED = "dkron.io/started";
    static final String JOB = "dkron.io/job";
    private static final String EXECUTION = "dkron.io/execution";
    private static final String CONTAINER = "dkron.io/container";
    private static final String ACCEPTED = "dkron.io/accepted-at";
    private static final String TIMEOUT = "dkron.io/timeout";
    private static final String START_TIMEOUT = "dkron.io/start-timeout";
    private static final String TRANSFERS = "dkron.io/transfers";
    private static final String OWNER = "dkron.io/owner";
    private static final String KEPT_UNTIL = "dkron.io/kept-until";
    private static final String SIDECARS = "dkron.io/sidecars";
    private static final String STOP_REASON = "dkron.io/stop-reason";
    private static final String STOP_MESSAGE = "dkron.io/stop-message";
    private static final Pattern LABEL_VALUE = Pattern.compile("[A-Za-z0-9]([\\w.-]{0,61}[A-Za-z0-9])?");

    /** The value of the label {@value #JOB}: the job's name, if a label can have it. */
    static String labelOf(JobName job) {
        return LABEL_VALUE.matcher(job.value()).matches() ? job.value() : KubernetesJobNames.dnsLabel(job, 63);
    }

    static Map<String, String> annotations(RunOrder order, String container, Instant accepted, Duration startTimeout) {
        return Map.of(
                JOB,
                order.job().value(),
                EXECUTION,
                order.id().toString(),
                CONTAINER,
                container,
                ACCEPTED,
                accepted.toString(),
                TIMEOUT,
                order.timeout().map(GoDuration::format).orElse(""),
                START_TIMEOUT,
                GoDuration.format(startTimeout),
                TRANSFERS,
                "0",
                OWNER,
                order.key().node());
    }

    String name() {
        return resource.getMetadata().getName();
    }

    String namespace() {
        return resource.getMetadata().getNamespace();
    }

    String qualifiedName() {
        return namespace() + "/" + name();
    }

    String uid() {
        return resource.getMetadata().getUid();
    }

    String runId() {
        return resource.getMetadata().getLabels().getOrDefault(RUN, "");
    }

    /** A copy of the cluster, restored from its backup, can have the same run key. */
    boolean isFor(RunOrder order) {
        return annotation(EXECUTION).equals(order.id().toString());
    }

    /** Until then it is suspended, and has had no pod. */
    boolean isStarted() {
        return !"false".equals(resource.getMetadata().getLabels().get(STARTED));
    }

    String container() {
        return annotation(CONTAINER);
    }

    Optional<Instant> acceptedAt() {
        return Rfc3339.parse(annotation(ACCEPTED));
    }

    Optional<Duration> timeout() {
        return GoDuration.parse(annotation(TIMEOUT));
    }

    Duration startTimeout() {
        return GoDuration.parse(annotation(START_TIMEOUT)).orElse(ContainerConfig.START_TIMEOUT);
    }

    Duration gracePeriod() {
        return Duration.ofSeconds(Objects.requireNonNullElse(podSpec().getTerminationGracePeriodSeconds(), 0L));
    }

    int transfers() {
        return annotation(TRANSFERS).matches("\\d{1,9}") ? Integer.parseInt(annotation(TRANSFERS)) : 0;
    }

    String owner() {
        return annotation(OWNER);
    }

    /** How the run ends, if a node has stopped it, or the deadline has that stands in for an absent node. */
    Optional<JobOutcome> stopped() {
        return recordedStop().or(() -> expiry().map(expiry -> JobOutcome.stopped(StopReason.TIMEOUT, timeout())));
    }

    /** How the run ends, if a node has stopped it. */
    Optional<JobOutcome> recordedStop() {
        if (annotation(STOP_REASON).isEmpty()) {
            return Optional.empty();
        }
        Reason reason = Termination.parse(annotation(STOP_REASON), OptionalInt.empty())
                .reason()
                .orElse(Reason.ERROR);
        return Optional.of(new JobOutcome(annotation(STOP_MESSAGE), Termination.of(reason), false));
    }

    /** When the controller began to delete the pod for the deadline. An earlier deletion gives the Job another reason. */
    Optional<Instant> expiredAt() {
        return expiry().map(JobCondition::getLastTransitionTime).flatMap(Rfc3339::parse);
    }

    private Optional<JobCondition> expiry() {
        return failure().filter(found -> "DeadlineExceeded".equals(found.getReason()));
    }

    /** Whether its pod can go on running after the main container has ended. */
    boolean hasSidecars() {
        return podSpec().getContainers().size() > 1 || !annotation(SIDECARS).isEmpty();
    }

    /** Without sidecars, which are declared as init containers too. */
    List<String> initContainers() {
        return podSpec().getInitContainers().stream()
                .filter(init -> !"Always".equals(init.getRestartPolicy()))
                .map(Container::getName)
                .toList();
    }

    /** Whether it stays after its result was stored, because it has the only copy of the output. */
    boolean isKept() {
        return !annotation(KEPT_UNTIL).isEmpty();
    }

    private PodSpec podSpec() {
        return resource.getSpec().getTemplate().getSpec();
    }

    boolean isComplete() {
        return condition("Complete").isPresent();
    }

    /** Whether its controller creates no more pods. */
    boolean isFinished() {
        return isComplete() || failure().isPresent();
    }

    private Optional<JobCondition> failure() {
        return condition("FailureTarget").or(() -> condition("Failed"));
    }

    private Optional<JobCondition> condition(String type) {
        return Stream.ofNullable(resource.getStatus())
                .flatMap(status -> status.getConditions().stream())
                .filter(each -> type.equals(each.getType()) && "True".equals(each.getStatus()))
                .findFirst();
    }

    String startPatch() {
        return patch("labels", Map.of(STARTED, "true"), Map.of("suspend", false));
    }

    String claimPatch(RunKey key) {
        return patch("annotations", Map.of(TRANSFERS, Integer.toString(key.transfers()), OWNER, key.node()), Map.of());
    }

    /** For sidecars that a webhook has added to the pod, of which the Job itself shows nothing. */
    String sidecarPatch() {
        return patch("annotations", Map.of(SIDECARS, "true"), Map.of());
    }

    /**
     * Leaves the deletion to Kubernetes. Its time to live counts from the Job's end, and a Job whose sidecars go on running ends
     * only at its deadline.
     */
    String keepPatch(Instant now, Instant until) {
        Optional<Instant> ended = condition("Complete")
                .or(this::failure)
                .map(JobCondition::getLastTransitionTime)
                .flatMap(Rfc3339::parse);
        Instant started = Optional.ofNullable(resource.getStatus())
                .map(JobStatus::getStartTime)
                .flatMap(Rfc3339::parse)
                .orElse(now);
        JsonNumber timeToLive = seconds(ended.orElse(now), until);
        return patch(
                "annotations",
                Map.of(KEPT_UNTIL, until.toString()),
                Map.of("ttlSecondsAfterFinished", timeToLive, "activeDeadlineSeconds", seconds(started, until)));
    }

    private static JsonNumber seconds(Instant from, Instant to) {
        return new JsonNumber(
                Long.toString(Math.max(1, Duration.between(from, to).toSeconds() + 1)));
    }

    /** The deadline makes Kubernetes end the pod. Unlike a deletion, it leaves the Job and the reason for the next owner. */
    String stopPatch(JobOutcome outcome) {
        return patch(
                "annotations",
                Map.of(STOP_REASON, outcome.termination().reasonText(), STOP_MESSAGE, outcome.error()),
                Map.of("activeDeadlineSeconds", new JsonNumber("1")));
    }

    private String patch(String field, Map<String, String> values, Map<String, Object> spec) {
        Map<String, Object> metadata =
                Map.of("resourceVersion", resource.getMetadata().getResourceVersion(), field, values);
        return new String(Json.write(Map.of("metadata", metadata, "spec", spec)), StandardCharsets.UTF_8);
    }

    private String annotation(String name) {
        return resource.getMetadata().getAnnotations().getOrDefault(name, "");
    }

    @Override
    public String toString() {
        return "RunJob[" + name() + "]";
    }
}
