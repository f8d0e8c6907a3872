package io.dkron.server;

import io.dkron.agent.gossip.Peers;
import io.dkron.agent.node.LifeCycle;
import io.dkron.agent.node.NodeWarningChecker;
import io.dkron.agent.process.RepeatedTask;
import io.dkron.core.access.Account;
import io.dkron.core.config.Setting;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.store.Keys;
import io.dkron.core.store.Store;
import io.dkron.core.warning.ResourceWarning;
import io.dkron.server.access.AccessService;
import io.dkron.server.backup.BackupMonitor;
import io.dkron.server.backup.BackupScheduler;
import io.dkron.server.backup.BackupService;
import io.dkron.server.backup.BackupStatus;
import io.dkron.server.metrics.ServerMetrics;
import io.dkron.server.notify.ServerAlerter;
import io.dkron.server.secret.SecretKeyExchange;
import io.dkron.server.service.model.CatalogJob;
import io.dkron.server.warning.CalendarChecker;
import io.dkron.server.warning.WarningService;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The parts of a server that write automatic backups and look for what runs out. They have threads of their own, since a
 * backup takes long and a network folder can hang.
 */
final class UpkeepComponents {
    private static final Logger LOG = System.getLogger(UpkeepComponents.class.getName());
    private static final Duration SECRETS_POLL = Duration.ofSeconds(1);
    private static final Duration BACKUP_POLL = Duration.ofSeconds(1);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private final ServerParts parts;
    private final CalendarChecker calendars;
    private final SecretKeyExchange secretKeys;
    private final WarningService warnings;
    private final Optional<BackupScheduler> backups;

    UpkeepComponents(ServerParts parts, Store store, ReadSide copy, AccessService access, BackupService backupService) {
        this.parts = parts;
        secretKeys = new SecretKeyExchange(copy.secrets(), parts::otherServers);
        calendars = new CalendarChecker(
                () -> copy.model().jobs().unordered().stream().map(CatalogJob::job),
                () -> copy.records().all(StoredKinds.CALENDARS),
                InstantSource.system());
        warnings = new WarningService(
                parts.cluster().peers()::all, () -> access.all(Account.Kind.TOKEN), calendars, InstantSource.system());
        Keys keys = new Keys(parts.settings().string(Setting.KEYSPACE));
        backups = BackupScheduler.of(
                parts.settings(),
                backupService,
                () -> copy.model().leader(),
                () -> StoredKinds.RESTORED.find(store, keys, StoredKind.SINGLE));
    }

    WarningService warnings() {
        return warnings;
    }

    SecretKeyExchange secretKeys() {
        return secretKeys;
    }

    BackupStatus.Source backupStatus() {
        return () -> backups.map(BackupScheduler::status);
    }

    void register(ServerMetrics metrics) {
        backups.ifPresent(scheduler -> metrics.gauge(
                "dkron_backup_last_success_timestamp_seconds",
                "When this server's newest automatic backup began; 0 if it has none.",
                () -> scheduler.newest().orElse(Instant.EPOCH).getEpochSecond()));
    }

    /** Call it after gossip has started. */
    void start(LifeCycle life, ServerAlerter alerter, BooleanSupplier notificationsHeld) {
        // Two tasks use the backup folder. If both hang, the third thread still reports it.
        ScheduledExecutorService threads = Executors.newScheduledThreadPool(backups.isPresent() ? 3 : 1, this::thread);
        life.add("upkeep", () -> stop(threads));
        Peers peers = parts.cluster().peers();
        repeat(
                threads,
                "warnings",
                NodeWarningChecker.INTERVAL,
                new NodeWarningChecker(parts.settings(), peers, InstantSource.system()));
        repeat(threads, "calendars", CalendarChecker.INTERVAL, calendars);
        repeat(
                threads,
                "secrets",
                SECRETS_POLL,
                () -> NodeWarningChecker.announce(
                        peers,
                        ResourceWarning.Kind.SECRET,
                        secretKeys.fetchMissing().stream().toList()));
        backups.ifPresent(scheduler -> {
            repeat(threads, "backups", BACKUP_POLL, scheduler);
            repeat(
                    threads,
                    "backup alerts",
                    BACKUP_POLL,
                    new BackupMonitor(scheduler::problem, peers, alerter::send, notificationsHeld));
        });
    }

    private Thread thread(Runnable task) {
        return parts.threads().newThread(() -> {
            Thread.currentThread().setName("dkron-upkeep");
            task.run();
        });
    }

    private static void repeat(ScheduledExecutorService threads, String name, Duration pause, Runnable task) {
        var unused = threads.scheduleWithFixedDelay(
                new RepeatedTask(name, task), 0, pause.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** An interrupted backup deletes its partial file. */
    private static void stop(ScheduledExecutorService threads) throws InterruptedException {
        threads.shutdownNow();
        if (!threads.awaitTermination(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
            LOG.log(Level.WARNING, "a backup or a check of disks and calendars did not stop in time");
        }
    }
}
