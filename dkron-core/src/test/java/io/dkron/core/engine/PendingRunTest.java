package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.Trigger;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.kind.RecordSet;
import io.dkron.core.store.Batch;
import io.dkron.core.store.CommitResult;
import io.dkron.core.time.Nanos;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A run that waits is stored without a node, from the start of its wait to its verdict. */
class PendingRunTest {
    private static final Instant DUE = Bench.START.plusSeconds(100);

    private final Bench bench = Bench.led();

    @Test
    void p18AFiringThatWaitsIsStoredOnceAndHasNoExecution() {
        letAFiringWait();
        int commits = bench.all(Effect.Commit.class).size();
        bench.passInSeconds(10);
        bench.members(bench.member("node1"), bench.member("node2", MemberStatus.FAILED), bench.member("node3"));

        String uid = bench.job("a").state().uid();
        assertThat(pending())
                .containsExactly(
                        new PendingRun(new JobName("a"), uid, Trigger.SCHEDULE, "due:" + Nanos.of(DUE), DUE, "")
                                .withInput(RunInput.NONE.withUnit(WorkUnit.of(DUE, ZoneOffset.UTC, false))));
        assertThat(bench.executions("a")).isEmpty();
        assertThat(bench.all(Effect.Commit.class)).hasSize(commits);
    }

    @Test
    void p18TheCommitThatStartsItDeletesItsRecord() {
        letAFiringWait();
        PendingRun waiting = pending().get(0);
        bench.holdCommits = true;
        node2(MemberStatus.ALIVE);
        assertThat(pending()).containsExactly(waiting);

        bench.commit(bench.held.remove(0));

        assertThat(pending()).isEmpty();
        assertThat(bench.executions("a")).extracting(e -> e.key().cause()).containsExactly(waiting.cause());
    }

    @Test
    void aRunThatStartsAtOnceTakesOneCommitAndIsNeverPending() {
        node2(MemberStatus.ALIVE);
        bench.save(onNode2());
        bench.save(Bench.manual("child").parent(new JobName("a")).tags(Map.of("n", "node2")));
        bench.effects.clear();

        bench.pass(Duration.ofSeconds(100)); // fires
        bench.finishAll(ExecutionState.SUCCESS); // starts the dependent
        bench.run("a");
        bench.step(new Event.Save(
                bench.now, bench.request(), Bench.manual("b").build(), List.of(), Condition.NONE, true, false));

        assertThat(List.of("a", "child", "b"))
                .flatMap(bench::executions)
                .extracting(Execution::trigger)
                .contains(Trigger.SCHEDULE, Trigger.DEPENDENT, Trigger.MANUAL, Trigger.CREATE);
        assertThat(bench.all(Effect.Commit.class))
                .hasSize(4)
                .flatMap(commit -> commit.batch().writes().keySet())
                .noneMatch(key -> key.toString().startsWith(StoredKinds.PENDING_RUNS.prefix(bench.layout.keys())));
    }

    @Test
    void theNextLeaderTakesItOver() {
        letAFiringWait();
        List<PendingRun> before = pending();
        bench.effects.clear();
        bench.restart(Reason.NO_LEADER);
        assertThat(pending()).isEqualTo(before);
        assertThat(bench.all(Effect.Commit.class)).isEmpty();

        node2(MemberStatus.ALIVE);

        assertThat(pending()).isEmpty();
        assertThat(bench.executions("a")).extracting(Execution::scheduledAt).containsExactly(Optional.of(DUE));
    }

    @Test
    void itsRecordGoesWithEveryOtherEndOfTheWait() {
        letAFiringWait();
        bench.passInSeconds(60);
        assertThat(pending()).as("after the grace").isEmpty();

        bench.passInSeconds(40);
        assertThat(pending()).hasSize(1);
        bench.toggle("a");
        assertThat(pending()).as("disabled").isEmpty();

        bench.toggle("a");
        bench.passInSeconds(100);
        assertThat(pending()).hasSize(1);
        bench.delete("a", false);
        assertThat(pending()).as("deleted").isEmpty();
    }

    @Test
    void ifItsTimeRanOutWithoutALeaderItIsMissed() {
        letAFiringWait();
        bench.now = DUE.plusSeconds(61);
        bench.restart(Reason.DOWN);

        assertThat(pending()).isEmpty();
        assertThat(bench.executions("a")).isEmpty();
        assertThat(bench.job("a").state().missed()).containsExactly(new MissedFirings(Reason.DOWN, 1, DUE, DUE));
    }

    @Test
    void p17ItMovesWithItsIntervalWhenTheClockIsSetBack() {
        letAFiringWait();
        bench.setClockBack(Duration.ofSeconds(30));
        assertThat(pending()).extracting(PendingRun::dueAt).containsExactly(DUE.minusSeconds(30));

        node2(MemberStatus.ALIVE);
        assertThat(pending()).isEmpty();
        assertThat(bench.executions("a")).hasSize(1);
    }

    /** A leader of a version without pending runs fires by the job's {@code next}, and leaves the record. */
    @Test
    void aRecordThatAnOlderLeaderLeftBehindStartsNothing() {
        letAFiringWait();
        PendingRun waiting = pending().get(0);
        node2(MemberStatus.ALIVE);
        bench.finishAll(ExecutionState.SUCCESS);
        store("left", StoredKinds.PENDING_RUNS.write(waiting));
        node2(MemberStatus.FAILED);

        bench.restart(Reason.NO_LEADER);
        node2(MemberStatus.ALIVE);

        assertThat(pending()).isEmpty();
        assertThat(bench.executions("a")).hasSize(1);
    }

    @Test
    void aDamagedRecordIsReportedAndLosesNoFiring() {
        letAFiringWait();
        byte[] damaged = "{\"job\":\"a\",\"trigger\":\"later\"}".getBytes(StandardCharsets.UTF_8);
        List<String> problems = new ArrayList<>();
        assertThat(StoredKinds.PENDING_RUNS.read("any", damaged, problems::add)).isEmpty();
        assertThat(problems).singleElement().asString().contains("trigger");
        store(bench.job("a").state().uid() + "-" + Nanos.of(DUE), damaged);

        bench.restart(Reason.DOWN);
        node2(MemberStatus.ALIVE);

        assertThat(bench.executions("a")).extracting(Execution::scheduledAt).containsExactly(Optional.of(DUE));
        assertThat(StoredKinds.PENDING_RUNS.entries(bench.store, bench.layout.keys()))
                .isExhausted();
    }

    private static JobDefinition.Builder onNode2() {
        return Bench.every("a", 100).tags(Map.of("n", "node2"));
    }

    private void letAFiringWait() {
        node2(MemberStatus.FAILED);
        bench.save(onNode2());
        bench.passInSeconds(100);
        assertThat(pending()).hasSize(1);
    }

    private void node2(MemberStatus status) {
        bench.members(bench.member("node1"), bench.member("node2", status));
    }

    private List<PendingRun> pending() {
        return List.copyOf(RecordSet.read(bench.store, bench.layout.keys(), List.of(StoredKinds.PENDING_RUNS))
                .of(StoredKinds.PENDING_RUNS)
                .values());
    }

    private void store(String name, byte[] value) {
        Batch batch = new Batch().put(StoredKinds.PENDING_RUNS.key(bench.layout.keys(), name), value);
        assertThat(bench.store.commit(batch)).isInstanceOf(CommitResult.Committed.class);
    }
}
