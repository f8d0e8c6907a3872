package io.dkron.core.engine;

import static io.dkron.core.engine.TilesBench.variable;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.job.JobStatus;
import io.dkron.core.task.Task;
import io.dkron.core.task.TaskRequest;
import io.dkron.core.task.TaskResult;
import io.dkron.core.task.TaskState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PipelineTasksTest {
    private final TilesBench tiles = new TilesBench();
    private final Bench bench = tiles.bench;
    private final ChainBench chains = tiles.chains;

    @BeforeEach
    void save() {
        tiles.head("'tasks':{'parallel':2}");
        tiles.steps("'queue_limit':0");
    }

    private void add(String... tasks) {
        tiles.change(TaskFixture.adding(false, tasks));
    }

    private Task task() {
        return tiles.task("k").orElseThrow();
    }

    private TaskResult last() {
        return task().attempts().last().orElseThrow();
    }

    private void failAtPublish() {
        add("'key':'k'");
        tiles.find("[]");
        chains.fail("tiles-publish", 1);
        assertThat(task().state()).isEqualTo(TaskState.FAILED);
    }

    private void retry() {
        tiles.change(new TaskRequest.Retry("k"));
    }

    private List<String> running() {
        return bench.orders.stream()
                .map(order -> order.job() + " " + variable(order, "DKRON_TASK_KEY"))
                .toList();
    }

    @Test
    void p57EachStepGetsThePayloadAndTheTaskTheLastResult() {
        tiles.runs.save("outsider", "'parent_job':'tiles-publish'");
        add("'key':'k','payload':{'id':17}");
        assertThat(chains.order("tiles-find").variables().payload()).isEqualTo("{\"id\":17}");
        tiles.find("['a']");
        assertThat(chains.order("tiles-convert").variables().payload()).isEqualTo("{\"id\":17}");
        tiles.runs.restart();
        tiles.convert();
        assertThat(task().state()).isEqualTo(TaskState.RUNNING);
        assertThat(running()).containsExactly("tiles-publish k");
        chains.succeed("tiles-publish", Map.of("url", "u"));

        assertThat(task().state()).isEqualTo(TaskState.SUCCESS);
        assertThat(last().values()).isEqualTo(Map.of("url", "u"));
        assertThat(bench.orders).isEmpty();
        assertThat(chains.keys(StoredKinds.OUTCOMES)).isEmpty();
        assertThat(bench.job("tiles").state().status()).isEqualTo(JobStatus.SUCCESS);
        assertThat(bench.job("tiles").state().successCount()).isEqualTo(1);
    }

    @Test
    void aTaskHoldsItsPlaceInParallelAndItsPartitionUntilItsLastStepHasEnded() {
        add("'key':'a','partition':'p'", "'key':'b','partition':'p'", "'key':'c'", "'key':'d'");
        assertThat(running()).containsExactly("tiles-find a", "tiles-find c");
        tiles.find("[]");
        assertThat(running()).containsExactly("tiles-find c", "tiles-publish a");
        chains.succeed("tiles-publish");
        assertThat(running()).containsExactly("tiles-find c", "tiles-find b");
    }

    @Test
    void aRetryContinuesAtTheFailedItem() {
        add("'key':'k'");
        tiles.find("['a','b']");
        tiles.convert("b");
        assertThat(last().error()).startsWith("steps are undone: failed. See: dkron chain get ");
        assertThat(chains.resume()).isInstanceOf(Outcome.NotResumable.class);

        retry();
        assertThat(tiles.convert("b")).containsExactly("b");
        retry();
        assertThat(tiles.convert()).containsExactly("b");
        chains.succeed("tiles-publish");
        assertThat(task().state()).isEqualTo(TaskState.SUCCESS);
        assertThat(chains.all()).hasSize(1);
    }

    @Test
    void aRetryRunsANewStepOnlyAboveUndoneWork() {
        failAtPublish();
        tiles.step("check", "convert");
        tiles.step("publish", "check");
        tiles.step("aside", "find");
        retry();
        assertThat(running()).containsExactly("tiles-check k");
        chains.succeed("tiles-check");
        chains.succeed("tiles-publish");
        assertThat(task().state()).isEqualTo(TaskState.SUCCESS);
    }

    @Test
    void afterARenameTheFirstRetryAsksAndTheSecondRunsAllSteps() {
        failAtPublish();
        bench.delete("tiles-publish", false);
        tiles.step("send", "convert");
        retry();
        assertThat(bench.orders).isEmpty();
        assertThat(last().error()).startsWith("not continued: a step that it had was renamed or removed");
        retry();
        assertThat(running()).containsExactly("tiles-find k");
    }

    @Test
    void aRetryDoesNotSucceedByLeavingOutTheFailedStep() {
        failAtPublish();
        tiles.step("publish", "convert", "'needs':[{'job':'tiles-convert','when':{'items':['x']}}]");
        retry();
        assertThat(task().state()).isEqualTo(TaskState.FAILED);
        assertThat(last().error()).contains("would leave out an undone step");
    }

    @Test
    void cancellingTheTaskCancelsItsSteps() {
        add("'key':'k'");
        tiles.find("['a','b']");
        tiles.change(new TaskRequest.Cancel("k"));
        assertThat(task().state()).isEqualTo(TaskState.RUNNING);
        tiles.obeyCancellations();
        assertThat(task().state()).isEqualTo(TaskState.CANCELLED);
        assertThat(bench.orders).isEmpty();
    }

    @Test
    void aTaskWaitsForALostStepAndGoesOnWithItsResult() {
        tiles.step("find", "", "'tags':{'n':'far'}");
        add("'key':'k'");
        bench.members(tiles.node("node1", ""), tiles.node("far", "").in(MemberStatus.FAILED));
        bench.pass(bench.settings.lostAfter().plusSeconds(1));
        assertThat(chains.step("tiles-find").reason().code()).isEqualTo("lost");
        assertThat(task().state()).isEqualTo(TaskState.RUNNING);
        tiles.find("[]");
        chains.succeed("tiles-publish");
        assertThat(task().state()).isEqualTo(TaskState.SUCCESS);
    }

    @Test
    void afterABadListTheFirstRetryAsksAndTheSecondMakesANewList() {
        add("'key':'k'");
        tiles.find("7");

        retry();
        assertThat(last().error()).contains("lacks a key or a valid list");

        retry();
        assertThat(running()).containsExactly("tiles-find k");
    }

    @Test
    void aStepThatIsMovedAboveARunningOneIsStillOwed() {
        tiles.step("send", "publish");
        bench.pass(Duration.ofSeconds(1));
        add("'key':'k'");
        tiles.find("[]");
        tiles.step("send", "convert");
        tiles.step("publish", "send");
        chains.succeed("tiles-publish");
        assertThat(task().state()).isEqualTo(TaskState.FAILED);

        retry();
        chains.succeed("tiles-send");
        chains.succeed("tiles-publish");
        assertThat(task().state()).isEqualTo(TaskState.SUCCESS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"send", "convert"})
    void aRetryRunsABlockedStepWhereverItWasMoved(String parentOfPublish) {
        tiles.step("send", "publish");
        failAtPublish();
        tiles.step("send", "convert");
        tiles.step("publish", parentOfPublish);

        retry();
        chains.succeed("tiles-send");
        chains.succeed("tiles-publish");

        assertThat(task().state()).isEqualTo(TaskState.SUCCESS);
    }

    @Test
    void aTaskWaitsForADisabledStep() {
        tiles.step("publish", "convert", "'disabled':true");
        add("'key':'k'");
        tiles.find("[]");
        tiles.runs.restart();
        bench.pass(Duration.ofDays(2));
        assertThat(bench.orders).isEmpty();
        assertThat(task().state()).isEqualTo(TaskState.RUNNING);

        tiles.step("publish", "convert");
        chains.succeed("tiles-publish");
        assertThat(task().state()).isEqualTo(TaskState.SUCCESS);
    }

    @Test
    void aStepThatHasExpiredFailsTheTaskUntilItIsRetried() {
        tiles.step("publish", "convert", "'expires_at':'" + bench.now.plusSeconds(1) + "'");
        bench.pass(Duration.ofSeconds(2));
        add("'key':'k'");
        tiles.find("[]");
        assertThat(task().state()).isEqualTo(TaskState.FAILED);

        tiles.step("publish", "convert");
        retry();
        assertThat(running()).containsExactly("tiles-publish k");
    }

    @Test
    void aStepAboveAToleratedFailureIsNotALastStep() {
        tiles.steps("", "'allow_failure':true");
        add("'key':'k'");
        tiles.find("['a','b']");
        tiles.convert("b");
        chains.succeed("tiles-publish", Map.of("url", "u"));

        assertThat(last().values()).isEqualTo(Map.of("url", "u"));
    }

    @Test
    void deletingARunningStepFailsTheTask() {
        add("'key':'k'");
        tiles.find("[]");
        bench.delete("tiles-publish", false);
        bench.pass(Duration.ofSeconds(1));

        assertThat(task().state()).isEqualTo(TaskState.FAILED);
    }

    @Test
    void cancellingTheChainRunCancelsTheTask() {
        add("'key':'k'");
        bench.step(new Event.CancelChainRun(
                bench.now, bench.request(), chains.newest().id()));
        tiles.obeyCancellations();

        assertThat(task().state()).isEqualTo(TaskState.CANCELLED);
    }

    @Test
    void anItemKeepsItsIdWhenTheTaskIsRetried() {
        add("'key':'k'");
        tiles.find("['a','b']");
        List<String> ids = bench.orders.stream()
                .map(order -> variable(order, "DKRON_TASK_ID"))
                .toList();
        assertThat(ids).doesNotHaveDuplicates();
        tiles.convert("b");
        for (int round = 0; round < 2; round++) {
            retry();
            assertThat(variable(chains.order("tiles-convert"), "DKRON_TASK_ID")).isEqualTo(ids.get(1));
            tiles.convert("b");
        }
    }

    @Test
    void lastStepsThatDisagreeFailTheTask() {
        tiles.step("also", "convert");
        add("'key':'k'");
        tiles.find("[]");
        chains.succeed("tiles-publish", Map.of("url", "a"));
        chains.succeed("tiles-also", Map.of("url", "b"));
        assertThat(task().state()).isEqualTo(TaskState.FAILED);
        assertThat(last().error()).isEqualTo("invalid result: two last steps wrote different values for url");
    }

    @Test
    void aKeyIsRememberedForAsLongAsTheJobSays() {
        tiles.head("'tasks':{'remember':'3d'}");
        add("'key':'k'");
        tiles.find("[]");
        chains.succeed("tiles-publish");
        bench.pass(Duration.ofHours(71));
        add("'key':'k'");
        assertThat(bench.orders).isEmpty();
        bench.pass(Duration.ofHours(2));
        add("'key':'k'");
        assertThat(running()).containsExactly("tiles-find k");
    }
}
