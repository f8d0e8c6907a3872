package io.dkron.connectors.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.connectors.embedded.DiskRecorder.Disk;
import io.dkron.core.store.Batch;
import io.dkron.core.store.CommitResult;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a disk may hold after a kill or a loss of power, at every kind of moment: the store opens with all that was acknowledged. */
@Tag("slow")
class EmbeddedStorePowerLossTest {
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
        BEHIND_A_LOG_LARGE(250, 60_000, 1, 3),
        /** The same, and then most is deleted and the file shrinks. Only moments from then on are tried. */
        SHRINKING(250, 60_000, 1, 12);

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

    private int firstMoment;

    @ParameterizedTest
    @EnumSource(Use.class)
    void P9whateverTheDiskLostOfWhatWasNotForcedAllThatWasAcknowledgedIsThere(Use use) throws Exception {
        for (int history = 0; history < use.histories; history++) {
            long seed = Seeds.get() + history;
            Random random = new Random(seed);
            DiskRecorder disk = live(use, random, folder.resolve("live-" + history));
            for (int i = 0; i < use.moments; i++) {
                int moment = firstMoment + random.nextInt(disk.moments() - firstMoment + 1);
                boolean kill = random.nextInt(3) == 0;
                Disk left = kill ? disk.killedAt(moment) : disk.powerLostAt(moment, random);
                if (left.acknowledged() > 0) {
                    check(left, random, use + " seed " + seed + " moment " + moment + (kill ? " killed" : ""));
                }
            }
        }
    }

    @Test
    void P9WhatAFailedForceLeftOutIsWrittenAgainBeforeAnythingIsBuiltOnIt() throws Exception {
        for (int history = 0; history < (LONG ? 8 : 3); history++) {
            long seed = Seeds.get() + history;
            Random random = new Random(seed);
            states.clear();
            states.add(Map.of());
            DiskRecorder disk = new DiskRecorder();
            try (disk;
                    EmbeddedStore store =
                            EmbeddedStore.open(folder.resolve("fails-" + history), true, Duration.ofSeconds(10))) {
                for (int i = 1; i <= 60; i++) {
                    if (random.nextInt(15) == 0 && i > 1) {
                        disk.failForce();
                        Batch batch = batch(Use.ALONE, random);
                        CommitResult unknown = store.commit(batch);
                        assertThat(unknown).isInstanceOf(CommitResult.Unknown.class);
                        assertThat(store.applied())
                                .as("the system still shows it")
                                .isEqualTo(i++);
                    }
                    assertThat(store.commit(batch(Use.ALONE, random))).isInstanceOf(CommitResult.Committed.class);
                    disk.acknowledged(i);
                }
            }
            for (int moment = disk.moments() / 2; moment <= disk.moments(); moment += 7) {
                Disk left = disk.powerLostAt(moment, random);
                check(left, random, "seed " + seed + " moment " + moment);
            }
        }
    }

    @Test
    void P9APartOfAnUnforcedCommitThatCannotBeReadIsLeftOut() throws Exception {
        Path copy = Files.createDirectories(folder.resolve("copy")).resolve("dkron.store");
        try (EmbeddedStore store = EmbeddedStore.open(folder.resolve("whole"), true, Duration.ofSeconds(10), 0)) {
            store.apply(1, List.of(new Batch().put("k", new byte[] {1})));
            store.sync();
            store.apply(2, List.of(new Batch().put("k", new byte[50_000])));
            Files.copy(folder.resolve("whole/dkron.store"), copy);
        }
        try (DiskRecorder disk = new DiskRecorder()) {
            disk.breakAt((FoundChunk.in(copy).get(0).block() + 2) * FoundChunk.BLOCK);
            try (EmbeddedStore store = EmbeddedStore.open(copy.getParent(), true, Duration.ofSeconds(10))) {
                assertThat(store.applied()).isEqualTo(1);
                assertThat(store.get("k").orElseThrow().value()).containsExactly(1);
            }
        }
    }

    private DiskRecorder live(Use use, Random random, Path place) {
        states.clear();
        states.add(Map.of());
        long deferred = random.nextInt(4 * use.longest); // so that unforced commits hold one batch or several
        try (DiskRecorder disk = new DiskRecorder();
                EmbeddedStore store = EmbeddedStore.open(place, true, Duration.ofSeconds(10), deferred)) {
            int batches = use.keys + random.nextInt(200);
            for (int i = 1; i <= batches; i++) {
                Batch batch = batch(use, random);
                if (use == Use.ALONE || use == Use.ALONE_LARGE) {
                    store.commit(batch);
                    disk.acknowledged(i);
                } else {
                    store.apply(i, List.of(batch));
                    if (random.nextInt(20) == 0) {
                        store.sync();
                        disk.acknowledged(i);
                    }
                }
            }
            if (use == Use.SHRINKING) {
                shrink(store, disk);
            }
            return disk;
        }
    }

    private void shrink(EmbeddedStore store, DiskRecorder disk) {
        Map<String, byte[]> state = new TreeMap<>(states.get(states.size() - 1));
        Batch purge = new Batch();
        List.copyOf(state.keySet()).stream().filter(key -> !key.endsWith("7")).forEach(key -> {
            purge.delete(key);
            state.remove(key);
        });
        states.add(state);
        store.apply(states.size() - 1, List.of(purge));
        store.sync();
        disk.acknowledged(states.size() - 1);
        firstMoment = disk.moments();
        long before = store.size();
        for (int i = 0; i < 40; i++) {
            store.checkpoint();
        }
        assertThat(store.size()).isLessThan(before / 2);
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

    /** Twice, with a commit between, so that what the first opening did counts too. */
    private void check(Disk left, Random random, String what) throws IOException {
        Path place = Files.createDirectories(folder.resolve("left"));
        Files.write(place.resolve("dkron.store"), left.content());
        Files.deleteIfExists(place.resolve("dkron.mark"));
        Applied found;
        try (StoreFile file = StoreFile.open(place.resolve("dkron.store"))) {
            found = file.applied();
        }
        new Mark(place.resolve("dkron.mark")).write(new Applied(found.storeId(), left.acknowledged(), 0));
        long at;
        try (EmbeddedStore store = EmbeddedStore.open(place, true, Duration.ofSeconds(10))) {
            at = store.applied();
            assertThat(at).as(what).isGreaterThanOrEqualTo(left.acknowledged());
            assertHolds(store, states.get((int) at), what);
        }
        try (EmbeddedStore store = EmbeddedStore.open(place, true, Duration.ofSeconds(10))) {
            assertThat(store.applied()).as(what + " opened again").isEqualTo(at);
            store.commit(new Batch().put("more", new byte[random.nextInt(9000)]));
        }
        try (EmbeddedStore store = EmbeddedStore.open(place, true, Duration.ofSeconds(10))) {
            assertThat(store.applied()).as(what + " written again").isEqualTo(at + 1);
            store.commit(new Batch().delete("more"));
            assertHolds(store, states.get((int) at), what + " written again");
        }
    }

    private static void assertHolds(EmbeddedStore store, Map<String, byte[]> expected, String what) {
        Map<String, Entry> found = new HashMap<>();
        new Entries(store, "", "", 10_000).forEachRemaining(entry -> found.put(entry.key(), entry)); // of many pages
        assertThat(found.keySet()).as(what).isEqualTo(expected.keySet());
        expected.forEach((key, value) ->
                assertThat(found.get(key).value()).as(what + " " + key).isEqualTo(value));
    }
}
