package io.dkron.spring;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * The resource holders of this thread whose transactions are known to be open. Spring does not tell: it keeps a holder bound, and
 * marked as active, while the callbacks after the end of its transaction run.
 */
final class OpenResourceTracker {
    private static final ThreadLocal<List<Object>> OPEN = new ThreadLocal<>();

    /** Weak, since Spring does not tell when it unbinds a holder. */
    private static final ThreadLocal<Set<Object>> OBSERVED =
            ThreadLocal.withInitial(() -> Collections.newSetFromMap(new WeakHashMap<>()));

    private OpenResourceTracker() {}

    static void opened(List<Object> holders) {
        List<Object> open = new ArrayList<>(current());
        open.addAll(holders);
        set(open);
        OBSERVED.get().addAll(holders);
    }

    static void ended(List<Object> holders) {
        set(current().stream().filter(holder -> !holders.contains(holder)).toList());
    }

    static boolean isOpen(Object holder) {
        return current().contains(holder);
    }

    /** Whether its transaction was seen to begin, so that {@link #isOpen} is certain either way. */
    static boolean wasObserved(Object holder) {
        return OBSERVED.get().contains(holder);
    }

    private static List<Object> current() {
        return Optional.ofNullable(OPEN.get()).orElse(List.of());
    }

    private static void set(List<Object> open) {
        if (open.isEmpty()) {
            OPEN.remove();
        } else {
            OPEN.set(open);
        }
    }
}
