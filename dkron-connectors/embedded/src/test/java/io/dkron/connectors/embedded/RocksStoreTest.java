package io.dkron.connectors.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.dkron.core.store.Batch;
import io.dkron.core.store.LocalStore;
import io.dkron.core.store.StoreDamagedException;
import io.dkron.core.store.StoreException;
import io.dkron.core.testing.Seeds;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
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
        return NumberedBatches.open(folder());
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
        try (EmbeddedStore store = NumberedBatches.open(running)) {
            NumberedBatches.append(store, 20);
        }
        try (EmbeddedStore store = NumberedBatches.open(running)) {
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
    void onlyItsOwnerMayReadTheFileAlsoOneThatWasOpenBefore() throws IOException {
        Path file = folder().resolve("dkron.store");
        for (int start = 0; start < 2; start++) {
            open().close();
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo("rw-------");
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        }
    }

    @Test
    void anMvStoreFileIsLockedAndUnchangedWhileItIsRead() throws IOException {
        NumberedBatches.writeMvStore(folder(), 20);
        Map<Path, Integer> before = checksums();

        try (EmbeddedStore store = open()) {
            assertThat(NumberedBatches.assertWhole(store)).isEqualTo(20);
            assertThat(image(store)).isNotEmpty();
            assertThatThrownBy(this::open).hasMessageContaining("in use");
        }

        assertThat(checksums()).isEqualTo(before);
    }

    @Test
    void theFirstWriteConvertsAnMvStoreFile() throws IOException {
        NumberedBatches.writeMvStore(folder(), 150);

        try (EmbeddedStore store = open()) {
            NumberedBatches.append(store, 1);
        }

        assertThat(NumberedBatches.filesIn(folder()))
                .map(file -> file.getFileName().toString())
                .containsExactly("dkron.mark", "dkron.store", "rocksdb-a");
        try (EmbeddedStore store = open()) {
            assertThat(NumberedBatches.assertWhole(store)).isEqualTo(151);
        }
    }

    @Test
    void aConversionWithoutEnoughRoomSaysHowMuchItNeedsAndWritesNothing() throws IOException {
        NumberedBatches.writeMvStore(folder(), 100);
        Map<Path, Integer> before = checksums();
        StoreDirectory directory = new StoreDirectory(folder());
        StoreEngine old = directory.open();

        assertThatThrownBy(() -> StoreConverter.copy(old, directory, 17 << 20))
                .isInstanceOf(StoreException.class)
                .hasMessageFindingMatch("needs 2\\d MB, but only 17 MB are free");

        directory.close(old);
        assertThat(checksums()).isEqualTo(before);
    }

    @Test
    void aDamagedMvStoreFileIsNotConverted() throws IOException {
        try (MvStoreWriter writer = new MvStoreWriter(folder())) {
            for (int index = 1; index <= 30; index++) {
                writer.defer(NumberedBatches.batch(index));
            }
            writer.commit();
            writer.force();
            writer.commit(new Batch()); // its header shows the force, so that opening does not read the damage
        }
        Path file = folder().resolve("dkron.store");
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
        Map<Path, Integer> before = checksums();

        try (EmbeddedStore store = open()) {
            assertThatThrownBy(store::upgrade).isInstanceOf(StoreDamagedException.class);
        }

        assertThat(checksums()).isEqualTo(before);
    }

    @Test
    void anImageReplacesAStoreUnlessItIsDamaged() throws IOException {
        try (EmbeddedStore from = NumberedBatches.open(base.resolve("other"));
                EmbeddedStore to = open()) {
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
            assertThat(NumberedBatches.assertWhole(again)).isEqualTo(121);
        }
        assertThat(NumberedBatches.filesIn(folder())).hasSize(3);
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
    @Tag("F48")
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
