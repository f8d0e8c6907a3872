package io.dkron.agent.executor;

import io.dkron.agent.disk.PrivateFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * The files by which a node and its supervising shells talk: {@code events}, a pipe from all of them; {@code orders-N},
 * a pipe to each; {@code boot}, the machine's start at which a node last ran here.
 */
final class SupervisorDirectory {
    private final Path path;
    private final boolean rebooted;

    /** Makes the directory if it is missing, and a new pipe for events. @param runs the directory of all runs */
    SupervisorDirectory(Path runs) throws IOException {
        this.path = runs.toAbsolutePath().resolve("supervisors");
        PrivateFiles.folder(path);
        removeOldPipes();
        SystemPrograms.mkfifo(events(), "600");
        this.rebooted = noteBoot();
    }

    private void removeOldPipes() throws IOException {
        try (DirectoryStream<Path> old = Files.newDirectoryStream(path, "{events,orders-*}")) {
            for (Path pipe : old) {
                Files.delete(pipe);
            }
        }
    }

    private boolean noteBoot() throws IOException {
        Path file = path.resolve("boot");
        String now = RunFiles.bootId();
        boolean other = Files.exists(file) && !Files.readString(file).equals(now);
        Files.writeString(
                PrivateFiles.file(file),
                now,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.WRITE,
                StandardOpenOption.SYNC);
        return other;
    }

    /** Whether the machine was restarted since a node last ran here: what ran then is gone. */
    boolean rebooted() {
        return rebooted;
    }

    Path events() {
        return path.resolve("events");
    }

    /** The pipe to the shell of that number. */
    Path orders(int number) {
        return path.resolve("orders-" + number);
    }
}
