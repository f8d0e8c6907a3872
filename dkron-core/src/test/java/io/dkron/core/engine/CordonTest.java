package io.dkron.core.engine;

import static io.dkron.core.engine.Bench.START;
import static io.dkron.core.engine.Bench.every;
import static io.dkron.core.engine.Bench.manual;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Termination;
import io.dkron.core.job.Concurrency;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Misfire;
import io.dkron.core.job.MisfirePolicy;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.job.Overlap;
import io.dkron.core.job.RetryPolicy;
import io.dkron.core.job.Wave;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nothing new starts on a cordoned node (protocol P30). */
class CordonTest {
    private static final Map<String, String> ON_A1 = Map.of("n", "a1");
    private static final Map<String, String> ONE_WEB = Map.of("role", "web:1");

    private final Bench bench = Bench.led();

    @BeforeEach
    void twoNodes() {
        bench.members(bench.member("a1", Map.of("role", "web")), bench.member("a2", Map.of("role", "web")));
    }

    private void cordon(String node) {
        bench.step(MaintenanceSamples.cordon(bench.now, bench.request(), node, Optional.empty()));
    }

    private void uncordon(String node) {
        bench.step(MaintenanceSamples.uncordon(bench.now, bench.request(), node));
    }

    private List<String> orderedOn() {
        return bench.orders.stream().map(order -> order.key().node()).toList();
    }

    private static String message(Execution run) {
        return new String(run.output().bytes(), StandardCharsets.UTF_8);
    }

    private static MisfirePolicy grace(String time) {
        return new MisfirePolicy(Misfire.ONCE, 1, time);
    }

    @Test
    void runningWorkFinishesAndNewRunsGoElsewhereAlsoUnderANewLeader() {
        bench.save(manual("all"));
        bench.save(every("one", 1).tags(ONE_WEB));
        bench.run("all");
        cordon("a1");
        bench.finishAll(ExecutionState.SUCCESS);
        bench.restart(Reason.NO_LEADER);

        bench.run("all");
        bench.passInSeconds(10);

        assertThat(bench.job("all").state().successCount()).isEqualTo(2);
        assertThat(orderedOn()).hasSize(11).containsOnly("a2");
    }

    @Test
    void aFiringWaitsForTheEndOfTheCordon() {
        bench.save(every("a", 10).tags(ON_A1).misfire(grace("1m")));
        bench.step(MaintenanceSamples.cordon(bench.now, bench.request(), "a1", Optional.of(START.plusSeconds(15))));

        bench.passInSeconds(14);
        assertThat(bench.orders).isEmpty();
        assertThat(bench.all(Effect.WakeAt.class)).extracting(Effect.WakeAt::at).contains(START.plusSeconds(15));
        bench.passInSeconds(1);

        assertThat(bench.executions("a"))
                .extracting(Execution::scheduledAt)
                .containsExactly(Optional.of(START.plusSeconds(10)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ALIVE", "FAILED", "LEFT"})
    void firingsThatWaitedInVainAreMissedAndReportedOnce(MemberStatus duringMaintenance) {
        bench.save(every("a", 30).tags(ON_A1).misfire(grace("20s")));
        cordon("a1");
        bench.members(bench.member("a1", duringMaintenance), bench.member("a2"));

        bench.passInSeconds(115);

        assertThat(bench.executions("a")).isEmpty();
        assertThat(bench.job("a").state().missed())
                .containsExactly(new MissedFirings(Reason.CORDONED, 3, START.plusSeconds(30), START.plusSeconds(90)));
        assertThat(bench.all(Effect.Log.class))
                .filteredOn(log -> log.message().startsWith("runs missed"))
                .hasSize(1);
    }

    @Test
    void dependentsAreMissedAfterTheGraceAndManualRunsRefusedIfAllNodesAreCordoned() {
        bench.save(manual("parent"));
        bench.save(manual("child").parent(new JobName("parent")).tags(ON_A1));
        cordon("a1");

        bench.run("parent");
        bench.finishAll(ExecutionState.SUCCESS);

        assertThat(bench.job("child").state().missed()).isEmpty();
        bench.passInSeconds(60);
        assertThat(bench.run("child")).isEqualTo(new Outcome.NodesCordoned(new JobName("child")));
        assertThat(bench.job("child").state().missed())
                .containsExactly(new MissedFirings(Reason.CORDONED, 1, START, START));
        assertThat(bench.executions("child")).isEmpty();
    }

    @Test
    void aRetryWaitsUntilTheCordonIsLifted() {
        bench.save(manual("a").tags(ON_A1).retry(new RetryPolicy(1, "", "", 1, 0)));
        bench.run("a");
        cordon("a1");

        bench.finishAll(ExecutionState.FAILED);
        bench.passInSeconds(10);
        assertThat(bench.orders).isEmpty();
        uncordon("a1");
        bench.passInSeconds(1);

        assertThat(orderedOn()).containsExactly("a1");
    }

    @Test
    void aRetryThatWaitedInVainNamesTheCordon() {
        bench.save(manual("a").tags(ON_A1).misfire(grace("1s")).retry(new RetryPolicy(3, "", "", 1, 0)));
        bench.run("a");
        cordon("a1");

        bench.finishAll(ExecutionState.FAILED);
        bench.passInSeconds((int) bench.settings.lostAfter().toSeconds() + 2);

        assertThat(bench.orders).isEmpty();
        assertThat(bench.executions("a"))
                .filteredOn(run -> run.attempt() == 2)
                .singleElement()
                .satisfies(retry -> {
                    assertThat(retry.termination().reason()).contains(Termination.Reason.NOT_STARTED);
                    assertThat(message(retry)).contains("node a1 is cordoned");
                });
    }

    @Test
    void aCordonedNodeIsNoSubstitute() {
        bench.save(manual("a").tags(ONE_WEB));
        cordon("a1");
        bench.refusing.add("a2");

        bench.run("a");

        assertThat(bench.executions("a")).extracting(Execution::node).containsExactly("a2");
    }

    @Test
    void anOrderThatDidNotArriveIsNotSentAgain() {
        bench.save(manual("a").tags(ON_A1));
        bench.loseDispatches = true;
        bench.run("a");
        bench.handed(bench.all(Effect.Dispatch.class).get(0), Event.Handover.Result.NOT_SENT);

        cordon("a1");
        bench.passInSeconds(62);

        assertThat(bench.all(Effect.Dispatch.class)).hasSize(1);
        assertThat(bench.executions("a"))
                .singleElement()
                .satisfies(run -> assertThat(message(run)).contains("node a1 is cordoned"));
    }

    @Test
    void aQueuedRunKeepsItsPlaceAndLaterFiringsDoNotPileUpBehindIt() {
        bench.save(every("a", 10)
                .tags(ON_A1)
                .misfire(grace("1s"))
                .concurrency(Concurrency.FORBID)
                .set(JobFields.OVERLAP, Overlap.QUEUE));
        bench.passInSeconds(20);
        cordon("a1");

        bench.finishAll(ExecutionState.SUCCESS);
        bench.passInSeconds(38);
        assertThat(bench.executions("a")).hasSize(1);
        uncordon("a1");
        bench.finishAll(ExecutionState.SUCCESS);

        assertThat(bench.executions("a"))
                .extracting(run -> run.scheduledAt().orElseThrow())
                .containsExactlyInAnyOrder(START.plusSeconds(10), START.plusSeconds(20));
        assertThat(bench.job("a").state().missed())
                .containsExactly(new MissedFirings(Reason.CORDONED, 3, START.plusSeconds(30), START.plusSeconds(50)));
    }

    @Test
    void aLaterWaveWaitsUntilTheCordonIsLifted() {
        bench.save(manual("a").set(JobFields.WAVE, Optional.of(new Wave("1", "", 0))));
        bench.run("a");
        assertThat(orderedOn()).containsExactly("a1");
        cordon("a2");

        bench.finishAll(ExecutionState.SUCCESS);
        bench.passInSeconds(10);
        assertThat(bench.orders).isEmpty();
        uncordon("a2");
        bench.passInSeconds(1);

        assertThat(orderedOn()).containsExactly("a2");
    }

    @Test
    void cordonsDoNotConcernTheJobOfAWorker() {
        bench.save(manual("a").executor("worker").executorConfig(Map.of("app", "shop", "method", "bill")));
        Outcome without = bench.run("a");
        cordon("a1");

        assertThat(bench.run("a")).isNotInstanceOf(Outcome.NodesCordoned.class).hasSameClassAs(without);
    }
}
