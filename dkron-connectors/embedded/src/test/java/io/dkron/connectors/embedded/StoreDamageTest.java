package io.dkron.connectors.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.core.store.CommitResult;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class StoreDamageTest {
    @TempDir
    Path folder;

    private long now = System.nanoTime();

    private EmbeddedStore filled(EngineType engine) {
        try (EmbeddedStore store = NumberedBatches.open(folder, engine)) {
            NumberedBatches.append(store, 30);
            store.sync(); // an opening verifies what may not have been forced
            NumberedBatches.append(store, 1);
        }
        return NumberedBatches.open(folder, engine);
    }

    /** Flips a bit in the middle of the largest file with this in its name. */
    private void flip(String name) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            Path file = all.filter(path -> path.getFileName().toString().contains(name))
                    .max(Comparator.comparing(path -> path.toFile().length()))
                    .orElseThrow();
            try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
                bytes.seek(bytes.length() / 2);
                int old = bytes.read();
                bytes.seek(bytes.length() / 2);
                bytes.write(old ^ 1);
            }
        }
    }

    private void checkFor(EmbeddedStore store, int seconds) {
        for (int i = 0; i < seconds; i++) {
            now += Duration.ofSeconds(1).toNanos();
            store.checkFiles(now);
        }
    }

    @ParameterizedTest
    @CsvSource({"ROCKSDB,.sst", "ROCKSDB,.log", "ROCKSDB,MANIFEST", "MVSTORE,dkron.store"})
    void theCheckReportsDamageThatNothingReadsUntilItIsGone(EngineType engine, String file) throws IOException {
        try (EmbeddedStore store = filled(engine)) {
            NumberedBatches.append(store, 3);
            flip(file);
            assertThat(store.damage()).isEmpty();

            checkFor(store, 200);
            assertThat(store.damage().orElseThrow()).contains("damaged", "--join", "dkron backup");
            assertThat(store.health().up()).isTrue();
            checkFor(store, 600);
            assertThat(store.damage()).isPresent();

            flip(file);
            checkFor(store, 600);
            assertThat(store.damage()).isEmpty();
        }
    }

    @Test
    void theCheckRestsBetweenPassesAndDoesNotTrustTheCache() throws IOException {
        try (EmbeddedStore store = filled(EngineType.ROCKSDB)) {
            now = System.nanoTime();
            NumberedBatches.assertWhole(store);
            checkFor(store, 60);
            flip(".sst");

            checkFor(store, 200);
            assertThat(store.damage()).isEmpty();
            checkFor(store, 200);
            assertThat(store.damage()).isPresent();
            NumberedBatches.assertWhole(store); // so a backup is still possible
        }
    }

    @ParameterizedTest
    @EnumSource(EngineType.class)
    void flushesAndCompactionsDuringAPassAreNoDamage(EngineType engine) {
        try (EmbeddedStore store = filled(engine)) {
            for (int i = 0; i < 40; i++) {
                NumberedBatches.append(store, 25);
                now += Duration.ofDays(1).toNanos();
                store.checkFiles(now);
                assertThat(store.damage()).isEmpty();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"ROCKSDB,.sst", "MVSTORE,dkron.store"})
    void aWriteThatFailsOfDamageSaysSo(EngineType engine, String file) throws IOException {
        filled(engine).close();
        flip(file);
        try (EmbeddedStore store = NumberedBatches.open(folder, engine)) {
            CommitResult result;
            do {
                result = store.apply(store.applied() + 1, NumberedBatches.batch(store.applied() + 1));
            } while (result instanceof CommitResult.Committed && store.applied() < 10_000);

            assertThat(result.toString()).contains("damaged").doesNotContainIgnoringCase("make room");
            assertThat(store.damage()).isPresent();
        }
    }

    @Test
    void damageThatASnapshotMeetsIsRemembered() throws IOException {
        try (EmbeddedStore store = filled(EngineType.ROCKSDB)) {
            flip(".sst");

            assertThatThrownBy(() -> store.writeImage(OutputStream.nullOutputStream()))
                    .hasMessageContaining("damaged");
            assertThat(store.damage()).isPresent();
        }
    }
}
