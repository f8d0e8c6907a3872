package io.dkron.kubernetes;

import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.time.Rfc3339;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What a pod's status means for its run. Only the main container counts. Pure.
 *
 * @param container the main one
 * @param gone whether the pod was deleted, and this is its last known state
 * @param wasRunning whether an earlier state showed the main container running
 */
record PodState(Pod pod, String container, boolean gone, boolean wasRunning) {
    private static final Set<String> START_ERRORS = Set.of("StartError", "ContainerCannotRun");
    private static final Set<String> USUAL_WAITS = Set.of("ContainerCreating", "PodInitializing", "");

    /** The reasons with which a kubelet ends a pod that it has admitted. Any other is that of a failed admission. */
    private static final Set<String> STOP_REASONS =
            Set.of("Evicted", "DeadlineExceeded", "Terminated", "Shutdown", "Preempting", "NodeLost", "");

    /** The clocks of the API server and of a machine can differ. */
    private static final Duration CLOCK_MARGIN = Duration.ofSeconds(5);

    PodState(Pod pod, String container, boolean gone) {
        this(pod, container, gone, false);
    }

    String name() {
        return pod.getMetadata().getName();
    }

    String uid() {
        return pod.getMetadata().getUid();
    }

    boolean isScheduled() {
        return !text(pod.getSpec().getNodeName()).isEmpty();
    }

    boolean isTerminating() {
        return pod.getMetadata().getDeletionTimestamp() != null;
    }

    boolean hasSidecars() {
        return pod.getSpec().getContainers().size() > 1;
    }

    boolean hasFailed() {
        return "Failed".equals(status().getPhase());
    }

    /** Whether the pod has vanished unobserved, so that anything can have happened after this state. */
    boolean isStale() {
        return gone && !isTerminating() && !hasFailed() && exit().isEmpty();
    }

    /** A kubelet can report the end of all containers a moment before the phase, and only with the phase that it evicted them. */
    boolean awaitsPhase() {
        return exit().isPresent()
                && "Running".equals(status().getPhase())
                && disruption().isEmpty()
                && status().getContainerStatuses().size()
                        >= pod.getSpec().getContainers().size()
                && Stream.concat(status().getInitContainerStatuses().stream(), status().getContainerStatuses().stream())
                        .allMatch(each -> terminated(each).isPresent());
    }

    boolean hasStarted() {
        return main().map(ContainerState::getRunning).isPresent() || exit().isPresent();
    }

    /** Not the status that the kubelet makes up for a container that it cannot find, nor that of one which could not start. */
    Optional<ContainerStateTerminated> exit() {
        return main().map(ContainerState::getTerminated).filter(PodState::isExit);
    }

    private static boolean isExit(ContainerStateTerminated end) {
        return !text(end.getReason()).equals("ContainerStatusUnknown") && !START_ERRORS.contains(text(end.getReason()));
    }

    /** Empty while the main container runs, or may still start. */
    Optional<JobOutcome> outcome() {
        if (exit().isPresent()) {
            // After a disruption, 0 proves nothing: a program may exit with it on TERM.
            return endedByItself()
                    ? ownOutcome()
                    : disruption()
                            .map(found -> found.outcome()
                                    .withExitCode(OptionalInt.of(exit().get().getExitCode())));
        }
        Optional<ContainerStateTerminated> end = main().map(ContainerState::getTerminated);
        if (end.filter(found -> START_ERRORS.contains(text(found.getReason()))).isPresent()) {
            return Optional.of(JobOutcome.notStarted(
                    "cannot start the container's program: " + text(end.get().getMessage())));
        }
        if (end.isEmpty() && !gone && !hasFailed()) {
            return Optional.empty();
        }
        // A restarted kubelet can also reject a pod that was running, and then erases the status of its containers.
        if (hasStarted() || (wasRunning && isRejected())) {
            return Optional.of(
                    JobOutcome.unknown(cause().orElse("the pod has failed") + "; its container has no exit status"));
        }
        if (isRejected() && end.isEmpty()) {
            return Optional.of(
                    JobOutcome.notStarted("the machine " + text(pod.getSpec().getNodeName()) + " rejected the pod: "
                            + status().getReason() + ": " + text(status().getMessage())));
        }
        return disruption()
                .map(PodDisruption::outcome)
                .or(this::initFailure)
                .or(() -> Optional.of(JobOutcome.unknown("the pod has ended, and its container has no exit status")));
    }

    private boolean isRejected() {
        return hasFailed()
                && (text(status().getMessage()).startsWith("Pod was rejected")
                        || !STOP_REASONS.contains(text(status().getReason())));
    }

    /** What the exit status of the main container means if nothing has stopped it. */
    Optional<JobOutcome> ownOutcome() {
        return exit().map(end -> memoryKill()
                .orElse(JobOutcome.exited(end.getExitCode()))
                .withExitCode(OptionalInt.of(end.getExitCode())));
    }

    /** Whether the main container ended before anything stopped it. After an outage, its status can arrive later than a deletion. */
    boolean endedByItself() {
        return exit().isPresent()
                && disruption().map(found -> endedBefore(found.began())).orElse(true);
    }

    /** False if either time is unknown. */
    boolean endedBefore(Optional<Instant> stop) {
        return stop.isPresent()
                && finishedAt().isPresent()
                && finishedAt().get().plus(CLOCK_MARGIN).isBefore(stop.get());
    }

    Optional<Instant> finishedAt() {
        return exit().map(ContainerStateTerminated::getFinishedAt).flatMap(Rfc3339::parse);
    }

    private Optional<PodDisruption> disruption() {
        return PodDisruption.of(this);
    }

    /** Why something other than its program ends the pod. */
    Optional<String> cause() {
        return disruption().map(PodDisruption::cause);
    }

    private Optional<JobOutcome> memoryKill() {
        return exit().filter(end -> "OOMKilled".equals(end.getReason()))
                .map(end -> JobOutcome.failed(
                        Reason.MEMORY_LIMIT,
                        "the container ran out of memory"
                                + pod.getSpec().getContainers().stream()
                                        .filter(each -> each.getName().equals(container))
                                        .findFirst()
                                        .map(Container::getResources)
                                        .map(resources -> resources.getLimits().get("memory"))
                                        .map(limit -> " (its limit is " + limit + ")")
                                        .orElse("")));
    }

    private Optional<JobOutcome> initFailure() {
        return failedInit().map(init -> {
            ContainerStateTerminated end = init.getState().getTerminated();
            return JobOutcome.notStarted("the init container " + init.getName() + " failed with exit status "
                    + end.getExitCode() + " (" + text(end.getReason()) + ")");
        });
    }

    /** The last one that failed: sidecars before it are init containers too, and were only stopped. */
    private Optional<ContainerStatus> failedInit() {
        return status().getInitContainerStatuses().stream()
                .filter(init ->
                        terminated(init).filter(end -> end.getExitCode() != 0).isPresent())
                .reduce((earlier, later) -> later);
    }

    /**
     * Whose logs are the run's output so far, in the order in which they ran.
     *
     * @param ownInits those of the template. One that a webhook has added counts only if it kept the main container from starting
     */
    List<String> logSources(List<String> ownInits) {
        Optional<ContainerStatus> failed =
                hasFailed() && !hasStarted() && cause().isEmpty() ? failedInit() : Optional.empty();
        Stream<String> inits = status().getInitContainerStatuses().stream()
                .filter(init -> ownInits.contains(init.getName()) || failed.equals(Optional.of(init)))
                .filter(init -> isRunning(init)
                        || terminated(init).filter(PodState::isExit).isPresent())
                .map(ContainerStatus::getName);
        return Stream.concat(inits, hasStarted() ? Stream.of(container) : Stream.empty())
                .toList();
    }

    /** A status has whole seconds, and the last lines can be logged just after the exit. */
    boolean initEndedBefore(String name, Instant time) {
        return status().getInitContainerStatuses().stream()
                .filter(init -> init.getName().equals(name))
                .flatMap(init ->
                        terminated(init).map(ContainerStateTerminated::getFinishedAt).flatMap(Rfc3339::parse).stream())
                .anyMatch(end -> end.plus(CLOCK_MARGIN).isBefore(time));
    }

    /** The one of these init containers that is running. */
    Optional<String> runningInit(List<String> ownInits) {
        return status().getInitContainerStatuses().stream()
                .filter(init -> ownInits.contains(init.getName()) && isRunning(init))
                .map(ContainerStatus::getName)
                .findFirst();
    }

    private static boolean isRunning(ContainerStatus status) {
        return status.getState() != null && status.getState().getRunning() != null;
    }

    /** What keeps the main container from starting, if the status says so. */
    Optional<String> problem() {
        return condition("PodScheduled", "False")
                .map(found -> "the pod is unschedulable: " + text(found.getMessage()))
                .or(() -> Stream.concat(
                                status().getInitContainerStatuses().stream().map(ContainerStatus::getState),
                                main().stream())
                        .flatMap(state -> Optional.ofNullable(state).map(ContainerState::getWaiting).stream())
                        .filter(wait -> !USUAL_WAITS.contains(text(wait.getReason())))
                        .findFirst()
                        .map(wait -> (wait.getReason().contains("Image")
                                        ? "the image was not pulled: "
                                        : "the container cannot start: ")
                                + wait.getReason() + ": " + text(wait.getMessage())));
    }

    private static Optional<ContainerStateTerminated> terminated(ContainerStatus status) {
        return Optional.ofNullable(status.getState()).map(ContainerState::getTerminated);
    }

    Optional<PodCondition> condition(String type, String value) {
        return status().getConditions().stream()
                .filter(each -> type.equals(each.getType()) && value.equals(each.getStatus()))
                .findFirst();
    }

    private Optional<ContainerState> main() {
        return status().getContainerStatuses().stream()
                .filter(each -> container.equals(each.getName()))
                .findFirst()
                .map(ContainerStatus::getState);
    }

    PodStatus status() {
        return Objects.requireNonNullElseGet(pod.getStatus(), PodStatus::new);
    }

    private static String text(String value) {
        return Objects.toString(value, "");
    }

    @Override
    public String toString() {
        return "PodState[" + name() + "]";
    }
}
