package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Origin;
import io.dkron.core.backup.BackupArchive;
import io.dkron.core.backup.Backups;
import io.dkron.core.backup.RestoreOptions;
import io.dkron.core.backup.RestorePlan;
import io.dkron.core.backup.RestoreSummary;
import io.dkron.core.backup.StoreRestorer;
import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Notification;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunReport;
import io.dkron.core.execution.RunVariables;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.Alert;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobJson;
import io.dkron.core.job.JobState;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.JobWatch;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.job.UndoneWorkDismissal;
import io.dkron.core.json.Json;
import io.dkron.core.kind.RecordChange;
import io.dkron.core.maintenance.Suspension;
import io.dkron.core.store.Batch;
import io.dkron.core.store.CommitResult;
import io.dkron.core.task.BulkChange;
import io.dkron.core.task.TaskRequest;
import io.dkron.core.task.TaskState;
import io.dkron.core.task.TaskVolume;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TasksTest extends TaskFixture {
    TasksTest() {
        super(Bench.led());
    }

    @Test
    void p41ATaskStartsOnceAtItsTimeWithItsPayloadWhoeverLeads() {
        assertThat(created(add("'key':'a','in':'72h','payload':{'order':17}"))).isEqualTo(true);
        bench.restart(Reason.DOWN);
        assertThat(created(add("'key':'a','payload':{'order':18}"))).isEqualTo(false);
        bench.pass(Duration.ofHours(72).minusSeconds(1));
        assertThat(running()).isEmpty();

        bench.pass(Duration.ofSeconds(1));
        assertThat(bench.orders)
                .singleElement()
                .satisfies(order -> assertThat(order.variables().payload()).isEqualTo("{\"order\":17}"));
        finish("a", ExecutionState.SUCCESS);

        assertThat(state("a")).isEqualTo(TaskState.SUCCESS);
        bench.pass(Duration.ofHours(23));
        assertThat(created(add("'key':'a'"))).isEqualTo(false);
        assertThat(running()).isEmpty();
        bench.pass(Duration.ofHours(2));
        assertThat(taskKeysInStore()).singleElement().asString().contains("task-totals");
        assertThat(totals().all()).isZero();
    }

    @Test
    void aCancellationCountsAlsoBeforeItsTask() {
        ask(new TaskRequest.Cancel("early"));
        add("'key':'early'", "'key':'later','in':'1m','payload':1");
        ask(new TaskRequest.Cancel("later"));
        bench.pass(Duration.ofMinutes(2));

        assertThat(running()).isEmpty();
        assertThat(totals().count(TaskState.CANCELLED)).isEqualTo(2);
        assertThat(taskKeysInStore()).noneMatch(key -> key.contains("payloads"));
    }

    @Test
    void aRunningTaskGetsOneSuccessorThatReplacesItsRetry() {
        save("'tasks':{},'retries':3");
        add("'key':'a','payload':1");
        Request second = bench.request();
        ask(second, adding(true, "'key':'a','payload':2"));
        ask(adding(true, "'key':'a','payload':3"));
        ask(second, adding(true, "'key':'a','payload':2"));
        assertThat(running()).containsExactly("a");

        finish("a", ExecutionState.FAILED);

        assertThat(bench.orders)
                .extracting(order -> order.variables().payload())
                .containsExactly("3");
        finish("a", ExecutionState.SUCCESS);
        assertThat(taskKeysInStore()).noneMatch(key -> key.contains("payloads"));
    }

    @Test
    void p42ARetryPauseBlocksItsPartitionAndNothingElse() {
        save("'tasks':{'parallel':1},'retries':1,'retry_delay':'1h','retry_max_delay':'1h'");
        add(IntStream.range(0, 300)
                .mapToObj(i -> "'key':'p" + i + "','partition':'big'")
                .toArray(String[]::new));
        add("'key':'other','partition':'small'");
        finish("p0", ExecutionState.FAILED);
        assertThat(running()).containsExactly("other");
        finish("other", ExecutionState.SUCCESS);
        ask(new TaskRequest.Cancel("p1"));
        bench.restart(Reason.DOWN);
        assertThat(running()).isEmpty();

        bench.pass(Duration.ofHours(2));
        assertThat(bench.orders).extracting(order -> order.key().attempt()).containsExactly(2);
        finish("p0", ExecutionState.FAILED);
        for (int i = 2; i < 300; i++) {
            assertThat(running()).containsExactly("p" + i);
            finish("p" + i, ExecutionState.SUCCESS);
        }
        assertThat(state("p0")).isEqualTo(TaskState.FAILED);
        assertThat(taskKeysInStore()).noneMatch(key -> key.contains("partitions") || key.contains("scheduled"));
    }

    @Test
    void p42TheRateHoldsAcrossLeaders() {
        save("'tasks':{'rate':'1/m'}");
        add("'key':'a'", "'key':'b'");
        finish("a", ExecutionState.SUCCESS);
        bench.restart(Reason.DOWN);
        bench.pass(Duration.ofSeconds(59));
        assertThat(running()).isEmpty();
        bench.pass(Duration.ofSeconds(1));
        assertThat(running()).containsExactly("b");
    }

    @Test
    void tasksWaitWhileTheJobIsDisabled() {
        bench.toggle("remind");
        add("'key':'a'", "'key':'b'", "'key':'c'");
        bench.pass(Duration.ofMinutes(1));
        assertThat(running()).isEmpty();

        bench.toggle("remind");
        bench.pass(Duration.ofSeconds(1));
        assertThat(running()).containsExactly("a", "b");
    }

    @Test
    void failedTasksKeepTheirPayloadAndTheirJobUntilSomebodyDecides() {
        add("'key':'a','payload':1", "'key':'b','payload':2");
        List.of("a", "b").forEach(key -> finish(key, ExecutionState.FAILED));
        bench.pass(Duration.ofDays(400));
        bench.restart(Reason.DOWN);
        assertThat(bench.delete("remind", false)).isInstanceOf(Outcome.TasksRefused.class);
        assertThat(save("'owner':'old client'")).isInstanceOf(Outcome.TasksRefused.class);

        ask(new TaskRequest.Cancel("a"));
        ask(new TaskRequest.Bulk(BulkChange.RETRY_FAILED));
        assertThat(bench.orders)
                .extracting(order -> order.variables().payload())
                .containsExactly("2");
        finish("b", ExecutionState.SUCCESS);

        assertThat(bench.delete("remind", false)).isInstanceOf(Outcome.Deleted.class);
        assertThat(taskKeysInStore()).isEmpty();
    }

    @Test
    void aRequestBeyondTheLimitStoresNothingButMayBeRepeated() {
        save("'tasks':{'limit':2}");
        add("'key':'a','in':'1h'");
        assertThat(add("'key':'b'", "'key':'c'")).isInstanceOf(Outcome.TasksRefused.class);
        assertThat(task("b")).isEmpty();
        add("'key':'b','in':'1h'");
        assertThat(created(add("'key':'a'", "'key':'b'"))).isEqualTo(false);
    }

    @Test
    void p43AfterARollbackUnfinishedTasksWaitForADecision() {
        add(
                "'key':'a','in':'1m','partition':'p'",
                "'key':'b','in':'1m','partition':'p'",
                "'key':'c','in':'1m'",
                "'key':'d','in':'1m'");
        bench.restart(Reason.ROLLBACK);
        add("'key':'new'");
        bench.pass(Duration.ofMinutes(2));
        assertThat(running()).containsExactly("new");
        assertThat(bench.job("remind").state().watch().isOpen(Alert.Kind.TASKS_HELD))
                .isTrue();
        finish("new", ExecutionState.SUCCESS);

        ask(new TaskRequest.Cancel("c"));
        ask(new TaskRequest.Retry("d"));
        finish("d", ExecutionState.SUCCESS);
        assertThat(totals().held()).isEqualTo(2);
        ask(new TaskRequest.Bulk(BulkChange.RETRY_HELD));

        assertThat(running()).containsExactly("a");
        finish("a", ExecutionState.SUCCESS);
        assertThat(running()).containsExactly("b");
        assertThat(bench.job("remind").state().watch().isOpen(Alert.Kind.TASKS_HELD))
                .isFalse();
    }

    @Test
    void p43ARestoreHoldsTheTasksThatWereRunningInTheBackup() throws IOException {
        add("'key':'a','partition':'p','payload':1", "'key':'b','partition':'p'");
        restoreFromBackup(false);
        bench.orders.clear();
        bench.restart(Reason.DOWN);
        bench.pass(Duration.ofMinutes(1));

        assertThat(running()).isEmpty();
        assertThat(totals().held()).isEqualTo(2);
        assertThat(totals().count(TaskState.FAILED)).isZero();

        ask(new TaskRequest.Bulk(BulkChange.RETRY_HELD));
        assertThat(bench.orders)
                .extracting(order -> order.variables().payload())
                .containsExactly("1");
        finish("a", ExecutionState.SUCCESS);
        assertThat(running()).containsExactly("b");
    }

    @Test
    void p27ASuspendedRestoreStartsAndSendsNothingUntilItIsResumed() throws IOException {
        add("'key':'a','partition':'p'", "'key':'b','partition':'p'");
        bench.save(Bench.every("report", 10));
        bench.now = bench.now.plusSeconds(25);
        String suspension = Suspension.afterRestore(bench.now, "root").id();
        assertThat(restoreFromBackup(true).heldTasks()).isEqualTo(Map.of("remind", 2L));
        bench.orders.clear();
        bench.effects.clear();
        bench.settings = bench.settings.telling(NoticeRules.NONE.on(Set.of(Notification.Channel.WEBHOOK)));
        bench.restart(Reason.DOWN);
        add("'key':'new'");
        bench.passInSeconds(20);
        bench.restart(Reason.DOWN);
        bench.passInSeconds(20);

        assertThat(bench.orders).isEmpty();
        assertThat(bench.all(Effect.Notify.class)).isEmpty();
        assertThat(new QueueBench(bench).missed("report")).containsExactlyInAnyOrder("rollback 2", "suspended 4");

        bench.step(new Event.Resume(bench.now, bench.request(), suspension));
        assertThat(bench.all(Effect.Notify.class))
                .anyMatch(sent -> sent.notice().subject().headline().startsWith("Alert: remind"));
        bench.passInSeconds(5);
        assertThat(new QueueBench(bench).running()).containsExactlyInAnyOrder("remind", "report");
        assertThat(bench.all(Effect.Notify.class))
                .anyMatch(sent -> sent.notice().subject().headline().startsWith("Missed: report"));
        assertThat(totals().held()).isEqualTo(2);
    }

    private RestoreSummary restoreFromBackup(boolean suspended) throws IOException {
        Map<String, byte[]> records = new TreeMap<>();
        bench.store
                .list("dkron/", "", 10_000)
                .entries()
                .forEach(entry -> records.put(entry.key().substring("dkron/".length()), entry.value()));
        LeaderRecord source = new LeaderRecord("old", 9, "node1", "x", 3, bench.now);
        byte[] file = Backups.file(records, source, bench.now);
        RestorePlan plan = new RestorePlan(
                new BackupArchive(() -> new ByteArrayInputStream(file), 0),
                "dkron",
                bench.store.limits(),
                Long.MAX_VALUE);
        RestoreOptions replace =
                new RestoreOptions(true, false, false, suspended, new Origin("root", "password", "", ""));
        new StoreRestorer(bench.store, plan, replace, () -> bench.now).run(Claim.of("node1", Reason.DOWN), () -> "n");
        return plan.summary(bench.store, List.of());
    }

    @Test
    void anImportCannotTakeTheFieldFromAJobWithOpenTasks() {
        add("'key':'a','in':'1h'");
        Request request = bench.request();
        Job plain = JobJson.read(Json.write(json(
                "{'name':'remind','schedule':'@manually','executor':'shell','executor_config':{'command':'true'}}")));
        bench.step(new Event.Restore(bench.now, request, List.of(plain), false));

        assertThat(bench.answer(request)).isInstanceOf(Outcome.TasksRefused.class);
        bench.pass(Duration.ofHours(1));
        assertThat(running()).containsExactly("a");
    }

    @Test
    void startWithinWatchesTheOldestDueTask() {
        save("'tasks':{'parallel':1},'expect':{'start_within':'5m'}");
        add("'key':'a'", "'key':'b'");
        bench.pass(Duration.ofMinutes(6));
        assertThat(bench.job("remind").state().watch().isOpen(Alert.Kind.TASKS_LATE))
                .isTrue();
        finish("a", ExecutionState.SUCCESS);
        assertThat(bench.job("remind").state().watch().isOpen(Alert.Kind.TASKS_LATE))
                .isFalse();
    }

    @Test
    void startWithinAlsoWatchesTasksThatWaitForTheirPartition() {
        save("'tasks':{},'expect':{'start_within':'5m'}");
        add("'key':'a','partition':'p'", "'key':'b','partition':'p'", "'key':'c','partition':'p'");
        bench.restart(Reason.DOWN);
        bench.pass(Duration.ofMinutes(6));
        JobWatch late = bench.job("remind").state().watch();
        assertThat(late.isOpen(Alert.Kind.TASKS_LATE)).isTrue();

        finish("a", ExecutionState.SUCCESS);
        assertThat(bench.job("remind").state().watch().alerts()).isEqualTo(late.alerts());
        finish("b", ExecutionState.SUCCESS);

        assertThat(bench.job("remind").state().watch().isOpen(Alert.Kind.TASKS_LATE))
                .isFalse();
        assertThat(taskKeysInStore()).noneMatch(key -> key.contains("blocked"));
    }

    @Test
    void allScheduledTasksCanBeCancelledAtOnce() {
        add(IntStream.range(0, 500)
                .mapToObj(i -> "'key':'t" + i + "','partition':'p" + i % 3 + "','payload':1")
                .toArray(String[]::new));
        ask(new TaskRequest.Bulk(BulkChange.CANCEL_SCHEDULED));
        List.of("t0", "t1").forEach(key -> finish(key, ExecutionState.SUCCESS));

        assertThat(running()).isEmpty();
        assertThat(totals().count(TaskState.CANCELLED)).isEqualTo(498);
        assertThat(taskKeysInStore()).noneMatch(key -> key.matches(".*(partitions|scheduled|blocked|payloads).*"));
    }

    @Test
    void payloadsBeyondTheStoresLimitAreRefusedUntilOthersHaveRun() {
        bench.settings = Bench.holding(bench.settings, new TaskVolume(100, 10));
        bench.restart(Reason.DOWN);
        add("'key':'a','payload':123456");
        bench.restart(Reason.DOWN);

        assertThat(add("'key':'b','payload':12", "'key':'c','payload':123")).isInstanceOf(Outcome.TasksRefused.class);
        assertThat(task("b")).isEmpty();
        assertThat(ask(adding(true, "'key':'a','payload':12345"))).isInstanceOf(Outcome.TasksRefused.class);
        assertThat(created(add("'key':'a','payload':123456"))).isEqualTo(false);
        finish("a", ExecutionState.SUCCESS);

        assertThat(created(add("'key':'b','payload':1234567890"))).isEqualTo(true);
        finish("b", ExecutionState.FAILED);
        assertThat(totals().payloadBytes()).isEqualTo(10);
        ask(new TaskRequest.Cancel("b"));
        bench.pass(Duration.ofDays(2));
        assertThat(totals().payloadBytes()).isZero();
    }

    @Test
    void theOldestFailedTasksBeyondTheLimitAreDroppedAndCountedUntilADismissal() {
        bench.settings = Bench.holding(bench.settings, new TaskVolume(4, 100));
        bench.restart(Reason.DOWN);
        List.of("a", "b", "c", "d").forEach(this::addAndFail);
        bench.restart(Reason.DOWN);

        assertThat(List.of("a", "b", "c", "d"))
                .filteredOn(key -> task(key).isPresent())
                .containsExactly("c", "d");
        assertThat(totals().dropped().countAfter(Optional.empty())).isEqualTo(2);

        Optional<Instant> dismissed = Optional.of(bench.now);
        UndoneWorkDismissal dismissal = UndoneWorkDismissal.none(JOB).withTasksUntil(bench.now);
        bench.step(new Event.ChangeRecord(
                bench.now,
                bench.request(),
                RecordChange.of(StoredKinds.DISMISSALS, JOB.value(), Optional.of(dismissal))));
        assertThat(totals().dropped().countAfter(dismissed)).isZero();
        addAndFail("e");
        assertThat(totals().dropped().countAfter(dismissed)).isOne();
    }

    private void addAndFail(String key) {
        add("'key':'" + key + "','payload':1");
        finish(key, ExecutionState.FAILED);
        bench.passInSeconds(1);
    }

    @Test
    void suspendAfterCountsFailedTasksAndNotTheirAttempts() {
        save("'tasks':{},'retries':2,'suspend_after':2");
        add("'key':'a'");
        for (int attempt = 1; attempt <= 3; attempt++) {
            bench.pass(Duration.ofMinutes(10));
            finish("a", ExecutionState.FAILED);
        }
        assertThat(state("a")).isEqualTo(TaskState.FAILED);

        add("'key':'b'");
        for (int attempt = 1; attempt <= 3; attempt++) {
            bench.pass(Duration.ofMinutes(10));
            finish("b", ExecutionState.FAILED);
        }
        add("'key':'c'");
        bench.pass(Duration.ofMinutes(10));

        assertThat(running()).isEmpty();
        assertThat(state("c")).isEqualTo(TaskState.SCHEDULED);
    }

    @Test
    void theErrorOfALongOutputHasItsReasonAndItsEnd() {
        add("'key':'a'");
        RunOrder order = bench.orders.remove(0);
        OutputTail output = OutputTail.whole(("line\n".repeat(1_000) + "no disk").getBytes(StandardCharsets.UTF_8));
        RunReport report = new RunReport(
                order.id(), order.key(), JOB, ExecutionState.FAILED, bench.now, bench.now, "status 502", output);

        bench.step(new Event.Reported(bench.now, "node1", List.of(report)));

        assertThat(task("a").orElseThrow().attempts().last().orElseThrow().error())
                .startsWith("status 502\n...\n")
                .endsWith("no disk")
                .hasSizeLessThanOrEqualTo(1_024);
    }

    @Test
    void aFloodOfTasksLeavesOnlyAFewBatchesAheadOfAFiring() {
        TaskFixture small = new TaskFixture(Bench.led(SimulationTest.SMALLEST));
        Bench flooded = small.bench;
        small.save("'tasks':{'parallel':200}");
        flooded.save(Bench.every("tick", 6));
        small.add(IntStream.range(0, 600)
                .mapToObj(i -> "'key':'t" + i + "','in':'5s','partition':'p" + i % 200 + "'")
                .toArray(String[]::new));
        flooded.holdCommits = true;
        flooded.pass(Duration.ofSeconds(5));
        for (int i = 0; i < 3; i++) {
            flooded.commit(flooded.held.remove(0));
        }
        flooded.pass(Duration.ofSeconds(1));

        for (int i = 0; i < 4; i++) {
            flooded.commit(flooded.held.remove(0));
        }

        assertThat(flooded.orders).extracting(order -> order.job().value()).contains("tick", "remind");
        flooded.releaseCommits();
        assertThat(small.totals().count(TaskState.RUNNING)).isEqualTo(200);
    }

    @Test
    void tasksNeitherHideNorEvictTheFailedRunOfASchedule() {
        String job = "{'name':'remind','schedule':'0 1 10 * * *','timezone':'UTC','executor':'shell','tasks':{},"
                + "'executor_config':{'command':'true'},'expect':{'done_by':'10:05'},'keep':{'runs':1,'failures':1}}";
        bench.step(new Event.Save(
                bench.now,
                bench.request(),
                JobJson.read(Json.write(json(job))).definition(),
                List.of(),
                Condition.NONE,
                false,
                false));
        bench.pass(Duration.ofMinutes(1));
        bench.finishAll(ExecutionState.FAILED);

        add("'key':'a'", "'key':'b'");
        finish("a", ExecutionState.FAILED);
        finish("b", ExecutionState.SUCCESS);
        bench.pass(Duration.ofMinutes(5));

        JobState state = bench.job("remind").state();
        assertThat(state.status()).isEqualTo(JobStatus.FAILED);
        assertThat(state.recent()).hasSize(1);
        assertThat(state.watch().isOpen(Alert.Kind.DONE_BY)).isTrue();
        assertThat(bench.executions("remind")).extracting(Execution::trigger).contains(Trigger.SCHEDULE);
    }

    @Test
    void notifyOnChangeComparesARunWithTheLastOneThatWasNoTask() {
        bench.settings = bench.settings.telling(NoticeRules.NONE.on(Set.of(Notification.Channel.WEBHOOK)));
        bench.restart(Reason.DOWN);
        save("'tasks':{},'notify_on':'change'");
        add("'key':'a'");
        finish("a", ExecutionState.FAILED);
        bench.pass(Duration.ofSeconds(5));
        int digests = bench.all(Effect.Notify.class).size();

        bench.run("remind");
        bench.finishAll(ExecutionState.SUCCESS);
        bench.pass(Duration.ofSeconds(5));
        assertThat(bench.all(Effect.Notify.class)).hasSize(digests);

        add("'key':'b'");
        finish("b", ExecutionState.FAILED);
        bench.pass(Duration.ofSeconds(5));
        bench.run("remind");
        bench.finishAll(ExecutionState.FAILED);
        bench.pass(Duration.ofSeconds(5));
        assertThat(bench.all(Effect.Notify.class)).hasSize(digests + 1);
    }

    @Test
    void allAttemptsOfATaskShareARunIdThatItsSuccessorDoesNot() {
        save("'tasks':{},'retries':1");
        List<String> ids = new ArrayList<>();
        for (int attempt = 0; attempt < 3; attempt++) {
            ask(adding(attempt == 2, "'key':'a'"));
            bench.pass(Duration.ofMinutes(10));
            ids.add(bench.orders.get(0).variables().run().get(RunVariables.RUN_ID));
            finish("a", ExecutionState.FAILED);
        }

        assertThat(ids.get(0)).matches("\\d+").isEqualTo(ids.get(1)).isNotEqualTo(ids.get(2));
    }

    @Test
    void aDelayMayBeGivenInDays() {
        add("'key':'a','in':'3d'");

        assertThat(task("a").orElseThrow().time()).isEqualTo(bench.now.plus(Duration.ofHours(72)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"'in':'%ds'", "'partition':'p'"})
    void theIndexOfABacklogIsNotReadAgainForEachTask(String order) {
        add(IntStream.range(0, 200)
                .mapToObj(i -> "'key':'later" + i + "','in':'24h'")
                .toArray(String[]::new));
        add(IntStream.range(0, 20)
                .mapToObj(i -> "'key':'t" + i + "'," + order.formatted(2 * (i + 1)))
                .toArray(String[]::new));
        bench.restart(Reason.DOWN);
        bench.effects.clear();

        for (int i = 0; i < 20; i++) {
            bench.pass(Duration.ofSeconds(2));
            finish("t" + i, ExecutionState.SUCCESS);
        }

        assertThat(bench.effects)
                .filteredOn(effect -> effect instanceof Effect.ReadRecords read
                        && read.prefixes().keySet().stream().anyMatch(prefix -> prefix.endsWith("/due/")))
                .as("it is dropped from memory once the next task is far away")
                .hasSizeLessThan(3);
        assertThat(totals().count(TaskState.SUCCESS)).isEqualTo(20);
    }

    @Test
    void aDamagedTaskDoesNotBlockItsPartition() {
        add("'key':'a','partition':'p'", "'key':'b','partition':'p'", "'key':'c','partition':'p'");
        String key = StoredKinds.TASKS.key(bench.layout.keys(), names().task("b"));
        assertThat(bench.store.commit(new Batch().put(key, new byte[] {'x'})))
                .isInstanceOf(CommitResult.Committed.class);
        bench.restart(Reason.DOWN);

        finish("a", ExecutionState.SUCCESS);

        assertThat(running()).containsExactly("c");
    }

    @Test
    void allTasksRunInOrderEvenIfHardlyAnyFitsIntoMemory() {
        bench.settings = bench.settings.within(40_000);
        bench.restart(Reason.DOWN);
        add(IntStream.range(0, 200)
                .mapToObj(i -> "'key':'t" + i + "','partition':'p" + i % 5 + "','payload':'" + "x".repeat(3_000) + "'")
                .toArray(String[]::new));

        List<Integer> ran = finishAll().stream()
                .map(key -> Integer.valueOf(key.substring(1)))
                .toList();

        assertThat(ran).hasSize(200).doesNotHaveDuplicates();
        IntStream.range(0, 5)
                .forEach(p -> assertThat(ran.stream().filter(i -> i % 5 == p).toList())
                        .isSorted());
    }

    @Test
    void aBacklogIsReadAheadSoThatNoStartWaitsForTheStore() {
        add(IntStream.range(0, 400)
                .mapToObj(i -> "'key':'t" + i + "','payload':1,'partition':'" + (i < 100 ? "p" : "") + "'")
                .toArray(String[]::new));
        bench.restart(Reason.DOWN);
        for (int i = 0; i < 10; i++) {
            finish(running().get(0), ExecutionState.SUCCESS);
        }

        while (totals().count(TaskState.SCHEDULED) > 0) {
            bench.holdCommits = true;
            finish(running().get(0), ExecutionState.SUCCESS);
            long before = totals().count(TaskState.SCHEDULED);
            bench.commit(bench.held.remove(0));
            assertThat(totals().count(TaskState.SCHEDULED))
                    .as("a start in the batch of the result")
                    .isLessThan(before);
            bench.releaseCommits();
        }
    }
}
