package io.dkron.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.client.JsonMap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WorkspaceFoldersTest {
    private static final String ID = "0123456789ab-0123456789abcdef-0123456789a";

    @TempDir
    Path volume;

    @TempDir
    Path elsewhere;

    private final ActiveRun run = new ActiveRun("billing", JsonMap.of(Map.of()));
    private WorkspaceFolders folders;

    @BeforeEach
    void open() {
        folders = new WorkspaceFolders(volume, Thread::new);
    }

    @AfterEach
    void close() {
        folders.close();
    }

    private Path unusedFor(int days, String name) throws IOException {
        return Files.setLastModifiedTime(
                Files.createDirectories(volume.resolve(name)),
                FileTime.from(Instant.now().minus(Duration.ofDays(days))));
    }

    @Test
    void aSweepDeletesOnlyExpiredAndHalfDeletedWorkspaces() throws IOException {
        Path kept = Files.writeString(elsewhere.resolve("kept"), "data");
        Path inner = Files.createDirectories(volume.resolve(ID + "1/inner"));
        Files.createSymbolicLink(inner.resolve("link"), elsewhere);
        Files.setPosixFilePermissions(inner, PosixFilePermissions.fromString("r-x------"));
        unusedFor(15, ID + "1");
        unusedFor(13, ID + "2");
        unusedFor(15, "2024");
        unusedFor(0, ".deleted-a3");
        folders.acquire(run, ID + "4", true);
        unusedFor(15, ID + "4");

        folders.sweep(Instant.now());
        assertThat(inner).as("its time was set back only just").exists();
        folders.sweep(Instant.now().plus(Duration.ofHours(3)));

        assertThat(volume.toFile().list()).containsExactlyInAnyOrder(ID + "2", "2024", ID + "4");
        assertThat(kept).hasContent("data");
    }

    @Test
    void aFolderIsPrivateAndCountsAsUsedWhenARunStartsAndEnds() throws IOException {
        assertThat(folders.acquire(run, "a1", true)).isEmpty();
        assertThat(Files.getPosixFilePermissions(run.workspace()))
                .isEqualTo(PosixFilePermissions.fromString("rwx------"));
        folders.release(unusedFor(15, "a1"));
        Path second = unusedFor(15, "a2");
        assertThat(folders.acquire(run, "a2", false)).isEmpty();

        Instant yesterday = Instant.now().minus(Duration.ofDays(1));
        assertThat(Files.getLastModifiedTime(volume.resolve("a1")).toInstant()).isAfter(yesterday);
        assertThat(Files.getLastModifiedTime(second).toInstant()).isAfter(yesterday);
    }

    @Test
    void aLinkIsNoWorkspace() throws IOException {
        Files.createSymbolicLink(volume.resolve("a1"), elsewhere);

        assertThat(folders.acquire(run, "a1", false)).contains(Verdict.WORKSPACE_GONE);
        assertThat(folders.acquire(run, "a1", true)).map(Verdict::state).contains("failed");
        assertThat(run.usedWorkspace()).isEmpty();
    }
}
