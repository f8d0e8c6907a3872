package io.dkron.server.leader;

import io.dkron.core.engine.TimeKeeper;
import io.dkron.core.time.GoDuration;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The engine's time, computed from the clocks of this machine and the other servers (protocol P17). Safe for many
 * threads.
 */
public final class EngineClock implements InstantSource {
    private static final Logger LOG = System.getLogger(EngineClock.class.getName());

    private final InstantSource wall;
    private final LongSupplier nanoTime;
    private final Supplier<Map<String, Duration>> others;
    private final TimeKeeper keeper;
    private Instant last;
    private long lastNanos;

    /** The clock of a single server. */
    public EngineClock(InstantSource wall, LongSupplier nanoTime) {
        this(wall, nanoTime, Map::of);
    }

    /**
     * @param others how far the wall clock of each other server within reach is ahead of this one's, measured within
     *     the last {@link TimeKeeper#FRESH}; called often, must not block
     */
    public EngineClock(InstantSource wall, LongSupplier nanoTime, Supplier<Map<String, Duration>> others) {
        this.wall = Objects.requireNonNull(wall, "wall");
        this.nanoTime = Objects.requireNonNull(nanoTime, "nanoTime");
        this.others = Objects.requireNonNull(others, "others");
        last = wall.instant();
        lastNanos = nanoTime.getAsLong();
        keeper = new TimeKeeper(last, lastNanos);
    }

    @Override
    public Instant instant() {
        Map<String, Duration> offsets = others.get();
        synchronized (this) {
            long nanos = nanoTime.getAsLong();
            Instant now = keeper.now(wall.instant(), nanos, offsets);
            logStep(Duration.between(last, now).minusNanos(nanos - lastNanos));
            last = now;
            lastNanos = nanos;
            return now;
        }
    }

    private static void logStep(Duration step) {
        if (TimeKeeper.isStep(step)) {
            LOG.log(
                    Level.WARNING,
                    "clock step accepted direction={0} by={1}",
                    step.isNegative() ? "back" : "forward",
                    GoDuration.format(step.abs().plusMillis(500).truncatedTo(ChronoUnit.SECONDS)));
        }
    }

    /**
     * Sets the engine's time to the wall clock when this server begins to lead. Do not call it for another takeover by
     * the same leader, after a store failure: it would accept a clock step that no server confirmed.
     */
    public synchronized void elected() {
        keeper.restart(wall.instant(), nanoTime.getAsLong());
    }

    /** Whether this server's clock is accurate enough to lead. If not, a leader transfers its leadership. */
    public boolean eligible() {
        return TimeKeeper.eligible(others.get());
    }

    /** How far the wall clock is ahead of the engine's time; positive when it was stepped forward. */
    public Duration offset() {
        Instant engine = instant();
        return Duration.between(engine, wall.instant());
    }
}
