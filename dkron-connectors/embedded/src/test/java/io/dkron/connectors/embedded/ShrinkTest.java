package io.dkron.connectors.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.store.Batch;
import io.dkron.core.store.Entries;
import io.dkron.core.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A store that nothing is written to gives unused space back, and then comes to rest. */
class ShrinkTest {
    private static final int KEYS = 20_000;
    private static final int VALUE = 1_000;
    private static final long MB = 1 << 20;

    @TempDir
    Path folder;

    private final Random random = new Random(Seeds.get());
    private final Map<String, byte[]> expected = new HashMap<>();

    private EmbeddedStore open() {
        return EmbeddedStore.open(folder, true, Duration.ofSeconds(10));
    }

    /** In random order, and then deletes all but so many percent. */
    private void fillAndPurge(EmbeddedStore store, int percent) {
        for (int i = 0; i < KEYS / 500; i++) {
            Batch batch = new Batch();
            for (int k = 0; k < 500; k++) {
                byte[] value = new byte[VALUE];
                random.nextBytes(value);
                String key = "task/" + Long.toHexString(random.nextLong());
                batch.put(key, value);
                expected.put(key, value);
            }
            store.apply(store.applied() + 1, batch);
        }
        Batch purge = new Batch();
        for (String key : List.copyOf(expected.keySet())) {
            if (random.nextInt(100) >= percent) {
                purge.delete(key);
                expected.remove(key);
            }
        }
        store.apply(store.applied() + 1, purge);
        store.sync();
    }

    private static void idle(EmbeddedStore store) {
        for (int i = 0; i < 300; i++) {
            store.checkpoint();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10, 50})
    void theFileShrinksToLittleMoreThanItsContent(int percent) throws IOException {
        Path file = folder.resolve("dkron.store");
        try (EmbeddedStore store = open()) {
            fillAndPurge(store, percent);
            long limit = 2L * expected.size() * VALUE + 4 * MB;
            assertThat(Files.size(file)).isGreaterThan(2 * limit);
            long position = store.applied();

            idle(store);

            assertThat(Files.size(file)).isLessThan(limit);
            assertThat(store.liveSize()).isBetween((long) expected.size() * VALUE * 3 / 4, Files.size(file));
            assertThat(store.applied()).isEqualTo(position);
            byte[] atRest = Files.readAllBytes(file);
            idle(store);
            assertThat(Files.mismatch(file, Files.write(folder.resolve("copy"), atRest)))
                    .isEqualTo(-1);
        }
        try (EmbeddedStore store = open()) {
            Map<String, byte[]> found = new HashMap<>();
            new Entries(store, "", "", 10_000).forEachRemaining(entry -> found.put(entry.key(), entry.value()));
            assertThat(found.keySet()).isEqualTo(expected.keySet());
            found.forEach((key, value) -> assertThat(value).isEqualTo(expected.get(key)));
        }
    }

    @Test
    void aFileThatWasLeftLargeShrinksAfterARestart() {
        try (EmbeddedStore store = open()) {
            fillAndPurge(store, 0);
        }
        try (EmbeddedStore store = open()) {
            assertThat(store.size()).isGreaterThan(20 * MB);
            idle(store);
            assertThat(store.size()).isLessThan(4 * MB);
        }
    }

    @Test
    void anAttemptThatGainsNothingEndsUntilThereIsMuchMoreWaste() {
        ShrinkPolicy policy = new ShrinkPolicy();
        int steps = 0;
        for (; policy.wantsStep(100 * MB, 20 * MB); steps++) {
            policy.moved(2 * MB);
        }

        assertThat(steps).isBetween(10, 40);
        assertThat(policy.wantsStep(110 * MB, 20 * MB)).isFalse();
        assertThat(policy.wantsStep(150 * MB, 20 * MB)).isTrue();
    }
}
