package io.dkron.spring;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The resource holders of this thread whose transactions are known to be open. Spring does not tell: it keeps a holder bound, and
 * marked as active, while the callbacks after the end of its transaction run.
 */
final class OpenResourceTracker {
    private static final ThreadLocal<List<Object>> OPEN = new ThreadLocal<>();

    private OpenResourceTracker() {}

    static void opened(List<Object> holders) {
        List<Object> open = new ArrayList<>(current());
        open.addAll(holders);
        set(open);
    }

    static void ended(List<Object> holders) {
        set(current().stream().filter(holder -> !holders.contains(holder)).toList());
    }

    static boolean isOpen(Object holder) {
        return current().contains(holder);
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
