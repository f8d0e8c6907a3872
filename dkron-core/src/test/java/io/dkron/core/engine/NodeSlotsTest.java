package io.dkron.core.engine;

import static io.dkron.core.engine.PlacementBench.on;
import static io.dkron.core.execution.ExecutionState.FAILED;
import static io.dkron.core.execution.ExecutionState.LOST;
import static io.dkron.core.execution.ExecutionState.RUNNING;
import static io.dkron.core.execution.ExecutionState.SUCCESS;
import static io.dkron.core.execution.ExecutionState.WAITING;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.job.Place;
import io.dkron.core.job.RetryPolicy;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** No execution starts beyond the slots of its node, and none waits while there is room (protocol P29). */
class NodeSlotsTest {
    private final Bench bench = Bench.led();
    private final PlacementBench nodes = new PlacementBench(bench);

    @BeforeEach
    void twoAgentsWithTwoSlots() {
        nodes.agents(2, "a", "b");
    }

    private void fill(String node) {
        nodes.saveAndRun(on(node, "filler-" + node).set(JobFields.WEIGHT, 2));
    }

    @Test
    void aRandomChoiceAvoidsFullNodes() {
        fill("a");
        bench.save(on(1, "job"));

        for (int i = 0; i < 10; i++) {
            bench.run("job");
            assertThat(nodes.running("job")).containsExactly("b");
            nodes.finish("job", "b", SUCCESS);
        }
    }

    @Test
    void aRunOnAllNodesBeginsWhereThereIsRoomAndContinuesUnderANewLeader() {
        fill("a");
        nodes.saveAndRun(Bench.manual("all"));
        assertThat(nodes.states("all")).containsExactly(WAITING, RUNNING);

        bench.restart(Reason.NO_LEADER);
        bench.passInSeconds(120);
        assertThat(nodes.running("all")).containsExactly("b");

        nodes.finish("filler-a", "a", SUCCESS);
        assertThat(nodes.running("all")).containsExactly("b", "a");
    }

    @Test
    void aManualRunIsQueuedWhileAllNodesAreFullAndTakesTheFirstWithRoom() {
        fill("a");
        fill("b");
        bench.save(on(1, "job"));

        assertThat(bench.run("job")).isInstanceOf(Outcome.RunQueued.class);

        nodes.finish("filler-b", "b", SUCCESS);
        assertThat(nodes.running("job")).containsExactly("b");
    }

    @Test
    void aJobThatStaysOnItsNodeWaitsForItAlthoughAnotherHasRoom() {
        nodes.saveAndRun(on(1, "job").set(JobFields.PLACE, Place.SAME).set(JobFields.WEIGHT, 2));
        String node = nodes.running("job").get(0);

        assertThat(bench.run("job")).isInstanceOf(Outcome.RunQueued.class);

        nodes.finish("job", node, SUCCESS);
        assertThat(nodes.running("job")).containsExactly(node);
    }

    @Test
    void aNodeThatStaysFullCollectsNoBacklog() {
        fill("a");
        bench.save(Bench.every("all", 1).set(JobFields.QUEUE_LIMIT, 3));
        bench.passInSeconds(1);
        nodes.finish("all", "b", SUCCESS);

        bench.passInSeconds(50);
        assertThat(nodes.states("all")).containsExactly(WAITING, SUCCESS);
        assertThat(new QueueBench(bench).stored()).hasSize(3);

        nodes.finish("filler-a", "a", SUCCESS);
        assertThat(nodes.running("all")).containsExactlyInAnyOrder("a", "a", "b", "b");
    }

    @Test
    void aRetryWaitsForSlots() {
        nodes.saveAndRun(on("a", "job").retry(new RetryPolicy(1, "5s", "5s", 1, 0)));
        nodes.finish("job", "a", FAILED);
        fill("a");

        bench.passInSeconds(120);
        assertThat(nodes.states("job")).containsExactly(FAILED, WAITING);

        nodes.finish("filler-a", "a", SUCCESS);
        assertThat(nodes.states("job")).containsExactly(FAILED, RUNNING);
    }

    @Test
    void aSubstituteWaitsForSlots() {
        fill("a");
        bench.refusing.add("b");

        nodes.saveAndRun(on(1, "job"));
        assertThat(nodes.states("job")).containsExactly(FAILED, WAITING);
        assertThat(nodes.running("job")).isEmpty();

        nodes.finish("filler-a", "a", SUCCESS);
        nodes.finish("job", "a", SUCCESS);
        assertThat(nodes.status("job")).isEqualTo(JobStatus.SUCCESS);
    }

    @Test
    void lightExecutionsDoNotOvertakeAHeavyOne() {
        nodes.saveAndRun(on("a", "first"));
        nodes.saveAndRun(Bench.manual("heavy").set(JobFields.WEIGHT, 2));
        nodes.finish("heavy", "b", SUCCESS);
        nodes.saveAndRun(Bench.manual("light"));
        assertThat(nodes.running("light")).containsExactly("b");

        nodes.finish("first", "a", SUCCESS);
        assertThat(nodes.running("heavy")).containsExactly("a");
        assertThat(nodes.running("light")).containsExactly("b");

        nodes.finish("heavy", "a", SUCCESS);
        assertThat(nodes.running("light")).containsExactly("b", "a");
    }

    @Test
    void aDeletedJobLeavesTheLine() {
        nodes.saveAndRun(on("a", "first"));
        nodes.saveAndRun(Bench.manual("heavy").set(JobFields.WEIGHT, 2));
        nodes.finish("heavy", "b", SUCCESS);
        nodes.saveAndRun(Bench.manual("light"));

        bench.delete("heavy", false);

        assertThat(nodes.running("light")).containsExactly("b", "a");
    }

    @Test
    void moreSlotsStartWhatWaitsAndFewerEndNothing() {
        fill("a");
        nodes.saveAndRun(Bench.manual("all"));

        nodes.agents(3, "a", "b");
        assertThat(nodes.states("all")).containsExactly(RUNNING, RUNNING);

        nodes.agents(1, "a", "b");
        assertThat(bench.load("a")).isEqualTo(2);
    }

    @Test
    void anExecutionGivesBackWhatItTookAlthoughItsWeightChanged() {
        fill("a");
        bench.save(on("a", "filler-a"));
        nodes.finish("filler-a", "a", SUCCESS);

        nodes.saveAndRun(on("a", "job").set(JobFields.WEIGHT, 2));

        assertThat(nodes.running("job")).containsExactly("a");
    }

    @Test
    void p12ALostExecutionKeepsItsSlots() {
        fill("a");
        nodes.set("a", MemberStatus.FAILED);
        bench.passInSeconds(61);
        bench.restart(Reason.NO_LEADER);
        nodes.set("a", MemberStatus.ALIVE);

        nodes.saveAndRun(Bench.manual("all"));
        assertThat(nodes.states("filler-a")).containsExactly(LOST);
        assertThat(nodes.states("all")).containsExactly(WAITING, RUNNING);

        nodes.finish("filler-a", "a", SUCCESS);
        assertThat(nodes.states("all")).containsExactly(RUNNING, RUNNING);
    }

    @Test
    void anExecutionThatWaitedLongForSlotsOutlastsARestartOfItsNode() {
        fill("a");
        nodes.saveAndRun(Bench.manual("all"));
        bench.passInSeconds(300);

        nodes.set("a", MemberStatus.FAILED);
        bench.passInSeconds(20);
        nodes.set("a", MemberStatus.ALIVE);
        nodes.finish("filler-a", "a", SUCCESS);
        bench.passInSeconds(1);

        assertThat(nodes.states("all")).containsExactly(RUNNING, RUNNING);
    }

    @Test
    void aJobThatFitsOnNoNodeFailsAndSaysWhy() {
        bench.save(on(1, "job").schedule("@every 10s").set(JobFields.WEIGHT, 3));

        bench.passInSeconds(10);

        assertThat(bench.executions("job"))
                .extracting(e -> new String(e.output().bytes(), StandardCharsets.UTF_8))
                .singleElement()
                .asString()
                .contains("node a has slots: 2, less than the job's weight of 3");
    }
}
