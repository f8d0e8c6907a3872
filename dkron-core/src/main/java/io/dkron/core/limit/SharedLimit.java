package io.dkron.core.limit;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Role;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A limit that all callers share (protocol P37). Anybody may fill it. On top of it, a reserve of a quarter serves those who
 * hold little: nothing yet, or at most an eighth of what is left of the reserve. That share shrinks as the reserve fills, so
 * even many greedy holders leave room for a newcomer.
 *
 * @param subject what is limited, such as "suspensions"
 */
public record SharedLimit(String subject, long limit, Unit unit) {
    private static final int RESERVE_DIVISOR = 4;
    private static final int SHARE_DIVISOR = 8;
    private static final int MAX_NAMED = 3;

    public enum Unit {
        COUNT,
        BYTES
    }

    /** @param held what the holder has already; asked only beyond the limit */
    public boolean admits(long total, LongSupplier held, long more) {
        if (total + more <= limit) {
            return true;
        }
        long left = limit + limit / RESERVE_DIVISOR - Math.max(total, limit);
        long own = held.getAsLong();
        return own + more <= left / SHARE_DIVISOR || (own == 0 && more <= (left + 1) / 2);
    }

    public boolean admits(LimitUsage usage, String holder, long more) {
        return admits(usage.total(), () -> usage.of(holder), more);
    }

    /**
     * Why the holder cannot have so much more; empty if it can.
     *
     * @param reader learns the names of other holders only if it may see all jobs
     */
    public Optional<String> refusal(LimitUsage usage, String holder, long more, Caller reader) {
        if (admits(usage, holder, more)) {
            return Optional.empty();
        }
        List<String> named = Stream.concat(
                        reader.mayAlways(Role.READ) ? usage.largest(MAX_NAMED).stream() : Stream.empty(),
                        Stream.of(holder))
                .distinct()
                .toList();
        long others = usage.total() - named.stream().mapToLong(usage::of).sum();
        return Optional.of("The limit for " + subject + " is " + text(limit) + ", and this needs " + text(more)
                + " more. In use: "
                + named.stream()
                        .map(name -> text(usage.of(name)) + " by " + (name.isEmpty() ? "unnamed callers" : name))
                        .collect(Collectors.joining(", "))
                + (others > 0 ? ", " + text(others) + " by others." : "."));
    }

    private String text(long amount) {
        if (unit == Unit.COUNT) {
            return Long.toString(amount);
        }
        return amount >= 10 << 20 ? (amount >> 20) + " MB" : ((amount + 1023) >> 10) + " kB";
    }
}
