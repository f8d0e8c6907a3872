package io.dkron.server.lease;

import io.dkron.core.cluster.LeaderRecord;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides when the leadership that the store names has ended (protocol P3). It looks at how long the leader record stays
 * the same, on this server's monotonic clock; times in the record come from another machine's clock. Gossip can shorten
 * that wait or prolong it. Not thread-safe.
 */
final class Watch {
    /** What gossip knows about the leader. */
    interface Others {
        /** Whether this node has failed or left. */
        boolean gone(String node);

        /** Whether this node gave up its leadership of this term. */
        boolean yielded(String node, long term);

        /** A text that changes while a takeover of this node advances; empty if it reported none. */
        Optional<String> progress(String node);

        /** Whether this server reaches more of the cluster than it misses. */
        boolean inLargerPart();
    }

    /** Two servers can both count themselves to the larger part, so each takes the leadership back only so often. */
    private static final int TAKEN_BACK_AT_MOST = 2;

    private final Duration silence;
    private final Predicate<String> mine;
    private final Others others;
    /** Servers that are gone for gossip but still reach the store, with how many terms they began since. */
    private final Map<String, Integer> cutOff = new HashMap<>();

    private Optional<LeaderRecord> record = Optional.empty();
    private Optional<String> progress = Optional.empty();
    private long since;
    private boolean looked;

    /**
     * @param silence after which a leadership has ended if the record stayed the same
     * @param mine whether this node made a nonce
     */
    Watch(Duration silence, Predicate<String> mine, Others others) {
        this.silence = Objects.requireNonNull(silence, "silence");
        this.mine = Objects.requireNonNull(mine, "mine");
        this.others = Objects.requireNonNull(others, "others");
    }

    /** The store returned this value. @param nanos when the answer had arrived */
    void saw(Optional<LeaderRecord> seen, long nanos) {
        cutOff.keySet().removeIf(node -> !others.gone(node));
        if (looked && !seen.map(LeaderRecord::term).equals(record.map(LeaderRecord::term))) {
            seen.map(LeaderRecord::node).filter(others::gone).ifPresent(node -> cutOff.merge(node, 1, Integer::sum));
        }
        Optional<String> reported = seen.flatMap(lead -> others.progress(lead.node()));
        if (!looked || !seen.equals(record) || !reported.equals(progress)) {
            looked = true;
            record = seen;
            progress = reported;
            since = nanos;
        }
    }

    /** The store did not answer. The record may have changed meanwhile, so the silence starts again. */
    void blind(long nanos) {
        since = nanos;
    }

    /** The record that was seen last. */
    Optional<LeaderRecord> record() {
        return record;
    }

    /** Whether the record is from this node. */
    boolean own() {
        return record.filter(r -> mine.test(r.nonce())).isPresent();
    }

    /** Whether the leader has raised the term, and committed nothing since. */
    boolean takingOver() {
        return record.filter(r -> r.sequence() == 0).isPresent();
    }

    /** Why this node may lead; empty while it may not. */
    Optional<String> over(long nanos) {
        if (!looked) {
            return Optional.empty();
        }
        if (record.isEmpty()) {
            return Optional.of("no server has led yet");
        }
        LeaderRecord lead = record.get();
        if (lead.needsUpgrade().isPresent()) {
            return Optional.empty(); // protocol P26
        }
        if (own()) {
            return Optional.of("this server led last");
        }
        if (lead.nonce().equals(LeaderRecord.NOBODY)) {
            return Optional.of("no server holds the leadership");
        }
        int termsCutOff = cutOff.getOrDefault(lead.node(), 0);
        if (termsCutOff == 0 && others.gone(lead.node())) {
            return Optional.of(lead.node() + " has failed or left");
        }
        if (termsCutOff > 0 && termsCutOff <= TAKEN_BACK_AT_MOST && others.inLargerPart()) {
            return Optional.of(lead.node() + " is cut off from most members");
        }
        if (others.yielded(lead.node(), lead.term())) {
            return Optional.of(lead.node() + " gave up the leadership");
        }
        // The progress of a server that is cut off is unknown, so each of its takeovers gets more time than the last.
        Duration limit = takingOver() ? silence.multipliedBy(Math.max(1, termsCutOff)) : silence;
        return nanos - since >= limit.toNanos()
                ? Optional.of("no heartbeat from " + lead.node() + " for " + limit.toSeconds() + " s")
                : Optional.empty();
    }
}
