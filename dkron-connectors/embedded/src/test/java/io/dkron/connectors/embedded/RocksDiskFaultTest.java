package io.dkron.connectors.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.core.store.StoreException;
import io.dkron.core.testing.Seeds;
import java.io.BufferedReader;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Power failures, kills and a failing disk, which RocksDB meets in native code. */
@Tag("slow")
class RocksDiskFaultTest {
    private static final int ROUNDS =
            Integer.getInteger("dkron.tests.powerFailures", Boolean.getBoolean("dkron.tests.long") ? 100 : 6);
    private static final int KILLED = 137;

    private static Path library;

    private final Random random = new Random(Seeds.get());

    @TempDir
    Path base;

    @BeforeAll
    static void compile(@TempDir Path folder) throws Exception {
        library = FaultyDisk.compile(folder);
    }

    /** Returns the last acknowledged index; 0 for none. */
    private static long run(FaultyDisk disk, Process process, int killAfterLines, int exit) throws Exception {
        long acknowledged = 0;
        try (BufferedReader out = process.inputReader(UTF_8)) {
            int seen = 0;
            for (String line = out.readLine(); line != null; line = out.readLine()) {
                acknowledged = Long.parseLong(line);
                if (++seen == killAfterLines) {
                    process.toHandle().destroyForcibly(); // Process would close the stream too
                }
            }
            assertThat(process.waitFor()).as(disk.errors()).isEqualTo(exit);
        } finally {
            process.destroyForcibly();
        }
        return acknowledged;
    }

    private static long wholeUpTo(Path folder) {
        try (EmbeddedStore store = NumberedBatches.open(folder)) {
            return NumberedBatches.assertWhole(store);
        }
    }

    /** Every other failure comes while the store is created or recovers from the one before. */
    private void failRepeatedly(String mode, Map<String, String> faults, int rounds) throws Exception {
        Path folder = base.resolve("0");
        long acknowledged = 0;
        for (int round = 1; round <= rounds; round++) {
            FaultyDisk disk = new FaultyDisk(library, folder);
            Map<String, String> all = new HashMap<>(faults);
            if (round % 2 == 1) {
                all.put("DISK_KILL_AT", Integer.toString(1 + random.nextInt(round == 1 ? 25 : 12)));
            }
            int lines = 30 + random.nextInt(mode.equals("apply") ? 100 : 700);
            acknowledged = Math.max(acknowledged, run(disk, disk.start(all, mode), lines, KILLED));

            Path left = disk.afterPowerFailure(base.resolve(Integer.toString(round)), random);
            assertThat(wholeUpTo(folder)).as("after the kill").isGreaterThanOrEqualTo(acknowledged);
            assertThat(wholeUpTo(left)).as("after the power failure").isGreaterThanOrEqualTo(acknowledged);
            disk.deleteRecords();
            Folders.delete(folder);
            folder = left;
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"commit", "apply"})
    void p9AfterAPowerFailureEveryAcknowledgedBatchIsThereWholeAndTheIndexAgrees(String mode) throws Exception {
        failRepeatedly(mode, Map.of(), ROUNDS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"commit", "apply"})
    void withoutTheForceOfTheLogTheLossIsNoticed(String mode) {
        assertThatThrownBy(() -> failRepeatedly(mode, Map.of("DISK_IGNORE", ".log"), 8))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("was acknowledged");
    }

    @ParameterizedTest
    @CsvSource({"full,No space left on device", "broken,Input/output error"})
    void aFailingDiskRefusesWritesAndKeepsReadsUntilItWorksAgain(String fault, String reason) throws Exception {
        FaultyDisk disk = new FaultyDisk(library, base.resolve("store"));

        long acknowledged = run(disk, disk.start(Map.of("LC_ALL", "C"), "fail", fault), 0, 0);

        assertThat(disk.errors()).contains(reason);
        assertThat(wholeUpTo(disk.afterPowerFailure(base.resolve("left"), random)))
                .isEqualTo(acknowledged)
                .isGreaterThanOrEqualTo(3);
    }

    /** @param faulty the exit code of a process that has met the fault */
    @ParameterizedTest
    @CsvSource({"DISK_KILL_AT,137", "DISK_FULL_AT,1"})
    void aConversionLosesNothingByAFaultAndAPowerFailureAtAnyStep(String fault, int faulty) throws Exception {
        int exit = faulty;
        int step = 0;
        while (exit == faulty) {
            Path folder = base.resolve("store" + ++step);
            NumberedBatches.writeMvStore(folder, 10);
            FaultyDisk disk = new FaultyDisk(library, folder);

            exit = disk.start(Map.of(fault, Integer.toString(step), "LC_ALL", "C"), "upgrade")
                    .waitFor();

            assertThat(exit).as(disk.errors()).isIn(0, faulty);
            if (exit == 1) {
                assertThat(disk.errors()).contains("No space left on device", "make room");
                assertThat(NumberedBatches.filesIn(folder))
                        .map(file -> file.getFileName().toString())
                        .containsExactly("dkron.mark", "dkron.redo", "dkron.store");
            }
            for (Path left : List.of(disk.afterPowerFailure(base.resolve("left" + step), random), folder)) {
                try (EmbeddedStore store = NumberedBatches.open(left)) {
                    assertThat(NumberedBatches.assertWhole(store)).isEqualTo(10);
                    assertThat(exit == faulty
                                    || RocksPointer.read(left.resolve("dkron.store"))
                                            .isPresent())
                            .isTrue();
                    store.upgrade();
                    assertThat(NumberedBatches.assertWhole(store)).isEqualTo(10);
                }
                assertThat(NumberedBatches.filesIn(left))
                        .map(file -> file.getFileName().toString())
                        .containsExactly("dkron.store", "rocksdb-a");
            }
        }
        assertThat(step).isGreaterThan(5);
    }
}
