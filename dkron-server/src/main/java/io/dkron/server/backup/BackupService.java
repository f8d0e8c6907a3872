package io.dkron.server.backup;

import io.dkron.core.access.Origin;
import io.dkron.core.backup.BackupException;
import io.dkron.core.backup.BackupException.Reason;
import io.dkron.core.backup.BackupScope;
import io.dkron.core.history.Change.Subject;
import io.dkron.core.store.Keys;
import io.dkron.core.store.Store;
import io.dkron.server.service.job.HistoryService;
import io.dkron.server.service.route.Consistency;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Takes whole backups, on the leader or on a follower. Safe for many threads. */
public final class BackupService {
    private static final Logger LOG = System.getLogger(BackupService.class.getName());
    private static final int MAX_RUNNING = 2;
    private static final int HEAP_SHARE = 16; // for the commits that wait for one backup
    private static final int BARRIER_SECONDS = 10;

    private final Parts parts;
    private final Semaphore running = new Semaphore(MAX_RUNNING);

    /** @param version of this server */
    public record Parts(
            Store store,
            Keys keys,
            CommitFeed feed,
            Consistency consistency,
            HistoryService history,
            String version,
            InstantSource clock) {}

    public BackupService(Parts parts) {
        this.parts = parts;
    }

    /**
     * Checks that a backup can be taken now, and would have all that was acknowledged before.
     *
     * @throws BackupException if not
     */
    public void requireReady() {
        if (running.availablePermits() == 0) {
            throw busy();
        }
        parts.feed().incomplete().ifPresent(why -> {
            throw new BackupException(Reason.UNAVAILABLE, why);
        });
        stale().ifPresent(why -> {
            throw new BackupException(Reason.NO_LEADER, why);
        });
    }

    private Optional<String> stale() {
        return parts.consistency()
                .barrier()
                .toCompletableFuture()
                .copy()
                .completeOnTimeout(Optional.of("the leader did not respond in time"), BARRIER_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    /**
     * Writes a backup on the caller's thread. Call {@link #requireReady} first.
     *
     * @throws BackupException if it stays incomplete
     */
    public void write(OutputStream out, Origin origin) throws IOException {
        write(out, Optional.of(origin));
    }

    /** The same for an automatic backup. It gets no audit record, since it stays on this server. */
    public void write(OutputStream out) throws IOException {
        write(out, Optional.empty());
    }

    private void write(OutputStream out, Optional<Origin> origin) throws IOException {
        if (!running.tryAcquire()) {
            throw busy();
        }
        long begun = System.nanoTime();
        try (CommitFeed.Subscription commits =
                parts.feed().subscribe(Runtime.getRuntime().maxMemory() / HEAP_SHARE)) {
            BackupScan scan = new BackupScan(parts.store(), new BackupScope(parts.keys()), commits);
            // At the start, since an incomplete backup discloses data too.
            origin.ifPresent(
                    caller -> parts.history().note(caller, new Subject("cluster", "store"), "backup requested"));
            scan.write(out, parts.version(), parts.clock());
            LOG.log(
                    Level.INFO,
                    "backup taken took={0}ms",
                    Long.toString(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun)));
        } catch (BackupException e) { // the response may have begun, so nothing else would log it
            LOG.log(Level.WARNING, "backup given up reason=\"{0}\"", e.getMessage());
            throw e;
        } finally {
            running.release();
        }
    }

    private static BackupException busy() {
        return new BackupException(Reason.BUSY, "this server is taking " + MAX_RUNNING + " backups already");
    }
}
