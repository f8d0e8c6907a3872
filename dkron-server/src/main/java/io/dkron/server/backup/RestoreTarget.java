package io.dkron.server.backup;

import io.dkron.core.backup.BackupException;
import io.dkron.core.backup.RestoreOptions;
import io.dkron.core.backup.RestoreSummary;
import java.util.Optional;
import java.util.Set;

/** A server of the cluster, as a restore sees it. Methods block. Safe for many threads. */
public interface RestoreTarget {
    /**
     * @param elected whether it may write to the store
     * @param keyIds of the keys with which it opens secrets
     */
    record Description(boolean elected, Set<String> keyIds) {
        public Description {
            keyIds = Set.copyOf(keyIds);
        }
    }

    String name();

    /**
     * Empty if the server does not respond.
     *
     * @throws BackupException if it is too old for a restore
     */
    Optional<Description> describe();

    /**
     * Checks the backup, and restores it unless that is a dry run. The server must be elected.
     *
     * @throws BackupException if it is refused, or does not complete
     */
    RestoreSummary restore(UploadedBackup file, RestoreOptions options);
}
