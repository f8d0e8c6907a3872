package io.dkron.agent.gossip;

import io.dkron.agent.gossip.Wire.Kind;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Passes on what changed: at once after a quiet time, and together where many changes come. For gossip's thread only.
 */
final class NewsSender {
    private static final long PAUSE = TimeUnit.MILLISECONDS.toNanos(50);

    private final GossipContext context;
    private final Neighbours neighbours;
    private final Map<String, MemberRecord> news = new LinkedHashMap<>();
    private boolean scheduled;
    private long lastSent;

    NewsSender(GossipContext context, Neighbours neighbours) {
        this.context = context;
        this.neighbours = neighbours;
        this.lastSent = context.now() - TimeUnit.SECONDS.toNanos(1);
    }

    void add(MemberRecord changed) {
        news.put(changed.id(), changed);
        if (!scheduled) {
            scheduled = true;
            context.thread().schedule(this::flush, Math.max(0, lastSent + PAUSE - context.now()));
        }
    }

    /** Drops what waits, and announces only this node. */
    void announceSelfOnly() {
        news.clear();
        add(context.table().self());
    }

    /** Sends now what waits. */
    void flush() {
        scheduled = false;
        lastSent = context.now();
        if (news.isEmpty()) {
            return;
        }
        List<MemberRecord> records = List.copyOf(news.values());
        news.clear();
        neighbours.told(lastSent).forEach(member -> context.messages().send(member, Kind.NEWS, records));
    }

    /** Whether nothing was sent for so long. */
    boolean quietFor(long nanos) {
        return context.now() - lastSent >= nanos;
    }
}
