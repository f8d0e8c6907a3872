package io.dkron.core.store;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The value of {@link Keys#copying}, which keeps servers of all versions from leading on an incomplete store. Its first
 * line names the origin of the data: a cluster id for a migration, or a backup.
 */
public final class CopyMarker {
    private static final String BACKUP = "backup ";

    private CopyMarker() {}

    /** The marker while the backup with this checksum is restored. */
    public static byte[] ofBackup(String sha256) {
        return (BACKUP + sha256 + "\n").getBytes(UTF_8);
    }

    /** Why no server leads while the store has this marker, and what to do. */
    public static String problem(byte[] marker) {
        return new String(marker, UTF_8).startsWith(BACKUP)
                ? "the restore of a backup is not finished: if dkron restore has ended, run it again"
                : "the copy into this keyspace is not finished: run dkron store migrate again";
    }
}
