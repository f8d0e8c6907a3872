package io.dkron.core.execution;

import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What the admission granted a run when it started. Only the leader needs it; it is no part of an order.
 *
 * @param pools the slots that the run holds until it is settled, by pool
 * @param queuedAt when it entered the queue; empty if it did not wait there
 * @param repeats how many earlier attempts were lost and ran again; they use no retry (protocol P45)
 */
public record RunTicket(SortedMap<String, Integer> pools, Optional<Instant> queuedAt, int repeats) {
    public static final RunTicket NONE = new RunTicket(new TreeMap<>(), Optional.empty());

    public RunTicket {
        pools = SortedMaps.copyOf(pools);
        Objects.requireNonNull(queuedAt, "queuedAt");
    }

    public RunTicket(SortedMap<String, Integer> pools, Optional<Instant> queuedAt) {
        this(pools, queuedAt, 0);
    }

    public RunTicket withRepeats(int count) {
        return new RunTicket(pools, queuedAt, count);
    }
}
