package io.dkron.connectors.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.store.Batch;
import io.dkron.core.store.Entries;
import io.dkron.core.store.LocalStore;
import io.dkron.core.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A killed server with MVStore has left its last batches in the redo file. */
class RedoFileTest {

    private final long seed = Seeds.get();
    private final Random random = new Random(seed);
    private final List<State> states = new ArrayList<>();
    private final Map<String, String> entries = new TreeMap<>();
    private int copies;

    @TempDir
    Path folder;

    private record State(LocalStore.Position position, Map<String, String> entries) {
        static State of(EmbeddedStore store) {
            Map<String, String> entries = new TreeMap<>();
            new Entries(store, "", "", 1_000)
                    .forEachRemaining(
                            each -> entries.put(each.key(), each.version() + ":" + Arrays.hashCode(each.value())));
            return new State(store.position(), entries);
        }
    }

    @Test
    void P9aKillLosesNothingBeforeOrAfterTheConversion() throws IOException {
        Path live = folder.resolve("live");
        try (MvStoreWriter writer = new MvStoreWriter(live)) {
            for (int kill = 0; kill < 10; kill++) {
                if (random.nextBoolean()) {
                    writer.commit();
                }
                defer(writer, 1 + random.nextInt(30));
                try (EmbeddedStore store = open(copy(live))) {
                    assertThat(State.of(store)).as("seed %d", seed).isEqualTo(states.getLast());
                    store.upgrade();
                    assertThat(State.of(store)).as("seed %d", seed).isEqualTo(states.getLast());
                }
            }
        }
    }

    @Test
    void P9aPowerFailureThatDamagesTheRedoFileLeavesAnEarlierState() throws IOException {
        Path live = folder.resolve("live");
        try (MvStoreWriter writer = new MvStoreWriter(live)) {
            defer(writer, 40);
            writer.commit();
            writer.force();
            defer(writer, 15); // the rest of the file has records from before
        }
        for (int damage = 0; damage < 30; damage++) {
            Path left = copy(live);
            byte[] redo = Files.readAllBytes(left.resolve("dkron.redo"));
            int at = random.nextInt(redo.length / 2);
            redo[at] ^= (byte) (1 + random.nextInt(255));
            Files.write(left.resolve("dkron.redo"), random.nextBoolean() ? redo : Arrays.copyOf(redo, at));

            try (EmbeddedStore opened = open(left)) {
                assertThat(State.of(opened)).as("seed %d", seed).isIn(states.subList(39, 55));
            }
        }
    }

    private static EmbeddedStore open(Path place) {
        return EmbeddedStore.open(place, true, Duration.ofSeconds(10));
    }

    /** Puts and deletes; some batches are empty. */
    private void defer(MvStoreWriter writer, int batches) throws IOException {
        for (int i = 0; i < batches; i++) {
            Batch batch = new Batch();
            for (int writes = random.nextInt(5); writes > 0; writes--) {
                byte[] value = new byte[random.nextInt(2_000)];
                random.nextBytes(value);
                String key = "schlüssel/" + random.nextInt(40);
                batch = random.nextInt(5) == 0 ? batch.delete(key) : batch.put(key, value);
            }
            writer.defer(batch);
            Applied now = writer.applied();
            batch.writes()
                    .forEach((key, value) -> value.ifPresentOrElse(
                            bytes -> entries.put(key, now.index() + ":" + Arrays.hashCode(bytes)),
                            () -> entries.remove(key)));
            states.add(new State(new LocalStore.Position(now.index(), now.hash()), Map.copyOf(entries)));
        }
    }

    private Path copy(Path place) throws IOException {
        Path copy = Files.createDirectory(folder.resolve("copy-" + copies++));
        for (String name : List.of("dkron.store", "dkron.mark", "dkron.redo")) {
            Files.copy(place.resolve(name), copy.resolve(name));
        }
        return copy;
    }
}
