package io.dkron.agent.gossip;

import io.dkron.agent.log.RateLimitedLog;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.UnknownHostException;
import org.jgroups.BytesMessage;
import org.jgroups.JChannel;
import org.jgroups.stack.IpAddress;

/** Sends messages over the channel. What cannot be sent is dropped; the comparisons make up for it. */
final class MessageSender implements GossipNetwork {
    private static final Logger LOG = System.getLogger(MessageSender.class.getName());

    private final JChannel channel;
    private final GossipTransport transport;
    private final SendQueues queues = new SendQueues(this::transmit);
    private final RateLimitedLog log = new RateLimitedLog(System::nanoTime);

    MessageSender(JChannel channel, GossipTransport transport) {
        this.channel = channel;
        this.transport = transport;
    }

    @Override
    public IpAddress address() {
        return transport.address();
    }

    @Override
    public void hangUp(IpAddress address) {
        transport.hangUp(address);
    }

    @Override
    public void send(IpAddress to, Wire.Packet packet) {
        if (!queues.offer(to, Wire.write(packet, System.nanoTime())) && !queues.closed() && log.allows("full")) {
            LOG.log(
                    Level.WARNING,
                    "gossip dropped a message to=" + to + " reason=\"its queue is full or has no thread\"");
        }
    }

    @Override
    public void sendNow(IpAddress to, Wire.Packet packet) {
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
        } catch (Exception | Error e) { // a new connection needs a thread, and the queue must go on without it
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
        queues.close(millis);
    }
}
