package io.dkron.agent.gossip;

import io.dkron.agent.gossip.Wire.Packet;
import io.dkron.agent.log.RateLimitedLog;
import io.dkron.agent.log.VisibleText;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import org.jgroups.stack.IpAddress;

/**
 * Reads messages on the threads of their connections. It answers heartbeats there, whatever gossip's thread is busy
 * with, and hands everything else to that thread. Safe for many threads.
 */
final class PacketReader {
    private static final Logger LOG = System.getLogger(Gossip.class.getName());

    private final MemberDirectory directory;
    private final GossipThread thread;
    private final Heartbeats heartbeats;
    private final HeartbeatMessages answers;
    private final DigestComparison digests;
    private final PacketHandler handler;
    private final RateLimitedLog log = new RateLimitedLog(System::nanoTime);

    PacketReader(
            MemberDirectory directory,
            GossipThread thread,
            Heartbeats heartbeats,
            HeartbeatMessages answers,
            DigestComparison digests,
            PacketHandler handler) {
        this.directory = directory;
        this.thread = thread;
        this.heartbeats = heartbeats;
        this.answers = answers;
        this.digests = digests;
        this.handler = handler;
    }

    void received(IpAddress from, byte[] bytes, int offset, int length) {
        try {
            received(from, Wire.read(bytes, offset, length, System.nanoTime()));
        } catch (IOException e) {
            if (log.allows(from.toString())) {
                LOG.log(
                        Level.WARNING,
                        VisibleText.of("gossip message dropped from=" + from + " reason=\"" + e.getMessage() + "\""));
            }
        }
    }

    void received(IpAddress from, Packet packet) {
        Optional<MemberRecord> sender = directory.sameProcess(packet.sender());
        sender.ifPresent(heartbeats::heard);
        switch (packet.kind()) {
            case PING -> {
                answers.answer(from, packet);
                if (sender.isEmpty() && packet.records().isEmpty()) { // a CloneDetector does not want to join
                    thread.run(() -> handler.stranger(from));
                }
            }
            case PONG -> answered(packet, sender.isPresent());
            default -> thread.run(() -> handler.handle(from, packet));
        }
    }

    /** @param fromMember whether the sender is a present member */
    private void answered(Packet pong, boolean fromMember) {
        if (!pong.records().isEmpty()) { // somebody else heard that member
            directory.sameProcess(pong.records().get(0)).ifPresent(heartbeats::heard);
        }
        if (fromMember && pong.number() == directory.heartbeat().number()) {
            digests.same(pong.sender().id());
        } else if (fromMember) {
            thread.run(() -> digests.compare(pong));
        }
    }
}
