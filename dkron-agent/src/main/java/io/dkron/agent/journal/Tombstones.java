package io.dkron.agent.journal;

import io.dkron.core.execution.RunKey;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Keys of ended runs, so that a late order does not run them again: for 24 hours, and the newest 200,000 at most (some
 * 20 MB). An order for one that is dropped earlier is still refused by its deadline. Not thread-safe.
 */
final class Tombstones {
    static final Duration KEPT = Duration.ofHours(24);
    static final int MOST = 200_000;

    private static final ThreadLocal<MessageDigest> SHA = ThreadLocal.withInitial(() -> {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e); // every Java platform has SHA-256
        }
    });

    /** 128 bits of the key's SHA-256: a collision would take some 2^64 runs. */
    record Print(long high, long low) {
        static Print of(RunKey key) {
            byte[] uid = key.jobUid().getBytes(StandardCharsets.UTF_8);
            byte[] cause = key.cause().getBytes(StandardCharsets.UTF_8);
            byte[] node = key.node().getBytes(StandardCharsets.UTF_8);
            ByteBuffer all = ByteBuffer.allocate(4 * Integer.BYTES + uid.length + cause.length + node.length);
            all.putInt(uid.length).put(uid).putInt(cause.length).put(cause);
            all.putInt(node.length).put(node).putInt(key.attempt());
            ByteBuffer digest = ByteBuffer.wrap(SHA.get().digest(all.array()));
            return new Print(digest.getLong(), digest.getLong());
        }
    }

    private final Map<Print, Long> since = new LinkedHashMap<>();

    void add(Print print, Instant at) {
        since.remove(print);
        since.put(print, at.toEpochMilli());
        if (since.size() > MOST) {
            since.remove(since.keySet().iterator().next());
        }
    }

    boolean contains(RunKey key) {
        return since.containsKey(Print.of(key));
    }

    void expire(Instant now) {
        long oldest = now.minus(KEPT).toEpochMilli();
        Iterator<Long> times = since.values().iterator();
        while (times.hasNext() && times.next() < oldest) {
            times.remove();
        }
    }

    Map<Print, Long> all() {
        return since;
    }
}
