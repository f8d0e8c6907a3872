package io.dkron.agent.gossip;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The members that this one talks to. The {@link Ring} changes with each member that joins, and every change costs
 * connections, so while many join at once the old ring stays in use until no more came for a moment. Until then a new
 * member and the one that let it in tell each other their news directly. For gossip's thread only.
 */
final class Neighbours {
    private static final long QUIET = TimeUnit.MILLISECONDS.toNanos(1_500);
    private static final long LONGEST = TimeUnit.SECONDS.toNanos(10);
    /** The ring works without members that have gone, so it waits until a wave of failures is over. */
    private static final long QUIET_AFTER_LOSS = TimeUnit.SECONDS.toNanos(30);

    private final MemberTable table;
    private final Set<String> contacts = new LinkedHashSet<>();
    private Ring ring;
    private boolean outdated;
    private boolean grown;
    private long grownSince;
    private long changedLast;

    Neighbours(MemberTable table) {
        this.table = table;
        this.ring = new Ring(table);
    }

    /** A member came or went. */
    void changed(MemberRecord member, long now) {
        if (member.present() && !grown) {
            grown = true;
            grownSince = now;
        }
        changedLast = now;
        outdated = true;
    }

    /** Whether it is time for a new ring. */
    boolean due(long now) {
        if (grown) {
            return now - changedLast > QUIET || now - grownSince > LONGEST;
        }
        return outdated && now - changedLast > QUIET_AFTER_LOSS;
    }

    /** The ring to use now. A node's first ring, and that of a small cluster, is formed without delay. */
    Ring ring(long now) {
        if (due(now) || (outdated && (ring.isEmpty() || table.countOthers() <= Ring.SMALL))) {
            if (!ring.isEmpty()) {
                contacts.clear(); // not with the first ring, whose members may not know this node yet
            }
            ring = new Ring(table);
            outdated = false;
            grown = false;
        }
        return ring;
    }

    /** A member let this one in, or the other way round. */
    void met(MemberRecord member) {
        if (grown) {
            contacts.add(member.id());
        }
    }

    List<MemberRecord> told(long now) {
        Set<MemberRecord> told = new LinkedHashSet<>(ring(now).told());
        contacts.forEach(id -> table.byId(id).filter(MemberRecord::present).ifPresent(told::add));
        return List.copyOf(told);
    }
}
