package io.dkron.core.engine;

import static io.dkron.core.execution.ExecutionState.FAILED;
import static io.dkron.core.execution.ExecutionState.RUNNING;
import static io.dkron.core.execution.ExecutionState.SUCCESS;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.engine.leader.TakeoverAttempt;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.OnLost;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** At least once (protocol P45). */
class OnLostTest extends MachineBench {
    @Test
    void aLostRunMovesWithItsPoolAndItsPipelineWithoutAMessage() {
        join("a");
        runs.save("job", ANY, AGAIN, POOL);
        runs.save("child", "'parent_job':'job'");
        runs.save("rival", POOL);
        bench.run("job");
        take();
        runs.queue.enqueue("rival");
        join("b");

        lose("a");

        RunOrder again = take();
        assertThat(again.key().node()).isEqualTo("b");
        assertThat(messages()).isEmpty();
        bench.finish(again, SUCCESS);
        assertThat(runs.queue.running()).containsExactlyInAnyOrder("child", "rival");
    }

    @Test
    void theFirstAttemptIsStoppedByAnyLeaderAndItsResultIsOnlyShown() {
        RunOrder first = start("a", ANY, AGAIN);
        runs.save("child", "'parent_job':'job'");
        join("b");
        lose("a");
        bench.finish(take(), FAILED);
        runs.restart();
        bench.effects.clear();

        join("a");
        assertThat(bench.all(Effect.Cancel.class))
                .flatExtracting(Effect.Cancel::keys)
                .containsExactly(first.key());
        bench.finish(first, SUCCESS);

        assertThat(runs.states("job")).containsExactly(FAILED, FAILED);
        assertThat(bench.executions("job").get(0).output().bytes())
                .asString()
                .contains("does not count: success", "hello");
        assertThat(bench.acknowledged).contains(first.key());
        assertThat(bench.orders).isEmpty();
    }

    @Test
    void aLateResultKeepsTheRecordOfTheNotification() {
        RunOrder first = start("a", ANY, AGAIN);
        runs.cancel("job", false, false);
        lose("a");
        bench.all(Effect.Notify.class)
                .forEach(sent -> bench.step(new Event.Notified(bench.now, sent.key(), Optional.empty())));
        runs.restart();

        join("a");
        bench.finish(first, SUCCESS);

        assertThat(bench.executions("job").get(0).output().bytes()).asString().contains("does not count");
        assertThat(bench.executions("job").get(0).notifications()).hasSize(1);
    }

    @Test
    void afterFiveRepeatsItFailsAndIsNotified() {
        start("n0", ANY, AGAIN, FORBID);
        for (int i = 0; i <= 5; i++) {
            join("n" + (i + 1));
            lose("n" + i);
            runs.restart();
        }

        assertThat(bench.orders).hasSize(5);
        assertThat(runs.states("job")).hasSize(6).containsOnly(FAILED);
        assertThat(messages()).containsExactly("end failed");
    }

    @Test
    void aRepeatUsesNoRetry() {
        interrupt(start("a", ANY, AGAIN, "'retries':1"));
        bench.passInSeconds(1);

        bench.finish(take(), FAILED);
        bench.finish(take(), FAILED);

        assertThat(bench.orders).isEmpty();
    }

    @Test
    void itWaitsForLostAfter() {
        start("a", ANY, AGAIN, "'lost_after':'30s'");
        join("b");
        lose("a");
        bench.passInSeconds(25);
        assertThat(bench.orders).isEmpty();

        bench.passInSeconds(5);

        assertThat(take().key().node()).isEqualTo("b");
    }

    @Test
    void withoutACountItRunsAgainOnlyOnItsOwnNode() {
        start("a", "'tags':{'role':'web'}", AGAIN);
        join("b");
        lose("a");
        bench.passInSeconds(300);
        assertThat(alert("job")).isPresent();

        bench.journal = "empty";
        join("a");
        respond("a");

        assertThat(take().key().node()).isEqualTo("a");
        assertThat(alert("job")).isEmpty();
    }

    @Test
    void withoutACountItFailsIfItsNodeWasReplaced() {
        start("pod1", "'tags':{'role':'web'}", AGAIN);
        join("pod2");

        lose("pod1");

        assertThat(bench.orders).isEmpty();
        assertThat(messages()).containsExactly("end failed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "pod1"})
    void itWaitsWithAnAlertUntilThereIsANode(String node) {
        start(node, ANY, AGAIN);
        lose(node);
        bench.passInSeconds(600);
        assertThat(alert("job")).isPresent();

        join("b");
        bench.passInSeconds(1);

        assertThat(take().key().node()).isEqualTo("b");
        assertThat(alert("job")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"cancel", "settle", "rollback"})
    void itIsNotRepeatedAfter(String event) {
        start("a", ANY, AGAIN, "'lost_after':'30s'");
        join("b");
        lose("a");

        switch (event) {
            case "cancel" -> runs.cancel("job", false, false);
            case "settle" -> settle("job", false);
            default -> bench.restart(MissedFirings.Reason.ROLLBACK);
        }
        bench.passInSeconds(120);

        assertThat(bench.orders).isEmpty();
        assertThat(runs.states("job")).containsExactly(FAILED);
    }

    @ParameterizedTest
    @ValueSource(strings = {POOL, "'pools':{}"})
    void aTaskKeepsItsTurnItsPayloadAndItsRetries(String pools) {
        join("a");
        runs.save("job", "'tags':{'role':'web'}", AGAIN, pools, "'tasks':{}", "'retries':1");
        changeTasks(TaskFixture.adding(
                false, "'key':'first','partition':'p','payload':7", "'key':'second','partition':'p'"));
        take();
        join("b");

        lose("a");

        assertThat(bench.executions("job").get(1).input().task().orElseThrow().payload())
                .isEqualTo("7");
        for (String key : List.of("first", "first", "second")) {
            RunOrder order = take();
            assertThat(TaskFixture.keyOf(order)).isEqualTo(key);
            bench.finish(order, FAILED);
            bench.passInSeconds(2); // the pause before a retry
        }
    }

    @Test
    void aTaskKeepsItsPool() {
        join("a");
        runs.save("job", ANY, AGAIN, POOL, "'tasks':{}");
        runs.save("rival", POOL);
        changeTasks(TaskFixture.adding(false, "'key':'first'"));
        take();
        runs.queue.enqueue("rival");
        join("b");

        lose("a");

        assertThat(runs.queue.running()).containsExactly("job");
    }

    @Test
    void aMethodRunsOnAnotherWorkerAndTheFirstIsToldToStop() {
        WorkerBench other = new WorkerBench(bench, "other");
        runs.worker.register("1", "{'name':'mail'}");
        other.register("1", "{'name':'mail'}");
        bench.save(bench.job("shop-mail").definition().with().set(JobFields.ON_LOST, OnLost.RETRY));
        String first = runs.worker.take("shop-mail");

        other.live(62);

        assertThat(other.claim("again", other.offers(other.poll(1)).get(0))).hasSize(1);
        runs.worker.register("1", "{'name':'mail'}");
        assertThat(WorkerBench.texts(WorkerBench.body(bench.answer(runs.worker.poll(1, first))), "cancel"))
                .containsExactly(first);
        assertThat(runs.worker.report(first, "'state':'success'")).containsExactly(first);
        assertThat(runs.states("shop-mail")).containsExactly(FAILED, RUNNING);
    }

    @Test
    void aRepeatThatWasRefusedIsTriedAgain() {
        start("a", ANY, AGAIN);
        join("b");
        bench.refusing.add("b");
        set("a", MemberStatus.FAILED);
        bench.passInSeconds(60);
        bench.refusing.clear();

        bench.passInSeconds(2);

        assertThat(take().key().node()).isEqualTo("b");
    }

    /** A job with jitter keeps an instant from before the rollback undecided. */
    @Test
    void workThatBeganAfterARollbackGoesOnUnderTheNextLeader() {
        runs.save("late", "'schedule':'@every 1h'", "'jitter':'59m'");
        bench.pass(Duration.between(bench.now, bench.job("late").state().next().orElseThrow()));
        bench.step(new Event.Elected(bench.now, acceptRollback()));
        bench.passInSeconds(1);
        RunOrder first = start("a", ANY, AGAIN, POOL);
        runs.save("rival", POOL);
        runs.queue.enqueue("rival");
        join("b");
        bench.passInSeconds(1);

        runs.restart();
        assertThat(bench.job("late").state().next().orElseThrow()).isBefore(bench.now);
        interrupt(first);
        bench.passInSeconds(2);

        bench.finish(take(), SUCCESS);
        assertThat(runs.queue.running()).containsExactly("rival");
    }

    private Takeover acceptRollback() {
        Claim claim = Claim.of("node1", MissedFirings.Reason.STORE).accept();
        return ((Takeover.Result.Taken)
                        TakeoverAttempt.run(bench.store, bench.layout, claim, () -> "accepted", bench.now))
                .takeover();
    }
}
