package io.dkron.agent.gossip;

import io.dkron.agent.log.RateLimitedLog;
import io.dkron.agent.process.DaemonThreads;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jgroups.BytesMessage;
import org.jgroups.JChannel;
import org.jgroups.stack.IpAddress;

/**
 * Sends messages, on threads of its own: one for members with a connection, a few for those that first need one, since
 * that may take a second. What cannot be sent is dropped; the comparisons make up for it. Safe for many threads.
 */
final class MessageSender {
    private static final Logger LOG = System.getLogger(MessageSender.class.getName());
    private static final int QUEUE = 10_000;
    private static final int DIALLERS = 4;

    private final JChannel channel;
    private final GossipTransport transport;
    private final ThreadPoolExecutor connected = pool("dkron-gossip-send", 1);
    private final ThreadPoolExecutor diallers = pool("dkron-gossip-dial", DIALLERS);
    private final RateLimitedLog log = new RateLimitedLog(System::nanoTime);

    MessageSender(JChannel channel, GossipTransport transport) {
        this.channel = channel;
        this.transport = transport;
    }

    private static ThreadPoolExecutor pool(String name, int threads) {
        return DaemonThreads.pool(DaemonThreads.named(name), threads, QUEUE);
    }

    void send(IpAddress to, Wire.Packet packet) {
        byte[] bytes = Wire.write(packet, System.nanoTime());
        ThreadPoolExecutor pool = transport.connectedTo(to) ? connected : diallers;
        try {
            pool.execute(() -> transmit(to, bytes));
        } catch (RejectedExecutionException e) {
            if (!pool.isShutdown() && log.allows("full")) {
                LOG.log(Level.WARNING, "gossip dropped a message to=" + to + " reason=\"" + QUEUE + " are waiting\"");
            }
        }
    }

    /** Sends on the caller's thread, which may wait for the receiver of this one message. */
    void sendNow(IpAddress to, Wire.Packet packet) {
        if (transport.connectedTo(to)) {
            transmit(to, Wire.write(packet, System.nanoTime()));
        } else {
            send(to, packet);
        }
    }

    /** Sends on the caller's thread, and connects first if needed. */
    void transmit(IpAddress to, byte[] bytes) {
        try {
            channel.send(new BytesMessage(to, bytes).setSrc(transport.address()));
        } catch (Exception e) {
            if (!channel.isClosed() && log.allows("send " + to)) {
                LOG.log(Level.WARNING, "gossip could not send to=" + to + " reason=\"" + e + "\"");
            }
        }
    }

    /** Where a member listens. */
    static IpAddress addressOf(MemberRecord record) {
        try {
            return new IpAddress(
                    InetAddress.getByName(record.peer().member().address()),
                    record.peer().member().port());
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("member " + record.name() + " has no address: " + e.getMessage(), e);
        }
    }

    /** Accepts no more messages, and waits for those under way, but no longer than this. */
    void close(long millis) {
        connected.shutdown();
        diallers.shutdown();
        try {
            long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
            connected.awaitTermination(millis, TimeUnit.MILLISECONDS);
            diallers.awaitTermination(Math.max(1, end - System.nanoTime()), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        connected.shutdownNow();
        diallers.shutdownNow();
    }
}
