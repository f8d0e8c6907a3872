package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.daily;
import static io.dkron.core.engine.PipelineBench.march;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Caller;
import io.dkron.core.execution.RunInput;
import io.dkron.core.verdict.RepairPlan;
import io.dkron.core.verdict.VerdictReader;
import io.dkron.core.verdict.VerdictState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A join of parents at 23:00 and 01:00 must run once for each date, whichever parent ends last. */
class OvernightRoundTest {
    private static final String WITH_EARLIER_PARENT = "'needs':[{'job':'extract'},{'job':'join'}],'join_period':'day'";

    private final VerdictBench pipeline = new VerdictBench();

    @BeforeEach
    void joinTheFirstRound() {
        RunBench runs = pipeline.days.runs;
        pipeline.until(2, 12);
        runs.save("extract", daily(23));
        runs.save("rates", daily(1));
        runs.save("join", "'needs':[{'job':'extract'},{'job':'rates'}]");
        runs.save("publish", "'parent_job':'join'");
        pipeline.until(3, 12);
    }

    @ParameterizedTest
    @ValueSource(strings = {"extract rates", "rates extract"})
    void aRepairRunsTheJoinForTheDateOfItsRound(String order) {
        pipeline.days.failing.addAll(List.of("extract 03-03", "rates 03-04"));
        pipeline.until(5, 12);
        pipeline.startRepair(3, 4);

        Stream.of(order.split(" ")).forEach(pipeline.chains::succeed);

        assertThat(pipeline.during(() -> {})).containsExactly("join 03-04", "publish 03-04");
        assertThat(pipeline.repair(2, 5)).isEmpty();
    }

    @Test
    void aRerunOfTheEarlierParentRunsTheJoinForTheDateOfItsRound() {
        pipeline.days.failing.add("extract 03-03");
        pipeline.until(5, 12);

        assertThat(pipeline.during(() -> pipeline.request("extract", RunInput.NONE.withAt(march(3, 23)))))
                .containsExactly("extract 03-03", "join 03-04", "publish 03-04");
        assertThat(pipeline.last("join", 4).orElseThrow().inputs())
                .isEqualTo(
                        Map.of("extract", pipeline.lastResult("extract", 3), "rates", pipeline.lastResult("rates", 4)));
        assertThat(pipeline.repair(2, 5)).isEmpty();
    }

    @Test
    void aSlowEarlierParentDoesNotGiveTheJoinThePreviousDate() {
        endTheEarlierParentLast(3);

        assertThat(pipeline.bench.orders.get(0).variables().run())
                .containsEntry("DKRON_SCHEDULED_AT", "2026-03-04T01:00:00Z")
                .containsEntry("DKRON_PREVIOUS_SCHEDULED_AT", "2026-03-03T01:00:00Z");
        assertThat(pipeline.during(() -> {})).containsExactly("join 03-04", "publish 03-04");
    }

    private void endTheEarlierParentLast(int day) {
        pipeline.work();
        pipeline.until(day, 22);
        pipeline.bench.pass(Duration.between(pipeline.bench.now, march(day, 23)));
        pipeline.bench.pass(Duration.ofHours(2));
        Stream.of("rates", "extract").forEach(pipeline.chains::succeed);
    }

    private List<VerdictBench.Process> runsOfLeft() {
        return pipeline.processes.stream()
                .filter(each -> each.job().equals("left"))
                .toList();
    }

    @Test
    void aWeekEndsWithTheNightBeforeItsSunday() {
        pipeline.days.runs.save("left", "'parent_job':'join','join_period':'week'");
        pipeline.days.runs.save("right", "'parent_job':'left','timezone':'Asia/Tokyo'");

        endTheEarlierParentLast(7); // a Saturday
        endTheEarlierParentLast(8);
        pipeline.work();

        assertThat(runsOfLeft())
                .extracting(VerdictBench.Process::inputs)
                .containsExactly(Map.of("join", pipeline.lastResult("join", 8)));
        assertThat(runsOfLeft().get(0).at()).isEqualTo(march(8, 1));
        assertThat(pipeline.last("right", 8).orElseThrow().at()).isEqualTo(march(8, 1));
    }

    @Test
    void aDayThatAlsoNeedsTheEarlierParentGetsNoResultOfTheNextNight() {
        pipeline.days.runs.save("left", WITH_EARLIER_PARENT);

        endTheEarlierParentLast(4);
        pipeline.work();
        pipeline.until(6, 0);

        assertThat(runsOfLeft())
                .extracting(each -> each.day() + " " + each.inputs().get("join"))
                .containsExactly("03-04 " + pipeline.lastResult("join", 4), "03-05 " + pipeline.lastResult("join", 5));
    }

    @Test
    void aResumeOfTheNextRoundDoesNotRepeatADayThatAlsoNeedsTheEarlierParent() {
        pipeline.days.runs.save("left", WITH_EARLIER_PARENT);
        pipeline.days.failing.add("join 03-06");
        endTheEarlierParentLast(5);
        pipeline.work();

        assertThat(pipeline.during(() -> pipeline.resume(pipeline.days.chain("extract", march(5, 23)))))
                .containsExactly("join 03-06", "publish 03-06");
        pipeline.until(7, 0);
        assertThat(pipeline.last("left", 6).orElseThrow().inputs())
                .containsEntry("join", pipeline.lastResult("join", 6));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDayThatAlsoNeedsTheEarlierParentIsRepairedWithTheRoundOfItsDate(boolean isExpired) {
        pipeline.days.runs.save("left", WITH_EARLIER_PARENT);
        pipeline.days.failing.add("left 03-04");
        pipeline.until(5, 12);
        if (isExpired) {
            new StoreEditor(pipeline.bench).expireChainRuns();
        }

        assertThat(pipeline.during(() -> pipeline.commands(
                                pipeline.plan(List.of("extract", "rates", "join", "left"), 4, 4, Caller.SYSTEM))
                        .forEach(Runnable::run)))
                .containsExactly("left 03-04");
        assertThat(pipeline.last("left", 4).orElseThrow().inputs())
                .isEqualTo(
                        Map.of("extract", pipeline.lastResult("extract", 4), "join", pipeline.lastResult("join", 4)));
    }

    @Test
    void aDayThatAlsoNeedsTheEarlierParentWaitsForARerunOfItsRound() {
        pipeline.days.runs.save("left", WITH_EARLIER_PARENT);
        endTheEarlierParentLast(4);
        pipeline.work();
        pipeline.until(5, 22);
        pipeline.resume(pipeline.days.chain("extract", march(4, 23)), "join");
        pipeline.bench.pass(Duration.between(pipeline.bench.now, march(5, 23)));

        pipeline.chains.succeed("extract");
        pipeline.work();

        assertThat(runsOfLeft())
                .filteredOn(each -> each.day().equals("03-05"))
                .extracting(each -> each.inputs().get("join"))
                .containsExactly(pipeline.lastResult("join", 5));
    }

    @Test
    void thePlanDoesNotPromiseTheNextDayOfAJobThatAlsoNeedsTheEarlierParent() {
        pipeline.days.runs.save("left", WITH_EARLIER_PARENT);
        pipeline.days.failing.add("extract 03-04");
        pipeline.until(6, 0);
        List<String> jobs = List.of("extract", "rates", "join", "left", "publish");
        RepairPlan plan = pipeline.plan(jobs, 4, 5, Caller.SYSTEM);

        assertThat(plan.conditional())
                .extracting(each -> each.job() + " " + each.day())
                .containsExactly("left 2026-03-05");
        assertThat(pipeline.during(() -> pipeline.commands(plan).forEach(Runnable::run)))
                .containsExactlyInAnyOrder("extract 03-04", "left 03-04", "join 03-05", "publish 03-05");
        assertThat(pipeline.repair(4, 5)).containsExactly("left 03-05");
    }

    @ParameterizedTest
    @ValueSource(strings = {"extract rates", "rates extract"})
    void aJoinBelowKeepsTheResultOfTheRoundIfItGetsAPeriod(String order) {
        String needs = "'needs':[{'job':'join'},{'job':'right'}]";
        pipeline.days.runs.save("right", daily(3));
        pipeline.days.runs.save("left", needs);
        pipeline.until(4, 22);
        pipeline.bench.pass(Duration.between(pipeline.bench.now, march(4, 23)));
        pipeline.bench.pass(Duration.ofHours(2));
        Stream.of(order.split(" ")).forEach(pipeline.chains::succeed);
        pipeline.work();

        pipeline.days.runs.save("left", needs + ",'join_period':'day'");
        pipeline.until(5, 12);

        assertThat(runsOfLeft())
                .filteredOn(each -> each.day().equals("03-05"))
                .extracting(VerdictBench.Process::inputs)
                .containsExactly(
                        Map.of("join", pipeline.lastResult("join", 5), "right", pipeline.lastResult("right", 5)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theFirstNightLeavesNoUndoneWorkOnTheDayBefore(boolean fails) {
        VerdictBench first = new VerdictBench();
        first.until(2, 12);
        first.days.runs.save("extract", daily(23));
        first.days.runs.save("rates", daily(1));
        first.days.runs.save("join", "'needs':[{'job':'extract'},{'job':'rates'}]");
        first.days.runs.save("left", "'parent_job':'join','join_period':'day'");
        first.days.runs.save("right", "'parent_job':'left'");
        if (fails) {
            first.days.failing.add("extract 03-02");
        }
        first.until(4, 12);

        assertThat(List.of("join", "left", "right")).allSatisfy(job -> {
            VerdictReader verdicts = first.reader.verdicts().reader();
            assertThat(verdicts.units(first.bench.job(job), march(2, 0), march(4, 12), 10))
                    .extracting(unit -> verdicts.of(first.bench.job(job), unit).state())
                    .containsExactly(
                            VerdictState.UNKNOWN,
                            fails ? VerdictState.NOT_REACHED : VerdictState.SUCCESS,
                            VerdictState.SUCCESS);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"extract rates", "rates extract"})
    void aRepairOfBothParentsRunsACleanUpOnce(String order) {
        pipeline.days.runs.save("left", "'needs':[{'job':'join','on':'always'}]");
        pipeline.days.failing.addAll(List.of("extract 03-03", "rates 03-04"));
        pipeline.until(4, 12);
        pipeline.startRepair(3, 4);

        Stream.of(order.split(" ")).forEach(pipeline.chains::succeed);

        assertThat(pipeline.during(() -> {})).containsExactlyInAnyOrder("join 03-04", "left 03-04", "publish 03-04");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ",'join_period':'day'"})
    void aFollowerInAnotherZoneHasTheInstantAndTheVerdictOfItsNight(String period) {
        pipeline.days.runs.save("right", "'parent_job':'join'" + period);
        pipeline.days.runs.save("left", "'parent_job':'right','timezone':'Europe/Berlin'");
        pipeline.days.failing.add("left 03-05");

        endTheEarlierParentLast(4);
        pipeline.work();
        pipeline.until(5, 12);

        assertThat(pipeline.last("left", 5).orElseThrow().at()).isEqualTo(march(5, 1));
        assertThat(pipeline.reader
                        .verdicts()
                        .reader()
                        .of(pipeline.bench.job("left"), march(5, 1))
                        .day())
                .isEqualTo("2026-03-05");
        assertThat(pipeline.during(() -> pipeline.commands(pipeline.plan(
                                List.of("extract", "rates", "join", "right", "left"), 5, 5, Caller.SYSTEM))
                        .forEach(Runnable::run)))
                .containsExactly("left 03-05");
    }

    @Test
    void aJoinThatIsAddedBelowTheRoundHasTheOrderOfItsOwnParents() {
        pipeline.days.runs.save("right", daily(22));
        pipeline.days.runs.save("left", "'needs':[{'job':'join'},{'job':'right'}]");
        pipeline.until(5, 12);

        assertThat(runsOfLeft())
                .extracting(each -> each.day() + " " + each.inputs().get("right"))
                .containsExactly(
                        "03-04 " + pipeline.lastResult("right", 3), "03-05 " + pipeline.lastResult("right", 4));
        assertThat(pipeline.plan(List.of("extract", "rates", "right", "join", "left"), 4, 5, Caller.SYSTEM)
                        .startedJobs())
                .isEmpty();
    }
}
