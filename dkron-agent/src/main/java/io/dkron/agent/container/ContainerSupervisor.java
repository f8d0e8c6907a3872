package io.dkron.agent.container;

import io.dkron.core.execution.RunDetails;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.executor.Run.StopReason;
import io.dkron.core.executor.RunContext;
import io.dkron.core.executor.RunResult;
import io.dkron.core.job.ContainerConfig;
import io.dkron.core.time.GoDuration;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Takes a run to its end (protocol P35). Each step asks the engine for the container, and does what its state calls for.
 * So a new run, a run after a restart of the node, and one whose last call got no answer all take the same path. For the
 * run's thread.
 */
final class ContainerSupervisor {
    static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration RETRY_PAUSE = Duration.ofMillis(500);
    /** How long a request to start may still be on its way in the engine, when its sender has lost the answer. */
    private static final Duration START_IN_DOUBT = Duration.ofSeconds(2);

    private final RunContext context;
    private final ContainerConfig config;
    private final RunControl control;
    private final boolean adopted;
    private final String name;
    private final RunRecord record;
    private final EngineApi engine;
    private final ContainerStarter starter;
    private final ContainerWatcher watcher;
    private final Instant startedAt;
    private final boolean tooLateToStart;
    private Optional<Duration> failingSince = Optional.empty();
    private Optional<Duration> unstartedSince = Optional.empty();
    /** Whether the engine has failed to answer since it last showed the container as running. */
    private boolean engineWasAway;

    private String described = "";

    /** @param adopted whether the node was restarted since it accepted the run */
    ContainerSupervisor(
            ContainerHost host, RunContext context, ContainerConfig config, RunControl control, boolean adopted)
            throws IOException {
        this.context = context;
        this.config = config;
        this.control = control;
        this.adopted = adopted;
        this.name = ContainerLabels.name(host.node(), context.order());
        this.record = new RunRecord(context.directory());
        this.engine = new EngineApi(host.transport(), Collections.min(List.of(CALL_TIMEOUT, config.startTimeout())));
        this.starter = new ContainerStarter(host, context, config, engine, control);
        this.watcher = new ContainerWatcher(context, engine, control, host.threads());
        Instant now = context.clock().instant();
        Duration used = ago(record.began());
        this.startedAt = now.minus(used);
        this.tooLateToStart = adopted && now.isAfter(context.order().deadline());
        context.order().timeout().ifPresent(limit -> control.timeOutAt(limit.minus(used)));
    }

    /** @throws InterruptedException if the node stops first */
    RunResult supervise() throws InterruptedException {
        try (watcher) {
            Optional<RunResult> result = Optional.empty();
            while (result.isEmpty()) {
                try {
                    result = step();
                    failingSince = Optional.empty();
                } catch (EngineException e) {
                    result = retryLater(e);
                }
            }
            return result.get();
        } catch (RunFailure e) {
            return result(ContainerOutcome.of(e), Optional.empty());
        }
    }

    private Optional<RunResult> step() throws RunFailure, EngineException, InterruptedException {
        Optional<InspectedContainer> found = engine.inspect(name);
        if (found.isPresent()) {
            describe(found.get());
        }
        if (found.isEmpty() || found.get().neverStarted()) {
            return stepBeforeStart(found);
        }
        if (!record.startRequested()) { // a request that was given up for lost has arrived after all
            record.startRequested(true);
        }
        control.markStarted();
        if (found.get().isActive()) {
            engineWasAway = false;
            if (found.get().outOfMemory() && config.memory().isPresent()) {
                engine.signal(found.get().id(), "SIGKILL"); // the kernel has killed only one of its processes
            }
            watcher.watch(found.get(), record);
            return Optional.empty();
        }
        watcher.collect(found.get(), name);
        return Optional.of(result(outcome(found.get()), found.get().finishedAt()));
    }

    private Optional<RunResult> stepBeforeStart(Optional<InspectedContainer> found)
            throws RunFailure, EngineException, InterruptedException {
        if (record.startRequested()) {
            if (found.isEmpty()) {
                throw RunFailure.outcomeUnknown("the container " + name + " was removed by somebody else");
            }
            awaitLostStart();
            return Optional.empty();
        }
        Optional<RunResult> end = endBeforeStart();
        if (end.isPresent()) {
            return end;
        }
        if (tooLateToStart) {
            throw new RunFailure(Reason.NOT_STARTED, "never started: the node was stopped until after its deadline");
        }
        if (found.isEmpty()) {
            starter.create();
        } else {
            starter.start(found.get(), record);
        }
        return Optional.empty();
    }

    /** A second request would run a short container again, if the first one overtook our look at it. */
    private void awaitLostStart() throws InterruptedException {
        Duration since = unstartedSince.orElseGet(control::elapsed);
        if (control.elapsed().minus(since).compareTo(START_IN_DOUBT) < 0) {
            unstartedSince = Optional.of(since);
            control.pause(RETRY_PAUSE);
        } else {
            unstartedSince = Optional.empty();
            record.startRequested(false);
        }
    }

    private Optional<RunResult> endBeforeStart() throws RunFailure {
        Optional<StopReason> stop = control.stopWanted();
        if (stop.isEmpty()) {
            starter.checkStartTimeout();
        }
        return stop.map(why -> {
            ContainerOutcome stopped =
                    ContainerOutcome.stopped(why, context.order().timeout(), OptionalInt.empty());
            String obstacle = why == StopReason.TIMEOUT ? starter.obstacle() : "";
            return result(new ContainerOutcome(stopped.error() + obstacle, stopped.termination()), Optional.empty());
        });
    }

    /** Waits for an engine that restarts, but not for one that was never there. */
    private Optional<RunResult> retryLater(EngineException failure) throws RunFailure, InterruptedException {
        engine.forgetVersion();
        engineWasAway |= failure.isUnanswered();
        unstartedSince = Optional.empty();
        if (record.startRequested()) {
            failingSince = failingSince.or(() -> Optional.of(control.elapsed()));
            if (control.elapsed().minus(failingSince.get()).compareTo(config.startTimeout()) > 0) {
                throw RunFailure.outcomeUnknown("no contact with the container for "
                        + GoDuration.format(config.startTimeout()) + " (start_timeout): " + failure.getMessage());
            }
        } else if (failure.isUnanswered() && (adopted || engine.wasReached())) {
            starter.heldUpBy(failure.getMessage());
            Optional<RunResult> end = endBeforeStart();
            if (end.isPresent()) {
                return end;
            }
        } else {
            throw RunFailure.notStarted(failure.getMessage());
        }
        control.pause(RETRY_PAUSE);
        return Optional.empty();
    }

    private void describe(InspectedContainer container) throws EngineException {
        if (container.id().equals(described)) {
            return;
        }
        // An image that was built here has no digest of a registry; its id is the digest of its configuration.
        String digest = engine.image(container.imageId()).stream()
                .flatMap(image -> image.texts("RepoDigests").stream())
                .min(Comparator.comparing(
                                (String each) -> !each.endsWith(config.image().version()))
                        .thenComparing(each -> !each.contains(config.image().repository() + "@")))
                .map(each -> each.substring(each.indexOf('@') + 1))
                .orElse(container.imageId());
        context.describe(RunDetails.CONTAINER_ID, container.id());
        context.describe(RunDetails.IMAGE_DIGEST, digest);
        described = container.id();
    }

    private ContainerOutcome ownOutcome(InspectedContainer ended) throws EngineException {
        int code = ended.exitCode().orElse(0);
        boolean killedWithLimit =
                code == ContainerOutcome.KILLED && config.memory().isPresent();
        if (ended.outOfMemory() || (killedWithLimit && watcher.hasMemoryMarker(ended, name))) {
            return ContainerOutcome.outOfMemory(config.memory());
        }
        Optional<String> execFailure = code == 0 ? Optional.empty() : watcher.execFailure();
        if (execFailure.isPresent()) {
            return ContainerOutcome.of(
                    RunFailure.notStarted("cannot start the container's program: " + execFailure.get()));
        }
        if (code > 128 && engineWasAway) {
            return ContainerOutcome.of(ended, "probably stopped by a restart of the engine");
        }
        // Podman 4 does not always set OOMKilled, and only a script has the wrapper.
        boolean unreported = killedWithLimit && engine.traits().podman() && !(config.shell() && config.init());
        return ContainerOutcome.of(
                ended,
                unreported ? "killed, probably because it " + ContainerOutcome.ranOutOfMemory(config.memory()) : "");
    }

    /** After a stop, 0 proves nothing: a script with a trap goes on without the step that was ended. */
    private ContainerOutcome outcome(InspectedContainer ended) throws EngineException {
        ContainerOutcome own = ownOutcome(ended);
        return record.stopped()
                .map(why -> ContainerOutcome.stopped(
                        why, context.order().timeout(), own.termination().exitCode()))
                .orElse(own);
    }

    /** @param finished by the wall clock; empty for now */
    private RunResult result(ContainerOutcome outcome, Optional<Instant> finished) {
        Instant end = context.clock()
                .instant()
                .minus(finished.map(ContainerSupervisor::ago).orElse(Duration.ZERO));
        return new RunResult(
                outcome.state(),
                startedAt,
                end.isBefore(startedAt) ? startedAt : end,
                outcome.error(),
                outcome.termination());
    }

    /** The node's clock can differ from the wall clock (protocol P17), and that can be set back. */
    private static Duration ago(Instant wallTime) {
        return Collections.max(List.of(Duration.ZERO, Duration.between(wallTime, Instant.now())));
    }
}
