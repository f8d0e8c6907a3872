package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.BOTH;
import static io.dkron.core.engine.PipelineBench.BY_DAY;
import static io.dkron.core.engine.PipelineBench.daily;
import static io.dkron.core.engine.PipelineBench.march;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.PeriodJoin;
import io.dkron.core.chain.StepReason;
import io.dkron.core.job.JobHealth;
import io.dkron.core.job.JobName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which runs of independent parents join (protocol P39). */
class PeriodJoinTest {
    private final PipelineBench days = new PipelineBench();
    private final RunBench runs = days.runs;
    private final ChainBench chains = days.chains;
    private final Bench bench = days.bench;

    private void sources(String orders, String prices, String join) {
        runs.save("orders", orders);
        runs.save("prices", prices);
        runs.save("revenue", BOTH, join);
        runs.save("cleanup", "'needs':[{'job':'revenue','on':'always'}]");
    }

    private void withoutPeriod(String orders, String prices) {
        sources(orders, prices, "'join':'all'");
    }

    @ParameterizedTest
    @ValueSource(strings = {BY_DAY, "'join':'all'"})
    void p39AMonthOfTroubleEndsWithEachDayComputedFromItsOwnInputs(String join) {
        String berlin =
                ",'timezone':'Europe/Berlin'"; // midnight is on the day before in UTC, and the 29th has no 02:00
        sources(daily(0) + berlin, daily(2) + berlin, join);
        days.failing.addAll(List.of(
                "orders 03-03", "prices 03-05", "orders 03-08", "prices 03-08", "revenue 03-20", "orders 03-29"));
        days.until(11, 23);
        days.outageUntil(15, 0);
        days.until(17, 0); // between the two sources
        days.rerun("prices", march(8, 1));
        days.rerun("orders", march(3, 12));
        days.resume(days.chain("prices", march(5, 1)));
        days.rerun("orders", march(7, 23));
        days.until(22, 0);
        days.backfill("prices", "2026-03-01", "2026-03-21", "'only':'missed','parallel':3");
        runs.restart();
        days.backfill("orders", "2026-03-01", "2026-03-21", "'only':'missed'");
        days.resume(days.chain("prices", march(20, 1)));
        days.until(24, 2);
        bench.setClockBack(Duration.ofHours(2));
        days.until(29, 9);
        days.runNow("orders");
        days.until(32, 9);

        List<String> month = IntStream.rangeClosed(2, 32)
                .mapToObj(day -> march(day, 0).toString().substring(5, 10))
                .toList();
        assertThat(days.computed("revenue")).containsExactlyInAnyOrderElementsOf(month);
        assertThat(days.succeeded)
                .filteredOn(order -> order.job().value().equals("revenue"))
                .allMatch(order -> order.variables().upstream().size() == 2);
        assertThat(days.computed("cleanup")).hasSameElementsAs(month);
        assertThat(List.of("orders", "prices", "revenue")).flatMap(days::missed).isEmpty();
    }

    @Test
    void ofAnHourlyParentTheLastInstantCounts() {
        sources("'schedule':'@hourly'", daily(3), BY_DAY);
        days.until(2, 22);
        assertThat(days.computed("cleanup")).isEmpty();
        days.until(2, 23);
        assertThat(days.computed("revenue")).containsExactly("03-02");
    }

    @ParameterizedTest
    @CsvSource({"week,03-08 03-15 03-22 03-29", "month,03-31"})
    void aLongerPeriodJoinsOnItsLastDayAndIsDueOnlyThen(String period, String dates) {
        sources(daily(2), daily(3), "'join_period':'" + period + "','expect':{'done_by':'06:00'}");
        days.until(33, 0);
        assertThat(days.computed("revenue")).containsExactly(dates.split(" ", -1));
        assertThat(bench.job("revenue").state().watch().alerts()).isEmpty();
    }

    @Test
    void onlyARerunWithAnInstantOrABackfillJoinsAPeriodAgain() {
        sources(daily(2), daily(3), BY_DAY);
        days.until(3, 9);
        days.runNow("orders");
        assertThat(chains.step("revenue").reason().code()).isEqualTo("period-joined");
        days.rerun("orders", march(2, 0));
        days.backfill("prices", "2026-03-03", "2026-03-03");
        assertThat(days.computed("revenue")).containsExactly("03-02", "03-03", "03-02", "03-03");
    }

    @Test
    void aPeriodIsMissedWhenTheNextOneEndsAndCanBeMadeUp() {
        days.notifying();
        sources(daily(2), daily(3), BY_DAY);
        days.failing.add("orders 03-02");
        days.until(3, 23);
        assertThat(days.missed("revenue")).isEmpty();
        runs.restart();
        days.until(4, 0);
        runs.restart();
        assertThat(days.missed("revenue")).containsExactly(march(2, 0));
        assertThat(JobHealth.isMissed(bench.job("revenue"))).isTrue();
        assertThat(days.headlines())
                .singleElement()
                .asString()
                .startsWith("Missed: revenue, the period from 2026-03-02");

        days.rerun("orders", march(2, 2));
        assertThat(JobHealth.isMissed(bench.job("revenue"))).isFalse();
    }

    @Test
    void aTrialAheadOfTheScheduleJoinsButDoesNotStandInForIt() {
        sources(daily(14), daily(15), BY_DAY);
        days.runNow("orders");
        days.runNow("prices");
        days.until(1, 14);
        assertThat(days.computed("revenue")).containsExactly("03-01");
        days.until(1, 15);
        assertThat(days.computed("revenue")).containsExactly("03-01", "03-01");
    }

    @Test
    void aDayOffOfAParentIsNotMissed() {
        sources(daily(2), "'schedule':'0 0 3 * * MON-FRI'", BY_DAY);
        days.until(11, 0);
        assertThat(days.computed("revenue")).hasSize(7);
        assertThat(days.missed("revenue")).isEmpty();
    }

    @Test
    void periodsAreBoundedWithoutLosingTodayAndGoWithTheirJob() {
        sources(daily(2), daily(3), BY_DAY);
        days.until(2, 2);
        days.backfill("orders", "2025-01-01", "2026-02-28");
        assertThat(chains.keys(StoredKinds.PERIOD_JOINS)).hasSize(PeriodJoin.MAX_OPEN);
        days.until(2, 3);
        assertThat(days.computed("revenue")).containsExactly("03-02");
        days.backfill("prices", "2025-03-01", "2026-02-28");
        assertThat(days.computed("revenue")).hasSize(366).noneMatch(dates -> dates.contains("with"));
        assertThat(chains.keys(StoredKinds.PERIOD_JOINS)).hasSize(PeriodJoin.MAX_OPEN - 366 + PeriodJoin.MAX_JOINED);

        bench.delete("revenue", true);
        assertThat(chains.keys(StoredKinds.PERIOD_JOINS)).isEmpty();
    }

    @Test
    void parentsInDifferentZonesNeedATimeZoneWhichAllBelowGet() {
        sources(daily(2), daily(3), BY_DAY);
        runs.save("prices", daily(3), "'timezone':'Asia/Tokyo'");
        assertThat(bench.save(bench.job("revenue").definition().with()))
                .isInstanceOf(Outcome.Invalid.class)
                .asString()
                .contains("timezone");
        days.until(2, 2);
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.INCOMPLETE);

        runs.save("revenue", BOTH, BY_DAY, "'timezone':'UTC'");
        chains.resume();
        days.until(2, 18);
        assertThat(days.computed("revenue")).containsExactly("03-02 with 03-03");
        assertThat(days.computed("cleanup")).last().isEqualTo("03-02");
    }

    @Test
    void anEndFromBeforeTheFieldWasSetStillJoins() {
        withoutPeriod(daily(2), daily(3));
        days.until(2, 2);
        runs.save("revenue", BOTH, BY_DAY);
        days.until(2, 3);
        assertThat(days.computed("revenue")).containsExactly("03-02");
    }

    @ParameterizedTest
    @CsvSource({"2,3,03-05", "3,3,03-05", "2,14,03-05", "23,1,03-05 with 03-04"})
    void p39EqualIntervalsKeepTheirPairsAfterAFailure(int orders, int prices, String last) {
        days.until(1, 20);
        withoutPeriod(daily(orders), daily(prices));
        days.failing.add("orders 03-03");
        days.until(3, 20);
        runs.restart();
        days.until(5, 20);
        assertThat(days.computed("revenue")).hasSize(3).last().isEqualTo(last);
    }

    @Test
    void aRoundSurvivesAChangeOfItsFirstSchedule() {
        withoutPeriod(daily(2), daily(5));
        days.until(2, 3);
        runs.save("orders", daily(1));
        days.until(3, 9);
        assertThat(days.computed("revenue")).containsExactly("03-02", "03-03");
    }

    @Test
    void anHourlyAndADailyParentJoinByTheirNewestEndsWhichAResumeLeavesAlone() {
        withoutPeriod("'schedule':'@hourly'", daily(3));
        days.failing.add("prices 03-02");
        days.until(3, 9);
        assertThat(days.computed("revenue")).containsExactly("03-03");
        days.resume(days.chain("prices", march(2, 3)));
        days.rerun("orders", march(1, 12));
        days.rerun("prices", march(1, 3));
        days.runNow("prices");
        assertThat(days.computed("revenue")).containsExactly("03-03", "03-03");
    }

    @Test
    void aBackfillSaysWhyItPassesAJoinThatHasNeitherPeriodsNorRounds() {
        withoutPeriod("'schedule':'@hourly'", daily(3));
        days.backfill("prices", "2026-02-01", "2026-02-01");
        assertThat(chains.step("revenue").reason().code()).isEqualTo("independent-parent");
    }

    @Test
    void aParameterIsInheritedBelowAJoinWhicheverParentEndsLast() {
        sources(daily(2) + ",'params':{'region':{'default':'eu'}}", daily(3), BY_DAY);
        runs.save("mail", "'parent_job':'revenue','params':{'region':{'default':'eu','inherit':true}}");
        days.backfill("orders", "2026-02-01", "2026-02-01", "'params':{'region':'us'}");
        runs.restart();
        days.backfill("prices", "2026-02-01", "2026-02-01");
        assertThat(days.succeeded)
                .last()
                .extracting(order -> order.variables().params())
                .isEqualTo(Map.of("region", "us"));
    }

    @ParameterizedTest
    @ValueSource(strings = {BY_DAY, "'join':'all'"})
    void parentsThatRanWithDifferentValuesOfAnInheritedParameterDoNotJoin(String join) {
        String region = ",'params':{'region':{'default':'eu'}}";
        sources(daily(2) + region, daily(3) + region, join + ",'params':{'region':{'inherit':true}}");
        days.until(2, 9);
        days.backfill("orders", "2026-02-01", "2026-02-01", "'params':{'region':'us'}");
        days.backfill("prices", "2026-02-01", "2026-02-01");
        assertThat(chains.step("revenue").reason())
                .isEqualTo(new StepReason("params-differ", List.of(new JobName("orders"))));
        for (String source : List.of("orders", "prices")) {
            days.backfill(source, "2026-03-02", "2026-03-02", "'params':{'region':'us'}");
        }
        assertThat(bench.executions("revenue"))
                .map(run -> run.input().params().get("region"))
                .containsExactlyInAnyOrder("eu", "us");
    }

    @Test
    void aResumeFromTheEarlierParentRepeatsTheJoinOfItsRound() {
        withoutPeriod(daily(2), daily(3));
        days.until(3, 2);
        days.resume(days.chain("orders", march(2, 2)), "orders");
        days.work();
        days.until(3, 3);
        assertThat(days.computed("revenue")).containsExactly("03-02", "03-02", "03-03");
    }

    @Test
    void rerunsOfAllParentsWithoutSchedulesJoinEachOther() {
        withoutPeriod("'retries':0", "'retries':0");
        for (int day : List.of(1, 0)) {
            days.rerun("orders", march(day, 2));
            days.rerun("prices", march(day, 3));
        }
        assertThat(days.computed("revenue")).containsExactly("03-01", "02-28");
    }

    @Test
    void repeatingEarlierHoursOfAJoinedDayJoinsItOnceMoreWithItsLastInstant() {
        sources("'schedule':'@hourly'", daily(3), BY_DAY);
        days.until(3, 1);
        days.start("orders", march(2, 19));
        chains.succeed("orders", Map.of("DAY", "19:00"));
        days.work();
        days.backfill("orders", "2026-03-02T05:00:00Z", "2026-03-02T15:00:00Z", "'parallel':4");
        days.backfill("orders", "2026-03-02", "2026-03-02", "'parallel':30");
        assertThat(days.computed("revenue")).containsExactly("03-02", "03-02", "03-02", "03-02");
    }

    @Test
    void runsForOnePeriodDoNotOverlap() {
        sources(daily(2), daily(3), BY_DAY);
        days.until(3, 9);
        for (String source : List.of("orders", "prices")) {
            days.start(source, march(2, 2));
            chains.succeed(source);
        }
        days.start("orders", march(3, 2));
        chains.succeed("orders");
        assertThat(bench.orders).map(PipelineBench::date).containsExactly("03-02", "03-03");
        chains.succeed("revenue");
        assertThat(runs.queue.running()).containsExactlyInAnyOrder("revenue", "cleanup", "revenue");
    }

    @Test
    void aResumedJoinDoesNotBringBackAResultThatWasCorrected() {
        sources(daily(2), daily(3), BY_DAY);
        days.failing.add("revenue 03-02");
        days.until(2, 9);
        days.start("orders", march(2, 2));
        chains.succeed("orders", Map.of("DAY", "corrected"));
        days.work();
        days.resume(days.chain("prices", march(2, 3)));
        days.work();
        assertThat(days.computed("revenue")).containsExactly("03-02 with corrected", "03-02 with corrected");
    }

    @ParameterizedTest
    @CsvSource({"orders 02-01,1,1", "clean 02-01,1,1", "nothing,2,0"})
    void anInstantWhoseJoinLacksAParentOfAnotherChainRunFailsItsBackfill(String failing, int succeeded, int failed) {
        runs.save("orders", daily(2));
        runs.save("clean", "'parent_job':'orders'");
        runs.save("prices", daily(3));
        runs.save("revenue", "'needs':[{'job':'clean'},{'job':'prices'}]", BY_DAY);
        runs.save("alarm", "'needs':[{'job':'orders','on':'failure'},{'job':'prices'}]", BY_DAY);
        days.failing.add(failing);
        days.backfill("orders", "2026-02-01", "2026-02-02");

        String id = runs.backfill("prices", 2, true);
        days.work();

        assertThat(days.computed("revenue")).hasSize(succeeded);
        assertThat(runs.progress(id)).isEqualTo("finished succeeded=" + succeeded + " failed=" + failed);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRegularJoinOfTheNewestRunsDoesNotTakeTheRerunOfAnOldDay(boolean missesADay) {
        withoutPeriod(daily(2), "'schedule':'@weekly'");
        days.until(2, 9);
        days.runNow("prices");
        days.rerun("orders", march(1, 2));
        if (missesADay) {
            days.outageUntil(3, 9);
        }

        days.runNow("prices");
        assertThat(days.computed("revenue")).containsExactly("03-02");
        days.until(4, 9);

        assertThat(days.computed("revenue")).hasSize(2).last().asString().doesNotContain("03-01");
    }
}
