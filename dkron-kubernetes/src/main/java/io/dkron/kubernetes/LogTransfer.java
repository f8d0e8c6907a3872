package io.dkron.kubernetes;

import io.dkron.agent.container.LogCopier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** One reading of a pod's logs, on a thread of its own so that a stalled connection can be closed. Safe for many threads. */
final class LogTransfer {
    /** The timestamps of standard output and error are not quite in order. */
    private static final Duration OVERLAP = Duration.ofSeconds(2);

    /** For a response that never falls silent. The next reading continues where it ended. */
    private static final Duration FINISH_TIMEOUT = Duration.ofMinutes(5);

    private final CompletableFuture<Optional<ApiException>> done = new CompletableFuture<>();
    private final List<String> containers;
    private final PodLogs logs;
    private volatile long lastProgress = System.nanoTime();

    private volatile boolean aborted;

    /** A request has a timeout of its own. */
    private volatile boolean requesting = true;

    private LogTransfer(
            List<String> containers,
            List<String> unread,
            PodLogs.Opener opener,
            boolean follow,
            Optional<Consumer<String>> skip) {
        this.containers = containers;
        this.logs = new PodLogs(
                unread,
                (container, following) -> {
                    requesting = true;
                    try {
                        return opener.open(container, following);
                    } finally {
                        lastProgress = System.nanoTime();
                        requesting = false;
                    }
                },
                follow,
                skip);
    }

    /**
     * @param containers in the order in which they ran; at least one
     * @param follow false once the last of them has ended
     * @param skip as for {@link PodLogs}
     */
    static LogTransfer start(
            NamespaceApi api,
            PodState pod,
            List<String> containers,
            LogCopier copier,
            boolean follow,
            Optional<Consumer<String>> skip) {
        Optional<Instant> since = copier.resumeTime().map(time -> time.minus(OVERLAP));
        // A log that was copied long ago is not requested again, since the machine may have removed it.
        List<String> unread = containers.stream()
                .dropWhile(container -> !container.equals(containers.get(containers.size() - 1))
                        && since.filter(time -> pod.initEndedBefore(container, time))
                                .isPresent())
                .toList();
        LogTransfer transfer = new LogTransfer(
                containers,
                unread,
                (container, following) -> api.log(pod.name(), container, since, following),
                follow,
                skip);
        api.cluster().threads().execute(() -> transfer.copy(copier, follow));
        return transfer;
    }

    private void copy(LogCopier copier, boolean follow) {
        try (logs) {
            copier.<ApiException>copy(
                    () -> {
                        lastProgress = System.nanoTime();
                        return logs.read();
                    },
                    !follow);
            done.complete(Optional.empty());
        } catch (ApiException e) {
            done.complete(Optional.of(e));
        } catch (IOException | UncheckedIOException e) {
            fail(Objects.toString(e.getMessage(), "the connection was closed"));
        } finally {
            fail("the reading was stopped");
        }
    }

    private void fail(String why) {
        done.complete(Optional.of(new ApiException(ApiException.NO_RESPONSE, why)));
    }

    List<String> containers() {
        return containers;
    }

    boolean isDone() {
        return done.isDone();
    }

    boolean isOpen() {
        return !requesting && !isDone();
    }

    /** Empty while it goes on, and if it has reached the end or was aborted. */
    Optional<ApiException> failure() {
        return aborted ? Optional.empty() : done.getNow(Optional.empty());
    }

    void abortIfSilentFor(Duration limit) {
        if (!requesting && System.nanoTime() - lastProgress >= limit.toNanos()) {
            abort();
        }
    }

    /** Waits until it has ended, or ends it once its response has been silent for this long. Returns its failure. */
    Optional<ApiException> finish(Duration idleTimeout) throws InterruptedException {
        long began = System.nanoTime();
        while (true) {
            try {
                return done.get(idleTimeout.toMillis(), TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                if (System.nanoTime() - began >= FINISH_TIMEOUT.toNanos()) {
                    abort();
                }
                abortIfSilentFor(idleTimeout);
            } catch (ExecutionException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    void abort() {
        aborted = true;
        try {
            logs.close();
        } catch (IOException e) {
            fail(e.toString());
        }
    }
}
