package io.dkron.server.backup;

import io.dkron.core.backup.BackupException;
import io.dkron.core.backup.BackupException.Reason;
import io.dkron.core.backup.RestoreOptions;
import io.dkron.core.backup.RestoreSummary;
import io.dkron.server.service.route.Consistency;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Receives whole backups on any server, and has the elected one restore them. Safe for many threads. */
public final class RestoreService {
    private static final int BUFFER = 64 << 10;

    /** Longer than an external store takes to elect another server. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(15);

    private static final Duration TAKEOVER_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final LocalRestoreTarget local;
    private final Consistency consistency;

    public RestoreService(LocalRestoreTarget local, Consistency consistency) {
        this.local = local;
        this.consistency = consistency;
    }

    /**
     * Restores on the caller's thread, and returns once a leader is back and this server shows the restored data. If
     * that takes more than a minute, it returns anyway, since the data are stored.
     *
     * @param maxBytes of the upload
     * @throws BackupException if the restore is refused, or does not complete
     * @throws IOException if the upload cannot be read
     */
    public RestoreSummary restore(InputStream upload, long maxBytes, RestoreOptions options) throws IOException {
        try (UploadedBackup file = local.newUpload()) {
            receive(upload, maxBytes, file);
            RestoreSummary summary = await(ELECTION_TIMEOUT, this::elected)
                    .orElseThrow(() -> new BackupException(Reason.NO_LEADER, "no leader is elected"))
                    .restore(file, options);
            if (!options.dryRun()) {
                await(TAKEOVER_TIMEOUT, () -> Optional.of(summary).filter(done -> isUpToDate()));
            }
            return summary;
        }
    }

    private static void receive(InputStream upload, long maxBytes, UploadedBackup file) throws IOException {
        byte[] buffer = new byte[BUFFER];
        long size = 0;
        for (int count = upload.read(buffer); count >= 0; count = upload.read(buffer)) {
            size += count;
            if (size > maxBytes) {
                throw new BackupException(
                        Reason.TOO_LARGE,
                        "the backup is larger than " + maxBytes + " bytes (setting http-max-restore)");
            }
            file.append(ByteBuffer.wrap(buffer, 0, count));
        }
        if (size == 0) { // at once, even without a leader: clients test their access this way
            throw new BackupException(Reason.INVALID_FILE, "the file is empty");
        }
    }

    private Optional<RestoreTarget> elected() {
        return local.servers().stream()
                .filter(server -> server.describe()
                        .filter(RestoreTarget.Description::elected)
                        .isPresent())
                .findFirst();
    }

    private boolean isUpToDate() {
        return consistency
                .barrier()
                .thenApply(Optional::isEmpty)
                .toCompletableFuture()
                .completeOnTimeout(false, ELECTION_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    /** Empty after the timeout, or if the thread is interrupted. */
    private static <T> Optional<T> await(Duration timeout, Supplier<Optional<T>> attempt) {
        long deadline = System.nanoTime() + timeout.toNanos();
        Optional<T> found = attempt.get();
        try {
            while (found.isEmpty() && deadline - System.nanoTime() > 0) {
                Thread.sleep(POLL_INTERVAL.toMillis());
                found = attempt.get();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return found;
    }
}
