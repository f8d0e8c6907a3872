package io.dkron.agent.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class RunDirectoriesTest {
    private static final int MARKS = 200;
    private static final int FILES = 50; // so that deleting takes a while

    @TempDir
    Path base;

    @Test
    void aJobsFoldersGoButNotWhatItsLinksPointTo() throws IOException {
        Path kept = Files.createFile(Files.createDirectory(base.resolve("data")).resolve("kept"));
        Path folder = Files.createDirectories(base.resolve("1/a/b"));
        Files.createSymbolicLink(folder.resolve("link"), kept.getParent());

        RunDirectories.delete(base.resolve("1"));

        assertThat(base.resolve("1")).doesNotExist();
        assertThat(kept).exists();
    }

    @RepeatedTest(50)
    @DisplayName("a run's directory goes, also while its output is being cut and the mark of that written")
    void whatComesMeanwhileGoesToo() throws Exception {
        Path run = Files.createDirectory(base.resolve("1"));
        Path cut = Files.writeString(run.resolve(OutputFile.CUT), "0");
        for (int i = 0; i < FILES; i++) {
            Files.createFile(run.resolve("file" + i));
        }
        CountDownLatch begun = new CountDownLatch(1);
        CompletableFuture<Void> marks = CompletableFuture.runAsync(() -> {
            for (int i = 0; i < MARKS; i++) {
                begun.countDown();
                try {
                    Files.writeString(cut, "4096");
                } catch (IOException e) {
                    return; // the directory is gone
                }
            }
        });
        begun.await();
        RunDirectories.delete(run);
        marks.join();
        assertThat(run).doesNotExist();
    }
}
