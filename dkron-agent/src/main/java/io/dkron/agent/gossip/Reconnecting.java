package io.dkron.agent.gossip;

import io.dkron.core.cluster.MemberStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Greets failed members and stopped servers again: soon after they went, then ever more rarely. A member is greeted by
 * the two before it in the ring, so that its return does not bring a greeting from everybody. A server is also greeted by
 * the other servers, and by agents that have none. For gossip's thread only.
 */
final class Reconnecting {
    private static final long SHORTEST_PAUSE = TimeUnit.SECONDS.toNanos(1);

    /** A server that returns does not call its agents, and runs that waited through its outage have little grace left. */
    static final long LONGEST_PAUSE_WITHOUT_SERVER = TimeUnit.SECONDS.toNanos(2);

    private final GossipContext context;
    private final Neighbours neighbours;
    private final Greetings greetings;
    private final long longestPause;
    private final Map<String, Long> tried = new HashMap<>();

    Reconnecting(GossipContext context, Neighbours neighbours, Greetings greetings, Duration longestPause) {
        this.context = context;
        this.neighbours = neighbours;
        this.greetings = greetings;
        this.longestPause = longestPause.toNanos();
    }

    /** Greets one of the failed members whose pause is over. */
    void greetOne(long now, boolean withoutServer) {
        MemberTable table = context.table();
        List<MemberRecord> awaited =
                table.absent().stream().filter(Reconnecting::isAwaited).toList();
        List<MemberRecord> adjacent = neighbours.ring(now).adjacent(awaited);
        boolean needsServers = withoutServer || isServer(table.self());
        List<MemberRecord> failed = Stream.concat(
                        adjacent.stream(), awaited.stream().filter(member -> needsServers && isServer(member)))
                .distinct()
                .filter(member -> now - tried.getOrDefault(member.id(), member.since())
                        >= pause(now - member.since(), longestPause, withoutServer && isServer(member)))
                .toList();
        tried.keySet()
                .removeIf(id -> table.byId(id).filter(Reconnecting::isAwaited).isEmpty());
        if (!failed.isEmpty()) {
            MemberRecord one = failed.get(context.runtime().random().nextInt(failed.size()));
            tried.put(one.id(), now);
            greetings.greet(MessageSender.addressOf(one));
        }
    }

    /** A first server has nobody to join when it starts again, and members that still have each other do not join it. */
    private static boolean isAwaited(MemberRecord member) {
        if (member.forgotten()) {
            return false;
        }
        return member.status() == MemberStatus.FAILED
                || (member.status() == MemberStatus.LEFT
                        && isServer(member)
                        && member.peer().expectedBack());
    }

    private static boolean isServer(MemberRecord member) {
        return member.peer().member().server();
    }

    /** In nanoseconds. @param needed whether the member is a server, and this node has none */
    static long pause(long failedFor, long longestPause, boolean needed) {
        long longest = needed ? Math.min(longestPause, LONGEST_PAUSE_WITHOUT_SERVER) : longestPause;
        return Math.min(longest, Math.max(SHORTEST_PAUSE, failedFor / 4));
    }
}
