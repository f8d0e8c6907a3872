package io.dkron.agent.gossip;

import io.dkron.agent.gossip.Wire.Kind;
import io.dkron.agent.gossip.Wire.Packet;
import java.util.Optional;
import org.jgroups.stack.IpAddress;

/** Decides what follows from a message, heartbeats left out. For gossip's thread only. */
final class PacketHandler {
    private final GossipContext context;
    private final JoinRequests requests;
    private final Greetings greetings;
    private final NewsMerger merger;
    private final Neighbours neighbours;
    private final Heartbeats heartbeats;
    private final NewsSender news;

    PacketHandler(
            GossipContext context,
            JoinRequests requests,
            Greetings greetings,
            NewsMerger merger,
            Neighbours neighbours,
            Heartbeats heartbeats,
            NewsSender news) {
        this.context = context;
        this.requests = requests;
        this.greetings = greetings;
        this.merger = merger;
        this.neighbours = neighbours;
        this.heartbeats = heartbeats;
        this.news = news;
    }

    void handle(IpAddress from, Packet packet) {
        MemberTable table = context.table();
        if (context.participation().ended()) {
            return;
        }
        if (packet.sender().peer().isPreview()) {
            requests.refusePreview(from, packet);
            return;
        }
        if (ClusterMatch.isSuperseded(table.self().peer(), packet.sender().peer())) {
            context.participation().superseded(packet.sender().peer());
        }
        if (packet.kind() == Kind.HELLO) {
            requests.hello(from, packet);
        } else if (packet.kind() == Kind.REFUSED) {
            greetings.refused(from, packet);
        } else if (!ClusterMatch.compatible(
                table.self().peer(), table.cluster(), packet.sender().peer(), packet.cluster())) {
            requests.refuseOtherCluster(from, packet);
        } else if (packet.kind() == Kind.WELCOME) {
            welcome(from, packet);
        } else {
            fromMember(from, packet);
        }
    }

    /** A node that is no member here sent a heartbeat: perhaps each lost the other. */
    void stranger(IpAddress from) {
        greetings.greetStranger(from);
    }

    private void welcome(IpAddress from, Packet packet) {
        boolean first = context.table().all().size() == 1;
        merger.merge(packet);
        if (first) {
            news.announceSelfOnly(); // the members know each other already
        }
        neighbours.met(packet.sender());
        if (!context.participation().ended()) {
            context.messages().sendNewerThan(packet.records(), from);
        }
        greetings.welcomed();
        context.thread().changed();
    }

    private void fromMember(IpAddress from, Packet packet) {
        Optional<MemberRecord> sender =
                context.table().byId(packet.sender().id()).filter(known -> known.sameProcess(packet.sender()));
        if (sender.isEmpty() || !sender.get().present() && packet.sender().present()) {
            greetings.greetStranger(from);
            return;
        }
        if (packet.kind() == Kind.ASK) {
            packet.records().stream()
                    .flatMap(target -> context.table().byId(target.id()).stream())
                    .filter(MemberRecord::present)
                    .forEach(target -> heartbeats.askFor(target, from));
            return;
        }
        merger.merge(packet);
        if (packet.kind() == Kind.COMPARE) {
            context.messages().sendNewerThan(packet.records(), from);
        }
    }
}
