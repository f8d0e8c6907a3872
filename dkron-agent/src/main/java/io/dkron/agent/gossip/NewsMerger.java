package io.dkron.agent.gossip;

import io.dkron.agent.gossip.Wire.Kind;
import io.dkron.agent.log.RateLimitedLog;
import io.dkron.agent.log.VisibleText;
import io.dkron.core.cluster.MemberStatus;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Takes over what other members tell, and draws the consequences for this node. For gossip's thread only. */
final class NewsMerger {
    private static final Logger LOG = System.getLogger(Gossip.class.getName());

    private final GossipContext context;
    private final Heartbeats heartbeats;
    private final NewsSender sender;
    private final long timeout;
    private final Set<MemberRecord> suspects = new HashSet<>();
    private final RateLimitedLog log = new RateLimitedLog(System::nanoTime);

    NewsMerger(GossipContext context, Heartbeats heartbeats, NewsSender sender, GossipTiming timing) {
        this.context = context;
        this.heartbeats = heartbeats;
        this.sender = sender;
        this.timeout = timing.timeout().toNanos();
    }

    /** Takes over all records of a message. */
    void merge(Wire.Packet packet) {
        List<MemberRecord> all = new ArrayList<>(packet.records());
        all.sort((a, b) -> Boolean.compare(b.present(), a.present())); // who keeps a name before who lost it
        String cause = "told by " + packet.sender().name();
        all.forEach(record -> merge(record, cause));
    }

    /** @param cause for the log, where this changes something */
    void merge(MemberRecord news, String cause) {
        MemberTable table = context.table();
        if (!ClusterMatch.compatible(
                table.self().peer(), table.cluster(), news.peer(), news.peer().clusterId())) {
            logForeign(news, cause);
            return;
        }
        Optional<MemberRecord> accused = table.byId(news.id()).filter(known -> accuses(news, known));
        if (accused.isPresent() && context.now() - news.since() > timeout / 2) {
            awaitCorrection(accused.get(), news, cause);
        } else if (accused.isPresent() && heartbeats.heardLately(accused.get())) {
            heartbeats.suspect(accused.get());
            context.messages().send(accused.get(), Kind.NEWS, List.of(news)); // it corrects all that believed this
        } else {
            accept(news, cause);
        }
    }

    /**
     * News of a failure spread within moments. Old news of one come from nodes that were cut off and took all others for
     * failed, or this node has missed them. So they are passed on, for the member to correct them, and count only if it
     * does not. This is the suspicion of SWIM.
     */
    private void awaitCorrection(MemberRecord accused, MemberRecord news, String cause) {
        if (suspects.add(accused)) {
            sender.add(news);
            context.thread()
                    .schedule(
                            () -> {
                                suspects.remove(accused);
                                if (!heartbeats.heardLately(accused)) {
                                    accept(news, cause);
                                }
                            },
                            2 * timeout);
        }
    }

    private void accept(MemberRecord news, String cause) {
        MemberTable table = context.table();
        long now = context.now();
        switch (table.merge(news, cause, now)) {
            case CORRECT -> correct(news, now);
            case REPLACED ->
                context.participation()
                        .fatal("this node was started again elsewhere (start "
                                + news.peer().starts() + " at "
                                + news.peer().member().address()
                                + "); this older process has to end");
            case NAME_LOST ->
                context.participation()
                        .fatal("another node with the name "
                                + table.self().name() + " started earlier (" + news.id() + " at "
                                + news.peer().member().address() + "); choose another --node-name");
            case FINE -> {}
        }
    }

    private void logForeign(MemberRecord news, String cause) {
        if (log.allows(news.id())) {
            LOG.log(
                    Level.WARNING,
                    VisibleText.of("member of another cluster ignored name=" + news.name() + " cluster="
                            + news.peer().clusterId().orElse("none") + " cause=\"" + cause + "\""));
        }
    }

    /** Whether the news say that another member failed which is present here. */
    private boolean accuses(MemberRecord news, MemberRecord known) {
        return news.status() == MemberStatus.FAILED
                && !news.forgotten()
                && known.present()
                && known.sameProcess(news)
                && known.sequence() == news.sequence()
                && !known.id().equals(context.table().self().id());
    }

    private void correct(MemberRecord news, long now) {
        if (!context.participation().ended()) {
            context.table().correct(news, now);
        }
    }
}
