package io.dkron.agent.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.execution.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WorkspaceFoldersTest {
    static final String ID = id(1);

    @TempDir
    Path data;

    private Path root;
    private WorkspaceFolders folders;

    @BeforeEach
    void folders() throws IOException {
        Files.setAttribute(data, "unix:mode", 0700);
        root = data.resolve("workspaces");
        folders = new WorkspaceFolders(root, "");
    }

    private static String id(int group) {
        return ChainRunIds.of("uid", group) + "-0123456789ab";
    }

    private String mode() throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(root.resolve(ID)));
    }

    @Test
    void deletingFollowsNoLinkAndRemovesReadOnlyFolders() throws Exception {
        Path outside =
                Files.writeString(Files.createDirectory(data.resolve("outside")).resolve("kept"), "x");
        folders.provide(ID, true);
        Path inner = Files.createDirectories(root.resolve(ID).resolve("a/b"));
        Files.createSymbolicLink(inner.resolve("folder"), outside.getParent());
        Files.createSymbolicLink(inner.resolve("file"), outside);
        Files.setAttribute(inner, "unix:mode", 0);
        Files.setAttribute(inner.getParent(), "unix:mode", 0500);

        folders.delete(ID);
        folders.delete(ID);

        assertThat(root).isEmptyDirectory();
        assertThat(outside).hasContent("x");
    }

    @Test
    void aFolderThatCannotBeDeletedWhollyIsGoneAllTheSame() throws Exception {
        folders.provide(ID, true);
        Files.createDirectories(root.resolve(ID).resolve("a/".repeat(210)));

        assertThatThrownBy(() -> folders.delete(ID)).hasMessageContaining("nested");
        assertThat(folders.provide(ID, false)).isFalse();
    }

    @Test
    void aLinkIsNoWorkspace() throws Exception {
        Files.createSymbolicLink(Files.createDirectory(root).resolve(ID), data);

        assertThatThrownBy(() -> folders.provide(ID, true)).hasMessageContaining("is a link or a file");
        assertThatThrownBy(() -> folders.provide("..", true)).hasMessageContaining("not the id of a workspace");
    }

    @Test
    void aSweepDeletesOnlyExpiredWorkspacesAndRemains() throws Exception {
        for (String name : new String[] {ID, id(2), id(3), "db", "2024", "notes", ".deleted-" + UUID.randomUUID()}) {
            Files.createDirectories(root.resolve(name).resolve("a"));
        }
        Instant later = Instant.now().plus(Workspace.RETENTION).plusSeconds(60);
        folders.touch(id(2), later.minus(Duration.ofDays(13)));

        folders.sweep(later, id(3)::equals);

        assertThat(root.toFile().list()).containsExactlyInAnyOrder(id(2), id(3), "db", "2024", "notes");
    }

    @Test
    void aTimeThatAJobHasJustSetBackDoesNotExpireIt() throws Exception {
        folders.provide(ID, true);
        folders.touch(ID, Instant.EPOCH);

        folders.sweep(Instant.now(), _ -> false);

        assertThat(root.resolve(ID)).exists();
    }

    @Test
    void aFullDiskRefusesOnlyNewWorkspaces() throws Exception {
        folders.provide(ID, true);
        WorkspaceFolders full = new WorkspaceFolders(root, "", Long.MAX_VALUE);

        assertThat(full.provide(ID, true)).isTrue();
        assertThatThrownBy(() -> full.provide(id(2), true)).hasMessageContaining("MiB free");
        assertThat(root.resolve(id(2))).doesNotExist();
    }

    @Test
    void aVolumeThatIsNotMountedIsNeitherCreatedNorTakenForEmpty() {
        WorkspaceFolders shared = new WorkspaceFolders(root, "scratch");

        assertThatThrownBy(() -> shared.provide(ID, true)).hasMessageContaining("the volume scratch is not mounted");
        assertThatThrownBy(() -> shared.provide(ID, false)).hasMessageContaining("the volume scratch is not mounted");
        assertThat(root).doesNotExist();
    }

    @Test
    void itOpensToAnyUserOfAContainerOnlyIfOthersCannotReachIt() throws Exception {
        folders.provide(ID, true);
        Files.setAttribute(root, "unix:mode", 0711);
        WorkspaceFolders shared = new WorkspaceFolders(root, "scratch");

        shared.admitContainer(ID, "");
        shared.admitContainer(ID, "0:0");
        assertThatThrownBy(() -> shared.admitContainer(ID, "4711")).hasMessageContaining("chmod 700 " + root);
        assertThat(mode()).isEqualTo("rwx------");

        folders.admitContainer(ID, "4711");
        assertThat(mode()).isEqualTo("rwxrwxrwx");
    }
}
