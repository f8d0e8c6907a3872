package io.dkron.connectors.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.store.Batch;
import io.dkron.core.store.Entries;
import io.dkron.core.store.LocalStore;
import io.dkron.core.testing.Seeds;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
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

/** Batches of a log wait in the redo file. A copy of the open store's files is what a kill leaves. */
class RedoFileTest {
    private static final long NEVER_FULL = 1L << 30;

    private final long seed = Seeds.get();
    private final Random random = new Random(seed);
    private final List<State> states = new ArrayList<>();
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
    void P9aBatchOfALogNeitherWritesNorForcesTheStoreFile() {
        try (DiskRecorder disk = new DiskRecorder();
                EmbeddedStore store = EmbeddedStore.open(folder, true, Duration.ofSeconds(10))) {
            int before = disk.moments();

            store.apply(1, new Batch().put("k", new byte[] {1}));

            assertThat(store.get("k").orElseThrow().value()).containsExactly(1);
            assertThat(disk.moments()).isEqualTo(before);
        }
    }

    @Test
    void P9aKillLosesNothingAlsoAfterEarlierKills() throws IOException {
        Path place = folder.resolve("first");
        for (int kill = 0; kill < 25; kill++) {
            try (EmbeddedStore store = open(place, random.nextInt(60_000))) {
                if (kill > 0) {
                    assertThat(State.of(store)).as("seed %d", seed).isEqualTo(states.get(states.size() - 1));
                }
                apply(store, 1 + random.nextInt(30));
                place = copy(place);
            }
        }
    }

    @Test
    void P9aPowerFailureThatDamagesTheRedoFileLeavesAnEarlierState() throws IOException {
        Path live = folder.resolve("live");
        try (EmbeddedStore store = open(live, NEVER_FULL)) {
            apply(store, 40);
            store.sync();
            apply(store, 15); // the rest of the file has records from before
            for (int damage = 0; damage < 30; damage++) {
                Path left = copy(live);
                byte[] redo = Files.readAllBytes(left.resolve("dkron.redo"));
                int at = random.nextInt(redo.length / 2);
                redo[at] ^= (byte) (1 + random.nextInt(255));
                Files.write(left.resolve("dkron.redo"), random.nextBoolean() ? redo : Arrays.copyOf(redo, at));

                try (EmbeddedStore opened = open(left, NEVER_FULL)) {
                    assertThat(State.of(opened)).as("seed %d", seed).isIn(states.subList(39, 55));
                }
            }
        }
    }

    @Test
    void theMarkDoesNotCountWhatOnlyTheRedoFileHas() throws IOException {
        Path killed;
        try (EmbeddedStore store = open(folder.resolve("live"), NEVER_FULL)) {
            apply(store, 3);
            killed = copy(folder.resolve("live"));
        }
        try (EmbeddedStore store = open(killed, NEVER_FULL)) {
            assertThat(store.applied()).isEqualTo(3);
            killed = copy(killed);
        }
        Files.delete(killed.resolve("dkron.redo"));

        try (EmbeddedStore store = open(killed, NEVER_FULL)) {
            assertThat(store.applied()).isZero();
        }
    }

    @Test
    void readingWhatAKillLeftChangesNoFile() throws IOException {
        Path killed;
        try (EmbeddedStore store = open(folder.resolve("live"), NEVER_FULL)) {
            apply(store, 5);
            killed = copy(folder.resolve("live"));
        }
        Path before = copy(killed);

        try (EmbeddedStore store = open(killed, NEVER_FULL)) {
            assertThat(State.of(store)).isEqualTo(states.get(4));
        }

        for (String name : List.of("dkron.store", "dkron.mark", "dkron.redo")) {
            assertThat(killed.resolve(name)).hasSameBinaryContentAs(before.resolve(name));
        }
    }

    @Test
    void aClosedStoreHasEverythingInItsFile() {
        try (EmbeddedStore store = open(folder, NEVER_FULL)) {
            apply(store, 5);
        }

        assertThat(folder.resolve("dkron.redo")).doesNotExist();
        try (EmbeddedStore store = open(folder, NEVER_FULL)) {
            assertThat(State.of(store)).isEqualTo(states.get(4));
        }
    }

    @Test
    void aStoreThatReplacesAnotherGetsNoneOfItsChanges() throws IOException {
        ByteArrayOutputStream image = new ByteArrayOutputStream();
        try (EmbeddedStore store = open(folder, NEVER_FULL)) {
            store.writeImage(image);
            apply(store, 5);

            store.receive(new ByteArrayInputStream(image.toByteArray())).putInPlace();

            assertThat(store.applied()).isZero();
            assertThat(State.of(store).entries()).isEmpty();
        }
    }

    private static EmbeddedStore open(Path place, long maxDeferredBytes) {
        return EmbeddedStore.open(place, true, Duration.ofSeconds(10), maxDeferredBytes);
    }

    /** Puts and deletes; some batches are empty or refused. */
    private void apply(EmbeddedStore store, int batches) {
        for (int i = 0; i < batches; i++) {
            Batch batch = random.nextInt(8) == 0 ? new Batch().expect("missing", 7) : new Batch();
            for (int writes = random.nextInt(5); writes > 0; writes--) {
                byte[] value = new byte[random.nextInt(2_000)];
                random.nextBytes(value);
                String key = "schlüssel/" + random.nextInt(40);
                batch = random.nextInt(5) == 0 ? batch.delete(key) : batch.put(key, value);
            }
            store.apply(store.applied() + 1, batch);
            states.add(State.of(store));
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
