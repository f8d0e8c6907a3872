package io.dkron.connectors.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.store.Batch;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreFileTest {
    private static final int KEYS = 200;

    /** It began after a commit was forced, and before others saw it: the state that it reads is not the newest any more. */
    @Test
    void aReadThatBeganBetweenForceAndPublicationEndsWellWhateverIsWrittenMeanwhile(@TempDir Path folder)
            throws Exception {
        Path path = folder.resolve("dkron.store");
        StoreFile.create(path, UUID.randomUUID());
        try (StoreFile file = StoreFile.open(path)) {
            writeAll(file, 1);
            file.publish(file.applied().after(new Batch(), false));
            writeAll(file, 2);
            AtomicBoolean begun = new AtomicBoolean();
            List<Long> read = new ArrayList<>();
            file.scan("", "", (key, value) -> {
                if (begun.compareAndSet(false, true)) {
                    for (int round = 3; round < 10; round++) {
                        file.publish(file.applied().after(new Batch(), false));
                        writeAll(file, round);
                    }
                }
                return read.add(value.version());
            });
            assertThat(read).hasSize(KEYS).containsOnly(1L);
        }
    }

    @Test
    void onlyItsOwnerMayReadTheFileAlsoOneThatWasOpenBefore(@TempDir Path folder) throws Exception {
        Path file = folder.resolve("dkron.store");
        for (int start = 0; start < 2; start++) {
            EmbeddedStore.open(folder, false, Duration.ofSeconds(10)).close();
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo("rw-------");
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        }
    }

    private static void writeAll(StoreFile file, int version) {
        for (int i = 0; i < KEYS; i++) {
            file.put(String.format("key/%04d", i), new StoredValue(version, new byte[20_000]));
        }
        file.commit(file.applied().after(new Batch(), false));
        file.force();
    }
}
