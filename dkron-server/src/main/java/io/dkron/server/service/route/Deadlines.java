package io.dkron.server.service.route;

import io.dkron.core.engine.Receipt;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Stamps changes as they arrive. A client may give up and send a newer change to another server, which the older one
 * must not undo later (protocol P16). It follows this server's copy, since a change that is read after a stall may
 * be older than everything that the copy has received since. Safe for many threads.
 */
public final class Deadlines {
    /** How long after a change was read the leader makes it whatever else has changed; clients wait longer than that. */
    public static final Duration DECIDED_WITHIN = Duration.ofSeconds(2);

    /** @param until see {@link io.dkron.core.engine.Request#until} */
    public record Stamp(Instant until, Receipt receipt) {
        /** Whether the change's age is unknown, so that it counts as late from the start. */
        public boolean afterStall() {
            return !until.isAfter(receipt.at());
        }
    }

    private final StallWatch stalls;
    private final InstantSource time;
    private final LongSupplier position;
    private final AtomicLong beforeStall = new AtomicLong();

    /**
     * @param time the leader's time, as this node knows it
     * @param position of the newest commit in this server's copy
     */
    public Deadlines(StallWatch stalls, InstantSource time, LongSupplier position) {
        this.stalls = Objects.requireNonNull(stalls, "stalls");
        this.time = Objects.requireNonNull(time, "time");
        this.position = Objects.requireNonNull(position, "position");
    }

    /** The stamp of a change that was completely read at this moment. */
    public Stamp next() {
        long newest = position.getAsLong(); // first: a stall may begin between any two of these lines
        Instant now = time.instant();
        return stalls.stalled()
                ? new Stamp(now, new Receipt(now, beforeStall.get()))
                : new Stamp(now.plus(DECIDED_WITHIN), new Receipt(now, newest));
    }

    /** Call it after each change of the copy, and regularly: what arrived after a stall counts once that is over. */
    public void followCopy() {
        long newest = position.getAsLong();
        if (!stalls.stalled()) {
            beforeStall.accumulateAndGet(newest, Math::max);
        }
    }
}
