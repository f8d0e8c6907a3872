package io.dkron.core.backup;

import io.dkron.core.cluster.LeaderRecord;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Map;

/** Backup files for tests. */
public final class Backups {
    private Backups() {}

    /** @param records by key, without the keyspace */
    public static byte[] file(Map<String, byte[]> records, LeaderRecord commit, Instant taken) {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        try (BackupWriter writer = new BackupWriter(file, "1.0.0", commit.clusterId())) {
            for (Map.Entry<String, byte[]> record : records.entrySet()) {
                writer.record(record.getKey(), record.getValue());
            }
            writer.finish(commit, taken);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return file.toByteArray();
    }
}
