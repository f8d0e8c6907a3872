package io.dkron.cli.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.backup.Backups;
import io.dkron.core.cluster.LeaderRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupCommandsTest extends CommandTest {
    private final byte[] backup = Backups.file(
            Map.of("jobs/a", new byte[1]), new LeaderRecord("c", 1, "n", "x", 1, Instant.EPOCH), Instant.EPOCH);

    @Test
    void onlyACompleteBackupReplacesTheFileWhichOnlyItsOwnerCanRead() throws IOException {
        Path file = Path.of(file("dkron.backup", "yesterday"));

        server.answerNext(200, "application/gzip", Arrays.copyOf(backup, backup.length - 1));
        assertThat(dkron("backup", file.toString()).ends(1).err()).contains("incomplete");
        assertThat(file).hasContent("yesterday");

        server.answerNext(200, "application/gzip", backup);
        dkron("backup", file.toString()).ends(0);
        assertThat(file).hasBinaryContent(backup);
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(folder).isDirectoryNotContaining("glob:**.partial");
    }

    @Test
    void aTargetThatCannotBeWrittenIsRefusedBeforeTheServerIsAsked() {
        assertThat(dkron("backup", folder.toString()).ends(1).err()).contains("not a regular file");
        assertThat(dkron("backup", folder.resolve("none/b").toString()).ends(1).err())
                .contains("no such folder");
        dkron("backup").ends(2);
        assertThat(server.asked()).isEmpty();
    }

    @Test
    void aFileThatIsNoBackupIsNeverSent() {
        assertThat(dkron("restore", file("jobs.json", "[]"), "--replace")
                        .ends(1)
                        .err())
                .contains("JSON export of jobs");
        assertThat(dkron("restore", folder.resolve("none").toString()).ends(1).err())
                .contains("there is no such file");
        assertThat(dkron("restore", "-").ends(1).err()).contains("empty");
        assertThat(server.asked()).isEmpty();
    }

    @Test
    void aRestoreShowsWhatItStoredAndWarnsOfLockedSecrets() throws IOException {
        server.refuseNext(400, "invalid-backup", "The file is empty.");
        server.answerNext(200, "application/json", """
                {"taken":"2026-01-02T03:04:05Z","records":{"job":7},"unfinished":2,"locked_secrets":["db"]}""");

        Result result = dkron(
                        "restore", Files.write(folder.resolve("b"), backup).toString(), "--ignore-missing-keys")
                .ends(0);

        assertThat(result.out())
                .contains("restored the backup of 2026-01-02 04:04:05", "7  job", "unknown outcome: 2")
                .doesNotContain("no jobs");
        assertThat(result.err()).contains("set them again: db");
        assertThat(server.asked()).last().asString().contains("replace=false&dry_run=false&ignore_missing_keys=true");
    }

    @ParameterizedTest
    @CsvSource({"--replace,dropped", "--dry-run,would drop"})
    void aRestoreSaysWhatItDrops(String flag, String verb) throws IOException {
        server.refuseNext(400, "invalid-backup", "The file is empty.");
        server.answerNext(200, "application/json", """
                {"taken":"2026-01-02T03:04:05Z","records":{},"unfinished":0,"locked_secrets":[],"dropped":[
                 {"source":"backup","kind":"queued-run","job":"deploy","count":3},
                 {"source":"cluster","kind":"backfill","job":"","count":1}]}""");

        Result result = dkron(
                        "restore", Files.write(folder.resolve("b"), backup).toString(), flag)
                .ends(0);

        assertThat(result.out().lines())
                .endsWith(
                        verb + " from the backup: 3 queued runs of deploy",
                        verb + " from the cluster: 1 backfill of other jobs");
    }

    private Result restoreSuspended() throws IOException {
        server.refuseNext(400, "invalid-backup", "The file is empty.");
        server.answerNext(200, "application/json", """
                {"taken":"2026-01-02T03:04:05Z","records":{"change":4,"task":3,"task-index-entry":3},"unfinished":0,
                 "held_tasks":[{"job":"remind","count":2}]}""");
        return dkron("restore", Files.write(folder.resolve("b"), backup).toString(), "--suspended");
    }

    @Test
    void aSuspendedRestoreNamesHeldTasksAndNoInternalKinds() throws IOException {
        assertThat(restoreSuspended().ends(0).out())
                .contains(
                        "the backup has no jobs",
                        "3  tasks",
                        "4  audit records",
                        "held: 2 tasks of remind",
                        "dkron resume --all")
                .doesNotContain("index");
        assertThat(server.asked()).last().asString().contains("suspended=true");
    }
}
