package io.dkron.server.backup;

import io.dkron.agent.gossip.SelfMember;
import io.dkron.core.backup.BackupException;
import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.config.BackupRules;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.schedule.BoundSchedule;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Writes this server's automatic backups. It plans by the files in the folder: a backup is due if the schedule has fired
 * or a restore has ended since the newest file, or if there is none. So a server that was down at the scheduled time catches up when it starts,
 * and a restart causes no extra backup. One thread calls {@link #run}; the other methods never wait for the disk.
 */
public final class BackupScheduler implements Runnable {
    private static final Logger LOG = System.getLogger(BackupScheduler.class.getName());
    private static final Duration OVERDUE_AFTER = Duration.ofMinutes(15);
    private static final Duration RETRY_PAUSE = Duration.ofMinutes(5); // each attempt may fill the disk again
    private static final String WRITING = "it is still being written, or the folder does not respond";

    /**
     * @param leader empty until a server has led
     * @param restored when the cluster's data were last restored; reads the store
     * @param requireReady see {@link BackupService#requireReady}
     */
    record Source(
            Supplier<Optional<LeaderRecord>> leader,
            Supplier<Optional<Instant>> restored,
            Runnable requireReady,
            BackupFolder.Content content) {}

    /** @param lastUsed see {@link BackupFolder#prepare}; empty for the default folder, which is part of the data directory */
    record Config(
            Path folder, Optional<Path> lastUsed, BackupDisk disk, String node, BoundSchedule schedule, int keep) {}

    private final Config config;
    private final Source source;
    private final InstantSource clock;

    private volatile Optional<Instant> newest = Optional.empty();
    private volatile boolean onDataDisk;
    private volatile Instant due;
    private volatile Optional<String> failure = Optional.empty();
    private volatile String delay = WRITING;
    private Instant nextAttempt;
    private Instant lastRun;
    private long term;
    private Instant afterRestore = Instant.MIN;

    BackupScheduler(Config config, Source source, InstantSource clock) {
        this.config = config;
        this.source = source;
        this.clock = clock;
        onDataDisk = config.lastUsed().isEmpty();
        due = clock.instant();
        nextAttempt = due;
        lastRun = due;
    }

    /** Empty if the settings keep no backups. */
    public static Optional<BackupScheduler> of(
            Settings settings,
            BackupService backups,
            Supplier<Optional<LeaderRecord>> leader,
            Supplier<Optional<Instant>> restored) {
        int keep = settings.integer(Setting.BACKUP_KEEP);
        if (keep == 0) {
            return Optional.empty();
        }
        Path data = settings.path(Setting.DATA_DIR).orElseThrow();
        Config config = new Config(
                BackupRules.folder(settings).toAbsolutePath(),
                lastUsed(settings),
                new BackupDisk.Local(data),
                SelfMember.name(settings),
                BackupRules.schedule(settings, ZoneId.systemDefault()),
                keep);
        return Optional.of(new BackupScheduler(
                config, new Source(leader, restored, backups::requireReady, backups::write), InstantSource.system()));
    }

    /** See {@link Config#lastUsed}. */
    static Optional<Path> lastUsed(Settings settings) {
        Path data = settings.path(Setting.DATA_DIR).orElseThrow();
        return settings.path(Setting.BACKUP_DIR).map(chosen -> data.resolve("backup-dir"));
    }

    public BackupStatus status() {
        return new BackupStatus(config.folder(), newest, onDataDisk);
    }

    /** When the newest good backup began. */
    public Optional<Instant> newest() {
        return newest;
    }

    /** Why the backup has failed or is overdue; empty if neither is the case. */
    public Optional<String> problem() {
        Instant expected = due;
        if (Duration.between(expected, clock.instant()).compareTo(OVERDUE_AFTER) < 0) {
            return failure;
        }
        return failure.or(() ->
                Optional.of("the backup is overdue since " + expected.truncatedTo(ChronoUnit.SECONDS) + ": " + delay));
    }

    /** Writes a backup if one is due. */
    @Override
    public void run() {
        Instant now = clock.instant();
        if (now.isBefore(lastRun)) { // the clock was set back, so the planned times may be far away
            due = now;
            nextAttempt = now;
        }
        lastRun = now;
        Optional<LeaderRecord> leader = source.leader().get();
        if (leader.isEmpty()) {
            delay = "no leader is elected";
            return;
        }
        noticeRestore(leader.get(), now);
        if (now.isBefore(nextAttempt)) {
            return;
        }
        try {
            attempt(
                    new BackupFolder(
                            config.folder(), config.disk(), leader.get().clusterId(), config.node()),
                    now);
        } catch (IOException | RuntimeException e) { // whatever the cause, an operator has to learn of it
            LOG.log(Level.DEBUG, "automatic backup failed", e);
            if (e instanceof BackupException stopped && stopped.reason() != BackupException.Reason.INVALID_FILE) {
                delay = e.getMessage(); // a restart or an election has interrupted it; reported once it is overdue
            } else {
                failure = Optional.of("the backup to " + config.folder() + " failed: " + reason(e));
            }
            nextAttempt = Collections.min(List.of(next(now), clock.instant().plus(RETRY_PAUSE)));
        }
    }

    /** A restore ends with a new term. Without a backup then, the only one of a new cluster would be empty for a day. */
    private void noticeRestore(LeaderRecord leader, Instant now) {
        if (leader.term() == term) {
            return;
        }
        Instant known = afterRestore;
        afterRestore = source.restored()
                .get()
                .map(at -> at.truncatedTo(ChronoUnit.SECONDS).plusSeconds(1)) // the names of files have whole seconds
                .orElse(Instant.MIN);
        term = leader.term();
        if (!afterRestore.equals(known)) {
            nextAttempt = now;
        }
    }

    private void attempt(BackupFolder folder, Instant now) throws IOException {
        folder.deletePartial();
        Optional<Instant> found = folder.newest(now);
        if (found.isPresent() && next(found.get()).isAfter(now) && failure.isEmpty()) {
            succeeded(found.get());
            return;
        }
        newest = found.or(() -> newest);
        try {
            source.requireReady().run();
        } catch (BackupException e) { // usual at a start and during an election; reported once it is overdue
            delay = e.getMessage();
            nextAttempt = now.plusSeconds(1);
            return;
        }
        delay = WRITING;
        folder.prepare(config.lastUsed());
        Path file = folder.write(now, source.content());
        LOG.log(Level.INFO, "backup written file={0}", file);
        succeeded(now);
        failure = rotate(folder, now);
    }

    /** A failure here is not retried before the next backup, since each retry would add a file. */
    private Optional<String> rotate(BackupFolder folder, Instant now) {
        try {
            folder.rotate(now, config.keep());
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of("old backups in " + config.folder() + " cannot be deleted: " + reason(e));
        }
    }

    private void succeeded(Instant begun) throws IOException {
        onDataDisk = config.disk().holdsData(config.folder());
        newest = Optional.of(begun);
        delay = WRITING;
        // A backup that takes longer than the interval must not be overdue when it ends.
        due = Collections.max(List.of(next(begun), clock.instant()));
        nextAttempt = due;
    }

    private Instant next(Instant after) {
        Instant scheduled = config.schedule().next(after).orElse(Instant.MAX);
        return after.isBefore(afterRestore) && afterRestore.isBefore(scheduled) ? afterRestore : scheduled;
    }

    static String reason(Exception e) {
        if (e instanceof AccessDeniedException) {
            return "permission denied";
        }
        if (e instanceof FileAlreadyExistsException exists) {
            return "another file has the name " + exists.getFile();
        }
        // Without the file's name, which differs with each attempt.
        String reason = e instanceof FileSystemException ofFile ? ofFile.getReason() : e.getMessage();
        return reason == null ? e.getClass().getSimpleName() : reason;
    }
}
