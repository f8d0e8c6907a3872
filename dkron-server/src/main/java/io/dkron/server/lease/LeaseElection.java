package io.dkron.server.lease;

import io.dkron.agent.gossip.Peer;
import io.dkron.agent.gossip.Peers;
import io.dkron.agent.log.RateLimitedLog;
import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.cluster.LeaderRecords;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Store;
import io.dkron.core.store.StoreException;
import io.dkron.server.leader.Election;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Election by an external store (protocol P3). The leader record in the store names the leader, whose commits and
 * heartbeats change it every few seconds. If it stays unchanged for too long, or gossip reports that the leader is
 * away, another server takes the leadership by compare-and-set. Doing so too early is safe, since the new term makes
 * the store refuse all later commits of the former leader. A new leader cannot commit until it has read the store, and
 * reports its progress by gossip instead.
 */
public final class LeaseElection implements Election {
    /** Another server may lead when the leader record has not changed for this time. */
    public static final Duration SILENCE = Duration.ofSeconds(10);
    /** The leader lease: ends well before another server may lead. */
    public static final Duration LEASE = Duration.ofSeconds(7);
    /** A leader whose last commit is older writes a heartbeat. */
    public static final Duration BEAT = Duration.ofSeconds(3);

    private static final Logger LOG = System.getLogger(LeaseElection.class.getName());
    private static final Duration LOOK = Duration.ofMillis(500);
    /** A server that has not met the members it should join waits this long before it leads. */
    private static final Duration UNJOINED = Duration.ofSeconds(20);

    /**
     * What it needs.
     *
     * @param store without a guard, so each answer and each error is a new one
     * @param copy the same store, through which this server commits
     * @param leaderKey the key of the leader record
     * @param joined whether this node has met a member that it should join
     * @param loops runs a long loop on a thread of its own
     */
    public record Parts(
            Store store,
            SharedCopy copy,
            String leaderKey,
            Peers peers,
            Nonces nonces,
            BooleanSupplier joined,
            Executor loops,
            LongSupplier nanoTime) {
        public Parts {
            Objects.requireNonNull(store, "store");
            Objects.requireNonNull(copy, "copy");
            Objects.requireNonNull(leaderKey, "leaderKey");
            Objects.requireNonNull(peers, "peers");
            Objects.requireNonNull(nonces, "nonces");
            Objects.requireNonNull(joined, "joined");
            Objects.requireNonNull(loops, "loops");
            Objects.requireNonNull(nanoTime, "nanoTime");
        }
    }

    private final Parts parts;
    private final Watch watch; // guarded by this
    private final Semaphore wake = new Semaphore(0);
    private final RateLimitedLog warnings;
    private final long begun;
    private Optional<Candidate> candidate = Optional.empty(); // guarded by this
    /** The leadership that has ended, after which this server may lead; guarded by this. */
    private Optional<LeaderRecord> over = Optional.empty();

    private long yieldedUntil; // guarded by this, time of nanoTime
    private boolean yielding; // guarded by this
    private boolean eligible; // guarded by this
    private long reportedReads; // guarded by this
    private long reportedAt; // guarded by this, time of nanoTime
    private volatile Optional<String> trouble = Optional.of("the store was not asked yet");
    private volatile boolean stopped;
    private volatile long inSyncAt; // time of nanoTime
    /** The position that the previous read of the store gave, if it succeeded; only used by the loop. */
    private long storedPosition = Long.MAX_VALUE;

    public LeaseElection(Parts parts) {
        this.parts = Objects.requireNonNull(parts, "parts");
        this.begun = parts.nanoTime().getAsLong();
        this.reportedAt = begun;
        this.inSyncAt = begun;
        this.warnings = new RateLimitedLog(parts.nanoTime());
        this.watch = new Watch(SILENCE, parts.nonces()::mine, new GossipedServers(parts.peers()));
    }

    @Override
    public Store store() {
        return parts.copy();
    }

    @Override
    public void start(Candidate elected) {
        synchronized (this) {
            candidate = Optional.of(elected);
        }
        parts.loops().execute(this::run);
    }

    /** {@inheritDoc} This never renews the lease: the other servers only see commits. */
    @Override
    public boolean confirm() {
        try {
            return read().filter(r -> parts.nonces().mine(r.nonce())).isPresent();
        } catch (StoreException e) {
            return false;
        }
    }

    @Override
    public Duration lease() {
        return LEASE;
    }

    @Override
    public boolean confirmRenews() {
        return false;
    }

    @Override
    public Optional<Duration> beat() {
        return Optional.of(BEAT);
    }

    @Override
    public String nonce() {
        return parts.nonces().next();
    }

    /**
     * {@inheritDoc} True for the leadership that was found to have ended, and for earlier ones of this node. Any other
     * began meanwhile.
     */
    @Override
    public synchronized boolean follows(Optional<LeaderRecord> lead) {
        return eligible
                && (lead.isEmpty()
                        || lead.equals(over)
                        || parts.nonces().mine(lead.get().nonce()));
    }

    @Override
    public Optional<String> trouble() {
        return trouble;
    }

    @Override
    public boolean handOver(Duration atMost) {
        int needed = storeFormat();
        boolean another = parts.peers().all().stream()
                .filter(peer -> peer.format() >= needed)
                .map(Peer::member)
                .anyMatch(m -> m.server()
                        && m.alive()
                        && !m.id().equals(parts.peers().self().member().id()));
        synchronized (this) {
            if (!another || !eligible) {
                return false;
            }
            long term = watch.record().map(LeaderRecord::term).orElse(0L);
            yielding = true;
            yieldedUntil = parts.nanoTime().getAsLong() + SILENCE.toNanos();
            deposed("this server gave up the leadership");
            parts.peers().update(self -> attribute(self, Peer.YIELDS, Long.toString(term)));
        }
        return true;
    }

    private synchronized int storeFormat() {
        return watch.record().map(record -> record.format().version()).orElse(0);
    }

    @Override
    public void stop() {
        stopped = true;
        wake.release();
    }

    /** Checks the store soon, since the members changed. */
    public void look() {
        wake.release();
    }

    private void run() {
        Thread.currentThread().setName("dkron-election");
        try {
            while (!stopped) {
                try {
                    once();
                } catch (RuntimeException | Error e) { // without this loop no server would lead
                    LOG.log(Level.ERROR, "election task failed", e);
                }
                if (wake.tryAcquire(LOOK.toMillis(), TimeUnit.MILLISECONDS)) {
                    wake.drainPermits();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the node stops
        }
    }

    private void once() {
        Optional<LeaderRecord> seen;
        try {
            seen = read();
        } catch (StoreException e) {
            troubled(String.valueOf(e.getMessage()));
            storedPosition = Long.MAX_VALUE;
            synchronized (this) {
                watch.blind(parts.nanoTime().getAsLong());
            }
            return;
        }
        seen.map(LeaderRecord::clusterId).ifPresent(this::belong);
        long answered = parts.nanoTime().getAsLong();
        // A busy leader is always a little ahead of its followers, so the previous answer counts too.
        long position = seen.map(LeaderRecord::position).orElse(0L);
        if (parts.copy().hasDelivered(Math.min(position, storedPosition))) {
            inSyncAt = answered;
        }
        storedPosition = position;
        decide(seen, answered);
    }

    /** The time since this server last had the commits that the store showed. */
    public Duration copyAge() {
        return Duration.ofNanos(parts.nanoTime().getAsLong() - inSyncAt);
    }

    /** Logs why this server cannot lead: its configuration may be wrong, and then it never will. */
    private void troubled(String why) {
        trouble = Optional.of(why);
        warnings.write(
                "store", omitted -> LOG.log(Level.WARNING, "election waits for the store reason=\"" + why + "\""));
    }

    private Optional<LeaderRecord> read() {
        return parts.store().get(parts.leaderKey()).map(Entry::value).map(LeaderRecords.JSON::read);
    }

    /** @param answered when the store's answer had arrived. The value may be that new, since the store may be slow */
    private synchronized void decide(Optional<LeaderRecord> seen, long answered) {
        watch.saw(seen, answered);
        Optional<String> foreign = foreign();
        Optional<String> free = foreign.isPresent() ? Optional.empty() : watch.over(answered);
        foreign.ifPresentOrElse(this::troubled, () -> trouble = Optional.empty());
        if (eligible && (foreign.isPresent() || !watch.own() && !seen.equals(over) && seen.isPresent())) {
            deposed(foreign.orElseGet(() -> seen.orElseThrow().node() + " leads"));
        } else if (!eligible && free.isPresent() && mayTake(answered)) {
            over = seen;
            eligible = true;
            yielding = false;
            String why = free.get();
            candidate.ifPresent(c -> c.elected(why));
        }
        reportProgress(answered);
    }

    /** Tells the others that a long takeover advances. One that is stuck stays silent, and so loses the leadership. */
    private void reportProgress(long now) {
        long reads = parts.copy().takeoverReads();
        if (!eligible || !watch.own() || !watch.takingOver()) {
            reportedAt = now;
            reportedReads = reads;
        } else if (reads != reportedReads && now - reportedAt >= BEAT.toNanos()) {
            reportedAt = now;
            reportedReads = reads;
            parts.peers().update(self -> attribute(self, Peer.TAKEOVER, Long.toString(reads)));
        }
    }

    private boolean mayTake(long now) {
        if (yielding && now - yieldedUntil < 0) {
            return false;
        }
        return parts.joined().getAsBoolean() || now - begun >= UNJOINED.toNanos();
    }

    private void deposed(String reason) {
        eligible = false;
        over = Optional.empty();
        parts.copy().follow();
        candidate.ifPresent(c -> c.deposed(reason));
    }

    /** Why the store does not belong to this cluster; empty if it does. */
    private Optional<String> foreign() {
        Optional<String> own = parts.peers().self().clusterId();
        return watch.record()
                .map(LeaderRecord::clusterId)
                .filter(id -> own.isPresent() && !own.get().equals(id))
                .map(id -> "the store belongs to cluster " + id + ", but this server to " + own.orElseThrow()
                        + ": give each cluster a keyspace of its own");
    }

    private void belong(String cluster) {
        if (parts.peers().self().clusterId().isEmpty()) {
            parts.peers().update(self -> self.inCluster(cluster));
        }
    }

    private static Peer attribute(Peer self, String name, String value) {
        Map<String, String> all = new TreeMap<>(self.attributes());
        all.put(name, value);
        return self.with(all);
    }
}
