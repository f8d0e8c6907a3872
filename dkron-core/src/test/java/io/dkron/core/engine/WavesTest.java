package io.dkron.core.engine;

import static io.dkron.core.engine.PlacementBench.on;
import static io.dkron.core.execution.ExecutionState.CANCELLED;
import static io.dkron.core.execution.ExecutionState.FAILED;
import static io.dkron.core.execution.ExecutionState.RUNNING;
import static io.dkron.core.execution.ExecutionState.SUCCESS;
import static io.dkron.core.execution.ExecutionState.WAITING;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.execution.Execution;
import io.dkron.core.job.Concurrency;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.job.Overlap;
import io.dkron.core.job.RetryPolicy;
import io.dkron.core.job.Wave;
import io.dkron.core.store.Limits;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A job runs on its nodes a few at a time (protocol P29). */
class WavesTest {
    private final Bench bench = Bench.led();
    private final PlacementBench nodes = new PlacementBench(bench);

    @BeforeEach
    void fiveAgents() {
        nodes.agents(0, "a", "b", "c", "d", "e");
    }

    private static JobDefinition.Builder rollout(String size, String pause, int maxFailures) {
        return Bench.manual("job").set(JobFields.WAVE, Optional.of(new Wave(size, pause, maxFailures)));
    }

    @Test
    void aWaveStartsAfterTheWholePreviousOneAndThePause() {
        nodes.saveAndRun(rollout("40%", "30s", 0));
        assertThat(bench.executions("job")).extracting(Execution::wave).containsExactlyInAnyOrder(1, 1, 2, 2, 3);

        nodes.finish("job", "a", SUCCESS);
        bench.passInSeconds(60);
        assertThat(nodes.running("job")).containsExactly("b");

        nodes.finish("job", "b", SUCCESS);
        bench.passInSeconds(29);
        assertThat(nodes.running("job")).isEmpty();
        bench.passInSeconds(1);
        assertThat(nodes.running("job")).containsExactly("c", "d");

        bench.finishAll(SUCCESS);
        bench.passInSeconds(30);
        bench.finishAll(SUCCESS);
        assertThat(nodes.status("job")).isEqualTo(JobStatus.SUCCESS);
    }

    @Test
    void aNewLeaderNeitherSkipsNorRepeatsThePause() {
        nodes.saveAndRun(rollout("2", "30s", 0));
        bench.finishAll(SUCCESS);
        bench.passInSeconds(20);

        bench.restart(Reason.NO_LEADER);
        bench.passInSeconds(9);
        assertThat(nodes.running("job")).isEmpty();

        bench.passInSeconds(1);
        assertThat(nodes.running("job")).containsExactly("c", "d");
    }

    @Test
    void p17ThePauseContinuesAfterTheClockIsSetBack() {
        nodes.saveAndRun(rollout("2", "30s", 0));
        bench.finishAll(SUCCESS);

        bench.setClockBack(Duration.ofHours(1));
        bench.passInSeconds(30);

        assertThat(nodes.running("job")).containsExactly("c", "d");
    }

    @Test
    void beyondMaxFailuresRunningNodesFinishAndTheRestIsNotStarted() {
        nodes.saveAndRun(rollout("2", "", 0));
        bench.save(on(1, "child").parent(new JobName("job")));

        nodes.finish("job", "a", FAILED);
        assertThat(nodes.states("job")).containsExactly(FAILED, RUNNING, CANCELLED, CANCELLED, CANCELLED);

        nodes.finish("job", "b", SUCCESS);
        assertThat(nodes.status("job")).isEqualTo(JobStatus.PARTIALLY_FAILED);
        assertThat(bench.job("job").state().errorCount()).isEqualTo(1);
        assertThat(bench.executions("job"))
                .filteredOn(Execution::isLeftOut)
                .extracting(e -> e.termination().reasonText())
                .containsExactly("not-started", "not-started", "not-started");
        assertThat(bench.orders).isEmpty();
    }

    @Test
    void failuresAddUpOverAllWaves() {
        nodes.saveAndRun(rollout("1", "", 1));

        bench.finishAll(FAILED);
        bench.finishAll(SUCCESS);
        bench.finishAll(FAILED);

        assertThat(nodes.states("job")).containsExactly(FAILED, SUCCESS, FAILED, CANCELLED, CANCELLED);
    }

    @Test
    void aNodeHasFailedOnlyAfterItsLastRetryAndItsWaveWaitsForThat() {
        nodes.saveAndRun(rollout("1", "", 0).retry(new RetryPolicy(1, "5s", "5s", 1, 0)));

        bench.finishAll(FAILED);
        assertThat(bench.orders).isEmpty();
        bench.passInSeconds(5);
        assertThat(nodes.running("job")).containsExactly("a");

        bench.finishAll(SUCCESS);
        assertThat(nodes.running("job")).containsExactly("b");
    }

    @Test
    void aRunHoldsItsPoolThroughAllWavesAndPauses() {
        new QueueBench(bench).pool("db", 1);
        nodes.saveAndRun(rollout("3", "30s", 0).set(JobFields.POOLS, new TreeMap<>(Map.of("db", 1))));
        nodes.saveAndRun(QueueBench.using("other", "db", 1));

        bench.finishAll(SUCCESS);
        bench.restart(Reason.NO_LEADER);
        bench.passInSeconds(30);
        assertThat(nodes.running("job")).containsExactly("d", "e");
        assertThat(bench.executions("other")).isEmpty();

        bench.finishAll(SUCCESS);
        assertThat(nodes.running("other")).hasSize(5);
    }

    @Test
    void aRunThatReplacesAnotherEndsItsLaterWavesToo() {
        bench.save(rollout("2", "", 0)
                .schedule("@every 60s")
                .concurrency(Concurrency.FORBID)
                .set(JobFields.OVERLAP, Overlap.REPLACE));
        bench.passInSeconds(120);

        bench.finishAll(CANCELLED);

        assertThat(nodes.states("job"))
                .containsExactly(
                        CANCELLED, CANCELLED, CANCELLED, CANCELLED, CANCELLED, RUNNING, RUNNING, WAITING, WAITING,
                        WAITING);
    }

    @Test
    void aCancelledRunIsNoSuccessAlthoughAllThatRanSucceeded() {
        nodes.saveAndRun(rollout("2", "30s", 0));
        bench.finishAll(SUCCESS);

        bench.step(new Event.CancelExecutions(bench.now, bench.request(), new JobName("job"), Optional.empty()));
        bench.passInSeconds(60);

        assertThat(bench.orders).isEmpty();
        assertThat(nodes.status("job")).isEqualTo(JobStatus.CANCELLED);
    }

    @Test
    void aLateSuccessOfTheLostNodeDoesNotMakeAStoppedRunASuccess() {
        nodes.saveAndRun(rollout("1", "", 0));
        nodes.set("a", MemberStatus.FAILED);
        bench.passInSeconds(61);

        nodes.set("a", MemberStatus.ALIVE);
        bench.finishAll(SUCCESS);

        assertThat(nodes.states("job")).containsExactly(SUCCESS, CANCELLED, CANCELLED, CANCELLED, CANCELLED);
        assertThat(nodes.status("job")).isEqualTo(JobStatus.PARTIALLY_FAILED);
    }

    @Test
    void aNodeThatIsAwayAtItsTurnIsWaitedForAndThenCountsAsFailed() {
        nodes.saveAndRun(rollout("1", "", 0));
        nodes.set("b", MemberStatus.FAILED);
        bench.finishAll(SUCCESS);

        bench.passInSeconds(59);
        assertThat(nodes.states("job")).containsExactly(SUCCESS, WAITING, WAITING, WAITING, WAITING);

        bench.passInSeconds(2);
        assertThat(nodes.states("job")).containsExactly(SUCCESS, FAILED, CANCELLED, CANCELLED, CANCELLED);
    }

    @Test
    void p5AThousandNodesFitIntoSmallBatchesAndAllStayListed() {
        Bench large = Bench.led(new Limits(32, 1 << 20, 512 << 10));
        PlacementBench fleet = new PlacementBench(large);
        fleet.agents(0, IntStream.range(1000, 2000).mapToObj(i -> "n" + i).toArray(String[]::new));
        fleet.saveAndRun(rollout("1%", "", 0));
        large.finishAll(SUCCESS);
        large.restart(Reason.NO_LEADER);
        assertThat(large.orders).hasSize(10);

        large.finishAll(FAILED);

        assertThat(fleet.states("job").stream().collect(Collectors.groupingBy(state -> state, Collectors.counting())))
                .isEqualTo(Map.of(SUCCESS, 10L, FAILED, 10L, CANCELLED, 980L));
        assertThat(fleet.status("job")).isEqualTo(JobStatus.PARTIALLY_FAILED);
    }
}
