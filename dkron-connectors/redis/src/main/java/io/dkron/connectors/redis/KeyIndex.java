package io.dkron.connectors.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.core.store.CallFailedException;
import io.dkron.core.store.Deadline;
import io.dkron.core.store.StoreException;
import io.lettuce.core.KeyScanArgs;
import io.lettuce.core.KeyScanCursor;
import io.lettuce.core.ScanArgs;
import io.lettuce.core.ScanCursor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Keeps the index of keys complete. Our own commits update it. What other programs write, above all Dkron 1.x on the
 * same keyspace, is found by scanning the database: before the first list, then whenever the number of keys outside of
 * the index has changed, and every {@link #WHOLE_WALK} in any case. A list removes deleted keys from the index when it
 * finds them.
 */
final class KeyIndex implements AutoCloseable {
    /** How often the number of keys is checked. */
    static final Duration LOOK = Duration.ofSeconds(10);

    static final Duration WHOLE_WALK = Duration.ofMinutes(10);

    private static final System.Logger LOG = System.getLogger(KeyIndex.class.getName());
    private static final int PORTION = 1_000;
    /** The pause between two scans, as a multiple of the time that the last one took. */
    private static final int REST = 20;

    private final Sessions sessions;
    private final Duration timeout;
    private final ScheduledThreadPoolExecutor looking;

    private final ReentrantLock walking = new ReentrantLock();
    private volatile boolean complete;

    // guarded by walking
    private Optional<Address> walked = Optional.empty();
    private long others;
    private long lastWalk;
    private long lastTook;

    KeyIndex(Sessions sessions, Duration timeout) {
        this.sessions = sessions;
        this.timeout = timeout;
        this.looking = new ScheduledThreadPoolExecutor(
                1, Thread.ofPlatform().daemon().name("dkron-redis-index").factory());
    }

    /**
     * Starts the regular checks.
     *
     * @param every the time between two checks
     */
    void start(Duration every) {
        looking.scheduleWithFixedDelay(this::look, every.toNanos(), every.toNanos(), TimeUnit.NANOSECONDS);
    }

    /**
     * Completes the index, unless that was done before. Call this before the index is read.
     *
     * @throws StoreException if the database cannot be read
     */
    void complete(Session session, Deadline deadline) {
        if (complete) {
            return;
        }
        try {
            if (!walking.tryLock(deadline.left().toNanos(), TimeUnit.NANOSECONDS)) {
                throw new StoreException("redis " + session.address() + ": keys are being indexed; try again");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException("interrupted while keys of redis " + session.address() + " are indexed", e);
        }
        try {
            if (!complete) {
                walk(session);
            }
        } finally {
            walking.unlock();
        }
    }

    private void look() {
        walking.lock();
        try {
            compare();
        } finally {
            walking.unlock();
        }
    }

    private void compare() {
        try {
            Session session = sessions.get(Deadline.in(timeout, System::nanoTime));
            long now = System.nanoTime();
            boolean due = now - lastWalk > WHOLE_WALK.toNanos() || !walked.equals(Optional.of(session.address()));
            if ((due || others(session) != others) && now - lastWalk > lastTook * REST) {
                walk(session);
            }
        } catch (StoreException e) {
            LOG.log(
                    System.Logger.Level.DEBUG,
                    "store index check failed",
                    e); // callers that read or commit get the error
        } catch (RuntimeException e) { // the next check must still come
            LOG.log(System.Logger.Level.WARNING, "store index check failed", e);
        }
    }

    /** The number of keys in the database that are not in the index. */
    private long others(Session session) {
        return asked(session, link -> {
            Deadline deadline = Deadline.in(timeout, System::nanoTime);
            return link.call(deadline, redis -> redis.dbsize())
                    - link.call(deadline, redis -> redis.zcard(session.keys().index()));
        });
    }

    private void walk(Session session) {
        long start = System.nanoTime();
        long left = others(session);
        KeyScanArgs portion = KeyScanArgs.Builder.type("string");
        ((ScanArgs) portion).limit(PORTION).match(session.keys().pattern());
        ScanCursor cursor = ScanCursor.INITIAL;
        do {
            ScanCursor from = cursor;
            KeyScanCursor<byte[]> found = asked(
                    session,
                    link -> link.call(Deadline.in(timeout, System::nanoTime), redis -> redis.scan(from, portion)));
            left -= asked(session, link -> add(link, session.keys(), found.getKeys()));
            cursor = found;
        } while (!cursor.isFinished());
        lastWalk = System.nanoTime();
        lastTook = lastWalk - start;
        others = left; // if new keys were missed meanwhile, the next check finds another number
        walked = Optional.of(session.address());
        complete = true;
    }

    /** Writes only missing keys, so that a server that accepts no writes can still be read. */
    private long add(Link link, KeyNames keys, List<byte[]> found) throws CallFailedException {
        byte[][] members = found.stream()
                .flatMap(key -> keys.key(key).stream())
                .map(key -> key.getBytes(UTF_8))
                .toArray(byte[][]::new);
        if (members.length == 0) {
            return 0;
        }
        List<Double> scores =
                link.call(Deadline.in(timeout, System::nanoTime), redis -> redis.zmscore(keys.index(), members));
        List<Object> missing = new ArrayList<>();
        for (int i = 0; i < members.length; i++) {
            if (scores.get(i) == null) {
                missing.add(0.0);
                missing.add(members[i]);
            }
        }
        return missing.isEmpty()
                ? 0
                : link.call(
                        Deadline.in(timeout, System::nanoTime), redis -> redis.zadd(keys.index(), missing.toArray()));
    }

    private interface Question<R> {
        R ask(Link link) throws CallFailedException;
    }

    private <R> R asked(Session session, Question<R> question) {
        try {
            return question.ask(session.reads());
        } catch (CallFailedException e) {
            sessions.giveUp(session, e);
            throw new StoreException("redis " + session.address() + ": keys cannot be listed: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        looking.shutdownNow();
    }
}
