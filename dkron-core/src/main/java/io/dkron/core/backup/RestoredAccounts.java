package io.dkron.core.backup;

import java.util.List;

/**
 * What a restore does with the users and tokens of its backup, named as callers are. Those that the cluster has unchanged
 * are in no list.
 *
 * @param added the cluster never had them
 * @param kept the cluster has them with another password, token or grant, which stays
 * @param revoked the cluster has removed them, and they do not come back
 */
public record RestoredAccounts(List<String> added, List<String> kept, List<String> revoked) {
    public RestoredAccounts {
        added = List.copyOf(added);
        kept = List.copyOf(kept);
        revoked = List.copyOf(revoked);
    }
}
