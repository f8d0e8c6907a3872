package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.Alert;
import io.dkron.core.job.Concurrency;
import io.dkron.core.job.Expectations;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Misfire;
import io.dkron.core.job.MisfirePolicy;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.job.Overlap;
import io.dkron.core.maintenance.MaintenanceWindow;
import io.dkron.core.maintenance.Suspension;
import io.dkron.core.queue.QueuedRun;
import io.dkron.core.time.Nanos;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Runs that wait for the other runs of their job, and what ends their wait (protocol P28). */
class OverlapTest {
    private final Bench bench = Bench.led();
    private final QueueBench queue = new QueueBench(bench);

    private static JobDefinition.Builder job(Overlap overlap) {
        return Bench.every("a", 10).set(JobFields.OVERLAP, overlap);
    }

    /** The first run is due after 10 s and does not end; three more fall due. */
    private void fourFirings(JobDefinition.Builder job) {
        bench.save(job);
        bench.passInSeconds(40);
    }

    private List<Long> startedSeconds() {
        return bench.executions("a").stream()
                .flatMap(each -> each.scheduledAt().stream())
                .map(due -> Duration.between(Bench.START, due).toSeconds())
                .toList();
    }

    @Test
    void skipIsForbid() {
        fourFirings(job(Overlap.SKIP));

        assertThat(queue.missed("a")).containsExactly("forbid 3");
        assertThat(queue.stored()).isEmpty();
    }

    @Test
    void queueStartsAllInOrderAndOneAtATimeAlsoUnderANewLeader() {
        fourFirings(job(Overlap.QUEUE));
        bench.restart(Reason.NO_LEADER);

        for (int i = 0; i < 4; i++) {
            assertThat(queue.running()).hasSize(1);
            queue.finish("a");
        }

        assertThat(startedSeconds()).containsExactly(10L, 20L, 30L, 40L);
        assertThat(queue.missed("a")).isEmpty();
        assertThat(queue.stored()).isEmpty();
    }

    @Test
    void queueOneKeepsTheNewestInThePlaceOfTheFirst() {
        fourFirings(job(Overlap.QUEUE_ONE).set(JobFields.QUEUE_LIMIT, 1));

        assertThat(queue.stored())
                .extracting(QueuedRun::position)
                .containsExactly(Nanos.of(Bench.START.plusSeconds(20)) + 2); // a nanosecond for each replaced run
        queue.finish("a");

        assertThat(startedSeconds()).containsExactly(10L, 40L);
        assertThat(queue.missed("a")).containsExactly("forbid 2");
    }

    @Test
    void replaceCancelsTheRunningOneAndStartsOnlyAfterItsEnd() {
        fourFirings(job(Overlap.REPLACE));

        assertThat(bench.all(Effect.Cancel.class)).isNotEmpty();
        assertThat(bench.executions("a")).extracting(Execution::cancelAsked).containsExactly(true);
        queue.finish("a", ExecutionState.CANCELLED);

        assertThat(startedSeconds()).containsExactly(10L, 40L);
        assertThat(bench.executions("a").get(1).cancelAsked()).isFalse();
    }

    @Test
    void aManualRunWaitsForItsTurnUnlessItIsForced() {
        bench.save(Bench.manual("a").set(JobFields.OVERLAP, Overlap.QUEUE));
        bench.run("a");

        assertThat(bench.run("a")).isInstanceOf(Outcome.RunQueued.class);
        bench.restart(Reason.NO_LEADER);
        assertThat(queue.running()).hasSize(1);
        assertThat(queue.force("a")).isInstanceOf(Outcome.RunStarted.class);

        queue.finish("a");
        queue.finish("a");
        assertThat(queue.stored()).isEmpty();
        assertThat(queue.running()).hasSize(1);
    }

    @Test
    void withSkipAManualRunIsRefusedAndNothingIsRecorded() {
        bench.save(Bench.manual("a").set(JobFields.OVERLAP, Overlap.SKIP));
        bench.run("a");

        assertThat(bench.run("a")).isEqualTo(new Outcome.RunOverlaps(new JobName("a")));
        assertThat(queue.missed("a")).isEmpty();
        assertThat(queue.runInTurn("a")).isInstanceOf(Outcome.RunQueued.class);
        assertThat(queue.force("a")).isInstanceOf(Outcome.RunStarted.class);
    }

    @Test
    void theRunOfASaveObeysOverlap() {
        bench.save(Bench.manual("a").set(JobFields.OVERLAP, Overlap.QUEUE));
        bench.run("a");

        queue.ask(request -> new Event.Save(
                bench.now, request, bench.job("a").definition(), List.of(), Condition.NONE, true, false));

        assertThat(queue.running()).hasSize(1);
        queue.finish("a");
        assertThat(queue.running()).hasSize(1);
    }

    @Test
    void aManualRunIgnoresForbidUnlessItAsksToWait() {
        bench.save(Bench.manual("a").concurrency(Concurrency.FORBID));

        assertThat(queue.runInTurn("a")).isInstanceOf(Outcome.RunStarted.class);
        assertThat(queue.runInTurn("a")).isInstanceOf(Outcome.RunQueued.class);
        assertThat(bench.run("a")).isInstanceOf(Outcome.RunStarted.class);
        queue.finish("a");
        assertThat(queue.stored()).hasSize(1);
        queue.finish("a");

        assertThat(queue.stored()).isEmpty();
        assertThat(queue.running()).hasSize(1);
    }

    @Test
    void theExcessIsMissedAndAManualRunIsRefused() {
        fourFirings(job(Overlap.QUEUE).set(JobFields.QUEUE_LIMIT, 1));

        assertThat(queue.runInTurn("a"))
                .isEqualTo(new Outcome.QueueFull(new JobName("a"), "Job a has reached its queue_limit of 1."));
        assertThat(queue.missed("a")).containsExactly("queue-full 2");
        assertThat(bench.all(Effect.Log.class))
                .filteredOn(log -> log.message().startsWith("runs missed"))
                .hasSize(1);
    }

    @Test
    void theWholeQueueHasAShareOfTheHeap() {
        bench.settings = bench.settings.within(40_000);
        bench.restart(Reason.DOWN);
        bench.save(job(Overlap.QUEUE));
        bench.passInSeconds(200);

        assertThat(queue.stored()).hasSizeBetween(5, 10);
        assertThat(queue.missed("a"))
                .containsExactly("queue-full " + (19 - queue.stored().size()));
    }

    @Test
    void aRunTimesOutByItsOwnWaitAlsoAfterTheClockWasSetBack() {
        bench.save(Bench.manual("a").set(JobFields.OVERLAP, Overlap.QUEUE).set(JobFields.QUEUE_TIMEOUT, "30s"));
        bench.run("a");
        queue.runInTurn("a");
        bench.passInSeconds(20);
        bench.setClockBack(Duration.ofHours(1));
        queue.runInTurn("a");

        bench.passInSeconds(9);
        assertThat(queue.stored()).extracting(QueuedRun::queuedAt).hasSize(2).isSorted();
        bench.passInSeconds(1);

        assertThat(queue.stored()).hasSize(1);
        assertThat(queue.missed("a")).containsExactly("queue-timeout 1");
    }

    @Test
    void theMisfirePolicyDoesNotJudgeARunThatLeavesTheQueue() {
        fourFirings(job(Overlap.QUEUE)
                .misfire(new MisfirePolicy(Misfire.SKIP, 1, "1s"))
                .expiresAt(Optional.of(Bench.START.plusSeconds(20))));
        bench.pass(Duration.ofHours(1));

        queue.finish("a");

        assertThat(startedSeconds()).containsExactly(10L, 20L);
    }

    @Test
    void waitingCountsForStartWithinUntilNoQueuedRunIsLate() {
        fourFirings(job(Overlap.QUEUE).expect(new Expectations("5s", "", "", 0)));
        assertThat(isLate()).isTrue();

        queue.finish("a");
        assertThat(bench.job("a").state().watch().alerts()).singleElement().matches(Alert::isOpen);
        queue.finish("a");

        assertThat(isLate()).isFalse();
        bench.passInSeconds(6);
        assertThat(isLate()).isTrue();
    }

    private boolean isLate() {
        return bench.job("a").state().watch().isOpen(Alert.Kind.START_WITHIN);
    }

    @Test
    void disablingTheJobCancelsWhatWaits() {
        fourFirings(job(Overlap.QUEUE));

        bench.toggle("a");
        queue.finish("a");

        assertThat(queue.running()).isEmpty();
        assertThat(queue.stored()).isEmpty();
        assertThat(queue.missed("a")).containsExactly("cancelled 3");
        assertThat(bench.job("a").state().missedCount()).isZero();
    }

    @Test
    void aNewJobOfTheSameNameInheritsNoRuns() {
        fourFirings(job(Overlap.QUEUE));
        bench.orders.clear();

        bench.delete("a", false);
        bench.save(Bench.manual("a"));

        assertThat(queue.stored()).isEmpty();
        assertThat(queue.running()).isEmpty();
    }

    @Test
    void whatWaitsStartsOnceTheJobAllowsOverlap() {
        fourFirings(job(Overlap.QUEUE));

        bench.save(job(Overlap.UNSET));

        assertThat(queue.running()).hasSize(4);
    }

    @Test
    void aSuspensionMissesWhatWaitsExceptManualRuns() {
        fourFirings(job(Overlap.QUEUE));
        queue.runInTurn("a");
        MaintenanceWindow window = new MaintenanceWindow("upgrade", bench.now, Optional.empty(), "");

        queue.ask(request -> new Event.Suspend(bench.now, request, new Suspension("s", Suspension.ALL, window)));

        assertThat(queue.missed("a")).containsExactly("suspended 3");
        assertThat(queue.stored()).extracting(each -> each.run().trigger()).containsExactly(Trigger.MANUAL);
    }

    @Test
    void p14AfterARollbackWhatWaitedMayHaveRunAndIsMissed() {
        fourFirings(job(Overlap.QUEUE));

        bench.restart(Reason.ROLLBACK);

        assertThat(queue.stored()).isEmpty();
        assertThat(queue.missed("a")).containsExactly("rollback 3");
    }

    @Test
    void p5ManyRunsAreDroppedWithinTheLimitsOfTheStore() {
        Bench small = Bench.led(SimulationTest.SMALLEST);
        small.save(job(Overlap.QUEUE));
        small.passInSeconds(1_000);
        assertThat(new QueueBench(small).stored()).hasSize(99);

        small.save(job(Overlap.QUEUE_ONE));

        assertThat(new QueueBench(small).stored()).hasSize(1);
        assertThat(small.all(Effect.Reload.class)).isEmpty();
    }
}
