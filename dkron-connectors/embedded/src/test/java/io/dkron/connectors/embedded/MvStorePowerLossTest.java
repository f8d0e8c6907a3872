package io.dkron.connectors.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.connectors.embedded.DiskRecorder.Disk;
import io.dkron.core.store.Batch;
import io.dkron.core.store.Entries;
import io.dkron.core.store.Entry;
import io.dkron.core.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a disk may hold after a kill or a loss of power, at every kind of moment: the store opens with all that was acknowledged. */
@Tag("slow")
class MvStorePowerLossTest {
    private static final boolean LONG = Boolean.getBoolean("dkron.tests.long");

    @TempDir
    Path folder;

    private enum Use {
        /** Each commit is forced before it is acknowledged. */
        ALONE(60, 3_000, 3, 8),
        /** The same with a file that is compacted meanwhile. */
        ALONE_LARGE(250, 60_000, 1, 3),
        /** Commits come from a log, which is cut after the store was forced, now and then. */
        BEHIND_A_LOG(60, 3_000, 3, 8),
        BEHIND_A_LOG_LARGE(250, 60_000, 1, 3);

        final int keys;
        final int longest;
        final int histories;
        final int moments;

        Use(int keys, int longest, int histories, int moments) {
            this.keys = keys;
            this.longest = longest;
            this.histories = LONG ? 20 * histories : histories;
            this.moments = LONG ? 30 : moments;
        }
    }

    /** What the store holds after each batch. */
    private final List<Map<String, byte[]>> states = new ArrayList<>();

    @ParameterizedTest
    @EnumSource(Use.class)
    void P9whateverTheDiskLostOfWhatWasNotForcedAllThatWasAcknowledgedIsThere(Use use) throws Exception {
        for (int history = 0; history < use.histories; history++) {
            long seed = Seeds.get() + history;
            Random random = new Random(seed);
            DiskRecorder disk = live(use, random, folder.resolve("live-" + history));
            for (int i = 0; i < use.moments; i++) {
                int moment = random.nextInt(disk.moments() + 1);
                boolean kill = random.nextInt(3) == 0;
                Disk left = kill ? disk.killedAt(moment) : disk.powerLostAt(moment, random);
                if (left.acknowledged() > 0) {
                    check(left, use + " seed " + seed + " moment " + moment + (kill ? " killed" : ""));
                }
            }
        }
    }

    private DiskRecorder live(Use use, Random random, Path place) throws IOException {
        states.clear();
        states.add(Map.of());
        DiskRecorder disk = new DiskRecorder();
        try (MvStoreWriter store = new MvStoreWriter(place, disk)) {
            int batches = use.keys + random.nextInt(200);
            for (int i = 1; i <= batches; i++) {
                store.defer(batch(use, random));
                boolean force = use == Use.ALONE || use == Use.ALONE_LARGE || random.nextInt(20) == 0;
                if (force || random.nextInt(3) == 0) { // so that unforced commits hold one batch or several
                    store.commit();
                }
                if (force) {
                    store.force();
                    disk.acknowledged(i);
                }
                if (force && i % 40 == 0) {
                    store.compact();
                }
            }
        }
        return disk;
    }

    private Batch batch(Use use, Random random) {
        Batch batch = new Batch();
        Map<String, byte[]> state = new TreeMap<>(states.get(states.size() - 1));
        for (int k = random.nextInt(4); k >= 0; k--) {
            String key = "key/" + random.nextInt(use.keys);
            if (batch.writes().containsKey(key)) {
                continue;
            }
            if (random.nextInt(8) == 0 && state.remove(key) != null) {
                batch.delete(key);
            } else {
                byte[] value = new byte[random.nextInt(use.longest)];
                random.nextBytes(value);
                batch.put(key, value);
                state.put(key, value);
            }
        }
        states.add(state);
        return batch;
    }

    private void check(Disk left, String what) throws IOException {
        Path place = Files.createDirectories(folder.resolve("left"));
        Files.write(place.resolve("dkron.store"), left.content());
        try (EmbeddedStore store = EmbeddedStore.open(place, true, Duration.ofSeconds(10))) {
            long at = store.applied();
            assertThat(at).as(what).isGreaterThanOrEqualTo(left.acknowledged());
            store.upgrade();
            assertHolds(store, states.get((int) at), what);
        }
        Folders.delete(place);
    }

    private static void assertHolds(EmbeddedStore store, Map<String, byte[]> expected, String what) {
        Map<String, Entry> found = new HashMap<>();
        new Entries(store, "", "", 10_000).forEachRemaining(entry -> found.put(entry.key(), entry)); // of many pages
        assertThat(found.keySet()).as(what).isEqualTo(expected.keySet());
        expected.forEach((key, value) ->
                assertThat(found.get(key).value()).as(what + " " + key).isEqualTo(value));
    }
}
