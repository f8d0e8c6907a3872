package io.dkron.server;

import io.dkron.server.access.CatchUpGate;
import io.dkron.server.service.route.Consistency;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Checks that this server's copy has caught up with the leader: after a start, and each time without a leader.
 * Run it several times a second. Safe for many threads.
 */
final class CaughtUp implements Runnable {
    private final Consistency consistency;
    private final BooleanSupplier led;
    private final CatchUpGate gate;
    private final AtomicBoolean asking = new AtomicBoolean();
    private volatile Optional<String> behind = Optional.of("The leader was not asked yet.");

    /**
     * @param led whether this server leads or knows the leader
     * @param gate is opened when the copy has caught up
     */
    CaughtUp(Consistency consistency, BooleanSupplier led, CatchUpGate gate) {
        this.consistency = Objects.requireNonNull(consistency, "consistency");
        this.led = Objects.requireNonNull(led, "led");
        this.gate = Objects.requireNonNull(gate, "gate");
    }

    /** Why this server's copy may lack changes that clients were told are stored; empty if it has them all. */
    Optional<String> trouble() {
        return behind;
    }

    @Override
    public void run() {
        if (!led.getAsBoolean()) {
            behind = Optional.of("Nobody leads at present.");
        } else if (behind.isPresent() && asking.compareAndSet(false, true)) {
            consistency.barrier().whenComplete((why, error) -> {
                if (error == null && why.isEmpty()) {
                    gate.open();
                }
                behind = error == null ? why : Optional.of("The leader could not be asked: " + error);
                asking.set(false);
            });
        }
    }
}
