package io.dkron.server.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.config.Settings;
import io.dkron.core.engine.Event;
import io.dkron.core.history.Change.Subject;
import io.dkron.core.history.ChangeRecords;
import io.dkron.core.history.ChangeRepository;
import io.dkron.core.store.Batch;
import io.dkron.core.store.Keys;
import io.dkron.core.store.MemoryStore;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HistoryCleanupTest {
    private static final Instant NOW = Instant.parse("2026-03-01T10:00:00Z");

    private final Keys keys = new Keys("dkron");
    private final MemoryStore store = new MemoryStore();
    private final List<String> forgotten = new ArrayList<>();

    /** A record of that age. @return its key */
    private String record(String job, Duration age, int bytes) {
        long id = ChronoUnit.MICROS.between(Instant.EPOCH, NOW.minus(age));
        String key = ChangeRecords.key(keys, new Subject(Subject.JOB, job), id);
        store.commit(new Batch().put(key, new byte[bytes]));
        return key;
    }

    private List<String> forgotten(boolean leads, Map<String, String> settings) {
        forgotten.clear();
        new HistoryCleanup(
                        new ChangeRepository(store, keys),
                        Settings.from(name -> Optional.ofNullable(settings.get(name)))
                                .orThrow(),
                        () -> leads,
                        Runnable::run,
                        () -> NOW,
                        event -> forgotten.addAll(((Event.Forget) event.apply(NOW)).keys()))
                .run();
        return forgotten;
    }

    @Test
    void theLeaderKeepsWhatTheSettingsSay() {
        String ancient = record("a", Duration.ofDays(401), 10);
        String old = record("b", Duration.ofDays(31), 10);
        for (int i = 0; i < 12; i++) {
            record("c" + i, Duration.ofDays(1), 100_000);
        }
        assertThat(forgotten(true, Map.of())).containsExactly(ancient);
        assertThat(forgotten(true, Map.of("dkron.audit-kept", "720h"))).containsExactly(ancient, old);
        assertThat(forgotten(true, Map.of("dkron.audit-max", "1MiB")))
                .hasSize(4)
                .contains(ancient, old);
        assertThat(forgotten(false, Map.of())).isEmpty();
    }
}
