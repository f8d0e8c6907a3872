package io.dkron.connectors.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.testing.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With a scanner that remembers every empty range. */
class RocksScannerTest {
    private final Random random = new Random(Seeds.get());
    private final NavigableSet<String> keys = new TreeSet<>();
    private RocksEngine engine;

    @BeforeEach
    void open(@TempDir Path folder) throws IOException {
        NumberedBatches.open(folder).close();
        engine = RocksEngine.open(folder.resolve("dkron.store"), new RocksScanner(0));
    }

    @AfterEach
    void close() {
        engine.abandon();
    }

    private String anyKey() {
        return Integer.toString(random.nextInt(1 << random.nextInt(8)), 3) + (random.nextInt(5) == 0 ? "\0" : "");
    }

    private void put(String key) {
        keys.add(key);
        engine.put(key, new StoredValue(1, new byte[1]));
    }

    private void change() {
        Optional.ofNullable(keys.ceiling(anyKey())).filter(keys::remove).ifPresent(engine::delete);
        if (random.nextInt(3) > 0) {
            put(anyKey());
        }
        engine.commit(engine.applied(), false);
    }

    private List<String> list(String prefix, String from, int limit, Runnable atEach) {
        List<String> found = new ArrayList<>();
        engine.scan(prefix, from, (key, value) -> {
            atEach.run();
            return found.add(key) && found.size() < limit;
        });
        return found;
    }

    @Test
    void listsEqualThoseOfASortedSetWhileItChanges() {
        for (int step = 0; step < 10_000; step++) {
            change();
            String prefix = random.nextInt(3) == 0 ? "" : anyKey();
            String from = random.nextBoolean() ? prefix : prefix + anyKey();
            List<String> expected = keys.tailSet(from).stream()
                    .filter(key -> key.startsWith(prefix))
                    .limit(5)
                    .toList();

            assertThat(list(prefix, from, 5, random.nextBoolean() ? this::change : () -> {}))
                    .isEqualTo(expected);
        }
    }

    @Test
    void eachListOfAnotherThreadSeesWholeCommits() {
        put("500");
        engine.commit(engine.applied(), false);
        AtomicBoolean done = new AtomicBoolean();
        CompletableFuture<Void> reader = CompletableFuture.runAsync(() -> {
            while (!done.get()) {
                assertThat(list("", "", 3, () -> {})).hasSize(1);
            }
        });
        try {
            for (int step = 0; step < 3_000 && !reader.isDone(); step++) {
                engine.delete(keys.pollFirst());
                put(Integer.toString(random.nextInt(50)));
                engine.commit(engine.applied(), false);
                assertThat(list("", "", 3, () -> {})).containsExactlyElementsOf(keys);
            }
        } finally {
            done.set(true);
            reader.join();
        }
    }
}
