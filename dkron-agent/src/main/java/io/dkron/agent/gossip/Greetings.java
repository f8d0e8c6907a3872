package io.dkron.agent.gossip;

import io.dkron.agent.gossip.Wire.Kind;
import io.dkron.agent.gossip.Wire.Packet;
import io.dkron.agent.log.RateLimitedLog;
import io.dkron.agent.log.VisibleText;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.TimeUnit;
import org.jgroups.stack.IpAddress;

/** Greets nodes, to join them or to meet again, and takes their answers. For gossip's thread only. */
final class Greetings {
    private static final Logger LOG = System.getLogger(Gossip.class.getName());
    private static final long PAUSE = TimeUnit.SECONDS.toNanos(1);
    private static final long NAME_RETRY = TimeUnit.MILLISECONDS.toNanos(500);

    private final GossipContext context;
    private final GossipTiming timing;
    private final Joining joining;
    private final RateLimitedLog log = new RateLimitedLog(System::nanoTime);
    private long nameRefusedSince;
    private boolean strangerGreeted;

    Greetings(GossipContext context, GossipTiming timing, Joining joining) {
        this.context = context;
        this.timing = timing;
        this.joining = joining;
    }

    void greet(IpAddress address) {
        if (!context.participation().ended()) {
            long alone = context.table().countOthers() == 0 ? 1 : 0;
            context.messages().send(address, Kind.HELLO, alone, "");
        }
    }

    /** Greets a node that sent something and is no member here. One a second is enough: its answer names all others. */
    void greetStranger(IpAddress from) {
        if (!strangerGreeted) {
            strangerGreeted = true;
            context.thread().schedule(() -> strangerGreeted = false, PAUSE);
            greet(from);
        }
    }

    /** A member let this node in. */
    void welcomed() {
        nameRefusedSince = 0;
        joining.met();
    }

    /** A member did not let this node in. */
    void refused(IpAddress from, Packet packet) {
        Admission.Reason reason = Admission.Reason.of(packet.number());
        if (reason == Admission.Reason.SELF) {
            joining.own(from);
            return;
        }
        joining.failed(from, packet.text());
        if (log.allows(from + " " + reason)) {
            LOG.log(
                    Level.WARNING,
                    VisibleText.of("this node was refused by=" + packet.sender().name() + " address=" + from
                            + " reason=\"" + packet.text() + "\""));
        }
        if (reason == Admission.Reason.NAME || reason == Admission.Reason.REPLACED) {
            nameRefused(from, packet.text());
        }
    }

    /** The member that has the name may have failed unnoticed: asks again until that must have been found out. */
    private void nameRefused(IpAddress from, String text) {
        long now = context.now();
        if (nameRefusedSince == 0) {
            nameRefusedSince = now;
        }
        long limit = timing.timeout().plus(timing.probe().multipliedBy(2)).toNanos();
        if (now - nameRefusedSince > limit) {
            context.participation().fatal("refused by " + from + ": " + text);
        } else {
            context.thread().schedule(() -> greet(from), NAME_RETRY);
        }
    }
}
