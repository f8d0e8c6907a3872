package io.dkron.agent.gossip;

import io.dkron.agent.gossip.Wire.Kind;
import io.dkron.agent.gossip.Wire.Packet;
import io.dkron.agent.log.RateLimitedLog;
import io.dkron.agent.log.VisibleText;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jgroups.stack.IpAddress;

/** Admits nodes that greet this one, or refuses them. For gossip's thread only. */
final class JoinRequests {
    private static final Logger LOG = System.getLogger(Gossip.class.getName());

    /**
     * A welcome holds all members, so this bounds what a rush of greetings costs. A node that gets none is admitted all
     * the same. It gets the members from the first neighbour that contacts it, or with its next greeting.
     */
    static final int MAX_WELCOMES_PER_SECOND = 16;

    private static final long JOINING_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final GossipContext context;
    private final NewsMerger merger;
    private final Neighbours neighbours;
    private final Heartbeats heartbeats;
    private final RateLimitedLog log = new RateLimitedLog(System::nanoTime);
    private final long started;
    private int recentWelcomes;

    JoinRequests(GossipContext context, NewsMerger merger, Neighbours neighbours, Heartbeats heartbeats) {
        this.context = context;
        this.merger = merger;
        this.neighbours = neighbours;
        this.heartbeats = heartbeats;
        started = context.now();
    }

    /** A node greets this one. */
    void hello(IpAddress from, Packet packet) {
        Optional<Admission.Refusal> refusal =
                Admission.judge(context.table(), packet.sender(), packet.cluster(), packet.number() == 1);
        if (refusal.isPresent()) {
            refuse(from, packet, refusal.get());
            return;
        }
        merger.merge(packet.sender(), "it joined");
        if (!context.participation().ended() && recentWelcomes < MAX_WELCOMES_PER_SECOND) {
            recentWelcomes++;
            context.thread().schedule(() -> recentWelcomes--, TimeUnit.SECONDS.toNanos(1));
            neighbours.met(packet.sender());
            context.messages()
                    .send(from, Kind.WELCOME, List.copyOf(context.table().all()));
        }
    }

    /** A node of another cluster sent something. */
    void refuseOtherCluster(IpAddress from, Packet packet) {
        String text = Admission.otherCluster(packet.cluster(), context.table().cluster());
        refuse(from, packet, new Admission.Refusal(Admission.Reason.CLUSTER, text, Optional.empty()));
    }

    /**
     * A node of a preview sent something. If that is a server and this node has only just come to it, the cluster still runs the
     * preview. This node then ends, since it would otherwise take an external store over and lock out the servers that work.
     */
    void refusePreview(IpAddress from, Packet packet) {
        String text = "the node " + packet.sender().name()
                + " runs a preview of Dkron, which cannot share a cluster with this"
                + " release. Stop all nodes that run a preview, and start them with this release on the same data";
        if (packet.kind() != Kind.REFUSED) {
            refuse(from, packet, new Admission.Refusal(Admission.Reason.NONE, text, Optional.empty()));
        }
        if (packet.sender().peer().member().server()
                && context.table().countOthers() == 0
                && context.now() - started < JOINING_NANOS) {
            context.participation().fatal(text);
        }
    }

    private void refuse(IpAddress from, Packet packet, Admission.Refusal refusal) {
        String self = context.table().self().id();
        refusal.holder().filter(holder -> !holder.id().equals(self)).ifPresent(heartbeats::suspect);
        context.messages().send(from, Kind.REFUSED, refusal.reason().ordinal(), refusal.text());
        if (refusal.reason() != Admission.Reason.SELF && log.allows(from + " " + refusal.reason())) {
            LOG.log(
                    Level.WARNING,
                    VisibleText.of("node refused name=" + packet.sender().name() + " from=" + from + " reason=\""
                            + refusal.text() + "\""));
        }
    }
}
