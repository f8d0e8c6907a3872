package io.dkron.server.access;

import io.dkron.core.config.Setting;
import io.dkron.core.time.GoDuration;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Decides when this server's copy of the accounts is too old to admit anybody, since it may lack revocations (protocol P54).
 *
 * @param removed whether this server knows that it gets no more commits of its cluster
 * @param age for how long the copy may have missed commits
 * @param maxAge zero if the copy is always trusted
 */
public record StaleAccountsRule(BooleanSupplier removed, Supplier<Duration> age, Duration maxAge) {
    /**
     * Why the accounts must not be used; empty if they can be.
     *
     * @param needsLogin whether callers must log in; otherwise a server without a leader keeps serving reads
     */
    Optional<String> refusal(boolean needsLogin) {
        if (maxAge.isZero()) {
            return Optional.empty();
        }
        if (removed.getAsBoolean()) {
            return Optional.of("this server is not a member of its cluster, so its data are out of date;"
                    + " use another server, and see /health/ready on this one");
        }
        if (needsLogin && age.get().compareTo(maxAge) > 0) {
            return Optional.of("this server has had no contact with a leader or its store for more than "
                    + GoDuration.format(maxAge) + " (" + Setting.ACCOUNTS_MAX_AGE.key()
                    + "), so its accounts may be out of date; /health/ready says why");
        }
        return Optional.empty();
    }
}
