package io.dkron.tests.bench;

import java.time.Duration;

/** The time under load between a contestant's cold and warm figures, equal for all of them. */
final class WarmPhase {
    private WarmPhase() {}

    /** A minute, or the seconds in the variable {@code WARM_SECONDS}. */
    static Duration length() {
        return Duration.ofSeconds(Long.parseLong(System.getenv().getOrDefault("WARM_SECONDS", "60")));
    }
}
