package io.dkron.server.lease;

import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.cluster.LeaderRecords;
import io.dkron.core.store.Batch;
import io.dkron.core.store.BatchListener;
import io.dkron.core.store.CommitResult;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Health;
import io.dkron.core.store.Limits;
import io.dkron.core.store.Page;
import io.dkron.core.store.Store;
import io.dkron.core.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * An external store, with a listener that learns of all commits in order. While this server leads, these are its own
 * commits, which it also sends to the following servers. While another server leads, they come from that one. Positions
 * are those of {@link LeaderRecord#position}. Only one commit may run at a time; all else is safe for many threads.
 */
public final class SharedCopy implements Store {
    /** A server that follows this one. Called in order, one call at a time; methods must return at once. */
    public interface Follower {
        /** Everything up to this position is in the store; later commits follow. Called first, and once. */
        void begin(long position);

        void applied(long position, Batch batch, long version);

        /** No more commits follow. */
        void end(String reason);
    }

    private final Store store;
    private final BatchListener listener;
    private final String leaderKey;
    private final List<Follower> followers = new ArrayList<>(); // guarded by this
    private final AtomicLong takeoverReads = new AtomicLong();
    /** The thread of the last commit, if that succeeded. It only reads for a takeover. */
    private volatile Optional<Thread> writer = Optional.empty();

    /** The position of the last commit that the listener has, whoever made it; -1 before it has read the store. */
    private volatile long delivered = -1;

    private boolean leads; // guarded by this: the listener has all commits of this server

    public SharedCopy(Store store, BatchListener listener, String leaderKey) {
        this.store = Objects.requireNonNull(store, "store");
        this.listener = Objects.requireNonNull(listener, "listener");
        this.leaderKey = Objects.requireNonNull(leaderKey, "leaderKey");
    }

    @Override
    public Optional<Entry> get(String key) {
        return counted(store.get(key));
    }

    @Override
    public List<Entry> getAll(Set<String> keys) {
        return counted(store.getAll(keys));
    }

    @Override
    public Page list(String prefix, String after, int limit) {
        return counted(store.list(prefix, after, limit));
    }

    private <T> T counted(T answer) {
        // The writer also waits for a thread that is still reading for the listener.
        if (writer.filter(thread -> thread == Thread.currentThread() || Thread.holdsLock(this))
                .isPresent()) {
            takeoverReads.incrementAndGet();
        }
        return answer;
    }

    /**
     * Grows with each answered read that a takeover waits for, once it has raised the term. Reads for clients do not count.
     * Never blocks.
     */
    long takeoverReads() {
        return takeoverReads.get();
    }

    @Override
    public Health health() {
        return store.health();
    }

    @Override
    public Limits limits() {
        return store.limits();
    }

    /**
     * {@inheritDoc} After the first commit of a leadership, the listener reads the whole store. If that fails, the
     * outcome counts as unknown; settling it takes another commit, after which the listener reads again.
     */
    @Override
    public CommitResult commit(Batch batch) {
        CommitResult result = store.commit(batch);
        writer = result instanceof CommitResult.Committed ? Optional.of(Thread.currentThread()) : Optional.empty();
        if (batch.writes().isEmpty()) {
            return result; // it only checked versions
        }
        synchronized (this) {
            if (result instanceof CommitResult.Committed committed) {
                return applied(batch, committed);
            }
            if (!(result instanceof CommitResult.Failed)) {
                follow();
            }
            return result;
        }
    }

    private CommitResult applied(Batch batch, CommitResult.Committed committed) {
        long at = Optional.ofNullable(batch.writes().get(leaderKey))
                .flatMap(value -> value)
                .map(value -> LeaderRecords.JSON.read(value).position())
                .orElseThrow(() -> new IllegalArgumentException("a commit without the leader record"));
        try {
            if (leads) {
                listener.applied(at, batch, committed.version());
                List.copyOf(followers).forEach(f -> f.applied(at, batch, committed.version()));
            } else {
                listener.replaced(at);
                leads = true;
            }
            delivered = at;
            return committed;
        } catch (RuntimeException e) {
            follow();
            return new CommitResult.Unknown("committed, but not read back: " + e.getMessage());
        }
    }

    /** This server no longer leads, or is not sure. Its followers have to start again. */
    public synchronized void follow() {
        leads = false;
        List<Follower> left = List.copyOf(followers);
        followers.clear();
        left.forEach(f -> f.end("this server does not lead"));
    }

    /** Whether the listener gets this server's own commits. */
    public synchronized boolean leads() {
        return leads;
    }

    /** Sends this follower all commits from now on. @return false if this server does not lead */
    public synchronized boolean follow(Follower follower) {
        if (!leads) {
            return false;
        }
        follower.begin(delivered);
        followers.add(follower);
        return true;
    }

    /** Sends this follower no more commits. */
    public synchronized void unfollow(Follower follower) {
        followers.remove(follower);
    }

    /**
     * The leader that this server follows is at this position.
     *
     * @throws StoreException if the store cannot be read, or a replica answered that is behind the leader: the commits
     *     missing there would never be sent. Then nothing is changed
     */
    public synchronized void begun(long at) {
        if (leads) {
            return;
        }
        if (stored() < at) {
            throw new StoreException("the store's answer is older than the leader's last commit");
        }
        listener.replaced(at);
        delivered = at;
    }

    /** Whether the listener has all commits up to this position. Never blocks. */
    boolean hasDelivered(long position) {
        return delivered >= position;
    }

    private long stored() {
        return store.get(leaderKey)
                .map(entry -> LeaderRecords.JSON.read(entry.value()).position())
                .orElse(0L);
    }

    /** The leader that this server follows has committed this batch. */
    public synchronized void told(long at, Batch batch, long version) {
        if (!leads) {
            listener.applied(at, batch, version);
            delivered = at;
        }
    }

    /**
     * Reads the store while no leader is known, unless that was done before.
     *
     * @throws StoreException if it cannot be read; then nothing is changed
     */
    public synchronized void load() {
        if (!leads && delivered < 0) {
            begun(stored());
        }
    }
}
