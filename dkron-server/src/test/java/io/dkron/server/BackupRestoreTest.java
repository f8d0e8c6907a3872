package io.dkron.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.dkron.agent.node.NodeData;
import io.dkron.core.access.Caller;
import io.dkron.core.access.Origin;
import io.dkron.core.access.VerifiedAccess;
import io.dkron.core.backfill.BackfillRequest;
import io.dkron.core.backup.BackupException;
import io.dkron.core.backup.BackupException.Reason;
import io.dkron.core.backup.Backups;
import io.dkron.core.backup.DroppedWork;
import io.dkron.core.backup.RestoreOptions;
import io.dkron.core.backup.RestoreSummary;
import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.cluster.StoreFormat;
import io.dkron.core.config.Settings;
import io.dkron.core.engine.Condition;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.engine.ScheduleTimetables;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.Termination;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobState;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.RetryPolicy;
import io.dkron.core.store.Limits;
import io.dkron.core.store.MemoryStore;
import io.dkron.core.warning.ResourceWarning;
import io.dkron.server.leader.Engines;
import io.dkron.server.secret.CannotOpenException;
import io.dkron.server.secret.SecretService;
import io.dkron.server.service.job.JobService;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whole backups between servers without a container: real engines over stores in memory, with fake agents. */
class BackupRestoreTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Origin ORIGIN = new Origin("root", "password", "", "");
    private static final RestoreOptions PLAIN = new RestoreOptions(false, false, false, false, ORIGIN);
    private static final RestoreOptions REPLACE = new RestoreOptions(true, false, false, false, ORIGIN);
    private static final Limits SMALLEST = new Limits(32, 256 << 10, 128 << 10);

    private final ExecutorService workers = Executors.newCachedThreadPool();
    private final ScheduledExecutorService later = Executors.newScheduledThreadPool(2);
    private final List<Server> servers = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void stop() {
        servers.forEach(Server::stop);
        workers.shutdownNow();
        later.shutdownNow();
    }

    @Test
    void P27aRunThatWasUnfinishedIsNeitherDispatchedNorRetriedAndBlocksNothing() throws IOException {
        Node source = new Node("old");
        source.agent.hold();
        source.save(
                manual("a").with().retry(new RetryPolicy(3, "", "60s", 2, 0)).build(),
                new JobService.SaveMode(true, false));
        await().atMost(TIMEOUT).until(() -> source.agent.accepted.size() == 1);
        Node target = new Node("new");

        assertThat(target.restore(source.backup(), PLAIN).unfinished()).isEqualTo(1);

        await().atMost(TIMEOUT).until(() -> target.state("a").live().isEmpty());
        assertThat(target.state("a").status()).isEqualTo(JobStatus.FAILED);
        assertThat(target.state("a").errorCount()).isEqualTo(1);
        assertThat(target.server.executions().list(new JobName("a")).orElseThrow())
                .extracting(Execution::termination)
                .containsExactly(Termination.of(Termination.Reason.OUTCOME_UNKNOWN));
        target.save(manual("later"), new JobService.SaveMode(true, false));
        await().atMost(TIMEOUT).until(() -> !target.agent.accepted.isEmpty());
        assertThat(target.agent.accepted).allMatch(order -> order.job().value().equals("later"));
    }

    @Test
    void aNewServerRestoresAnAutomaticBackupAndLeavesItInPlace() throws IOException {
        Path folder = directory.resolve("backups");
        Map<String, String> backups = Map.of(
                "dkron.backup-dir", folder.toString(), "dkron.backup-schedule", "@every 1s", "dkron.backup-keep", "1");
        Node source = new Node("old", backups);
        source.save(manual("a"), JobService.SaveMode.STORE);
        long saved = Instant.now().getEpochSecond();
        await().atMost(TIMEOUT).until(() -> source.lastBackupSecond() > saved);
        source.server.stop();
        Path newest;
        try (Stream<Path> files = Files.list(folder)) {
            newest = files.max(Comparator.naturalOrder()).orElseThrow();
        }

        Node target = new Node("new", backups);
        await().atMost(TIMEOUT).until(() -> target.lastBackupSecond() > 0);
        target.restore(Files.readAllBytes(newest), PLAIN);

        await().atMost(TIMEOUT).until(() -> target.server.jobs().exists("a"));
    }

    @Test
    void aRestoreIsFollowedByAnAutomaticBackup() throws IOException {
        Node source = new Node("old");
        source.save(manual("a"), JobService.SaveMode.STORE);
        Node target = new Node(
                "new", Map.of("dkron.backup-dir", directory.resolve("backups").toString()));
        await().atMost(TIMEOUT).until(() -> target.lastBackupSecond() > 0);
        long empty = target.lastBackupSecond();

        target.restore(source.backup(), PLAIN);

        await().atMost(TIMEOUT).until(() -> target.lastBackupSecond() > empty);
    }

    @Test
    void P27aFiringThatFellDueSinceTheBackupIsMissedEvenWithinItsGrace() throws IOException {
        Node target = new Node("new");
        Instant due = Instant.now().truncatedTo(ChronoUnit.SECONDS).minusSeconds(1);
        Instant taken = due.minusSeconds(5);
        Job job = new Job(
                manual("a").with().schedule("@at " + due).build(),
                JobState.created("uid", taken).with().next(Optional.of(due)).build());

        target.restore(Backups.file(Map.of("jobs/a", StoredKinds.JOBS.write(job)), commit(), taken), PLAIN);

        await().atMost(TIMEOUT).until(() -> target.state("a").next().isEmpty());
        assertThat(target.state("a").missed())
                .containsExactly(new MissedFirings(MissedFirings.Reason.ROLLBACK, 1, due, due));
        assertThat(target.agent.accepted).isEmpty();
    }

    @Test
    void theSummaryListsTheWorkThatDoesNotContinue() throws IOException {
        Node node = new Node("one");
        node.agent.hold();
        node.save(manual("a").with().schedule("@yearly").build(), JobService.SaveMode.STORE);
        node.save(
                JobDefinition.named("b")
                        .executor("shell")
                        .set(JobFields.PARENT_JOB, Optional.of(new JobName("a")))
                        .build(),
                JobService.SaveMode.STORE);
        BackfillRequest years =
                new BackfillRequest("2020-01-01", "2023-06-01", 2, BackfillRequest.Only.ALL, true, Map.of());
        assertThat(node.server.backfills().start(request(), new JobName("a"), years, false))
                .succeedsWithin(TIMEOUT)
                .matches(Outcome::done);
        await().atMost(TIMEOUT).until(() -> node.agent.accepted.size() == 2);
        node.save(
                JobDefinition.named("idle")
                        .schedule("@yearly")
                        .executor("worker")
                        .executorConfig(Map.of("app", "absent", "method", "m"))
                        .build(),
                JobService.SaveMode.STORE);
        assertThat(node.server.backfills().start(request(), new JobName("idle"), years, false))
                .succeedsWithin(TIMEOUT)
                .matches(Outcome::done);

        assertThat(node.restore(node.backup(), REPLACE).dropped())
                .containsExactly(
                        new DroppedWork("backup", "backfill", "a", 1),
                        new DroppedWork("backup", "backfill", "idle", 1),
                        new DroppedWork("backup", "open-chain-run", "a", 2),
                        new DroppedWork("cluster", "backfill", "a", 1),
                        new DroppedWork("cluster", "backfill", "idle", 1),
                        new DroppedWork("cluster", "open-chain-run", "a", 2));
        await().atMost(TIMEOUT).until(() -> node.server.backfills().all().isEmpty());
    }

    @Test
    void refusalsAndDryRunsChangeNothingAndDoNotEndTheLeadership() throws IOException {
        Node node = new Node("one");
        node.save(manual("saved"), JobService.SaveMode.STORE);
        byte[] backup = node.backup();
        node.save(manual("newer"), JobService.SaveMode.STORE);
        long term = node.server.cluster().term();
        byte[] ofLaterVersion = Backups.file(Map.of(), commit().with(StoreFormat.parse("format-99")), Instant.EPOCH);

        assertFails(() -> node.restore(backup, PLAIN), Reason.NOT_EMPTY, "the job newer");
        assertFails(
                () -> node.restore(Arrays.copyOf(backup, backup.length - 1), REPLACE),
                Reason.INVALID_FILE,
                "incomplete");
        assertFails(() -> node.restore(ofLaterVersion, REPLACE), Reason.NEEDS_UPGRADE, "a later format");
        assertFails(
                () -> node.server.backupRestores().restore(new ByteArrayInputStream(backup), 10, REPLACE),
                Reason.TOO_LARGE,
                "http-max-restore");
        assertThat(node.restore(backup, new RestoreOptions(true, false, true, false, ORIGIN))
                        .records())
                .containsEntry("job", 1L);
        assertThat(node.server.cluster().term()).isEqualTo(term);
        assertThat(node.server.jobs().size()).isEqualTo(2);

        node.restore(backup, REPLACE);

        assertThat(node.server.jobs().size()).isEqualTo(1);
        assertThat(node.server.jobs().find(new JobName("saved"))).isPresent();
        assertThat(node.data).isDirectoryNotContaining("glob:**/restore-*");
    }

    @Test
    void p54ACallerWhoLostItsAccessDuringTheUploadRestoresNothing() throws IOException {
        Node node = new Node("old");
        byte[] empty = node.backup();
        node.save(manual("kept"), JobService.SaveMode.STORE);
        RestoreOptions anonymous =
                new RestoreOptions(true, false, false, false, ORIGIN, Optional.of(new VerifiedAccess.Anonymous()));
        assertThat(node.server.access().createAdmin(request())).succeedsWithin(TIMEOUT);

        assertFails(() -> node.restore(empty, anonymous), Reason.ACCESS_REVOKED, "revoked");
        assertThat(node.server.jobs().exists("kept")).isTrue();

        assertThat(node.server.access().removeAll(request())).succeedsWithin(TIMEOUT);
        node.restore(empty, anonymous);
        assertThat(node.server.jobs().exists("kept")).isFalse();
    }

    @Test
    void P27anInterruptedRestoreIsReportedAndMendedByRepeatingIt() throws IOException {
        Node source = new Node("old");
        for (int i = 0; i < 40; i++) {
            source.save(manual("job" + i), JobService.SaveMode.STORE);
        }
        byte[] backup = source.backup();
        Node target = new Node("new");
        target.store.fates(() ->
                target.store.get("new/jobs/job0").isPresent() ? MemoryStore.Fate.FAILED : MemoryStore.Fate.NORMAL);

        assertFails(() -> target.restore(backup, PLAIN), Reason.INTERRUPTED, "run it again");
        target.store.fates(() -> MemoryStore.Fate.NORMAL);

        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(target.server.cluster().readiness().reasons())
                                .anyMatch(reason -> reason.contains("restore of a backup is not finished")));
        assertThat(target.server.cluster().leads()).isFalse();
        assertFails(target::backup, Reason.UNAVAILABLE, "not finished");

        target.restore(backup, PLAIN);

        assertThat(target.server.jobs().size()).isEqualTo(40);
        target.save(manual("more"), JobService.SaveMode.STORE);
        await().atMost(TIMEOUT)
                .until(() -> target.server.cluster().readiness().reasons().isEmpty());
    }

    @Test
    void secretsNeedTheirKeyOrAnExplicitWaiver() throws IOException, CannotOpenException {
        Node source = new Node("old");
        source.secrets()
                .set(request(), "db", Optional.of("value"), Optional.empty(), Optional.empty())
                .toCompletableFuture()
                .join();
        byte[] backup = source.backup();
        Node target = new Node("new");

        assertFails(() -> target.restore(backup, PLAIN), Reason.MISSING_KEY, "secrets.key");
        assertThat(target.restore(backup, new RestoreOptions(false, true, true, false, ORIGIN))
                        .lockedSecrets())
                .containsExactly("db");
        assertThat(target.secrets().all()).isEmpty();

        Files.copy(source.data.resolve("secrets.key"), target.data.resolve("secrets.key"));

        assertThat(target.restore(backup, PLAIN).lockedSecrets()).isEmpty();
        assertThat(target.secrets().all()).isEqualTo(source.secrets().all()).hasSize(1);
    }

    @Test
    void aServerWarnsWhileItLacksTheKeyOfASecret() throws IOException, CannotOpenException {
        Node node = new Node("one");
        node.secrets()
                .set(request(), "db", Optional.of("value"), Optional.empty(), Optional.empty())
                .toCompletableFuture()
                .join();
        Callable<Boolean> warns = () -> node.server.warnings().visibleTo(Caller.SYSTEM).stream()
                .anyMatch(warning -> warning.kind() == ResourceWarning.Kind.SECRET);

        Path aside = Files.move(node.data.resolve("secrets.key"), directory.resolve("aside.key"));
        await().atMost(Duration.ofSeconds(60)).until(warns);

        Files.move(aside, node.data.resolve("secrets.key"));
        await().atMost(Duration.ofSeconds(60)).until(() -> !warns.call());
    }

    private static LeaderRecord commit() {
        return new LeaderRecord("cluster", 1, "n", "nonce", 1, Instant.EPOCH);
    }

    private static JobDefinition manual(String name) {
        return JobDefinition.named(name).schedule("@manually").executor("shell").build();
    }

    private static Request request() {
        return Request.system(UUID.randomUUID().toString(), false);
    }

    private static void assertFails(ThrowingCallable call, Reason reason, String message) {
        assertThatThrownBy(call)
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                        BackupException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }

    /** A cluster of one server. All have the same node name, so that a restored run could be dispatched. */
    private final class Node {
        private final MemoryStore store = new MemoryStore(SMALLEST);
        private final FakeAgent agent = new FakeAgent();
        private final Path data;
        private final Server server;

        Node(String keyspace) throws IOException {
            this(keyspace, Map.of());
        }

        Node(String keyspace, Map<String, String> more) throws IOException {
            data = Files.createDirectory(directory.resolve(keyspace));
            Map<String, String> given = new HashMap<>(Map.of(
                    "dkron.server",
                    "true",
                    "dkron.node-name",
                    "node1",
                    "dkron.data-dir",
                    data.toString(),
                    "dkron.keyspace",
                    keyspace));
            given.putAll(more);
            server = new Server(new ServerParts(
                    Settings.from(name -> Optional.ofNullable(given.get(name))).orThrow(),
                    new NodeData.Identity("id", 1),
                    "1.0.0",
                    new SoleCluster(store),
                    agent,
                    (settings, node, layout) ->
                            Engines.leader(settings, node, layout, new ScheduleTimetables(ZoneOffset.UTC)),
                    workers,
                    workers,
                    task -> new Thread(task).start(),
                    Thread::new,
                    later,
                    later,
                    code -> {}));
            servers.add(server);
            server.start();
            await().atMost(TIMEOUT)
                    .until(() -> server.cluster().readiness().reasons().isEmpty());
        }

        void save(JobDefinition job, JobService.SaveMode mode) {
            assertThat(server.jobs().save(request(), job, List.of(), Condition.NONE, mode))
                    .succeedsWithin(TIMEOUT)
                    .isInstanceOf(Outcome.Saved.class);
        }

        JobState state(String job) {
            return server.jobs().find(new JobName(job)).orElseThrow().job().state();
        }

        long lastBackupSecond() {
            return server.metrics().collect(job -> true).all().stream()
                    .filter(metric -> metric.name().equals("dkron_backup_last_success_timestamp_seconds"))
                    .mapToLong(metric -> metric.samples().get(0).value().longValue())
                    .sum();
        }

        SecretService secrets() {
            return server.access().jobSecrets();
        }

        byte[] backup() throws IOException {
            ByteArrayOutputStream file = new ByteArrayOutputStream();
            server.backups().requireReady();
            server.backups().write(file, ORIGIN);
            return file.toByteArray();
        }

        RestoreSummary restore(byte[] backup, RestoreOptions options) throws IOException {
            return server.backupRestores().restore(new ByteArrayInputStream(backup), Long.MAX_VALUE, options);
        }
    }
}
