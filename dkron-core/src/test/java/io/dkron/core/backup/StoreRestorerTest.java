package io.dkron.core.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.core.access.Account;
import io.dkron.core.access.Caller;
import io.dkron.core.access.Grant;
import io.dkron.core.access.Origin;
import io.dkron.core.access.Role;
import io.dkron.core.backup.BackupException.Reason;
import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.cluster.LeaderRecords;
import io.dkron.core.cluster.Progress;
import io.dkron.core.cluster.StoreFormat;
import io.dkron.core.engine.Claim;
import io.dkron.core.engine.RemainingWork;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.Takeover;
import io.dkron.core.engine.leader.TakeoverAttempt;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.Termination;
import io.dkron.core.execution.Trigger;
import io.dkron.core.history.Change;
import io.dkron.core.history.ChangeRecords;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobState;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.queue.QueuedRun;
import io.dkron.core.secret.Secret;
import io.dkron.core.secret.SecretRecords;
import io.dkron.core.store.Batch;
import io.dkron.core.store.Entries;
import io.dkron.core.store.Layout;
import io.dkron.core.store.Limits;
import io.dkron.core.store.MemoryStore;
import io.dkron.core.store.MemoryStore.Fate;
import io.dkron.core.upkeep.StoreCheck;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class StoreRestorerTest {
    private static final Instant TAKEN = Instant.parse("2026-01-02T03:04:05Z");
    private static final Instant NOW = TAKEN.plusSeconds(3600);
    private static final LeaderRecord SOURCE =
            new LeaderRecord("old", 90, "n1", "x", 3, TAKEN).with(StoreFormat.parse("node-limits"));
    private static final Layout LAYOUT = Layout.json("new");
    private static final Limits SMALLEST = new Limits(32, 256 << 10, 128 << 10);
    private static final Origin ADMIN = new Origin("root", "password", "", "");
    private static final Claim CLAIM = Claim.of("n2", MissedFirings.Reason.DOWN);

    private final Map<String, byte[]> backup = new TreeMap<>();
    private InstantSource clock = () -> NOW;
    private MemoryStore store = new MemoryStore(SMALLEST);

    @Test
    void everyKindOfUserDataAndKeysOfLaterVersionsArriveUnchangedAndNothingElse() throws IOException {
        List<String> expected = new ArrayList<>(List.of("_dkron/of-a-later-version/a"));
        backup.put(expected.get(0), new byte[] {1});
        for (StoredKind<?> kind : StoredKinds.all()) {
            String path = kind.path() + (kind.isSingle() ? "" : kind == StoredKinds.EXECUTIONS ? "a/1-n" : "a");
            backup.put(path, new byte[] {1});
            if (kind.scope() == StoredKind.Scope.USER_DATA) {
                expected.add(path);
            }
        }
        backup.put("_dkron/access/session/logged-out-since", new byte[] {1});
        backup.put("staging/jobs/a", new byte[] {1});

        restore(false);

        assertThat(content().entrySet())
                .filteredOn(record -> record.getValue().equals("\1"))
                .extracting(Map.Entry::getKey)
                .containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void P27theTargetKeepsItsClusterIdGetsAHigherTermAndMigratesAnOlderBackup() throws IOException {
        LeaderRecord before = taken().record();

        restore(false);

        LeaderRecord after = leader();
        assertThat(after.clusterId()).isEqualTo(before.clusterId());
        assertThat(after.term()).isEqualTo(before.term() + 1);
        assertThat(after.format().text()).isEqualTo("format-6,from-5");
        assertThat(taken().record().format()).isEqualTo(StoreFormat.CURRENT);
    }

    @Test
    void droppedQueuedRunsAreCountedByJobForAHundredJobs() throws IOException {
        for (int i = 0; i < 204; i++) {
            Job job = job("job" + (100 + i / 2));
            PendingRun run = PendingRun.requested(job, Trigger.MANUAL, "r" + i, "", TAKEN);
            add(job);
            backup.put(
                    "_dkron/queue/" + run.id(),
                    new QueuedRun(run.id(), run, QueuedRun.Lane.IN_TURN, TAKEN, i, false, TAKEN, false, false).write());
        }

        assertThat(plan(Long.MAX_VALUE).summary(store, List.of()).dropped())
                .hasSize(101)
                .startsWith(new DroppedWork("backup", "queued-run", "job100", 2))
                .endsWith(new DroppedWork("backup", "queued-run", "", 4));

        restore(false);
        backup.clear();
        assertThat(plan(Long.MAX_VALUE).summary(store, List.of()).dropped())
                .startsWith(new DroppedWork("cluster", "queued-run", "job100", 2));
    }

    @Test
    void P14aLostStoreGetsATermAboveAllThatWereSeen() throws IOException {
        Claim remembering = CLAIM.seen(Progress.of(SOURCE));

        restorer(false).run(remembering, () -> "nonce");

        assertThat(TakeoverAttempt.run(store, LAYOUT, remembering, () -> "next", NOW))
                .isInstanceOf(Takeover.Result.Taken.class);
        assertThat(leader().fence().isStaleAfter(SOURCE.fence())).isFalse();
    }

    @Test
    void theTotalsThatAnyLeaderWritesAreNoDataToRefuseARestoreFor() throws IOException {
        add(job("restored"));
        put("_dkron/hours", "_dkron/hourly/490000-0");

        restore(false);

        assertThat(content()).containsKey("jobs/restored").doesNotContainKey("_dkron/hourly/490000-0");
    }

    @Test
    void theDismissalOfADeletedJobIsNoDataToRefuseARestoreFor() throws IOException {
        add(job("restored"));
        put("_dkron/dismissals/deleted");

        restore(false);

        assertThat(content()).containsKey("jobs/restored").doesNotContainKey("_dkron/dismissals/deleted");
    }

    @Test
    void aClusterWithDataIsRefusedAndUnchangedUnlessItIsToBeReplaced() throws IOException {
        add(job("restored"));
        for (String path : List.of("jobs/a", "_dkron/calendars/a", "_dkron/secrets/a", "_dkron/later/a")) {
            store = new MemoryStore(SMALLEST);
            put(path, "_dkron/requests/1-1-1", "staging/jobs/a");
            Map<String, String> before = content();

            assertFails(() -> restore(false), Reason.NOT_EMPTY, "--replace");
            assertThat(content()).isEqualTo(before);

            restore(true);
            assertThat(content())
                    .doesNotContainKey(path)
                    .containsKeys("jobs/restored", "_dkron/requests/1-1-1", "staging/jobs/a");
        }
    }

    @Test
    void P27afterAnInterruptionAtAnyCommitNobodyLeadsAndRepeatingMendsIt() throws IOException {
        Stream.iterate(0, i -> i + 1).limit(70).forEach(i -> add(job("job" + i)));
        put("jobs/former");
        long before = store.commits();
        restore(true);
        long commits = store.commits() - before;
        Map<String, String> whole = content();
        assertThat(commits).isGreaterThan(4);

        for (Fate fate : List.of(Fate.LOST_DROPPED, Fate.LOST_APPLIED)) {
            for (int failing = 2; failing < commits; failing++) {
                store = new MemoryStore(SMALLEST);
                put("jobs/former");
                AtomicInteger left = new AtomicInteger(failing);
                store.fates(() -> left.decrementAndGet() == 0 ? fate : Fate.NORMAL);

                assertFails(() -> restore(true), Reason.INTERRUPTED, "run it again");
                assertThat(TakeoverAttempt.run(store, LAYOUT, CLAIM, () -> "uid", NOW))
                        .isInstanceOfSatisfying(
                                Takeover.Result.Failed.class,
                                failed -> assertThat(failed.reason()).contains("dkron restore"));

                restore(false);
                assertThat(content()).isEqualTo(whole);
            }
        }
    }

    @Test
    void thePartOfAnotherBackupIsOnlyOverwrittenOnRequest() throws IOException {
        add(job("first"));
        AtomicInteger left = new AtomicInteger(3);
        store.fates(() -> left.decrementAndGet() == 0 ? Fate.LOST_DROPPED : Fate.NORMAL);
        assertFails(() -> restore(false), Reason.INTERRUPTED, "run it again");
        backup.clear();
        add(job("second"));

        assertFails(() -> restore(false), Reason.NOT_EMPTY, "another backup");
        restore(true);

        assertThat(content()).containsKey("jobs/second").doesNotContainKey("jobs/first");
    }

    @Test
    void P4aRestoreThatWasOvertakenWritesNothingMore() {
        add(job("a"));
        clock = () -> { // asked before each commit
            if (store.get(LAYOUT.keys().copying()).isPresent()) {
                store.commit(new Batch().put(LAYOUT.keys().leader(), LeaderRecords.JSON.write(SOURCE)));
            }
            return NOW;
        };

        assertFails(() -> restore(false), Reason.INTERRUPTED, "another server");

        assertThat(content()).doesNotContainKey("jobs/a");
    }

    @Test
    void P11unfinishedExecutionsEndWithAnUnknownOutcomeAndCountOnce() throws IOException {
        RemainingWork.Start start = start("a", "done", "lost", "running", "unrecorded");
        List<Execution> runs = start.executions();
        add(runs.get(0).ended(ExecutionState.SUCCESS, TAKEN, TAKEN, OutputTail.EMPTY));
        add(runs.get(1).ended(ExecutionState.LOST, TAKEN, TAKEN, OutputTail.EMPTY));
        add(runs.get(2));
        RemainingWork follow = new RemainingWork.Follow(new JobName("a"), "uid", 1, "");
        backup.put("_dkron/todo", StoredKinds.REMAINING_WORK.write(List.of(start.after(3), follow)));
        Job job = job("a");
        add(job.with(job.state()
                .with()
                .errorCount(1)
                .live(runs.stream().map(Execution::id).toList())
                .build()));
        add(start("deleted", "n").executions().get(0).ended(ExecutionState.SUCCESS, TAKEN, TAKEN, OutputTail.EMPTY));

        RestoreSummary summary = restore(false);

        Takeover takeover = taken();
        Termination unknown = Termination.of(Termination.Reason.OUTCOME_UNKNOWN);
        assertThat(takeover.executions())
                .extracting(Execution::termination)
                .containsExactly(Termination.NONE, unknown, unknown, unknown);
        assertThat(takeover.executions()).allMatch(run -> run.state().settled());
        assertThat(takeover.remaining()).isEmpty();
        assertThat(takeover.jobs().get(0).value().state().errorCount()).isEqualTo(3);
        assertThat(summary.unfinished()).isEqualTo(3);
        assertThat(summary.records()).isEqualTo(Map.of("job", 1L, "execution", 4L));
        assertThat(StoreCheck.run(store, LAYOUT, finding -> {}).findings()).isZero();
    }

    @Test
    void P27everyTakeoverCountsAsARollbackUntilTheFiringsBeforeTheRestoreHaveAVerdict() throws IOException {
        Job job = job("a");
        add(job.with(job.state().with().next(Optional.of(TAKEN.plusSeconds(1))).build()));
        restore(false);

        assertThat(taken().gap()).isEqualTo(MissedFirings.Reason.ROLLBACK);
        assertThat(taken().gap()).as("after a leader that decided nothing").isEqualTo(MissedFirings.Reason.ROLLBACK);

        Job decided = job.with(
                job.state().with().next(Optional.of(NOW.plusSeconds(1))).build());
        store.commit(new Batch().put("new/jobs/a", StoredKinds.JOBS.write(decided)));
        assertThat(taken().gap()).isEqualTo(MissedFirings.Reason.DOWN);
    }

    @Test
    void outputsAndFormerDefinitionsAreCutToTheLimitsOfTheStore() throws IOException {
        add(job("a"));
        byte[] output = ("x".repeat(200_000) + "the end").getBytes(UTF_8);
        Execution run = start("a", "n").executions().get(0);
        add(run.ended(ExecutionState.SUCCESS, TAKEN, TAKEN, new OutputTail(output, output.length)));
        Change.Subject subject = new Change.Subject("job", "a");
        String key = ChangeRecords.key(LAYOUT.keys(), subject, 1);
        Change change = new Change(1, TAKEN, ADMIN, subject, "changed", "", 2, Optional.of(large("a", 200_000)));
        backup.put(key.substring("new/".length()), StoredKinds.HISTORY.write(change));

        restore(false);

        OutputTail kept =
                LAYOUT.executions(store).find(run.job(), run.id()).orElseThrow().output();
        assertThat(new String(kept.bytes(), UTF_8)).endsWith("xthe end").hasSizeLessThan(128 << 10);
        assertThat(kept.size()).isEqualTo(output.length);
        assertThat(store.get(key).orElseThrow().value()).isEqualTo(StoredKinds.HISTORY.write(change.brief()));
    }

    @Test
    void whatCannotFitIsRefusedBeforeAnythingIsWritten() {
        add(large("a", 110_000));
        assertFails(() -> restore(false), Reason.TOO_LARGE, "the job a is too large for this store");
        add(large("a", 200_000));
        assertFails(() -> restore(false), Reason.TOO_LARGE, "new/jobs/a");
        add(job("a"));
        assertFails(() -> plan(1), Reason.TOO_LARGE, "memory");

        assertThat(store.commits()).isZero();
    }

    @Test
    void p27_aRestoreAddsOnlyAccountsThatTheClusterNeverHad() throws IOException {
        store.commit(new Batch()
                .put("new/_dkron/access/user/local", account("local", Role.ADMIN))
                .put("new/_dkron/access/user/anna", account("anna", Role.READ))
                .put("new/_dkron/history/user/gone/00000000000000000002", deletion())
                .put("new/_dkron/history/user/again/00000000000000000001", deletion()));
        Stream.of("root", "anna", "gone", "again")
                .forEach(name -> backup.put("_dkron/access/user/" + name, account(name, Role.ADMIN)));
        backup.put("_dkron/history/user/again/00000000000000000001", deletion());

        assertThat(plan(Long.MAX_VALUE).summary(store, List.of()).accounts())
                .isEqualTo(new RestoredAccounts(List.of("again", "root"), List.of("anna"), List.of("gone")));
        restore(true);
        restore(true);

        assertThat(content())
                .containsKeys("_dkron/access/user/local", "_dkron/access/user/root", "_dkron/access/user/again")
                .containsEntry("_dkron/access/user/anna", new String(account("anna", Role.READ), ISO_8859_1))
                .doesNotContainKey("_dkron/access/user/gone");
    }

    @Test
    void p27_theClusterOfTheBackupNeedsNoAuditRecordUnlessItsStoreWasEmptied() throws IOException {
        store.commit(new Batch().put(LAYOUT.keys().leader(), LeaderRecords.JSON.write(SOURCE)));
        Account root = new Account(
                Account.Kind.USER,
                "root",
                Caller.SYSTEM.grants(),
                "hash",
                Instant.EPOCH,
                "",
                Optional.empty(),
                Optional.empty());
        backup.put("_dkron/access/user/root", StoredKinds.ACCOUNTS.write(root));
        backup.put("_dkron/access/user/gone", account("gone", Role.READ));
        restore(false);
        assertThat(content()).containsKey("_dkron/access/user/gone");

        store.commit(new Batch().delete("new/_dkron/access/user/gone"));

        assertThat(restore(true).accounts().revoked()).containsExactly("gone");
        assertThat(content()).doesNotContainKey("_dkron/access/user/gone");
    }

    @Test
    void aRestoredSecretNamesNoCallerThatWasRemovedSince() throws IOException {
        store.commit(new Batch().put(LAYOUT.keys().leader(), LeaderRecords.JSON.write(SOURCE)));
        List<String> callers = List.of("root", "changed", "gone", "replaced", "oidc:anna");
        backup.put("_dkron/access/user/root", user("root", Instant.EPOCH));
        Stream.of("changed", "gone", "replaced")
                .forEach(name -> backup.put("_dkron/access/user/" + name, user(name, TAKEN)));
        String key = StoredKinds.SECRETS.key(LAYOUT.keys(), "db");
        backup.put(
                key.substring("new/".length()),
                StoredKinds.SECRETS.write(new Secret("db", "c2VhbGVk", "k1", List.of(), callers, TAKEN, "")));
        restore(false);
        store.commit(new Batch()
                .put("new/_dkron/access/user/changed", account("changed", Role.READ))
                .delete("new/_dkron/access/user/gone")
                .put("new/_dkron/access/user/replaced", user("replaced", NOW)));

        restore(true);

        assertThat(SecretRecords.JSON.read(store.get(key).orElseThrow().value()).callers())
                .containsExactly("root", "changed", "oidc:anna");
    }

    private static byte[] user(String name, Instant created) {
        return StoredKinds.ACCOUNTS.write(new Account(
                Account.Kind.USER,
                name,
                Caller.SYSTEM.grants(),
                "hash",
                created,
                "",
                Optional.empty(),
                Optional.empty()));
    }

    private static byte[] deletion() {
        return StoredKinds.HISTORY.write(
                new Change(1, NOW, ADMIN, new Change.Subject("user", "any"), Change.DELETED, "", 0, Optional.empty()));
    }

    private RestoreSummary restore(boolean replace) throws IOException {
        restorer(replace).run(CLAIM, () -> "nonce");
        return plan(Long.MAX_VALUE).summary(store, List.of());
    }

    private StoreRestorer restorer(boolean replace) throws IOException {
        return new StoreRestorer(
                store, plan(Long.MAX_VALUE), new RestoreOptions(replace, false, false, false, ADMIN), clock);
    }

    private RestorePlan plan(long heap) throws IOException {
        byte[] file = Backups.file(backup, SOURCE, TAKEN);
        return new RestorePlan(new BackupArchive(() -> new ByteArrayInputStream(file), 0), "new", store.limits(), heap);
    }

    private Takeover taken() {
        return ((Takeover.Result.Taken) TakeoverAttempt.run(store, LAYOUT, CLAIM, () -> "uid", NOW)).takeover();
    }

    private LeaderRecord leader() {
        return LeaderRecords.JSON.read(
                store.get(LAYOUT.keys().leader()).orElseThrow().value());
    }

    /** All but the leader record, by key without the keyspace. */
    private Map<String, String> content() {
        Map<String, String> all = new TreeMap<>();
        new Entries(store, "new/", "", 100)
                .forEachRemaining(e -> all.put(e.key().substring("new/".length()), new String(e.value(), ISO_8859_1)));
        all.remove("_dkron/leader");
        return all;
    }

    private void put(String... paths) {
        Batch batch = new Batch();
        Stream.of(paths).forEach(path -> batch.put("new/" + path, new byte[0]));
        store.commit(batch);
    }

    private void add(Job job) {
        backup.put("jobs/" + job.name(), StoredKinds.JOBS.write(job));
    }

    private void add(Execution run) {
        backup.put("executions/" + run.job() + "/" + run.id(), StoredKinds.EXECUTIONS.write(run));
    }

    private static Job job(String name) {
        return new Job(
                JobDefinition.named(name).schedule("@hourly").executor("shell").build(),
                JobState.created("uid", TAKEN));
    }

    private static Job large(String name, int bytes) {
        Job job = job(name);
        return new Job(job.definition().with().owner("x".repeat(bytes)).build(), job.state());
    }

    private static RemainingWork.Start start(String job, String... nodes) {
        List<RemainingWork.Start.Target> targets = Stream.of(nodes)
                .map(node -> new RemainingWork.Start.Target(node, "journal"))
                .toList();
        return new RemainingWork.Start(
                new JobName(job),
                "uid",
                1,
                Trigger.SCHEDULE,
                "due:1",
                Optional.of(TAKEN),
                "",
                RunInput.NONE,
                TAKEN,
                targets);
    }

    private static byte[] account(String name, Role role) {
        return StoredKinds.ACCOUNTS.write(new Account(
                Account.Kind.USER,
                name,
                List.of(new Grant(role, "")),
                "hash",
                TAKEN,
                "",
                Optional.empty(),
                Optional.empty()));
    }

    private static void assertFails(ThrowingCallable call, Reason reason, String message) {
        assertThatThrownBy(call)
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                        BackupException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }
}
