package io.dkron.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.backup.BackupException;
import io.dkron.core.backup.Backups;
import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.config.BackupRules;
import io.dkron.core.config.Settings;
import io.dkron.core.schedule.BoundSchedule;
import io.dkron.core.time.ManualClock;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class BackupSchedulerTest {
    private static final Instant START = Instant.parse("2027-03-01T12:00:00Z");
    private static final Duration DAY = Duration.ofDays(1);
    private static final byte[] BACKUP =
            Backups.file(Map.of(), new LeaderRecord("c1", 1, "s1", "nonce", 1, Instant.EPOCH), START);

    private final ManualClock clock = new ManualClock(START);
    private BackupFolder.Content content = out -> out.write(BACKUP);
    private boolean hasLeader = true;
    private long term = 1;
    private Optional<Instant> restored = Optional.empty();
    private Path folder;
    private Optional<Path> lastUsed;
    private int keep = 2;
    private final FakeDisk disk = new FakeDisk();

    /** Only the files in the folder take up its space. */
    private static final class FakeDisk implements BackupDisk {
        boolean holdsData;
        boolean canForce = true;
        long size = Long.MAX_VALUE / 2;

        @Override
        public boolean holdsData(Path folder) {
            return holdsData;
        }

        @Override
        public long freeBytes(Path folder) throws IOException {
            try (Stream<Path> files = Files.list(folder)) {
                return size - files.mapToLong(file -> file.toFile().length()).sum();
            }
        }

        @Override
        public void force(Path folder) throws IOException {
            if (!canForce) {
                throw new IOException("Invalid argument");
            }
        }
    }

    @BeforeEach
    void chooseFolder(@TempDir Path directory) {
        folder = directory.resolve("backups");
        lastUsed = Optional.of(directory.resolve("last-used"));
    }

    private BackupScheduler started(String cluster, String node) {
        BoundSchedule daily = BackupRules.schedule(Settings.defaults(), ZoneOffset.UTC);
        BackupScheduler scheduler = new BackupScheduler(
                new BackupScheduler.Config(folder, lastUsed, disk, node, daily, keep),
                new BackupScheduler.Source(
                        () -> Optional.of(new LeaderRecord(cluster, term, node, "nonce", 1, Instant.EPOCH)),
                        () -> restored,
                        this::requireLeader,
                        out -> content.writeTo(out)),
                clock);
        scheduler.run();
        return scheduler;
    }

    private void requireLeader() {
        if (!hasLeader) {
            throw new BackupException(BackupException.Reason.NO_LEADER, "no leader is elected");
        }
    }

    private void runAfter(Duration time, BackupScheduler scheduler) {
        clock.advance(time);
        scheduler.run();
    }

    private List<String> files() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void writesAtTheFirstStartAndOnScheduleAndKeepsTheNewest() throws IOException {
        BackupScheduler scheduler = started("c1", "s1");
        runAfter(Duration.ofHours(11), scheduler);
        assertThat(files()).containsExactly("dkron_c1_s1_20270301T120000Z.backup");

        runAfter(Duration.ofHours(1), scheduler);
        runAfter(DAY, scheduler);

        assertThat(files())
                .containsExactly("dkron_c1_s1_20270302T000000Z.backup", "dkron_c1_s1_20270303T000000Z.backup");
        assertThat(folder.resolve(files().get(1))).hasBinaryContent(BACKUP);
        assertThat(scheduler.problem()).isEmpty();
    }

    @Test
    void aRestoreIsFollowedByOneBackupAndAnElectionByNone() throws IOException {
        BackupScheduler scheduler = started("c1", "s1");
        term++;
        runAfter(Duration.ofMinutes(1), scheduler);
        assertThat(files()).hasSize(1);

        restored = Optional.of(clock.instant());
        term++;
        for (int second = 0; second < 3; second++) {
            runAfter(Duration.ofSeconds(1), scheduler);
        }
        started("c1", "s1");

        assertThat(files())
                .containsExactly("dkron_c1_s1_20270301T120000Z.backup", "dkron_c1_s1_20270301T120101Z.backup");
    }

    @Test
    void aRestartWritesABackupOnlyIfOneWasMissed() throws IOException {
        started("c1", "s1");
        clock.advance(Duration.ofHours(1));
        assertThat(started("c1", "s1").newest()).contains(START);
        assertThat(files()).hasSize(1);

        clock.advance(DAY);

        assertThat(started("c1", "s1").problem()).isEmpty();
        assertThat(files()).last().isEqualTo("dkron_c1_s1_20270302T130000Z.backup");
    }

    @Test
    void waitsForALeaderAndIsOverdueAfterAQuarterOfAnHour() throws IOException {
        hasLeader = false;
        BackupScheduler scheduler = started("c1", "s1");
        runAfter(Duration.ofMinutes(14), scheduler);
        assertThat(scheduler.problem()).isEmpty();
        runAfter(Duration.ofMinutes(1), scheduler);
        assertThat(scheduler.problem())
                .contains("the backup is overdue since 2027-03-01T12:00:00Z: no leader is elected");

        hasLeader = true;
        runAfter(Duration.ofSeconds(1), scheduler);

        assertThat(files()).hasSize(1);
        assertThat(scheduler.problem()).isEmpty();
    }

    @Test
    void aWriteThatHangsIsOverdueAndHasNoFinalName() {
        BackupScheduler scheduler = started("c1", "s1");
        List<Object> seen = new ArrayList<>();
        content = out -> {
            clock.advance(Duration.ofHours(13));
            seen.add(scheduler.problem().orElse(""));
            seen.addAll(files());
            out.write(BACKUP);
        };

        runAfter(Duration.ofHours(12), scheduler);

        assertThat(seen.get(0)).asString().contains("overdue", "still being written");
        assertThat(seen).endsWith("dkron_c1_s1_20270301T120000Z.backup", "dkron_c1_s1_20270302T000000Z.partial");
    }

    @Test
    void aFullDiskOrAnUnreadableResultDeletesNothingAndLeavesNothing() throws IOException {
        BackupScheduler scheduler = started("c1", "s1");
        runAfter(DAY, scheduler);
        List<String> good = files();

        content = out -> {
            out.write(BACKUP, 0, 10);
            throw new IOException("No space left on device");
        };
        runAfter(DAY, scheduler);
        assertThat(scheduler.problem().orElseThrow()).endsWith("failed: No space left on device");
        content = out -> out.write(BACKUP, 0, BACKUP.length / 2);
        runAfter(DAY, scheduler);
        assertThat(scheduler.problem()).isPresent();
        assertThat(files()).isEqualTo(good);

        content = out -> out.write(BACKUP);
        runAfter(Duration.ofMinutes(4), scheduler);
        assertThat(files()).isEqualTo(good);
        runAfter(Duration.ofMinutes(1), scheduler);
        assertThat(scheduler.problem()).isEmpty();
        assertThat(files()).last().isEqualTo("dkron_c1_s1_20270304T120500Z.backup");
    }

    /** Sparse files, on the days before the start. */
    private void oldBackups(int count, long size) throws IOException {
        Files.createDirectories(folder);
        for (int day = 1; day <= count; day++) {
            try (RandomAccessFile file = new RandomAccessFile(
                    folder.resolve("dkron_c1_s1_2027020" + day + "T000000Z.backup")
                            .toFile(),
                    "rw")) {
                file.setLength(size);
            }
        }
    }

    @Test
    void onTheDiskOfTheDataOldBackupsGoUntilAsMuchStaysFreeAsTheyTake() throws IOException {
        keep = 7;
        oldBackups(4, 100 << 20);
        disk.holdsData = true;
        disk.size = 500 << 20;

        BackupScheduler scheduler = started("c1", "s1");

        assertThat(scheduler.problem()).isEmpty();
        assertThat(scheduler.status().onDataDisk()).isTrue();
        assertThat(files())
                .containsExactly(
                        "dkron_c1_s1_20270203T000000Z.backup",
                        "dkron_c1_s1_20270204T000000Z.backup",
                        "dkron_c1_s1_20270301T120000Z.backup");
    }

    @Test
    void aBackupThatCannotFitOnTheDiskOfTheDataFailsAndDeletesNothing() throws IOException {
        keep = 7;
        oldBackups(3, 1 << 20);
        List<String> before = files();
        disk.holdsData = true;
        disk.size = SpaceLimitedStream.MIN_FREE;

        assertThat(started("c1", "s1").problem().orElseThrow()).contains("too little space", "backup-dir");
        assertThat(files()).isEqualTo(before);

        disk.holdsData = false;
        assertThat(started("c1", "s1").problem()).isEmpty();
        assertThat(files()).hasSize(4);
    }

    @Test
    void aBackupStopsWhileItGrowsBeyondItsRoom() throws IOException {
        disk.holdsData = true;
        disk.size = SpaceLimitedStream.MIN_FREE + (3 << 20);
        long[] written = {0};
        content = out -> {
            for (; written[0] < 10 << 20; written[0] += 1 << 10) {
                out.write(new byte[1 << 10]);
            }
        };

        assertThat(started("c1", "s1").problem().orElseThrow()).contains("too little space");
        assertThat(written[0]).isEqualTo(3 << 20);
        assertThat(files()).isEmpty();
    }

    @Test
    void aFolderThatCannotBeForcedToDiskIsStillRotated() throws IOException {
        disk.canForce = false;
        BackupScheduler scheduler = started("c1", "s1");
        runAfter(DAY, scheduler);
        runAfter(DAY, scheduler);

        assertThat(files()).hasSize(2).last().isEqualTo("dkron_c1_s1_20270303T120000Z.backup");
        assertThat(scheduler.problem()).isEmpty();
    }

    @Test
    void theDefaultFolderIsCreatedAgain() throws IOException {
        lastUsed = Optional.empty();
        BackupScheduler scheduler = started("c1", "s1");
        Files.delete(folder.resolve(files().get(0)));
        Files.delete(folder);

        runAfter(DAY, scheduler);

        assertThat(files()).hasSize(1);
    }

    @Test
    void aBackupThatAnElectionInterruptsIsRepeatedWithoutAnAlert() throws IOException {
        content = out -> {
            throw new BackupException(BackupException.Reason.UNAVAILABLE, "the leader has changed");
        };
        BackupScheduler scheduler = started("c1", "s1");
        assertThat(scheduler.problem()).isEmpty();
        runAfter(Duration.ofMinutes(15), scheduler);
        assertThat(scheduler.problem().orElseThrow()).contains("overdue", "the leader has changed");

        content = out -> out.write(BACKUP);
        runAfter(Duration.ofMinutes(5), scheduler);

        assertThat(files()).hasSize(1);
        assertThat(scheduler.problem()).isEmpty();
    }

    @Test
    void otherServersAndAnEmptyReplacementKeepTheirOwnFiles() throws IOException {
        started("c1", "s1");
        started("c1", "s1_b");
        started("c1", "../s");
        List<String> others = files();

        for (BackupScheduler scheduler : List.of(started("c2", "s1"), started("c1", "s"))) {
            runAfter(DAY, scheduler);
            runAfter(DAY, scheduler);
        }

        assertThat(files()).hasSize(7).containsAll(others);
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void deletesItsOwnLeftoversButNoLinksOrForeignFiles() throws IOException {
        Files.createDirectory(folder);
        Path notes = Files.createFile(folder.resolve("notes"));
        Files.createSymbolicLink(folder.resolve("dkron_c1_s1_20200101T000000Z.backup"), notes);
        Files.createDirectory(folder.resolve("dkron_c1_s1_20200102T000000Z.backup"));
        Files.createFile(folder.resolve("dkron_c1_s1_20200103T000000Z.backup.gpg"));
        Files.createFile(folder.resolve("dkron_c1_s1_20200230T000000Z.backup"));
        Files.createFile(folder.resolve("dkron_c1_s2_20200104T000000Z.partial"));
        List<String> foreign = files();
        Files.createFile(folder.resolve("dkron_c1_s1_20200104T000000Z.partial"));

        BackupScheduler scheduler = started("c1", "s1");
        runAfter(DAY, scheduler);
        runAfter(DAY, scheduler);

        assertThat(files()).hasSize(foreign.size() + 2).containsAll(foreign);
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void filesAndANewFolderArePrivate() throws IOException {
        started("c1", "s1");

        assertThat(Files.getPosixFilePermissions(folder)).isEqualTo(PosixFilePermissions.fromString("rwx------"));
        assertThat(Files.getPosixFilePermissions(folder.resolve(files().get(0))))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void aClockThatWasSetBackNeitherStopsBackupsNorDeletesTheNewOne() throws IOException {
        BackupScheduler scheduler = started("c1", "s1");
        runAfter(DAY, scheduler);

        runAfter(Duration.ofDays(-29), scheduler);
        runAfter(DAY, scheduler);

        assertThat(files())
                .hasSize(4)
                .startsWith("dkron_c1_s1_20270201T120000Z.backup", "dkron_c1_s1_20270202T120000Z.backup");
    }

    @Test
    void aFolderThatHasGoneIsNotCreatedAgain() throws IOException {
        started("c1", "s1");
        Files.move(folder, folder.resolveSibling("unmounted"));

        BackupScheduler restarted = started("c1", "s1");

        assertThat(restarted.problem().orElseThrow()).contains("the folder is gone");
        assertThat(folder).doesNotExist();
        Files.createDirectory(folder);
        runAfter(Duration.ofMinutes(5), restarted);
        assertThat(restarted.problem()).isEmpty();
        assertThat(files()).hasSize(1);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aFolderThatIsNoLongerOnItsDiskGetsNoBackupUntilThatIsAccepted() throws IOException {
        Path otherDisk = Files.createTempDirectory(Path.of("/dev/shm"), "dkron-backups");
        Files.createSymbolicLink(folder, otherDisk);
        BackupScheduler scheduler = started("c1", "s1");
        Files.delete(otherDisk.resolve("dkron_c1_s1_20270301T120000Z.backup"));
        Files.delete(otherDisk);
        Files.delete(folder);
        Files.createDirectory(folder); // what an unmount leaves of a mount point

        runAfter(DAY, scheduler);

        assertThat(scheduler.problem().orElseThrow()).contains("no longer on the disk at /dev/shm", "last-used");
        assertThat(files()).isEmpty();
        Files.delete(folder.resolveSibling("last-used"));
        runAfter(Duration.ofMinutes(5), scheduler);
        assertThat(scheduler.problem()).isEmpty();
        assertThat(files()).hasSize(1);
    }
}
