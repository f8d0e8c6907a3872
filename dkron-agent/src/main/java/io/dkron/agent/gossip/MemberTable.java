package io.dkron.agent.gossip;

import io.dkron.core.cluster.Fence;
import io.dkron.core.cluster.MemberStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All members as this node knows them, and the rules by which news of them count. No I/O and no clock; one thread.
 *
 * <p>News spread in any order and more than once, so the rules give all members the same picture whatever came first:
 * the higher start of a node wins, then the member's own later word, then a failure over life. Of two nodes with one
 * name the one that started earlier keeps it (protocol P23).
 */
final class MemberTable {
    private static final Duration LEFT_REMEMBERED = Duration.ofHours(24);
    private static final Duration FORGOTTEN_REMEMBERED = Duration.ofHours(24);

    private final Map<String, MemberRecord> records = new HashMap<>();
    /** The other members that are not forgotten, by name. */
    private final Map<String, MemberRecord> holders = new TreeMap<>();
    /** The records that are not present, by id, so that periodic work need not look at the others. */
    private final Map<String, MemberRecord> absent = new HashMap<>();

    private final Consumer<Change> changes;
    private MemberRecord self;
    private long digest;
    private Optional<String> learnedCluster = Optional.empty();
    private boolean clusterKnown;

    /**
     * A member's record changed.
     *
     * @param before empty for a member not known before
     */
    record Change(Optional<MemberRecord> before, MemberRecord after, String cause) {}

    /** What news about this node itself means. */
    enum Verdict {
        /** Nothing to do, except to spread it if it changed something. */
        FINE,
        /** Others have old or wrong news of this node: it has to correct them. */
        CORRECT,
        /** A later start of this node is alive. */
        REPLACED,
        /** Another node keeps this node's name. */
        NAME_LOST
    }

    MemberTable(MemberRecord self, Consumer<Change> changes) {
        this.changes = changes;
        this.self = self;
        records.put(self.id(), self);
        digest = mix(self);
    }

    MemberRecord self() {
        return self;
    }

    Collection<MemberRecord> all() {
        return records.values();
    }

    Optional<MemberRecord> byId(String id) {
        return Optional.ofNullable(records.get(id));
    }

    /** Those that are not forgotten, this node included. */
    List<MemberRecord> shown() {
        return Stream.concat(holders.values().stream(), Stream.of(self)).toList();
    }

    /** The other members that failed, left or are forgotten. */
    Collection<MemberRecord> absent() {
        return absent.values();
    }

    /** The size of {@link #others}. */
    int countOthers() {
        return records.size() - absent.size() - 1;
    }

    /** The present members besides this node. */
    List<MemberRecord> others() {
        return records.values().stream()
                .filter(e -> e.present() && !e.id().equals(self.id()))
                .toList();
    }

    /** The node that has this name now, alive or not. */
    Optional<MemberRecord> holderOf(String name) {
        return name.equals(self.name()) ? Optional.of(self) : Optional.ofNullable(holders.get(name));
    }

    /** Records that another member lacks, or has only in an older form. @param theirs all that it has */
    List<MemberRecord> newerThan(Collection<MemberRecord> theirs) {
        Map<String, MemberRecord> known = new HashMap<>();
        theirs.forEach(record -> known.put(record.id(), record));
        return records.values().stream()
                .filter(record -> !known.containsKey(record.id()) || record.newerThan(known.get(record.id())))
                .toList();
    }

    /** A sum over all records: two members with the same digest know the same. */
    long digest() {
        return digest;
    }

    /** This node's cluster or, if it has none yet, that of the members it knows. */
    Optional<String> cluster() {
        if (!clusterKnown) {
            learnedCluster = self.peer().clusterId().or(this::clusterOfOthers);
            clusterKnown = true;
        }
        return learnedCluster;
    }

    /** An agent can know servers of a recovered cluster and of the one before it, and belongs to the recovered one. */
    private Optional<String> clusterOfOthers() {
        Set<String> superseded = others().stream()
                .flatMap(e -> e.peer().attribute(Peer.PREDECESSOR).stream())
                .collect(Collectors.toSet());
        return others().stream()
                .filter(e -> e.peer()
                        .clusterId()
                        .filter(id -> !superseded.contains(id))
                        .isPresent())
                .min(Comparator.comparing((MemberRecord e) -> !e.peer().member().server())
                        .thenComparing(MemberRecord::id))
                .flatMap(e -> e.peer().clusterId());
    }

    /** The claim of the highest term among the present that are believed. */
    Optional<LeaderClaim> lead(Predicate<Peer> believed) {
        Optional<String> cluster = cluster();
        return records.values().stream()
                .filter(MemberRecord::present)
                .filter(e -> e.lead().isPresent()
                        && (cluster.isEmpty()
                                || cluster.get().equals(e.lead().get().clusterId())))
                .filter(e -> believed.test(e.peer()))
                .max(Comparator.comparingLong(e -> e.lead().get().term()))
                .map(e -> new LeaderClaim(e.lead().get(), e.id()));
    }

    /** Records what this node says of itself. */
    void say(Peer peer, Optional<Fence> lead, long now, String cause) {
        put(self.next(peer, lead, now), cause);
    }

    /** Records what this node found out about another member. */
    void put(MemberRecord record, String cause) {
        Optional<MemberRecord> before = Optional.ofNullable(records.put(record.id(), record));
        before.ifPresent(e -> digest -= mix(e));
        digest += mix(record);
        Optional<String> cluster = record.peer().clusterId();
        clusterKnown &= before.isEmpty() && (cluster.isEmpty() || cluster.equals(learnedCluster));
        if (record.id().equals(self.id())) {
            self = record;
        } else {
            index(before, record);
        }
        changes.accept(new Change(before, record, cause));
    }

    private void index(Optional<MemberRecord> before, MemberRecord record) {
        before.ifPresent(old -> holders.remove(old.name(), old));
        if (!record.forgotten()) {
            holders.put(record.name(), record);
        }
        if (record.present()) {
            absent.remove(record.id());
        } else {
            absent.put(record.id(), record);
        }
    }

    /** Takes news from a member of this cluster. */
    Verdict merge(MemberRecord news, String cause, long now) {
        if (news.id().equals(self.id())) {
            return aboutSelf(news);
        }
        MemberRecord known = records.get(news.id());
        if (known != null && !news.newerThan(known)) {
            return Verdict.FINE;
        }
        if (news.forgotten()) {
            put(news, cause);
            return Verdict.FINE;
        }
        Optional<MemberRecord> holder = holderOf(news.name()).filter(e -> !e.id().equals(news.id()));
        if (holder.isEmpty()) {
            put(news, cause);
            return Verdict.FINE;
        }
        return contest(news, holder.get(), cause, now);
    }

    private Verdict contest(MemberRecord news, MemberRecord holder, String cause, long now) {
        boolean newsWins = news.present() != holder.present() ? news.present() : earlier(news, holder);
        if (!newsWins) {
            put(news.asForgotten(now), "its name belongs to " + holder.id());
            put(holder, "keeps its name"); // sent again, so that the other learns why it has to end
            return Verdict.FINE;
        }
        if (holder.id().equals(self.id())) {
            put(news, cause);
            return Verdict.NAME_LOST;
        }
        put(holder.asForgotten(now), "its name belongs to " + news.id());
        put(news, cause);
        return Verdict.FINE;
    }

    static boolean earlier(MemberRecord a, MemberRecord b) {
        return a.startedAt() != b.startedAt() ? a.startedAt() < b.startedAt() : a.id().compareTo(b.id()) < 0;
    }

    private Verdict aboutSelf(MemberRecord news) {
        if (news.sameProcess(self)) {
            return news.newerThan(self) ? Verdict.CORRECT : Verdict.FINE;
        }
        if (news.peer().starts() > self.peer().starts()) {
            return news.startedAt() > self.startedAt() || news.present() ? Verdict.REPLACED : Verdict.CORRECT;
        }
        if (news.peer().starts() == self.peer().starts() && news.present() && news.startedAt() < self.startedAt()) {
            return Verdict.NAME_LOST;
        }
        return Verdict.CORRECT;
    }

    /** Repeats what this node says of itself, with a sequence above everything that was said about it. */
    void correct(MemberRecord news, long now) {
        Peer peer = self.peer();
        if (news.peer().starts() > peer.starts() || (!news.sameProcess(self) && news.newerThan(self))) {
            peer = new Peer(peer.member(), news.peer().starts() + 1, peer.clusterId(), peer.attributes());
        }
        MemberRecord base = new MemberRecord(
                self.peer(),
                self.session(),
                self.startedAt(),
                Math.max(self.sequence(), news.sequence()),
                self.lead(),
                false,
                self.since());
        put(base.next(peer, self.lead(), now), "corrects what others said");
    }

    /**
     * Forgets those whose time is over.
     *
     * @return those that were shown until now
     */
    List<MemberRecord> reap(Duration reconnectTimeout, long now) {
        List<MemberRecord> over = new ArrayList<>();
        for (MemberRecord record : List.copyOf(absent.values())) {
            Duration age = Duration.ofNanos(now - record.since());
            if (record.forgotten() && age.compareTo(FORGOTTEN_REMEMBERED) > 0) {
                records.remove(record.id());
                absent.remove(record.id());
                digest -= mix(record);
            } else if (!record.forgotten() && age.compareTo(limit(record, reconnectTimeout)) > 0) {
                over.add(record);
            }
        }
        return over;
    }

    private static Duration limit(MemberRecord record, Duration reconnectTimeout) {
        return record.status() == MemberStatus.LEFT ? LEFT_REMEMBERED : reconnectTimeout;
    }

    private static long mix(MemberRecord e) {
        long hash = e.id().hashCode();
        hash = scramble(hash * 31 + e.peer().starts());
        hash = scramble(hash + e.session());
        hash = scramble(hash + e.sequence());
        return scramble(hash + e.status().code() * 2L + (e.forgotten() ? 1 : 0));
    }

    private static long scramble(long x) {
        long y = (x ^ (x >>> 30)) * 0xbf58476d1ce4e5b9L;
        y = (y ^ (y >>> 27)) * 0x94d049bb133111ebL;
        return y ^ (y >>> 31);
    }
}
