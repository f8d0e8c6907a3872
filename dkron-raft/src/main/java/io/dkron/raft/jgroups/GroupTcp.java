package io.dkron.raft.jgroups;

import io.dkron.agent.gossip.GreetedServerSocket;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.TCP;

/**
 * TCP connections between the servers. JGroups sends all messages from one thread, which blocks for half a second on
 * each failing connection. So a server that is cut off would delay messages to all others, votes among them. Therefore
 * a failed connection is not retried for a second. Messages that are not sent are lost, as on any network; the
 * protocols above repeat what they need.
 */
public final class GroupTcp extends TCP {
    /** Connection timeout. */
    private static final int CONNECT_MILLIS = 500;

    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LongSupplier nanoTime;
    private final Map<Address, Long> failedAt = new ConcurrentHashMap<>();
    private final CountDownLatch firstSend = new CountDownLatch(1);
    private final SenderReaper senders = new SenderReaper();
    private boolean holdsTimers;

    /** Bound to exactly that address and port. */
    public GroupTcp(InetAddress bind, int port) {
        this(bind, port, System::nanoTime);
    }

    GroupTcp(InetAddress bind, int port, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        setId(ClassConfigurator.getProtocolId(TCP.class));
        setBindAddress(bind).setBindPort(port).setPortRange(0);
        setSocketFactory(GreetedServerSocket.factory());
        enableSuspectEvents(true).setSockConnTimeout(CONNECT_MILLIS).tcpNodelay(true);
        // A suspended server must not delay messages to the others.
        nonBlockingSends(true);
        useVirtualThreads(false); // a few that never yield would stop all others in the process
        logDetails(false);
    }

    /** Sets the address that others use to reach this server, if it listens on another one. */
    public GroupTcp told(InetAddress address, int port) {
        setExternalAddr(address).setExternalPort(port);
        return this;
    }

    /**
     * Runs no timer of the channel until the first message is sent to another server. Before that, there is nothing to
     * retransmit or to acknowledge. This server does not search for others meanwhile, so use this only if it is the only
     * member. A server that wants to join searches for this one, and the response starts the timers for good.
     *
     * <p>Call this before the channel connects.
     */
    public void holdTimersUntilFirstSend() {
        holdsTimers = true;
    }

    @Override
    public void start() throws Exception {
        super.start();
        srv.addConnectionListener(senders);
        if (holdsTimers) {
            // A task that is declared as non-blocking runs on the timer's only thread, so all other tasks wait for it.
            var unused = timer.schedule(this::awaitFirstSend, 1, TimeUnit.MILLISECONDS, /* can_block= */ false);
        }
    }

    @Override
    public void stop() {
        super.stop();
        senders.reap();
    }

    /** A new view closes the connections to former members. */
    @Override
    public Object down(Event event) {
        Object result = super.down(event);
        senders.reap();
        return result;
    }

    private void awaitFirstSend() {
        try {
            firstSend.await();
        } catch (InterruptedException e) { // the channel is closing
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void send(Address dest, byte[] data, int offset, int length) throws Exception {
        if (firstSend.getCount() > 0) {
            // A timer updates this cached time. With an old one, new connections would count as idle.
            time_service.run();
            firstSend.countDown();
        }
        if (srv != null && dest != null && !srv.connectionEstablishedTo(dest)) {
            connect(dest, data, offset, length);
        } else {
            super.send(dest, data, offset, length);
        }
    }

    private void connect(Address dest, byte[] data, int offset, int length) throws Exception {
        Long failed = failedAt.get(dest);
        if (failed != null && nanoTime.getAsLong() - failed < PAUSE_NANOS) {
            return;
        }
        try {
            super.send(dest, data, offset, length);
            failedAt.remove(dest);
        } catch (SocketTimeoutException e) {
            failedAt.put(dest, nanoTime.getAsLong());
            throw e;
        }
    }
}
