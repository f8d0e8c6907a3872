package io.dkron.core.backup;

import io.dkron.core.access.Origin;
import java.util.Objects;

/**
 * How to restore a backup.
 *
 * @param replace delete the cluster's data; otherwise a cluster with data is refused
 * @param ignoreMissingKeys restore secrets even if a server cannot open them
 * @param dryRun only check
 * @param origin who asks, for the audit record
 */
public record RestoreOptions(boolean replace, boolean ignoreMissingKeys, boolean dryRun, Origin origin) {
    public RestoreOptions {
        Objects.requireNonNull(origin, "origin");
    }
}
