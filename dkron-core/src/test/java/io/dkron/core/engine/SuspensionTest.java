package io.dkron.core.engine;

import static io.dkron.core.engine.Bench.START;
import static io.dkron.core.engine.Bench.every;
import static io.dkron.core.engine.Bench.manual;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Grant;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.job.Alert;
import io.dkron.core.job.Concurrency;
import io.dkron.core.job.Expectations;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobHealth;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Misfire;
import io.dkron.core.job.MisfirePolicy;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.job.Overlap;
import io.dkron.core.job.RetryPolicy;
import io.dkron.core.kind.RecordSet;
import io.dkron.core.maintenance.Suspension;
import io.dkron.core.report.Figures;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Suspensions and {@code suspend_after} (protocol P30). */
class SuspensionTest {
    private static final MisfirePolicy REPLAY_ALL = new MisfirePolicy(Misfire.ALL, 100, "10h");

    private final Bench bench = Bench.led(SimulationTest.SMALLEST);

    private String suspend(String scope) {
        return suspend(scope, Optional.empty());
    }

    private String suspend(String scope, Optional<Instant> until) {
        Request request = bench.request();
        assertThat(ask(MaintenanceSamples.suspend(bench.now, request, scope, until))
                        .done())
                .isTrue();
        return request.id();
    }

    private void resume(String id) {
        assertThat(ask(new Event.Resume(bench.now, bench.request(), id)).done()).isTrue();
    }

    private Outcome ask(Event.Command command) {
        bench.step(command);
        return bench.answer(command.request());
    }

    private Request by(String grant) {
        return bench.request().by(new Caller("anna", List.of(Grant.parse(grant).orElseThrow())));
    }

    private Set<String> stored() {
        return RecordSet.read(bench.store, bench.layout.keys(), List.of(StoredKinds.SUSPENSIONS))
                .of(StoredKinds.SUSPENSIONS)
                .keySet();
    }

    private List<MissedFirings> missed(String job) {
        return bench.job(job).state().missed();
    }

    private static MissedFirings suspended(int count, int first, int last) {
        return new MissedFirings(Reason.SUSPENDED, count, START.plusSeconds(first), START.plusSeconds(last));
    }

    private List<Alert> alerts(String job) {
        return bench.job(job).state().watch().alerts();
    }

    private void runOnce(String job, ExecutionState end) {
        bench.run(job);
        bench.finishAll(end);
        bench.passInSeconds(1);
    }

    @Test
    void runsInTheScopeAreMissedAndAreNotReplayed() {
        bench.save(every("billing-a", 10).misfire(REPLAY_ALL));
        bench.save(every("other", 10));
        String id = suspend("billing-*");

        bench.passInSeconds(35);
        resume(id);
        bench.passInSeconds(5);

        assertThat(missed("billing-a")).containsExactly(suspended(3, 10, 30));
        assertThat(bench.executions("billing-a"))
                .extracting(Execution::scheduledAt)
                .containsExactly(Optional.of(START.plusSeconds(40)));
        assertThat(bench.executions("other")).hasSize(4);
    }

    @Test
    void nothingIsReplayedIfTheSuspensionEndedWhileNoServerRan() {
        for (int i = 0; i < 40; i++) { // more than one batch holds
            bench.save(every("a" + i, 10).misfire(REPLAY_ALL));
        }
        suspend("*", Optional.of(START.plusSeconds(30)));

        bench.now = START.plusSeconds(55);
        bench.restart(Reason.DOWN);

        assertThat(stored()).isEmpty();
        for (int i = 0; i < 40; i++) {
            assertThat(missed("a" + i)).containsExactly(suspended(3, 10, 30));
            assertThat(bench.executions("a" + i))
                    .extracting(run -> run.scheduledAt().orElseThrow())
                    .containsExactlyInAnyOrder(START.plusSeconds(40), START.plusSeconds(50));
        }
    }

    @Test
    void aResumeDecidesWhatIsDueAtThatMoment() {
        bench.save(every("a", 10).misfire(REPLAY_ALL));
        String id = suspend("a");

        bench.now = START.plusSeconds(25); // the leader stood still
        resume(id);

        assertThat(missed("a")).containsExactly(suspended(2, 10, 20));
        assertThat(bench.orders).isEmpty();
    }

    @Test
    void aJobStaysSuspendedWhileAnySuspensionCoversItAndSavingChangesNothing() {
        String first = suspend("*");
        suspend("team=billing");
        bench.save(every("a", 10).metadata(Map.of("team", "billing")));
        resume(first);
        bench.save(every("a", 5).metadata(Map.of("team", "billing")));

        bench.passInSeconds(10);

        assertThat(missed("a")).containsExactly(suspended(2, 5, 10));
    }

    @Test
    void runningWorkItsRetriesAndManualRunsGoOnButDependentsDoNot() {
        bench.save(every("a", 10).retry(new RetryPolicy(1, "1s", "1s", 1, 0)));
        bench.save(manual("child").parent(new JobName("a")));
        bench.passInSeconds(10);
        suspend("*");

        bench.finishAll(ExecutionState.FAILED);
        bench.passInSeconds(2);
        bench.finishAll(ExecutionState.SUCCESS);

        assertThat(bench.job("a").state().successCount()).isOne();
        assertThat(missed("child"))
                .usingRecursiveFieldByFieldElementComparatorIgnoringFields("worksFor")
                .containsExactly(suspended(1, 12, 12));
        assertThat(bench.run("child")).isInstanceOf(Outcome.RunStarted.class);
    }

    @Test
    void aFiringThatWaitsForItsNodeIsMissedWhenTheSuspensionBegins() {
        bench.members(bench.member("node1", MemberStatus.FAILED));
        bench.save(every("a", 10).misfire(REPLAY_ALL));
        bench.passInSeconds(12);

        resume(suspend("*"));
        bench.members(bench.member("node1"));

        assertThat(missed("a")).containsExactly(suspended(1, 10, 10));
        assertThat(bench.orders).isEmpty();
    }

    @Test
    void queuedFiringsAreMissedWhenTheSuspensionBegins() {
        bench.save(every("a", 10).concurrency(Concurrency.FORBID).set(JobFields.OVERLAP, Overlap.QUEUE));
        bench.passInSeconds(30);

        resume(suspend("a"));
        bench.finishAll(ExecutionState.SUCCESS);

        assertThat(missed("a")).containsExactly(suspended(2, 20, 30));
        assertThat(bench.orders).isEmpty();
    }

    @Test
    void suspendedTimeIsOutsideTheSuccessRateAndExpectations() {
        Expectations expect = new Expectations("2s", "10:01", "", 0);
        bench.save(every("a", 10).expect(expect));
        bench.save(manual("child").parent(new JobName("a")).expect(expect));
        String id = suspend("a");

        bench.passInSeconds(95);
        resume(id);
        bench.passInSeconds(5);
        bench.finishAll(ExecutionState.SUCCESS);
        bench.finishAll(ExecutionState.SUCCESS);
        bench.passInSeconds(5);

        assertThat(alerts("a")).isEmpty();
        assertThat(alerts("child")).isEmpty();
        assertThat(JobHealth.lastMiss(bench.job("a").state())).isEmpty();
        assertThat(Figures.of(bench.job("a").state().tally()))
                .containsEntry("due", 10L)
                .containsEntry("suspended", 9L)
                .containsEntry("missed", 0L)
                .containsEntry("success_rate", new BigDecimal("1.0000"))
                .containsEntry("expectations_kept", new BigDecimal("1.0000"));
    }

    @Test
    void aSuspendedLinkOfAChainExcusesTheJobsAfterIt() {
        Expectations expect = new Expectations("", "10:01", "", 0);
        bench.save(every("a", 50));
        bench.save(manual("b").parent(new JobName("a")).expect(expect));
        bench.save(manual("c").parent(new JobName("b")).expect(expect));
        suspend("b", Optional.of(START.plusSeconds(55)));

        bench.passInSeconds(50);
        bench.finishAll(ExecutionState.SUCCESS);
        bench.passInSeconds(20);

        assertThat(alerts("b")).isEmpty();
        assertThat(alerts("c")).isEmpty();
    }

    @Test
    void aClockThatIsSetBackNeitherInterruptsASuspensionNorBringsOneBack() {
        bench.save(every("ended", 10));
        bench.save(every("held", 10));
        suspend("ended", Optional.of(START.plusSeconds(5)));
        String held = suspend("held", Optional.of(START.plusSeconds(60)));
        bench.passInSeconds(6);

        bench.setClockBack(Duration.ofMinutes(2));
        bench.passInSeconds(170);

        assertThat(stored()).containsExactly(held);
        assertThat(missed("ended")).isEmpty();
        assertThat(bench.executions("held")).isEmpty();
        bench.passInSeconds(15);
        assertThat(bench.executions("held")).hasSize(1);
    }

    @Test
    void aRepeatedRequestDoesNotSuspendAgainAfterTheResume() {
        Request request = bench.request();
        ask(MaintenanceSamples.suspend(bench.now, request, "*", Optional.empty()));
        resume(request.id());

        assertThat(ask(MaintenanceSamples.suspend(bench.now, request, "*", Optional.empty())))
                .isInstanceOf(Outcome.Repeated.class);
        assertThat(stored()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "run, *, true",
        "read, billing-a, false",
        "run:billing-*, billing-eu-*, true",
        "run:billing-*, *, false",
        "run:billing-*, b*, false",
        "run:billing-*, team=billing, false",
        "run:team=billing, team=billing, true",
        "run:team=billing, team=*, false",
        "run:team=billing, billing-a, true",
        "run:team=billing, billing-*, false",
        "run:team=billing, not-yet, false"
    })
    void theScopeMustLieWithinWhatTheCallerMayRun(String grant, String scope, boolean allowed) {
        bench.save(manual("billing-a").metadata(Map.of("team", "billing")));
        String foreign = "foreign";
        Team.of(bench, "colleague", "run:" + scope).suspend(foreign, scope);

        assertThat(ask(new Event.Resume(bench.now, by(grant), foreign)).done()).isEqualTo(allowed);
        assertThat(stored().contains(foreign)).isNotEqualTo(allowed);
        assertThat(ask(MaintenanceSamples.suspend(bench.now, by(grant), scope, Optional.empty()))
                        .done())
                .isEqualTo(allowed);
        assertThat(stored()).hasSize(1);
    }

    @Test
    void callersWithAScopeCannotUseUpAllSuspensions() {
        for (int i = 0; i < 200; i++) {
            ask(MaintenanceSamples.suspend(bench.now, by("run:a*"), "a" + i, Optional.empty()));
        }

        assertThat(ask(MaintenanceSamples.suspend(bench.now, by("run:a*"), "a", Optional.empty())))
                .isInstanceOf(Outcome.CapacityExceeded.class);
        suspend("*");
        assertThat(stored()).hasSize(201);
    }

    @Test
    void failuresInARowSuspendTheJobUntilItIsResumed() {
        JobDefinition.Builder job = every("a", 100).set(JobFields.SUSPEND_AFTER, 3);
        bench.save(job);
        runOnce("a", ExecutionState.FAILED);
        runOnce("a", ExecutionState.SUCCESS);
        runOnce("a", ExecutionState.FAILED);
        runOnce("a", ExecutionState.CANCELLED);
        runOnce("a", ExecutionState.FAILED);
        bench.restart(Reason.NO_LEADER);
        assertThat(alerts("a")).isEmpty();

        runOnce("a", ExecutionState.FAILED);
        runOnce("a", ExecutionState.SUCCESS);
        bench.save(every("a", 100));
        bench.save(job);
        bench.passInSeconds(100);

        assertThat(missed("a")).containsExactly(suspended(1, 100, 100));
        assertThat(alerts("a")).singleElement().satisfies(alert -> {
            assertThat(alert.text()).isEqualTo("was suspended after 3 failed runs in a row");
            assertThat(alert.isOpen()).isTrue();
            assertThat(alert.told()).isOne();
        });

        resume(Suspension.afterFailures(bench.job("a")).orElseThrow().id());
        bench.passInSeconds(100);
        assertThat(bench.orders).hasSize(1);
        bench.finishAll(ExecutionState.FAILED);

        assertThat(Suspension.afterFailures(bench.job("a")))
                .as("the count starts again")
                .isEmpty();
        assertThat(alerts("a")).extracting(Alert::told).containsExactly(2);
    }

    @Test
    void attemptsOfOneRunAreOneFailure() {
        bench.save(manual("a").retry(new RetryPolicy(2, "", "", 1, 0)).set(JobFields.SUSPEND_AFTER, 2));
        bench.run("a");
        for (int attempt = 1; attempt <= 3; attempt++) {
            bench.finishAll(ExecutionState.FAILED);
        }

        assertThat(bench.job("a").state().errorCount()).isEqualTo(3);
        assertThat(alerts("a")).isEmpty();
    }

    @Test
    void thoseOfOneJobEndWithItAndWiderOnesStay() {
        Bench small = Bench.led(SimulationTest.SMALLEST);
        small.save(manual("a"));
        IntStream.range(0, 150)
                .forEach(i -> small.step(MaintenanceSamples.suspend(
                        small.now,
                        small.request(),
                        i == 0 ? "b*" : "a",
                        Optional.of(small.now.plusSeconds(i == 1 ? 1 : 3_600)))));
        small.delete("a", false);
        small.save(Bench.every("a", 10));
        small.passInSeconds(10);

        assertThat(small.orders).hasSize(1);
        assertThat(StoredKinds.SUSPENSIONS.entries(small.store, small.layout.keys()))
                .toIterable()
                .hasSize(1);
        assertThat(small.all(Effect.WakeAt.class))
                .last()
                .matches(wake -> wake.at().isAfter(small.now));
    }

    @Test
    void queuedFiringsAreMissedAlthoughTheSuspensionExpiredWithoutALeader() {
        bench.save(every("a", 1)
                .concurrency(Concurrency.FORBID)
                .set(JobFields.OVERLAP, Overlap.QUEUE)
                .set(JobFields.QUEUE_LIMIT, 200));
        bench.passInSeconds(200);
        bench.holdCommits = true;
        bench.step(MaintenanceSamples.suspend(bench.now, bench.request(), "a", Optional.of(bench.now.plusSeconds(60))));
        bench.commit(bench.held.remove(0));
        assertThat(new QueueBench(bench).stored()).isNotEmpty();

        bench.holdCommits = false;
        bench.now = bench.now.plusSeconds(60);
        bench.restart(MissedFirings.Reason.DOWN);
        bench.finishAll(ExecutionState.SUCCESS);

        assertThat(bench.orders).isEmpty();
    }
}
