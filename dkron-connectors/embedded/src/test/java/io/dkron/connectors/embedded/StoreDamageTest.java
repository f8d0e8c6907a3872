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
import org.junit.jupiter.params.provider.ValueSource;

class StoreDamageTest {
    @TempDir
    Path folder;

    private long now = System.nanoTime();

    private EmbeddedStore filled() {
        try (EmbeddedStore store = NumberedBatches.open(folder)) {
            NumberedBatches.append(store, 31);
        }
        return NumberedBatches.open(folder);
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
    @ValueSource(strings = {".sst", ".log", "MANIFEST"})
    void theCheckReportsDamageThatNothingReadsUntilItIsGone(String file) throws IOException {
        try (EmbeddedStore store = filled()) {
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
        try (EmbeddedStore store = filled()) {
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

    @Test
    void flushesAndCompactionsDuringAPassAreNoDamage() {
        try (EmbeddedStore store = filled()) {
            for (int i = 0; i < 40; i++) {
                NumberedBatches.append(store, 25);
                now += Duration.ofDays(1).toNanos();
                store.checkFiles(now);
                assertThat(store.damage()).isEmpty();
            }
        }
    }

    @Test
    void aWriteThatFailsOfDamageSaysSo() throws IOException {
        filled().close();
        flip(".sst");
        try (EmbeddedStore store = NumberedBatches.open(folder)) {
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
        try (EmbeddedStore store = filled()) {
            flip(".sst");

            assertThatThrownBy(() -> store.writeImage(OutputStream.nullOutputStream()))
                    .hasMessageContaining("damaged");
            assertThat(store.damage()).isPresent();
        }
    }
}
