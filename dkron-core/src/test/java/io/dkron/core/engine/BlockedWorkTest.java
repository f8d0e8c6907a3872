package io.dkron.core.engine;

import static io.dkron.core.execution.ExecutionState.CANCELLED;
import static io.dkron.core.execution.ExecutionState.FAILED;
import static io.dkron.core.execution.ExecutionState.LOST;
import static io.dkron.core.execution.ExecutionState.RUNNING;
import static io.dkron.core.execution.ExecutionState.SUCCESS;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Grant;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.job.JobName;
import io.dkron.core.task.TaskRequest;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** At most once: lost runs are found again, or have an alert and a remedy (protocol P12, P46). */
class BlockedWorkTest extends MachineBench {
    @Test
    void aRunThatIsFoundAgainOutlastsLostAfter() {
        RunOrder order = start("a", ANY, FORBID, "'lost_after':'25s'", "'notify_on':'change'");
        runs.queue.runInTurn("job");
        lose("a");

        join("a");
        bench.passInSeconds(30);
        respond("a", order);
        bench.passInSeconds(300);

        assertThat(runs.states("job")).containsExactly(RUNNING);
        assertThat(bench.orders).isEmpty();
        bench.finish(order, SUCCESS);
        assertThat(bench.job("job").state().errorCount()).isZero();
        assertThat(messages()).containsExactly("end lost", "alert", "resolved", "late success");
    }

    @Test
    void aNewLeaderAsksBeforeItGivesUp() {
        RunOrder order = start("a", ANY, "'lost_after':'25s'");
        lose("a");
        bench.now = bench.now.plusSeconds(600);

        runs.restart();
        bench.passInSeconds(3);
        join("a");
        respond("a", order);

        assertThat(runs.states("job")).containsExactly(RUNNING);
    }

    @Test
    void aMethodIsRunningAgainOnceAPollNamesIt() {
        runs.worker.register("1", "{'name':'mail','concurrency':'forbid'}");
        String run = runs.worker.take("shop-mail");
        bench.passInSeconds(62);
        assertThat(alert("shop-mail").orElseThrow()).contains("worker w");

        runs.worker.register("1", "{'name':'mail','concurrency':'forbid'}");
        runs.worker.poll(1, run);

        assertThat(runs.states("shop-mail")).containsExactly(RUNNING);
        assertThat(alert("shop-mail")).isEmpty();
    }

    @Test
    void theAlertOpensOnlyWhileSomethingIsBlocked() {
        start("a", ANY);
        lose("a");
        assertThat(alert("job")).isEmpty();

        runs.save("job", ANY, FORBID);

        assertThat(alert("job").orElseThrow())
                .contains("on a", "next runs", "--retry")
                .endsWith("dkron job settle job");
    }

    @Test
    void settlingSparesLiveRuns() {
        start("a", ANY, FORBID);
        lose("a");
        join("b");
        bench.run("job");

        settle("job", false);

        assertThat(runs.states("job")).containsExactly(FAILED, RUNNING);
        assertThat(bench.all(Effect.Cancel.class)).isEmpty();
        assertThat(alert("job")).isEmpty();
    }

    @Test
    void settlingWithRetryContinuesThePipeline() {
        join("a");
        runs.save("job", ANY);
        runs.save("child", "'parent_job':'job'");
        bench.run("job");
        take();
        lose("a");
        join("b");

        settle("job", true);
        runs.restart();
        bench.finish(take(), SUCCESS);

        assertThat(runs.queue.running()).containsExactly("child");
    }

    @Test
    void aRetryOfACancelledRunIsRefusedAndNotOffered() {
        start("a", ANY, FORBID);
        lose("a");
        join("b");
        runs.cancel("job", false, false);
        bench.passInSeconds(1);

        assertThat(alert("job").orElseThrow()).doesNotContain("--retry");
        assertThat(settle("job", true))
                .isInstanceOfSatisfying(
                        Outcome.NotRepeatable.class,
                        refused -> assertThat(refused.reason()).isEqualTo("it was cancelled"));
        assertThat(runs.states("job")).containsExactly(LOST);

        settle("job", false);
        assertThat(runs.states("job")).containsExactly(FAILED);
    }

    @Test
    void aRetryIsRefusedWhileALostRunOfADeletedNamesakeIsAmongThem() {
        RunOrder orphan = start("a", ANY, POOL);
        bench.delete("job", false);
        lose("a");
        start("b", ANY);
        lose("b");
        join("c");

        assertThat(settle("job", true))
                .isEqualTo(new Outcome.NotRepeatable(
                        new JobName("job"), orphan.id().toString(), "its job was deleted"));
        assertThat(runs.states("job")).containsExactly(LOST);

        runs.queue.ask(request ->
                new Event.SettleRuns(bench.now, request, new JobName("job"), Optional.of(orphan.id()), false));
        settle("job", true);
        assertThat(take().key().node()).isEqualTo("c");
    }

    @Test
    void aDeletedJobThatHoldsAPoolIsNotifiedAndCanBeSettled() {
        start("a", ANY, POOL);
        runs.save("rival", POOL);
        runs.queue.enqueue("rival");
        bench.delete("job", false);
        lose("a");
        runs.restart();
        bench.passInSeconds(120);
        assertThat(messages()).containsExactly("alert");
        Caller reader = new Caller("anna", List.of(Grant.parse("read").orElseThrow()));
        assertThat(runs.queue.ask(request -> new Event.SettleRuns(
                        bench.now, request.by(reader), new JobName("job"), Optional.empty(), false)))
                .isInstanceOf(Outcome.Forbidden.class);

        settle("job", false);

        assertThat(runs.queue.running()).containsExactly("rival");
        assertThat(messages()).containsExactly("alert", "resolved");
    }

    @Test
    void aNewJobHasTheAlertForALostRunOfItsDeletedNamesake() {
        start("a", ANY);
        bench.delete("job", false);
        lose("a");
        runs.save("job", FORBID);
        runs.queue.runInTurn("job");
        assertThat(alert("job")).isPresent();

        settle("job", false);

        assertThat(runs.queue.running()).containsExactly("job");
        assertThat(alert("job")).isEmpty();
    }

    @Test
    void aCancelledRunStartsNoFollowersAlthoughItSucceeds() {
        join("a");
        runs.save("job", ANY);
        runs.save("child", "'parent_job':'job'");
        bench.run("job");

        runs.cancel("job", false, false);
        bench.finish(take(), SUCCESS);

        assertThat(bench.orders).isEmpty();
    }

    @Test
    void aTaskThatIsCancelledThroughItsJobCanBeRetriedUntilItIsCancelledItself() {
        join("a");
        runs.save("job", ANY, "'tasks':{}");
        changeTasks(TaskFixture.adding(false, "'key':'kept','payload':7", "'key':'dropped','payload':8"));
        runs.cancel("job", false, false);
        bench.finishAll(CANCELLED);
        runs.restart();
        changeTasks(new TaskRequest.Cancel("dropped"));

        assertThat(changeTasks(new TaskRequest.Retry("dropped"))).isInstanceOf(Outcome.TasksRefused.class);
        changeTasks(new TaskRequest.Retry("kept"));

        assertThat(TaskFixture.keyOf(take())).isEqualTo("kept");
        assertThat(bench.executions("job").get(2).input().task().orElseThrow().payload())
                .isEqualTo("7");
    }

    @Test
    void disablingTheJobOnlyDelaysATaskThatWaitsForItsNode() {
        join("a");
        runs.save("job", ANY, "'tasks':{}");
        bench.loseDispatches = true;
        changeTasks(TaskFixture.adding(false, "'key':'kept'"));
        take();
        set("a", MemberStatus.FAILED);
        bench.handed(bench.all(Effect.Dispatch.class).get(0), Event.Handover.Result.NOT_SENT);
        assertThat(runs.states("job")).containsExactly(ExecutionState.WAITING);

        bench.toggle("job");
        bench.toggle("job");
        join("b");
        bench.passInSeconds(2);

        assertThat(TaskFixture.keyOf(take())).isEqualTo("kept");
    }
}
