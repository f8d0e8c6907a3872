package io.dkron.agent.gossip;

import io.dkron.agent.process.DaemonThreads;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jgroups.stack.IpAddress;

/**
 * One queue of messages for each receiver, drained by its own thread while it is not empty. So a receiver that does not
 * read, or whose machine does not answer, delays only its own messages. Safe for many threads.
 */
final class SendQueues {
    /** A queue that holds this much takes no more. One message may be larger, since it can hold all members. */
    static final int MAX_QUEUED_BYTES = 1 << 20;

    /** Enough for the heartbeats of one round, also when the system allows no new thread. */
    private static final int PERMANENT_THREADS = 4;

    private final BiConsumer<IpAddress, byte[]> transmitter;
    private final Map<IpAddress, Backlog> backlogs = new HashMap<>();
    private final ExecutorService threads = new ThreadPoolExecutor(
            PERMANENT_THREADS,
            Integer.MAX_VALUE,
            10,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            DaemonThreads.named("dkron-gossip-send"));

    private static final class Backlog {
        private final Deque<byte[]> messages = new ArrayDeque<>();
        private int bytes;
    }

    /** @param transmitter sends one message; may block, and must not throw */
    SendQueues(BiConsumer<IpAddress, byte[]> transmitter) {
        this.transmitter = transmitter;
    }

    /** @return false if the message is dropped: the receiver's queue is full, or no thread could be started */
    synchronized boolean offer(IpAddress to, byte[] message) {
        if (!backlogs.containsKey(to)) {
            try {
                threads.execute(() -> drain(to));
            } catch (RejectedExecutionException | OutOfMemoryError e) {
                return false;
            }
            backlogs.put(to, new Backlog());
        }
        Backlog backlog = backlogs.get(to);
        if (backlog.bytes >= MAX_QUEUED_BYTES) {
            return false;
        }
        backlog.messages.add(message);
        backlog.bytes += message.length;
        return true;
    }

    private void drain(IpAddress to) {
        for (Optional<byte[]> message = next(to); message.isPresent(); message = next(to)) {
            transmitter.accept(to, message.get());
        }
    }

    private synchronized Optional<byte[]> next(IpAddress to) {
        Backlog backlog = backlogs.get(to);
        if (backlog.messages.isEmpty() || Thread.currentThread().isInterrupted()) {
            backlogs.remove(to);
            return Optional.empty();
        }
        byte[] message = backlog.messages.remove();
        backlog.bytes -= message.length;
        return Optional.of(message);
    }

    boolean closed() {
        return threads.isShutdown();
    }

    /** Waits for the queued messages, but no longer than this. */
    void close(long millis) {
        threads.shutdown();
        try {
            threads.awaitTermination(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        threads.shutdownNow();
    }
}
