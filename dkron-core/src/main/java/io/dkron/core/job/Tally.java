package io.dkron.core.job;

import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.OptionalLong;

/**
 * Counts of a job's firings and results. They only grow, so those of any period are the difference of two tallies.
 * Immutable.
 *
 * <p>Stored as the counters that are not zero, in order: a byte for which one, then its value in groups of seven bits.
 */
public final class Tally {
    public static final Tally NONE = new Tally(new byte[0]);
    private static final int COUNTERS = 256;
    private static final int USUAL_COUNTERS = 16;
    private static final int MISSED = 16;

    /** Single counters. Their order is stored, as that of {@link MissedFirings.Reason}. */
    public enum Count {
        FIRED,
        SUCCEEDED,
        FAILED,
        CANCELLED,
        KEPT,
        BROKEN,
        SUCCESS_MILLIS,
        /** Executions that succeeded, beyond one for each run that did; so most jobs need no such counter. */
        EXTRA_SUCCEEDED,
        /** Likewise for failed executions: retries, and further nodes. */
        EXTRA_FAILED
    }

    /** Times, counted in buckets that grow by a constant factor from a millisecond on. */
    public enum Times {
        DURATION(32, 4),
        LATENESS(160, 2);

        private static final int DOUBLINGS = 32;
        private final int first;
        private final int perDoubling;

        Times(int first, int perDoubling) {
            this.first = first;
            this.perDoubling = perDoubling;
        }
    }

    private final byte[] bytes;

    private Tally(byte[] bytes) {
        this.bytes = bytes;
    }

    public static Tally of(byte[] stored) {
        return stored.length == 0 ? NONE : new Tally(stored.clone());
    }

    public byte[] bytes() {
        return Arrays.copyOf(bytes, bytes.length);
    }

    public boolean isEmpty() {
        return bytes.length == 0;
    }

    /** Its counters, to read or change. */
    public Sums sums() {
        return new Sums().add(this, 1);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Tally tally && Arrays.equals(bytes, tally.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return Base64.getEncoder().encodeToString(bytes);
    }

    /** The counters of a tally, for one thread. */
    public static final class Sums {
        // Most counters are zero, and each run makes new sums. So only those that change get a place.
        private final short[] places = new short[COUNTERS]; // place 0 stays zero
        private long[] values = new long[USUAL_COUNTERS];
        private short used;

        private Sums() {}

        private long get(int counter) {
            return values[places[counter]];
        }

        private Sums add(int counter, long more) {
            if (places[counter] == 0) {
                places[counter] = ++used;
                if (used == values.length) {
                    values = Arrays.copyOf(values, 2 * used);
                }
            }
            values[places[counter]] += more;
            return this;
        }

        /** @param factor -1 to subtract */
        public Sums add(Tally other, int factor) {
            byte[] from = other.bytes;
            int at = 0;
            while (at + 1 < from.length) {
                int counter = from[at++] & 0xFF;
                int shift = 0;
                do {
                    add(counter, factor * ((from[at] & 0x7FL) << shift));
                    shift += 7;
                } while (from[at++] < 0 && at < from.length);
            }
            return this;
        }

        public Sums add(Count count, long more) {
            return add(count.ordinal(), more);
        }

        public Sums add(MissedFirings.Reason reason, long more) {
            return add(MISSED + reason.ordinal(), more);
        }

        public Sums add(Times times, Duration time) {
            long bucket = Math.round(
                    StrictMath.log((double) Math.max(1, time.toMillis())) / StrictMath.log(2) * times.perDoubling);
            return add(times.first + (int) Math.min(bucket, Times.DOUBLINGS * times.perDoubling - 1), 1);
        }

        public long get(Count count) {
            return get(count.ordinal());
        }

        public long get(MissedFirings.Reason reason) {
            return get(MISSED + reason.ordinal());
        }

        /** Milliseconds that this share of the times does not exceed; empty without times. */
        public OptionalLong quantile(Times times, double share) {
            long all = 0;
            for (int bucket = 0; bucket < Times.DOUBLINGS * times.perDoubling; bucket++) {
                all += get(times.first + bucket);
            }
            int bucket = -1;
            for (long seen = 0; seen < all * share; seen += get(times.first + bucket)) {
                bucket++;
            }
            return bucket < 0
                    ? OptionalLong.empty()
                    : OptionalLong.of(Math.round(Math.pow(2, bucket / (double) times.perDoubling)));
        }

        /** Counters below zero become zero. */
        public Tally tally() {
            ByteArrayOutputStream out = new ByteArrayOutputStream(64);
            for (int counter = 0; counter < COUNTERS; counter++) {
                if (get(counter) > 0) {
                    out.write(counter);
                    for (long rest = get(counter); rest > 0; rest >>= 7) {
                        out.write((int) (rest & 0x7F | (rest > 0x7F ? 0x80 : 0)));
                    }
                }
            }
            return new Tally(out.toByteArray());
        }
    }
}
