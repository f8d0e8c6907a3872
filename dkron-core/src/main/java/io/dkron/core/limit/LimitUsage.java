package io.dkron.core.limit;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** How much of a {@link SharedLimit} each holder has. Not thread-safe. */
public final class LimitUsage {
    private final Map<String, Long> byHolder = new HashMap<>();
    private long total;

    /** Counts these things. */
    public static <T> LimitUsage count(Collection<T> things, Function<T, String> holder, ToLongFunction<T> amount) {
        LimitUsage usage = new LimitUsage();
        things.forEach(thing -> usage.add(holder.apply(thing), amount.applyAsLong(thing)));
        return usage;
    }

    /** @param amount negative to give it back */
    public void add(String holder, long amount) {
        total += amount;
        byHolder.merge(holder, amount, (held, more) -> held + more == 0 ? null : held + more);
    }

    public long total() {
        return total;
    }

    public long of(String holder) {
        return byHolder.getOrDefault(holder, 0L);
    }

    /** Those who hold most, in that order. */
    public List<String> largest(int count) {
        return byHolder.keySet().stream()
                .sorted(Comparator.comparingLong(this::of).reversed().thenComparing(Comparator.naturalOrder()))
                .limit(count)
                .toList();
    }
}
