package io.dkron.server.backup;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/**
 * The state of one server's automatic backups.
 *
 * @param newest when the newest good one began
 * @param onDataDisk whether they are on the disk of the data directory, and so are lost with it
 */
public record BackupStatus(Path folder, Optional<Instant> newest, boolean onDataDisk) {
    /** For injection. */
    @FunctionalInterface
    public interface Source {
        /** Empty if the backups are turned off. */
        Optional<BackupStatus> get();
    }
}
