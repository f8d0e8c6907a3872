package io.dkron.core.backup;

import io.dkron.core.access.Origin;
import io.dkron.core.access.VerifiedAccess;
import java.util.Objects;
import java.util.Optional;

/**
 * How to restore a backup.
 *
 * @param replace delete the cluster's data; otherwise a cluster with data is refused
 * @param ignoreMissingKeys restore secrets even if a server cannot open them
 * @param dryRun only check
 * @param suspended start nothing and notify nobody until an operator resumes
 * @param origin who asks, for the audit record
 * @param verified what the elected server must confirm of that caller
 */
public record RestoreOptions(
        boolean replace,
        boolean ignoreMissingKeys,
        boolean dryRun,
        boolean suspended,
        Origin origin,
        Optional<VerifiedAccess> verified) {
    public RestoreOptions {
        Objects.requireNonNull(origin, "origin");
        Objects.requireNonNull(verified, "verified");
    }

    /** For a caller whose access depends on nothing that is stored. */
    public RestoreOptions(
            boolean replace, boolean ignoreMissingKeys, boolean dryRun, boolean suspended, Origin origin) {
        this(replace, ignoreMissingKeys, dryRun, suspended, origin, Optional.empty());
    }
}
