package io.dkron.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LibertyOutputTest {
    private static final String KNOWN = "dkron/workarea/platform/cache";

    @TempDir
    Path folder;

    private Path server;
    private Path cache;

    @BeforeEach
    void install() throws IOException {
        server = Files.createDirectories(folder.resolve("server"));
        cache = folder.resolve("cache");
        build("one");
    }

    private void build(String id) throws IOException {
        Files.writeString(server.resolve("build.id"), id);
    }

    /** As {@code dkron optimize} leaves what a throw-away node had. */
    private void prepare(String name) throws IOException {
        Path made = LibertyOutput.prepare(folder.resolve("throw-away-" + name), server, folder.resolve("none"));
        Files.createDirectories(made.resolve(KNOWN).getParent());
        Files.writeString(made.resolve(KNOWN), name);
        Files.createDirectories(cache);
        Files.move(made, cache.resolve(name + ".runtime"));
    }

    private Path prepared() throws IOException {
        return LibertyOutput.prepare(folder.resolve("data"), server, cache).resolve(KNOWN);
    }

    @Test
    void aNewNodeBeginsWithWhatWasPreparedForItsBuild() throws IOException {
        prepare("one");
        build("two");
        prepare("two");
        assertThat(prepared()).hasContent("two");
        build("one");
        assertThat(prepared()).hasContent("one");
    }

    @Test
    void aFullDiskIsRefusedAndLeavesNoCachesForTheNextStart() throws IOException {
        File full = new File(folder.toString()) {
            private static final long serialVersionUID = 1L;

            @Override
            public long getUsableSpace() {
                return 4_096;
            }
        };
        prepare("one");
        Path cached = prepared();
        LibertyOutput.dropCachesIfFull(folder.resolve("data/liberty"), folder.toFile());
        assertThat(cached).exists();

        LibertyOutput.dropCachesIfFull(folder.resolve("data/liberty"), full);

        assertThat(prepared()).doesNotExist();
        assertThatIOException()
                .isThrownBy(() -> LibertyOutput.requireRoom(full))
                .withMessageContaining("free space");
    }

    @Test
    void whatANodeFoundOutItselfStaysUntilTheBuildIsAnother() throws IOException {
        prepare("one");
        Files.writeString(prepared(), "its own");
        assertThat(prepared()).hasContent("its own");
        build("two");
        assertThat(prepared()).doesNotExist();
    }

    @Test
    void aCrashReplacesTheCachesAndKeepsTheLogs() throws IOException {
        prepare("one");
        Files.writeString(prepared(), "half written");
        Path marker = Files.createFile(folder.resolve("data/liberty/dkron/workarea/.sRunning"));
        Path log = Files.writeString(folder.resolve("data/liberty/dkron/messages.log"), "last words");

        assertThat(prepared()).hasContent("one");
        assertThat(marker).doesNotExist();
        assertThat(log).hasContent("last words");
    }

    @Test
    void aCrashWithoutPreparedCachesLeavesNone() throws IOException {
        Files.createDirectories(prepared().getParent());
        Files.writeString(prepared(), "half written");
        Files.createFile(folder.resolve("data/liberty/dkron/workarea/.sRunning"));

        assertThat(prepared()).doesNotExist();
    }

    @Test
    void whatIsBrokenIsLeftOut() throws IOException {
        Files.createDirectories(cache.resolve("broken.runtime"));
        assertThat(prepared()).doesNotExist();
        assertThat(folder.resolve("data/liberty/build.id")).exists();
    }
}
