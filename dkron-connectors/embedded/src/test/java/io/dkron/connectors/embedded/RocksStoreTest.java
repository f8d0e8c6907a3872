package io.dkron.connectors.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.dkron.core.store.Batch;
import io.dkron.core.store.LocalStore;
import io.dkron.core.store.StoreException;
import io.dkron.core.testing.Seeds;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RocksStoreTest {
    @TempDir
    Path base;

    private Path folder() {
        return base.resolve("store");
    }

    private EmbeddedStore open() {
        return NumberedBatches.open(folder(), EngineType.ROCKSDB);
    }

    private static byte[] image(LocalStore store) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        assertThat(store.writeImage(out)).isEqualTo(store.position());
        return out.toByteArray();
    }

    private Map<Path, Integer> checksums() throws IOException {
        Map<Path, Integer> sums = new TreeMap<>();
        try (Stream<Path> all = Files.walk(folder())) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                sums.put(file, Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return sums;
    }

    /** Leaves 20 batches in a table file, and 20 forced ones in the log. */
    private void writeAndKill() throws IOException {
        Path running = base.resolve("running");
        try (EmbeddedStore store = NumberedBatches.open(running, EngineType.ROCKSDB)) {
            NumberedBatches.append(store, 20);
        }
        try (EmbeddedStore store = NumberedBatches.open(running, EngineType.ROCKSDB)) {
            NumberedBatches.append(store, 20);
            store.sync();
            try (Stream<Path> all = Files.walk(running)) {
                for (Path file : all.toList()) {
                    Files.copy(file, folder().resolve(running.relativize(file)));
                }
            }
        }
    }

    private Path largest(String part) throws IOException {
        return NumberedBatches.filesIn(folder().resolve("rocksdb-a")).stream()
                .filter(file -> file.getFileName().toString().contains(part))
                .max(Comparator.comparing(file -> file.toFile().length()))
                .orElseThrow();
    }

    @Test
    void readingAKilledStoreChangesNoFile() throws IOException {
        writeAndKill();
        Map<Path, Integer> before = checksums();

        try (EmbeddedStore store = open()) {
            assertThat(NumberedBatches.assertWhole(store)).isEqualTo(40);
            assertThat(image(store)).isNotEmpty();
            store.checkpoint();
        }

        assertThat(checksums()).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource({
        ".sst,flip",
        ".sst,cut",
        ".sst,delete",
        ".log,flip",
        ".log,cut",
        ".log,delete",
        "MANIFEST,flip",
        "MANIFEST,cut",
        "MANIFEST,delete",
        "CURRENT,flip",
        "CURRENT,delete"
    })
    void aDamagedFileIsReportedAndLeftAsItIs(String name, String damage) throws IOException {
        writeAndKill();
        Path file = largest(name);
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= damage.equals("flip") ? (byte) 0x10 : (byte) 0;
        Files.write(file, damage.equals("cut") ? Arrays.copyOf(bytes, bytes.length / 2) : bytes);
        if (damage.equals("delete")) {
            Files.delete(file);
        }
        Map<Path, Integer> before = checksums();

        assertThatThrownBy(() -> {
                    try (EmbeddedStore store = open()) {
                        NumberedBatches.assertWhole(store);
                    }
                })
                .isInstanceOf(StoreException.class)
                .hasMessageContainingAll("damaged", "Restore");
        assertThat(checksums()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"dkron.store", "rocksdb-a"})
    void aStoreThatLacksAPartIsNotTakenForANewOneEvenWithoutItsMark(String part) throws IOException {
        writeAndKill();
        Folders.delete(folder().resolve(part));
        Files.delete(folder().resolve("dkron.mark"));
        Map<Path, Integer> before = checksums();

        assertThatThrownBy(this::open).hasMessageContainingAll(part, "missing");
        assertThat(checksums()).isEqualTo(before);
    }

    @Test
    void aStoreInUseIsRefused() {
        try (EmbeddedStore store = open()) {
            assertThatThrownBy(this::open).hasMessageContaining("in use");
            NumberedBatches.append(store, 1);
        }
    }

    @Test
    void aStoreKeepsItsEngineUntilItIsConvertedAndComesBackEqual() throws IOException {
        byte[] before;
        try (EmbeddedStore store = NumberedBatches.open(folder(), EngineType.MVSTORE)) {
            NumberedBatches.append(store, 150);
            before = image(store);
        }
        for (String engine : List.of("rocksdb", "mvstore")) {
            try (EmbeddedStore store = open()) {
                assertThat(store.engine()).isNotEqualTo(engine);
                store.convert(engine);
            }
            try (EmbeddedStore store = NumberedBatches.open(folder(), EngineType.MVSTORE)) {
                assertThat(store.engine()).isEqualTo(engine);
                assertThat(image(store)).isEqualTo(before);
            }
        }
        assertThat(NumberedBatches.filesIn(folder()))
                .map(file -> file.getFileName().toString())
                .containsExactly("dkron.mark", "dkron.store");
    }

    @ParameterizedTest
    @CsvSource({"MVSTORE,ROCKSDB", "ROCKSDB,MVSTORE", "ROCKSDB,ROCKSDB"})
    void anImageOfEitherEngineReplacesAStoreUnlessItIsDamaged(EngineType sender, EngineType receiver)
            throws IOException {
        try (EmbeddedStore from = NumberedBatches.open(base.resolve("other"), sender);
                EmbeddedStore to = NumberedBatches.open(folder(), receiver)) {
            to.apply(1, new Batch().put("old", new byte[1]));
            for (int round = 0; round < 2; round++) {
                NumberedBatches.append(from, 60);
                byte[] image = image(from);
                LocalStore.Position before = to.position();
                assertThatThrownBy(() -> to.receive(new ByteArrayInputStream(image, 0, image.length - 9)))
                        .isInstanceOf(IOException.class);
                LocalStore.Replacement replacement = to.receive(new ByteArrayInputStream(image));
                assertThat(to.position()).isEqualTo(before);

                replacement.putInPlace();

                assertThat(image(to)).isEqualTo(image);
            }
            NumberedBatches.append(to, 1);
        }
        try (EmbeddedStore again = open()) {
            assertThat(again.engine()).isEqualTo(receiver.text());
            assertThat(NumberedBatches.assertWhole(again)).isEqualTo(121);
        }
        assertThat(NumberedBatches.filesIn(folder())).hasSize(receiver == EngineType.ROCKSDB ? 3 : 2);
    }

    /** A stream that does something each time that the image gives it bytes. */
    private static ByteArrayOutputStream doing(Runnable action) {
        return new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                action.run();
                super.write(bytes, offset, length);
            }
        };
    }

    @Test
    void anImageIsOfOneMomentAndFailsIfTheStoreIsClosed() throws IOException {
        EmbeddedStore store = open();
        NumberedBatches.append(store, 100);
        byte[] quiet = image(store);
        ByteArrayOutputStream busy = doing(() -> NumberedBatches.append(store, 1));

        store.writeImage(busy);

        assertThat(store.applied()).isGreaterThan(120);
        assertThat(busy.toByteArray()).isEqualTo(quiet);
        assertThatThrownBy(() -> store.writeImage(doing(store::close))).hasMessageContaining("closed");
    }

    /**
     * @param size of a value; the larger one needs several levels
     * @param flushes four make RocksDB move the records to its last level
     */
    @ParameterizedTest
    @CsvSource({"300,1", "300,4", "3000,1"})
    void theSpaceOfDeletedRecordsComesBack(int size, int flushes) {
        Random random = new Random(Seeds.get());
        List<String> keys =
                Stream.generate(() -> "k/" + random.nextLong()).limit(30_000).toList();
        int each = keys.size() / flushes;
        for (int from = 0; from < keys.size(); from += each) {
            try (EmbeddedStore store = open()) {
                for (String key : keys.subList(from, from + each)) {
                    byte[] value = new byte[size];
                    random.nextBytes(value);
                    store.apply(store.applied() + 1, new Batch().put(key, value));
                }
            }
        }
        try (EmbeddedStore store = open()) {
            assertThat(store.size()).isGreaterThan(9_000_000);
            keys.forEach(key -> store.apply(store.applied() + 1, new Batch().delete(key)));

            await().atMost(Duration.ofMinutes(1)).until(() -> {
                store.checkpoint();
                try (Stream<Path> all = Files.walk(folder())) {
                    return all.mapToLong(file -> file.toFile().length()).sum() < 500_000;
                } catch (UncheckedIOException e) { // a file was deleted meanwhile
                    return false;
                }
            });
        }
    }
}
