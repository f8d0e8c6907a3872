package io.dkron.agent.platform;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Reads the system's process list. On macOS, Java throws if the list grows or a process changes meanwhile, which must not end a run.
 * So a query is repeated, and finally has an empty answer.
 */
final class ProcessInspector {
    private static final System.Logger LOG = System.getLogger(ProcessInspector.class.getName());
    private static final int ATTEMPTS = 20;
    private static final Duration PAUSE = Duration.ofMillis(5);

    private ProcessInspector() {}

    static Optional<Instant> startOf(ProcessHandle process) {
        return query(() -> process.info().startInstant(), Optional.empty());
    }

    static List<ProcessHandle> descendantsOf(ProcessHandle process) {
        return query(() -> process.descendants().toList(), List.of());
    }

    static List<ProcessHandle> all() {
        return query(() -> ProcessHandle.allProcesses().toList(), List.of());
    }

    private static <T> T query(Supplier<T> query, T empty) {
        for (int attempt = 1; ; attempt++) {
            try {
                return query.get();
            } catch (RuntimeException e) {
                if (attempt == ATTEMPTS) {
                    LOG.log(System.Logger.Level.WARNING, "process list not read", e);
                    return empty;
                }
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }
}
