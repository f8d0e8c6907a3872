package io.dkron.agent.container;

import io.dkron.agent.disk.PrivateFiles;
import io.dkron.core.execution.ResultValues;
import io.dkron.core.executor.Run.StopReason;
import io.dkron.core.executor.RunContext;
import io.dkron.core.job.SecretUse;
import io.dkron.core.job.SecretValues;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;

/** The steps of a run once its container has started: follow its log, signal it, collect what it left. For the run's thread. */
final class ContainerWatcher implements AutoCloseable {
    private static final Logger LOG = System.getLogger(ContainerWatcher.class.getName());
    private static final Duration FIRST_POLL = Duration.ofMillis(50);
    /** The end of the log usually tells of the container's end at once, but Podman can miss it. */
    private static final Duration LONGEST_POLL = Duration.ofSeconds(5);

    private static final Duration FOLLOW_INTERVAL = Duration.ofSeconds(1);
    private static final int MAX_EXEC_FAILURE_BYTES = 1_000;

    private final RunContext context;
    private final EngineApi engine;
    private final RunControl control;
    private final Executor threads;
    private Optional<BackgroundTransfer> follower = Optional.empty();
    private Duration followAt = Duration.ZERO;
    private Optional<Duration> killAt = Optional.empty();
    private Duration poll = FIRST_POLL;

    ContainerWatcher(RunContext context, EngineApi engine, RunControl control, Executor threads) {
        this.context = context;
        this.engine = engine;
        this.control = control;
        this.threads = threads;
    }

    /** One step while the container runs. It returns when there may be news. */
    void watch(InspectedContainer container, RunRecord record) throws EngineException, InterruptedException {
        if (follower.filter(BackgroundTransfer::isDone).isPresent()) {
            endFollower();
            poll = FIRST_POLL;
        }
        if (follower.isEmpty() && control.elapsed().compareTo(followAt) >= 0) {
            LogCopier copier = copier(container);
            EngineApi.Transfer logs = engine.logs(container.id(), true, log -> copier.copy(log, false));
            follower = Optional.of(new BackgroundTransfer(logs, threads, control::wake));
            followAt = control.elapsed().plus(FOLLOW_INTERVAL);
        }
        Optional<StopReason> stop = record.stopped().or(control::stopWanted);
        if (stop.isPresent()) {
            signal(container, record, stop.get());
        }
        Duration untilKill = killAt.map(at -> at.minus(control.elapsed())).orElse(poll);
        control.pause(Collections.min(List.of(poll, untilKill)));
        poll = Collections.min(List.of(poll.multipliedBy(2), LONGEST_POLL));
    }

    /** The stop signal, and KILL after the grace. The engine refuses the first for a paused container, and both for one that has just ended. */
    private void signal(InspectedContainer container, RunRecord record, StopReason reason) throws EngineException {
        if (killAt.isEmpty()) {
            try {
                record.stopped(reason);
            } catch (UncheckedIOException e) { // a full disk must not keep a container running
                LOG.log(
                        Level.WARNING,
                        "reason of a stop not recorded execution="
                                + context.order().id(),
                        e);
            }
            try {
                engine.signal(container.id(), container.stopSignal());
            } catch (EngineException e) {
                if (e.isUnanswered()) {
                    throw e;
                }
                LOG.log(
                        Level.DEBUG,
                        "stop signal refused, KILL follows execution="
                                + context.order().id(),
                        e);
            }
            killAt = Optional.of(control.elapsed().plus(context.killGrace()));
            poll = FIRST_POLL;
        } else if (control.elapsed().compareTo(killAt.get()) >= 0) {
            engine.signal(container.id(), "SIGKILL");
            killAt = Optional.of(control.elapsed().plus(LONGEST_POLL));
            poll = FIRST_POLL;
        }
    }

    /** Reads the rest of the log, which a following reader can miss, and the files of a container that has ended. */
    void collect(InspectedContainer container, String name) throws EngineException, InterruptedException {
        endFollower();
        LogCopier copier = copier(container);
        try {
            engine.logs(container.id(), false, log -> copier.copy(log, true)).run();
        } catch (EngineException e) {
            lostUnlessRepeatable("the container's log", e);
        }
        context.result(readResult(container, name));
        copyRetryFile(container, name);
    }

    private ResultValues readResult(InspectedContainer container, String name) throws EngineException {
        try {
            return engine.file(container.id(), ContainerDescription.resultFile(name), ResultValues.MAX_BYTES + 1)
                    .map(file -> ResultValues.parse(file, secrets(container)))
                    .orElse(ResultValues.NONE);
        } catch (EngineException e) {
            if (e.isUnanswered()) {
                throw e;
            }
            return ResultValues.invalid(
                    "it could not be read: " + secrets(container).masked(e.getMessage()));
        }
    }

    private void copyRetryFile(InspectedContainer container, String name) throws EngineException {
        String what = "the container's retry file";
        try {
            Optional<byte[]> content =
                    engine.file(container.id(), ContainerDescription.retryFile(name), ResultValues.MAX_BYTES + 1);
            if (content.isPresent()) {
                PrivateFiles.write(context.retryFile(), masked(content.get(), secrets(container)));
            }
        } catch (EngineException e) {
            lostUnlessRepeatable(what, e);
        } catch (IOException e) {
            context.output().lost(what + " could not be copied: " + e.getMessage());
        }
    }

    /** Whether the wrapper of a script saw a kill for memory. */
    boolean hasMemoryMarker(InspectedContainer ended, String name) throws EngineException {
        try {
            return engine.file(ended.id(), ContainerCommand.memoryMarker(name), 1)
                    .isPresent();
        } catch (EngineException e) {
            lostUnlessRepeatable("the container's /tmp", e);
            return false;
        }
    }

    /** Why the init could not start the job's program. Only after {@link #collect}. */
    Optional<String> execFailure() {
        try (InputStream output = Files.newInputStream(context.output().file())) {
            return ContainerCommand.execFailure(
                    new String(output.readNBytes(MAX_EXEC_FAILURE_BYTES), StandardCharsets.UTF_8));
        } catch (IOException e) {
            LOG.log(
                    Level.DEBUG,
                    "container left no output execution=" + context.order().id(),
                    e);
            return Optional.empty();
        }
    }

    private void lostUnlessRepeatable(String what, EngineException e) throws EngineException {
        if (e.isUnanswered()) {
            throw e;
        }
        context.output().lost(what + " could not be read: " + e.getMessage());
    }

    /** Secrets must not reach the node's disk. A file that cannot be masked becomes zeros, which are no text either. */
    static byte[] masked(byte[] file, SecretValues secrets) {
        return ResultValues.decode(file)
                .filter(text -> file.length <= ResultValues.MAX_BYTES)
                .map(text -> secrets.masked(text).getBytes(StandardCharsets.UTF_8))
                .orElseGet(() -> new byte[file.length]);
    }

    private LogCopier copier(InspectedContainer container) {
        return new LogCopier(context.output(), context.directory(), secrets(container));
    }

    /** A restarted node has forgotten the run's secrets, but the container's environment has them. */
    private SecretValues secrets(InspectedContainer container) {
        Map<String, String> values = new TreeMap<>();
        SecretUse.variables(context.order().config())
                .forEach((variable, secret) ->
                        container.variable(variable).ifPresent(value -> values.put(secret, value)));
        return new SecretValues(values, "");
    }

    private void endFollower() throws InterruptedException {
        if (follower.isPresent()) {
            follower.get().abort();
            try {
                follower.get().join();
            } catch (EngineException e) { // the next reading goes on where this one ended
                LOG.log(
                        Level.DEBUG,
                        "log of a container broke off execution="
                                + context.order().id(),
                        e);
            }
            follower = Optional.empty();
        }
    }

    /** Returns when nothing writes to the output any more. */
    @Override
    public void close() throws InterruptedException {
        endFollower();
    }
}
