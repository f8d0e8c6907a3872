package io.dkron.worker.internal;

import java.util.Optional;

/** What the setting {@code dkron.outbox} chooses. */
public enum OutboxMode {
    /** Not set: changes in a transaction need the table, but an application without such changes does not. */
    IF_PRESENT,
    /** {@code true}: the application does not start without the table. */
    REQUIRED,
    /** {@code false}: changes in a transaction are sent after its commit. */
    BEST_EFFORT;

    public static OutboxMode of(Optional<Boolean> setting) {
        return setting.map(on -> on ? REQUIRED : BEST_EFFORT).orElse(IF_PRESENT);
    }
}
