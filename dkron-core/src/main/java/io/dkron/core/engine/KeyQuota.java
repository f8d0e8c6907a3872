package io.dkron.core.engine;

import io.dkron.core.limit.SharedLimit;
import java.time.Duration;
import java.util.stream.Stream;

/**
 * What a client's key counts against while it is remembered (protocol P16, P37).
 *
 * @param holder who uses the room; empty in records of versions that did not note it
 */
public record KeyQuota(Room room, String holder) {
    public static final KeyQuota UNKNOWN = new KeyQuota(Room.DAY, "");

    /** The parts of the leader's memory for keys. The names are stored. */
    public enum Room {
        /** Keys that callers choose. */
        DAY(Duration.ofHours(24), 2),
        /** Keys that a client needs only while it retries. */
        SHORT(Duration.ofMinutes(10), 4),
        /** Keys of requests that stop work, if their own room is full. */
        EMERGENCY(Duration.ofHours(24), 64);

        private final Duration kept;
        private final int heapDivisor;

        Room(Duration kept, int heapDivisor) {
            this.kept = kept;
            this.heapDivisor = heapDivisor;
        }

        public Duration kept() {
            return kept;
        }

        /** @param jobsHeap most bytes of memory that all jobs together may take */
        public SharedLimit limit(long jobsHeap) {
            return new SharedLimit(
                    "requests with an Idempotency-Key from the last "
                            + (this == SHORT ? kept.toMinutes() + " minutes" : kept.toHours() + " hours"),
                    jobsHeap / heapDivisor,
                    SharedLimit.Unit.BYTES);
        }

        /** {@link #DAY} for a room of a later version. */
        static Room named(String name) {
            return Stream.of(values())
                    .filter(room -> room.name().equals(name))
                    .findFirst()
                    .orElse(DAY);
        }
    }
}
