package io.dkron.kubernetes;

import io.dkron.agent.container.LogCopier;
import io.dkron.agent.container.LogFrame;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads the logs of a pod's init containers and then that of its main container as one log. They run one after the other, so
 * their timestamps go on rising, and one position serves for all. For one reading; only {@link #close} is safe from any thread.
 */
final class PodLogs implements LogCopier.FrameReader<ApiException>, Closeable {
    /** Requests the log of a container. */
    interface Opener {
        InputStream open(String container, boolean follow) throws ApiException, InterruptedException;
    }

    private final Deque<String> containers;
    private final Opener opener;
    private final boolean follow;
    private final Optional<Consumer<String>> skip;
    private Optional<PodLogReader> reader = Optional.empty();
    private Optional<Instant> unfinishedLine = Optional.empty();
    private Optional<InputStream> stream = Optional.empty();
    private boolean closed;

    /**
     * @param follow whether the last container may still be running
     * @param skip is told why the log of an earlier container is left out; if empty, such a log fails the reading
     */
    PodLogs(List<String> containers, Opener opener, boolean follow, Optional<Consumer<String>> skip) {
        this.containers = new ArrayDeque<>(containers);
        this.opener = opener;
        this.follow = follow;
        this.skip = skip;
    }

    @Override
    public Optional<LogFrame> read() throws IOException, ApiException {
        while (containers.size() > 1) {
            Optional<LogFrame> frame = readEarlierContainer();
            if (frame.isPresent()) {
                return frame;
            }
            containers.remove();
            reader = Optional.empty();
        }
        return reader(follow).read();
    }

    private Optional<LogFrame> readEarlierContainer() throws IOException, ApiException {
        Optional<LogFrame> frame;
        try {
            frame = skip.isEmpty() || openEarlierContainer() ? reader(false).read() : Optional.empty();
        } catch (PodLogReader.KubeletException e) {
            skip.orElseThrow(() -> e)
                    .accept("the machine no longer has the whole log of the init container " + containers.element());
            frame = Optional.empty();
        }
        if (frame.isEmpty()) {
            frame = unfinishedLine.map(time -> new LogFrame(false, time, new byte[] {'\n'}));
        }
        unfinishedLine = frame.filter(PodLogs::lacksLineFeed).map(LogFrame::time);
        return frame;
    }

    /** Returns false if this log fails twice although the last container's can be opened between the attempts. */
    private boolean openEarlierContainer() throws IOException, ApiException {
        if (tryToOpen().isEmpty()) {
            return true;
        }
        open(containers.getLast(), false);
        Optional<ApiException> failure = tryToOpen();
        if (failure.isPresent() && failure.get().isUnanswered()) {
            throw failure.get();
        }
        failure.ifPresent(e -> skip.orElseThrow()
                .accept("the log of the init container " + containers.element() + " could not be read: "
                        + e.getMessage()));
        return failure.isEmpty();
    }

    private Optional<ApiException> tryToOpen() throws IOException {
        try {
            reader(false);
            return Optional.empty();
        } catch (ApiException e) {
            return Optional.of(e);
        }
    }

    private static boolean lacksLineFeed(LogFrame frame) {
        byte[] text = frame.bytes();
        return text.length > 0 && text[text.length - 1] != '\n';
    }

    private PodLogReader reader(boolean following) throws IOException, ApiException {
        if (reader.isEmpty()) {
            reader = Optional.of(new PodLogReader(open(containers.element(), following), !following));
        }
        return reader.get();
    }

    private InputStream open(String container, boolean following) throws IOException, ApiException {
        try {
            return use(opener.open(container, following));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the reading was stopped", e);
        }
    }

    private synchronized InputStream use(InputStream next) throws IOException {
        if (stream.isPresent()) {
            stream.get().close();
        }
        stream = Optional.of(next);
        if (closed) {
            next.close();
            throw new IOException("no response from the pod's machine");
        }
        return next;
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        if (stream.isPresent()) {
            stream.get().close();
        }
    }
}
