package io.dkron.connectors.embedded;

import io.dkron.core.store.StoreException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Reads a store's files in small steps, to find damage before a compaction or a restart does. It remembers the pass that
 * is under way and when the next step is due. A pass without a finding withdraws an earlier report, since the damaged
 * file may have been replaced. The caller passes {@link System#nanoTime()}. Thread-safe.
 */
final class DamageChecker {
    private static final System.Logger LOG = System.getLogger(DamageChecker.class.getName());
    private static final long FIRST_PAUSE = Duration.ofSeconds(10).toNanos();
    private static final long MIN_PAUSE = Duration.ofMinutes(5).toNanos();
    private static final long MAX_PAUSE = Duration.ofDays(1).toNanos();

    /** One megabyte a second. */
    private static final long NANOS_PER_BYTE = 1_000;

    /** The pause after a pass is so many times as long as the pass. */
    private static final int PAUSE_FACTOR = 20;

    private record Pass(RocksEngine engine, RocksCheck check, long begun, Optional<StoreException> knownDamage) {}

    private final StoreDirectory directory;
    private Optional<Pass> pass = Optional.empty();
    private long due;

    DamageChecker(StoreDirectory directory, long now) {
        this.directory = directory;
        due = now + FIRST_PAUSE;
    }

    synchronized void stepIfDue(RocksEngine engine, long now) {
        if (now - due < 0) {
            return;
        }
        Pass current = pass.filter(open -> open.engine().equals(engine))
                .orElseGet(() -> new Pass(engine, engine.check(), now, directory.damage()));
        try {
            OptionalLong bytes = current.check().step();
            if (bytes.isPresent()) {
                pass = Optional.of(current);
                due = now + bytes.getAsLong() * NANOS_PER_BYTE;
                return;
            }
            current.knownDamage().ifPresent(directory::withdraw);
        } catch (RuntimeException e) {
            if (engine.isClosed()) {
                LOG.log(System.Logger.Level.DEBUG, "store closed during its check", e);
            } else {
                StoreException explained = directory.explain(e); // records it if it is damage
                LOG.log(System.Logger.Level.WARNING, "store check failed reason=\"{0}\"", explained.getMessage());
            }
        }
        pass = Optional.empty();
        due = now + Math.max(MIN_PAUSE, Math.min(MAX_PAUSE, PAUSE_FACTOR * (now - current.begun())));
    }
}
