package io.dkron.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.connectors.embedded.EmbeddedStore;
import io.dkron.core.store.Batch;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Store;
import io.dkron.core.testing.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OverlayStoreTest {
    /** The last two have another order in UTF-16 than in UTF-8. */
    private static final List<String> KEYS = List.of("a", "b/", "b/1", "b/2", "b/3", "b/4", "c", "b/ｚ", "b/😀");

    private final Random random = new Random(Seeds.get());

    @Test
    void showsWhatAReplicaShowsAfterTheSameBatches(@TempDir Path folder) {
        try (EmbeddedStore base = EmbeddedStore.open(folder.resolve("base"), false, Duration.ofMinutes(1));
                EmbeddedStore replica = EmbeddedStore.open(folder.resolve("replica"), false, Duration.ofMinutes(1))) {
            for (int round = 0; round < 50; round++) {
                OverlayStore overlay = new OverlayStore(base);
                List<Batch> batches = new ArrayList<>();
                for (int i = 0; i < round % 5 + 1; i++) {
                    long index = replica.applied() + 1;
                    Batch batch = batch(replica, index);
                    batches.add(batch);
                    replica.apply(index, batch);
                    overlay.apply(index, batch);
                }
                assertSamePages(overlay, replica);
                base.apply(base.applied() + 1, batches);
            }
        }
    }

    /** A quarter of them is refused. The length of a value identifies it in an entry's text. */
    private Batch batch(Store replica, long index) {
        List<String> keys = new ArrayList<>(KEYS);
        Collections.shuffle(keys, random);
        long version = replica.get(keys.get(0)).map(Entry::version).orElse(Batch.ABSENT);
        return new Batch()
                .expect(keys.get(0), random.nextInt(4) == 0 ? version + 1 : version)
                .put(keys.get(1), new byte[(int) index])
                .delete(keys.get(2));
    }

    private static void assertSamePages(Store overlay, Store replica) {
        for (String prefix : List.of("", "b/")) {
            for (String after : List.of("", "a", "b/", "b/2", "b/ｚ", "c")) {
                for (int limit : List.of(1, 2, 100)) {
                    assertThat(overlay.list(prefix, after, limit))
                            .hasToString(replica.list(prefix, after, limit).toString());
                }
            }
        }
    }
}
