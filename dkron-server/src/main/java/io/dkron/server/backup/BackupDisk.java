package io.dkron.server.backup;

import io.dkron.agent.platform.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** What automatic backups need to know of the disk of their folder, which must exist. */
interface BackupDisk {
    /** Whether the server's data directory is on this disk too. */
    boolean holdsData(Path folder) throws IOException;

    long freeBytes(Path folder) throws IOException;

    /** Makes the names in the folder durable. */
    void force(Path folder) throws IOException;

    /** The real disk. */
    record Local(Path dataDirectory) implements BackupDisk {
        @Override
        public boolean holdsData(Path folder) throws IOException {
            // By device, since two bind mounts of one disk are different file stores.
            return Files.getAttribute(folder, "unix:dev").equals(Files.getAttribute(dataDirectory, "unix:dev"));
        }

        @Override
        public long freeBytes(Path folder) {
            return folder.toFile().getUsableSpace();
        }

        @Override
        public void force(Path folder) throws IOException {
            Platform.files().forceDirectory(folder);
        }
    }
}
