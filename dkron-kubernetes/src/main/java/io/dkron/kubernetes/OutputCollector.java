package io.dkron.kubernetes;

import io.dkron.agent.container.LogCopier;
import io.dkron.agent.container.RunControl;
import io.dkron.agent.disk.PrivateFiles;
import io.dkron.core.executor.RunContext;
import io.dkron.core.job.SecretValues;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Copies the logs of a run's pod, with its secrets masked, and reads its result. For the run's thread. */
final class OutputCollector implements AutoCloseable {
    /** The logs of a machine that has just joined can be out of reach for a while. */
    private static final Duration COLLECT_TIMEOUT = Duration.ofMinutes(1);

    /** A connection that was dropped silently looks like a program that prints nothing, so both get a new one. */
    private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(45);

    /** The kubelet ends a followed log about a second after its container. */
    private static final Duration FOLLOWER_TIMEOUT = Duration.ofSeconds(3);

    private final NamespaceApi api;
    private final RunJob job;
    private final RunContext context;
    private final RunControl control;
    private final Backoff backoff = new Backoff();
    private Optional<SecretValues> secrets;
    private Optional<LogTransfer> follower = Optional.empty();
    private Duration nextFollow = Duration.ZERO;
    private Optional<Duration> failingSince = Optional.empty();
    private Optional<Boolean> onlyCopy = Optional.empty();
    private String problem = "";

    OutputCollector(NamespaceApi api, RunJob job, RunContext context, RunControl control) {
        this.api = api;
        this.job = job;
        this.context = context;
        this.control = control;
        this.secrets =
                Optional.of(context.order().secrets()).filter(known -> !known.isNone() || !RunSecret.needsMasking(job));
    }

    /** After a restart or a transfer, only the run's Secret has the values that the container got. */
    void loadSecrets() throws ApiException, InterruptedException {
        if (secrets.isEmpty()) {
            secrets = api.secret(job.name()).map(RunSecret::valuesToMask);
        }
    }

    /** Keeps the live output going. A reading that breaks off is continued by the next one. */
    void follow(PodState pod) {
        List<String> containers = pod.logSources(job.initContainers());
        if (secrets.isEmpty() || containers.isEmpty()) {
            return;
        }
        if (follower.isPresent()) {
            follower.get().abortIfSilentFor(SILENCE_TIMEOUT);
            if (follower.get().isOpen()) {
                problem = "";
            }
            if (!follower.get().isDone()) {
                return;
            }
            problem = follower.get().failure().map(this::describe).orElse("");
            failingSince = follower.get().failure().map(failure -> failingSince.orElse(control.elapsed()));
            if (!follower.get().containers().equals(containers)) {
                backoff.reset();
                nextFollow = Duration.ZERO;
            }
        }
        if (hasPassed(nextFollow)) {
            boolean overdue = failingSince
                    .filter(since -> hasPassed(since.plus(COLLECT_TIMEOUT)))
                    .isPresent();
            follower = Optional.of(transfer(pod, containers, true, overdue));
            nextFollow = control.elapsed().plus(backoff.next(job.startTimeout()));
        }
    }

    private boolean hasPassed(Duration time) {
        return control.elapsed().compareTo(time) >= 0;
    }

    /** Why there is no live output; empty if it works. */
    String problem() {
        return problem;
    }

    private String describe(ApiException failure) {
        return "the pod's log cannot be read: " + secrets.orElseThrow().masked(failure.getMessage());
    }

    /**
     * Reads the rest, once the pod has an outcome. That can take a minute. Once it has returned, it reads nothing again.
     *
     * @return whether the pod has output that could not be copied
     */
    boolean collect(PodState pod) throws ApiException, InterruptedException {
        if (onlyCopy.isEmpty()) {
            onlyCopy = Optional.of(collectOnce(pod));
        }
        return onlyCopy.get();
    }

    private boolean collectOnce(PodState pod) throws ApiException, InterruptedException {
        TerminationMessage message = TerminationMessage.of(pod);
        context.result(message.result(secrets));
        writeRetryFile(message);
        List<String> known = pod.logSources(job.initContainers());
        // A kubelet can erase the status of the containers that it has ended.
        List<String> containers = follower.map(LogTransfer::containers)
                .filter(followed -> followed.size() > known.size())
                .orElse(known);
        if (containers.isEmpty()) {
            return false;
        }
        if (secrets.isEmpty()) {
            boolean stays = stays(find(pod));
            context.output().lost("the run's Secret was deleted, and without it the log cannot be masked");
            return stays;
        }
        boolean followedToEnd = follower.isPresent()
                && follower.get().finish(FOLLOWER_TIMEOUT).isEmpty()
                && follower.get().containers().equals(containers);
        return readRest(pod, containers, followedToEnd) || (hasSkippedLog() && stays(find(pod)));
    }

    /** An outage of the API server ends it with an exception, so that time does not count against the machine. */
    private boolean readRest(PodState pod, List<String> containers, boolean followedToEnd)
            throws ApiException, InterruptedException {
        Duration limit = control.elapsed().plus(COLLECT_TIMEOUT);
        Backoff pauses = new Backoff();
        while (true) {

            Optional<ApiException> failure =
                    transfer(pod, containers, false, true).finish(ClientFactory.CALL_TIMEOUT);
            if (failure.isEmpty()) {
                return false;
            }
            // A kubelet that has just restarted also responds with 404, so only the API server can tell.
            Optional<PodState> current = find(pod);
            if (followedToEnd && (current.isEmpty() || pod.cause().isPresent())) {
                return false;
            }
            String why = secrets.orElseThrow().masked(failure.get().getMessage());
            if (current.isEmpty() || hasPassed(limit)) {
                context.output().lost(JobOutcome.oneLine("the pod's log could not be read to its end: " + why, 300));
                return stays(current);
            }
            RunPhase.RECONNECTING.show(context, describe(failure.get()));
            control.pause(pauses.next(COLLECT_TIMEOUT));
        }
    }

    private Optional<PodState> find(PodState pod) throws ApiException, InterruptedException {
        return api.pods(job).stream()
                .map(found -> new PodState(found, pod.container(), false))
                .filter(found -> found.name().equals(pod.name()))
                .findFirst();
    }

    private static boolean stays(Optional<PodState> pod) {
        return pod.isPresent() && !pod.get().isTerminating();
    }

    /**
     * An init container's log that cannot be read holds up those after it, because it cannot be inserted later. It is skipped once
     * it is overdue, or if the pod can vanish with the other logs: a drain removes a finished one at once.
     */
    private LogTransfer transfer(PodState pod, List<String> containers, boolean follow, boolean overdue) {
        LogCopier copier = new LogCopier(context.output(), context.directory(), secrets.orElseThrow());
        Optional<Consumer<String>> skip =
                overdue || pod.isTerminating() || hasSkippedLog() ? Optional.of(this::skipLog) : Optional.empty();
        return LogTransfer.start(api, pod, containers, copier, follow, skip);
    }

    /** On the transfer's thread. A file records it, so that the Job is also kept after a restart. */
    private void skipLog(String why) {
        context.output().lost(secrets.orElseThrow().masked(why));
        try {
            PrivateFiles.write(skipMarker(), new byte[0]);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // fails the reading, so nothing is skipped
        }
    }

    private boolean hasSkippedLog() {
        return Files.exists(skipMarker());
    }

    private Path skipMarker() {
        return context.directory().resolve("log-skipped");
    }

    private void writeRetryFile(TerminationMessage message) {
        try {
            PrivateFiles.write(context.retryFile(), message.retry().getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            context.output().lost("the retry file could not be written: " + e.getMessage());
        }
    }

    @Override
    public void close() {
        follower.ifPresent(LogTransfer::abort);
    }
}
