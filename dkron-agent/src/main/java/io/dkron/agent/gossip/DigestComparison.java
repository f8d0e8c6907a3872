package io.dkron.agent.gossip;

import io.dkron.agent.gossip.Wire.Kind;
import io.dkron.agent.gossip.Wire.Packet;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Finds out who knows other things than this node, by the digest that each heartbeat carries. Two differences in a row,
 * and not while news are on their way, make this node send all that it knows. {@link #same} is safe for many threads,
 * the rest is for gossip's thread.
 */
final class DigestComparison {
    private static final int DIFFERENCES = 2;
    private static final long SETTLED = TimeUnit.SECONDS.toNanos(2);

    private final GossipContext context;
    private final Neighbours neighbours;
    private final NewsSender news;
    private final Heartbeats.Links links;
    private final long pause;
    private final Map<String, Integer> differences = new ConcurrentHashMap<>();
    private long lastAsked;

    /** @param pause between two comparisons with a random neighbour */
    DigestComparison(
            GossipContext context, Neighbours neighbours, NewsSender news, Heartbeats.Links links, Duration pause) {
        this.context = context;
        this.neighbours = neighbours;
        this.news = news;
        this.links = links;
        this.pause = pause.toNanos();
        this.lastAsked = context.now();
    }

    /** That member knows the same. */
    void same(String id) {
        differences.remove(id);
    }

    /** Asks a random neighbour for its digest when it is time; one difference is enough then. */
    void askOne(long now) {
        if (now - lastAsked <= pause) {
            return;
        }
        lastAsked = now;
        List<MemberRecord> others = neighbours.told(now);
        if (!others.isEmpty()) {
            MemberRecord one = others.get(context.runtime().random().nextInt(others.size()));
            differences.put(one.id(), DIFFERENCES - 1);
            links.ping(one);
        }
    }

    /** @param pong with a digest that was another one than this node's */
    void compare(Packet pong) {
        String id = pong.sender().id();
        MemberTable table = context.table();
        if (pong.number() == table.digest() || !news.quietFor(SETTLED)) {
            differences.remove(id);
        } else if (differences.merge(id, 1, Integer::sum) >= DIFFERENCES) {
            differences.remove(id);
            table.byId(id)
                    .filter(MemberRecord::present)
                    .ifPresent(member -> context.messages().send(member, Kind.COMPARE, List.copyOf(table.all())));
        }
    }
}
