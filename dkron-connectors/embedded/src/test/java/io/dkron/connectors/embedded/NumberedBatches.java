package io.dkron.connectors.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.store.Batch;
import io.dkron.core.store.CommitResult;
import io.dkron.core.store.Entry;
import io.dkron.core.store.LocalStore;
import io.dkron.core.store.Page;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Batches whose content follows from their index, so that a whole store can be checked by its index alone. As a program, it writes
 * them and prints each index that is acknowledged as forced.
 */
final class NumberedBatches {
    private static final int KEYS = 200;

    private NumberedBatches() {}

    static EmbeddedStore open(Path folder) {
        return EmbeddedStore.open(folder, true, Duration.ofMinutes(1));
    }

    /** Large and incompressible, so that buffers are flushed and files compacted within a few hundred batches. */
    private static byte[] value(long index) {
        Random random = new Random(index);
        byte[] value = new byte[random.nextInt(100_000)];
        random.nextBytes(value);
        return value;
    }

    static Batch batch(long index) {
        return new Batch()
                .put("k/" + index % KEYS, value(index))
                .delete("k/" + (index + KEYS / 2) % KEYS)
                .put("z", Long.toString(index).getBytes(UTF_8));
    }

    static void append(LocalStore store, int count) {
        for (int i = 0; i < count; i++) {
            assertThat(store.apply(store.applied() + 1, batch(store.applied() + 1)))
                    .isInstanceOf(CommitResult.Committed.class);
        }
    }

    /** Leaves the first half of the batches in an MVStore file, and the rest in its redo file. */
    static void writeMvStore(Path folder, int count) throws IOException {
        try (MvStoreWriter writer = new MvStoreWriter(folder)) {
            for (int index = 1; index <= count; index++) {
                writer.defer(batch(index));
                if (index == count / 2) {
                    writer.commit();
                    writer.force();
                }
            }
        }
    }

    /** Checks that it has exactly the batches up to its index, which it returns. */
    static long assertWhole(LocalStore store) {
        long applied = store.applied();
        Map<String, String> expected = new TreeMap<>();
        for (long index = Math.max(1, applied - KEYS / 2 + 1); index <= applied; index++) {
            expected.put("k/" + index % KEYS, index + " " + Arrays.hashCode(value(index)));
            expected.put("z", index + " " + Arrays.hashCode(Long.toString(index).getBytes(UTF_8)));
        }
        Map<String, String> found = new TreeMap<>();
        String after = "";
        Page page;
        do {
            page = store.list("", after, KEYS);
            for (Entry entry : page.entries()) {
                found.put(entry.key(), entry.version() + " " + Arrays.hashCode(entry.value()));
                after = entry.key();
            }
        } while (page.more());
        assertThat(found).isEqualTo(expected);
        return applied;
    }

    static List<Path> filesIn(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.sorted().toList();
        }
    }

    /** @param arguments the folder, and {@code commit}, {@code apply}, {@code upgrade} or {@code fail FLAG} */
    public static void main(String[] arguments) throws IOException {
        try (EmbeddedStore store = open(Path.of(arguments[0]))) {
            switch (arguments[1]) {
                case "upgrade" -> store.upgrade();
                case "fail" -> outlastFault(store, Path.of(System.getenv("DISK_RECORDS"), arguments[2]));
                default -> writeUntilKilled(store, arguments[1].equals("apply"));
            }
        }
    }

    private static void writeUntilKilled(EmbeddedStore store, boolean logged) {
        while (!System.out.checkError()) {
            if (logged) {
                append(store, 7);
                store.sync();
            } else {
                assertThat(store.commit(batch(store.applied() + 1))).isInstanceOf(CommitResult.Committed.class);
            }
            System.out.println(store.applied());
        }
    }

    private static void outlastFault(EmbeddedStore store, Path flag) throws IOException {
        for (int round = 0; round < 3; round++) {
            assertThat(store.commit(batch(store.applied() + 1))).isInstanceOf(CommitResult.Committed.class);
            Files.createFile(flag);
            for (int attempt = 0; attempt < 3; attempt++) {
                long before = store.applied();
                CommitResult result = store.commit(batch(before + 1));
                assertThat(result).isInstanceOfAny(CommitResult.Failed.class, CommitResult.Unknown.class);
                assertThat(assertWhole(store))
                        .isBetween(before, result instanceof CommitResult.Failed ? before : before + 1);
                System.err.println(result);
            }
            Files.delete(flag);
        }
        store.probe();
        System.out.println(store.applied());
        Runtime.getRuntime().halt(0);
    }
}
