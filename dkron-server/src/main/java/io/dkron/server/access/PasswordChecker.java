package io.dkron.server.access;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;

/**
 * Checks passwords, and delays those who guess. Programs send their password with each request, so a right one is cached.
 * Every guess whose result says anything about the password is counted. Thread-safe.
 */
final class PasswordChecker {
    private static final int MAX_HASHING = 2; // so that guesses do not take all threads and processors
    private static final int MAX_CACHED = 1_000;
    private static final Result BUSY = new Later(Duration.ofSeconds(1));

    sealed interface Result {}

    record Right() implements Result {}

    record Wrong() implements Result {}

    record Later(Duration pause) implements Result {}

    private final BiPredicate<String, String> matches;
    private final byte[] salt;
    private final GuessDelays delays;
    private final GuessDelays byAddress; // for any name

    private final Map<String, byte[]> cache = new HashMap<>(); // by stored hash, the digest of its password
    private int hashing;

    /** @param matches the slow comparison of a password with a stored hash */
    PasswordChecker(BiPredicate<String, String> matches, byte[] salt, LongSupplier nanoTime) {
        this.matches = matches;
        this.salt = salt.clone();
        this.delays = new GuessDelays(nanoTime);
        this.byAddress = new GuessDelays(nanoTime);
    }

    /** @param stored the hash of the right password */
    Result check(Credentials.Password shown, String stored, String address) {
        String key = AttemptKey.of(address, shown.name());
        byte[] digest = digest(shown.password());
        Optional<Result> immediate = begin(address, key, stored, digest);
        if (immediate.isPresent()) {
            return immediate.get();
        }
        boolean right = false;
        try {
            // Also if the cache says that it is wrong: a quick refusal would show which names exist.
            right = matches.test(shown.password(), stored);
        } finally {
            finish(address, key, stored, digest, right);
        }
        return right ? new Right() : new Wrong();
    }

    /** Empty if the caller must hash the password and then call {@link #finish}. */
    private synchronized Optional<Result> begin(String address, String key, String stored, byte[] digest) {
        Duration wait = delays.left(key);
        if (!wait.isZero()) {
            return Optional.of(new Later(wait));
        }
        byte[] cached = cache.get(stored);
        if (cached != null && MessageDigest.isEqual(cached, digest)) {
            return Optional.of(new Right());
        }
        // Guesses at ever new names are not delayed, so one more slot is kept for addresses that do not guess.
        if (hashing >= (byAddress.isGuessing(address) ? MAX_HASHING : MAX_HASHING + 1)) {
            if (cached != null) {
                delays.wrong(key); // the right password would have passed, so "busy" means "wrong"
            }
            return Optional.of(BUSY);
        }
        delays.wrong(key); // in advance, so that parallel guesses cannot exceed the limit
        hashing++;
        return Optional.empty();
    }

    private synchronized void finish(String address, String key, String stored, byte[] digest, boolean right) {
        hashing--;
        if (!right) {
            delays.restart(key);
            byAddress.wrong(address);
            return;
        }
        delays.takeBack(key);
        if (cache.size() > MAX_CACHED) {
            cache.clear(); // drops the passwords that were changed since
        }
        cache.put(stored, digest);
    }

    private byte[] digest(String password) {
        byte[] text = password.getBytes(StandardCharsets.UTF_8);
        byte[] salted = new byte[salt.length + text.length];
        System.arraycopy(salt, 0, salted, 0, salt.length);
        System.arraycopy(text, 0, salted, salt.length, text.length);
        return Secrets.sha256(salted);
    }
}
