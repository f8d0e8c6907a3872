package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Notification.Channel;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunReport;
import io.dkron.core.execution.Termination;
import io.dkron.core.job.Alert;
import io.dkron.core.job.Expectations;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.job.NotifyOn;
import io.dkron.core.job.RetryPolicy;
import io.dkron.core.job.Tally;
import io.dkron.core.notification.Notice;
import io.dkron.core.notification.NoticeRoute;
import io.dkron.core.report.Figures;
import io.dkron.core.schedule.DayRules;
import io.dkron.core.schedule.WorkCalendar;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The bench begins at 10:00 on 1 March. */
class AlertsTest {
    private static final NoticeRules HOOK = NoticeRules.NONE.on(Set.of(Channel.WEBHOOK));
    private static final Expectations STARTS = new Expectations("5s", "", "", 0);
    private static final Expectations DONE = new Expectations("", "10:02", "", 0);
    private static final Expectations ENDS = new Expectations("", "", "30s", 0);

    private final Bench bench = Bench.led();

    AlertsTest() {
        telling(HOOK);
    }

    private void telling(NoticeRules rules) {
        bench.settings = bench.settings.telling(rules);
        bench.restart(Reason.DOWN);
    }

    /** Due at 10:01. */
    private static JobDefinition.Builder job(Expectations expect) {
        return Bench.manual("a")
                .schedule("0 1 10 * * *")
                .notifyOn(NotifyOn.CHANGE)
                .expect(expect);
    }

    /** A message that a new leader sends again counts once, as the bench delivers none. */
    private List<Notice> notices() {
        return bench.all(Effect.Notify.class).stream()
                .distinct()
                .map(Effect.Notify::notice)
                .toList();
    }

    private List<String> after(int seconds) {
        bench.passInSeconds(seconds);
        return notices().stream()
                .map(notice -> notice.subject().headline())
                .filter(words -> !words.isEmpty())
                .toList();
    }

    private void run(int seconds, ExecutionState end) {
        bench.run("a");
        bench.passInSeconds(seconds);
        bench.finishAll(end);
    }

    @Test
    void aHangingRunIsToldAtItsLimitOnceWhoeverLeads() {
        bench.save(job(ENDS));
        assertThat(after(89)).isEmpty();
        bench.restart(Reason.NO_LEADER);
        assertThat(after(2)).containsExactly("Alert: a has run for more than 30s");
        bench.restart(Reason.NO_LEADER);
        assertThat(after(20)).hasSize(1);
        bench.finishAll(ExecutionState.SUCCESS);
        assertThat(after(5)).hasSize(2).last().asString().startsWith("Resolved: a");
        assertThat(Figures.of(bench.job("a").state().tally()).get("expectations_kept"))
                .hasToString("0.0000");
    }

    @Test
    void aRunThatNoNodeTakesIsToldUntilOneStarts() {
        bench.save(job(STARTS));
        bench.refuseDispatches = true;
        assertThat(after(64)).isEmpty();
        assertThat(after(1)).singleElement().asString().contains("due at 2026-03-01 10:01:00", "within 5s");
        bench.refuseDispatches = false;
        bench.run("a");
        assertThat(after(100)).hasSize(2).last().asString().startsWith("Started: a (was due");
    }

    @ParameterizedTest
    @CsvSource({"SUCCESS, Resolved: a (", "FAILED, Ended: a failed (", "CANCELLED, Ended: a was cancelled ("})
    void aLateStartThatEndsAtOnceIsToldWithItsEnd(ExecutionState end, String headline) {
        bench.save(job(STARTS));
        bench.refuseDispatches = true;
        assertThat(after(65)).hasSize(1);
        bench.refuseDispatches = false;
        run(1, end);
        assertThat(after(10)).hasSize(2).last().asString().startsWith(headline);
    }

    @ParameterizedTest
    @CsvSource({"FAILED, Ended: a failed (", "CANCELLED, Ended: a was cancelled ("})
    void aLongRunThatDoesNotSucceedIsNotGoodAgain(ExecutionState end, String headline) {
        bench.save(job(ENDS).schedule("@manually"));
        run(31, end);
        assertThat(after(5))
                .containsExactly("Alert: a has run for more than 30s", headline + "has run for more than 30s)");
        assertThat(notices()).noneMatch(notice -> notice.subject().success());
        assertThat(bench.job("a").state().watch().isOpen(Alert.Kind.LONGEST)).isFalse();
    }

    @Test
    void theNextLeaderStillSaysWhyALongRunFailed() {
        bench.save(job(ENDS).schedule("@manually"));
        bench.run("a");
        assertThat(after(31)).hasSize(1);
        bench.restart(Reason.NO_LEADER);
        RunOrder order = bench.orders.get(0);
        RunReport timedOut = new RunReport(
                order.id(),
                order.key(),
                order.job(),
                ExecutionState.FAILED,
                Bench.START,
                bench.now,
                "signal: terminated",
                OutputTail.EMPTY,
                "",
                Termination.of(Termination.Reason.TIMEOUT));
        bench.step(new Event.Reported(bench.now, "node1", List.of(timedOut)));
        bench.restart(Reason.NO_LEADER);
        assertThat(after(5)).hasSize(2).last().isEqualTo("Ended: a failed, reason timeout (has run for more than 30s)");
    }

    @Test
    void theAlertOfALongAttemptStaysOpenUntilItsRetryHasEnded() {
        bench.save(job(ENDS).schedule("@manually").retry(new RetryPolicy(1, "", "60s", 2, 0)));
        run(31, ExecutionState.FAILED);
        assertThat(after(10)).hasSize(1);
        bench.finishAll(ExecutionState.SUCCESS);
        assertThat(after(2)).hasSize(2).last().asString().startsWith("Resolved: a");
    }

    @Test
    void aShortSuccessBesideALongRunClosesNothing() {
        bench.save(job(ENDS).schedule("@manually"));
        bench.run("a");
        assertThat(after(31)).hasSize(1);
        bench.run("a");
        bench.finish(bench.orders.get(1), ExecutionState.SUCCESS);
        assertThat(after(5)).hasSize(1);
    }

    @Test
    void aPauseSilencesNoAlertSinceSchedulesGoOn() {
        bench.save(job(ENDS));
        bench.step(new Event.Pause(bench.now, bench.request(), true));
        assertThat(after(91)).containsExactly("Alert: a has run for more than 30s");
    }

    @Test
    void firingsThatAnOutageTookAreTold() {
        bench.save(job(new Expectations("5s", "10:02", "", 0)));
        bench.now = bench.now.plus(Duration.ofHours(50));
        bench.restart(Reason.DOWN);
        assertThat(after(100))
                .extracting(words -> words.substring(0, words.indexOf(':')))
                .containsExactly("Missed", "Alert", "Alert");
    }

    @Test
    void aLateSuccessDoesNotPayForTheNextDay() {
        bench.save(job(DONE));
        assertThat(after(119)).isEmpty();
        assertThat(after(1)).singleElement().asString().contains("no success by 2026-03-01 10:02:00");
        bench.finishAll(ExecutionState.SUCCESS);
        assertThat(after(60)).hasSize(2);
        bench.pass(Duration.ofDays(1).minusMinutes(2));
        bench.finishAll(ExecutionState.FAILED);
        assertThat(after(60)).hasSize(3);
    }

    @Test
    void aDependentIsMissedWhenItsParentFails() {
        bench.save(job(Expectations.NONE));
        bench.save(Bench.manual("b").parent(new JobName("a")).expect(DONE));
        bench.passInSeconds(60);
        bench.finishAll(ExecutionState.FAILED);
        assertThat(after(60)).singleElement().asString().startsWith("Alert: b had no success");
    }

    @Test
    void aGoodJobRaisesNothingOverHolidaysRestartsAndAChangeOfTheClock() {
        bench.step(EngineSamples.changeCalendar(
                bench.now,
                bench.request(),
                "c",
                Optional.of(WorkCalendar.of("c", Map.of("weekdays", List.of("MON")))),
                Condition.NONE));
        bench.save(job(new Expectations("5s", "02:45", "1m", 3))
                .schedule("0 30 2 * * *")
                .timezone("Europe/Berlin")
                .days(new DayRules(List.of("c"), List.of(), DayRules.OnExcluded.SKIP, 1)));
        for (int i = 0; i < 35 * 48; i++) {
            bench.pass(Duration.ofMinutes(30));
            bench.finishAll(ExecutionState.SUCCESS);
            if (i % 100 == 0) {
                bench.restart(Reason.DOWN);
            }
        }
        assertThat(after(20)).isEmpty();
        assertThat(bench.job("a").state().tally().sums().get(Tally.Count.KEPT)).isEqualTo(30);
    }

    @ParameterizedTest
    @ValueSource(strings = {"disabled", "rescheduled", "deleted"})
    void nothingIsToldOfWhatIs(String changed) {
        JobDefinition.Builder job = job(new Expectations("5s", "10:02", "", 0));
        bench.save(job);
        bench.refuseDispatches = true;
        bench.passInSeconds(62);
        switch (changed) {
            case "disabled" -> bench.toggle("a");
            case "rescheduled" -> bench.save(job.schedule("@weekly"));
            default -> bench.delete("a", false);
        }
        assertThat(after(200)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 40})
    void anUnusualRunIsToldUntilOneIsUsual(int seconds) {
        bench.save(job(new Expectations("", "", "", 3)).schedule("@manually"));
        IntStream.of(1, 60, 10, 10, 10, 29, 4).forEach(usual -> run(usual, ExecutionState.SUCCESS));
        assertThat(after(2)).isEmpty();
        run(seconds, ExecutionState.SUCCESS);
        run(seconds, ExecutionState.SUCCESS);
        assertThat(after(2)).singleElement().asString().contains("10s");
        run(10, ExecutionState.SUCCESS);
        assertThat(after(2)).hasSize(2);
    }

    @Test
    void aClockThatIsSetBackMakesNoLongRunGood() {
        bench.save(job(ENDS).schedule("@manually"));
        bench.run("a");
        assertThat(after(31)).containsExactly("Alert: a has run for more than 30s");
        bench.setClockBack(Duration.ofSeconds(20));
        bench.save(job(ENDS).schedule("@manually").owner("anna")); // so that the job is looked at
        assertThat(after(40)).hasSize(1);
        bench.finishAll(ExecutionState.SUCCESS);
        assertThat(after(2)).hasSize(2).last().asString().startsWith("Resolved");
    }

    @Test
    void failuresInARowAreCountedAndGoByTheirRoute() {
        NoticeRoute route = NoticeRoute.parse("owner=R&D & status=failed -> https://hooks.example/secret");
        telling(NoticeRules.NONE.with(
                List.of(route, NoticeRoute.parse("team=sales -> https://other.example")), Duration.ofMinutes(1)));
        bench.save(Bench.manual("a").owner("r&d"));
        IntStream.range(0, 5).forEach(i -> run(20, ExecutionState.FAILED));
        bench.restart(Reason.NO_LEADER);
        run(1, ExecutionState.SUCCESS);
        run(1, ExecutionState.SUCCESS);
        assertThat(after(1))
                .containsExactly("Failed: a", "Failed: a, 4 times in a row", "Recovered: a, after 5 failures");
        assertThat(notices())
                .hasSize(3)
                .extracting(Notice::recipient)
                .containsOnly(route.recipient())
                .noneMatch(stored -> stored.contains("secret"));
    }
}
