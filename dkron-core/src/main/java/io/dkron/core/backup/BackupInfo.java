package io.dkron.core.backup;

import io.dkron.core.cluster.StoreFormat;
import java.time.Instant;
import java.util.Objects;

/**
 * What a complete backup says about itself.
 *
 * @param version of the server that wrote it
 * @param cluster id of the cluster that it is from
 * @param taken when it was completed, which is when the store had this state
 * @param format of the store
 * @param sha256 identifies the content
 */
public record BackupInfo(String version, String cluster, Instant taken, StoreFormat format, String sha256) {
    public BackupInfo {
        Objects.requireNonNull(version, "version");
        Objects.requireNonNull(cluster, "cluster");
        Objects.requireNonNull(taken, "taken");
        Objects.requireNonNull(format, "format");
        Objects.requireNonNull(sha256, "sha256");
    }
}
