package io.dkron.server.backup;

import io.dkron.agent.gossip.SelfMember;
import io.dkron.core.backup.BackupException;
import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.cluster.StoreFormat;
import io.dkron.core.config.BackupRules;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Instant;

/** Writes the backup that is the way back to the earlier release, beside the automatic ones (protocol P26). Stateless. */
public final class MigrationBackup {
    private static final Logger LOG = System.getLogger(MigrationBackup.class.getName());

    private MigrationBackup() {}

    /** @throws BackupException unless the backup is complete and on disk */
    public static void write(Settings settings, BackupService backups, LeaderRecord stored) {
        Path data = settings.path(Setting.DATA_DIR).orElseThrow();
        Path path = BackupRules.folder(settings).toAbsolutePath();
        BackupFolder folder =
                new BackupFolder(path, new BackupDisk.Local(data), stored.clusterId(), SelfMember.name(settings));
        try {
            folder.prepare(BackupScheduler.lastUsed(settings));
            Path file = folder.writePermanent("before-format-" + StoreFormat.VERSION, Instant.now(), backups::write);
            LOG.log(Level.INFO, "backup written before the migration file={0}", file);
        } catch (IOException e) {
            throw new BackupException(
                    BackupException.Reason.UNAVAILABLE,
                    "the store is migrated only after a backup, which cannot be written to " + path + ": "
                            + BackupScheduler.reason(e),
                    e);
        }
    }
}
