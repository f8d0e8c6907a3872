package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.daily;
import static io.dkron.core.engine.PipelineBench.march;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Caller;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.situation.ChainRunExplainer;
import io.dkron.core.verdict.RepairPlan;
import io.dkron.core.verdict.VerdictState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Undone work after an edit has connected its pipeline with another first job. */
class NewJoinTest {
    private static final String BOTH = "'needs':[{'job':'extract'},{'job':'rates'}]";
    private static final String BY_DAY = ",'join_period':'day'";
    private static final String TWICE_A_DAY = "'schedule':'0 0 3,15 * * *'";

    private final VerdictBench pipeline = new VerdictBench();
    private final RunBench runs = pipeline.days.runs;

    NewJoinTest() {
        pipeline.bench.recordsSaves = true;
    }

    private void edit(String job, String fields) {
        pipeline.bench.pass(Duration.ofSeconds(2));
        runs.save(job, fields);
    }

    private void failOnTheSecond(String job, String rates) {
        pipeline.until(2, 1);
        runs.save("extract", daily(2));
        runs.save("rates", rates);
        runs.save("publish", "'parent_job':'extract'");
        pipeline.days.failing.add(job + " 03-02");
        pipeline.until(2, 20);
    }

    private void connectFailedHour(boolean parentFailed) {
        pipeline.until(2, 1);
        runs.save("extract", "'schedule':'0 0 0/6 * * *'");
        runs.save("rates", "'schedule':'0 0 1/6 * * *'");
        runs.save("left", "'parent_job':'extract'");
        pipeline.days.failing.addAll(parentFailed ? List.of("left 03-02", "rates 03-02") : List.of("left 03-02"));
        pipeline.until(2, 8);
        edit("left", BOTH);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {"left | 'parent_job':'extract'", "rates | 'schedule':'0 0 2/6 * * *'"})
    void aRepairedHourStaysDoneAfterAnotherEdit(String job, String fields) {
        connectFailedHour(true);
        pipeline.repair(2, 2);

        edit(job, fields);

        assertThat(pipeline.repair(2, 2)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFailedHourGetsTheResultOfItsNewParentOfThatRound(boolean parentFailed) {
        connectFailedHour(parentFailed);

        assertThat(pipeline.repair(2, 2))
                .isEqualTo(parentFailed ? List.of("rates 03-02", "left 03-02") : List.of("left 03-02"));
        assertThat(pipeline.last("left", 2).orElseThrow().inputs())
                .containsEntry("extract", pipeline.lastResult("extract", 2))
                .containsEntry("rates", pipeline.lastResult("rates", 2));
        assertThat(pipeline.repair(2, 2)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"extract", "publish"})
    void aDayStaysUndoneBelowAnInsertedJoinOfTheNewestRuns(String failed) {
        failOnTheSecond(failed, TWICE_A_DAY);
        edit("join", BOTH);
        edit("publish", "'parent_job':'join'");

        assertThat(pipeline.repair(2, 2)).doesNotContain("publish 03-02");
        assertThat(pipeline.plan(2, 2, Caller.SYSTEM).left())
                .extracting(left -> left.verdict().job() + ": " + left.why())
                .singleElement()
                .asString()
                .startsWith("publish: since an edit it depends on a join");

        edit("join", BOTH + BY_DAY);

        assertThat(pipeline.repair(2, 2)).containsExactly("join 03-02", "publish 03-02");
        assertThat(pipeline.verdict("publish", 2).state()).isEqualTo(VerdictState.SUCCESS);
    }

    private static String everySixHours(int first) {
        return "'schedule':'0 0 " + first + "/6 * * *'";
    }

    private void failAtSix(String job) {
        pipeline.until(2, 1);
        runs.save("extract", everySixHours(0));
        runs.save("left", "'parent_job':'extract'");
        runs.save("publish", "'parent_job':'left'");
        pipeline.days.failing.add(job + " 03-02");
        pipeline.until(2, 11);
    }

    private List<String> leftByRepair() {
        return pipeline.plan(2, 2, Caller.SYSTEM).left().stream()
                .filter(left -> left.verdict().state().needsRepair())
                .map(left -> left.verdict().job() + ": " + left.why())
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"extract, false", "extract, true", "left, false", "left, true"})
    void anHourStaysUndoneWhileItsNewParentHasNoSuchInstant(String failed, boolean isInserted) {
        failAtSix(failed);
        ChainRun run = pipeline.chains.newest();
        edit("rates", daily(3));
        edit(isInserted ? "join" : "left", BOTH);
        if (isInserted) {
            edit("left", "'parent_job':'join'");
        }

        assertThat(pipeline.explainer()
                        .droppedWork(pipeline.chains.stored.records(run), Optional.empty())
                        .isPresent())
                .isEqualTo(failed.equals("left"));
        assertThat(pipeline.plan(2, 2, Caller.SYSTEM).follows())
                .allMatch(verdict -> verdict.job().value().equals("join"));
        assertThat(pipeline.repair(2, 2)).isEqualTo(failed.equals("left") ? List.of() : List.of("extract 03-02"));
        assertThat(leftByRepair()).hasSize(2).first().asString().startsWith("left: since an edit it depends on a join");
    }

    @Test
    void aJoinOfTheNewestRunsOwesNoRunForAnInstantThatWasOvertaken() {
        pipeline.until(2, 1);
        runs.save("extract", everySixHours(0));
        runs.save("rates", daily(3));
        runs.save("join", BOTH);
        pipeline.days.failing.add("extract 03-02");
        pipeline.until(2, 20);

        assertThat(pipeline.repair(2, 2)).containsExactly("extract 03-02");
        assertThat(leftByRepair()).isEmpty();
    }

    @Test
    void aRoundStaysUndoneIfAScheduleEditTakesAwayTheInstantOfItsParent() {
        failAtSix("extract");
        edit("rates", everySixHours(1));
        edit("left", BOTH);
        pipeline.repair(2, 2);

        edit("rates", daily(20));

        assertThat(leftByRepair()).first().asString().startsWith("left: ");
    }

    @Test
    void aRepairSelectsAFailedHourByItsOwnTimeAfterItHasBecomeARound() {
        connectFailedHour(false);

        assertThat(pipeline.reader.verdicts().reader().units(pipeline.bench.job("left"), march(2, 6), march(2, 6), 10))
                .extracting(WorkUnit::at)
                .containsExactly(march(2, 7));
    }

    @Test
    void aFailedStepDoesNotWaitForTheScheduleOfItsNewParent() {
        pipeline.until(2, 1);
        runs.save("extract", daily(2));
        runs.save("left", "'parent_job':'extract'");
        pipeline.days.failing.add("left 03-02");
        pipeline.until(2, 2);
        edit("rates", daily(3));
        edit("left", BOTH);

        assertThat(pipeline.verdict("left", 2).state()).isEqualTo(VerdictState.FAILED);
    }

    @ParameterizedTest
    @CsvSource({"extract, true", "extract, false", "rates, true", "rates, false"})
    void aDayKeepsOneVerdictInARoundThatLastsOvernight(String formerParent, boolean fails) {
        int day = formerParent.equals("extract") ? 2 : 3;
        pipeline.until(2, 12);
        runs.save("extract", daily(23));
        runs.save("rates", daily(1));
        runs.save("left", "'parent_job':'" + formerParent + "'");
        if (fails) {
            pipeline.days.failing.add("left 03-0" + day);
        }
        pipeline.until(3, 12);
        edit("left", BOTH);
        pipeline.until(4, 12);

        assertThat(pipeline.repair(2, 4, VerdictState.UNKNOWN))
                .filteredOn(process -> process.startsWith("left"))
                .isEqualTo(fails ? List.of("left 03-0" + day) : List.of());
        if (fails) {
            assertThat(pipeline.last("left", day).orElseThrow().inputs())
                    .isEqualTo(Map.of(
                            "extract", pipeline.lastResult("extract", 2), "rates", pipeline.lastResult("rates", 3)));
        }
        assertThat(pipeline.repair(2, 4)).isEmpty();
    }

    @Test
    void aDayKeepsItsDateIfItsNewParentHasYetToRunForTheNextOne() {
        pipeline.until(2, 12);
        runs.save("extract", daily(23));
        runs.save("left", "'parent_job':'extract'");
        runs.save("publish", "'parent_job':'left'");
        pipeline.days.failing.add("left 03-02");
        pipeline.until(4, 12);
        edit("rates", daily(1));
        edit("left", BOTH);
        pipeline.until(5, 12);

        assertThat(pipeline.repair(2, 2)).containsExactly("rates 03-03", "left 03-02", "publish 03-02");
        assertThat(pipeline.repair(2, 5)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"extract rates", "rates extract"})
    void aDayKeepsItsDateWhicheverParentEndsLast(String order) {
        pipeline.until(2, 12);
        runs.save("extract", daily(23));
        runs.save("rates", daily(1));
        runs.save("left", "'parent_job':'extract'");
        pipeline.days.failing.addAll(List.of("extract 03-02", "rates 03-03"));
        pipeline.until(4, 12);
        edit("left", BOTH);
        pipeline.until(5, 12);
        pipeline.startRepair(2, 3);

        Stream.of(order.split(" ")).forEach(pipeline.chains::succeed);

        assertThat(pipeline.during(() -> {})).containsExactly("left 03-02");
        assertThat(pipeline.repair(2, 5)).isEmpty();
    }

    @Test
    void aDayIsPairedWithTheNextMorningOfItsNewParent() {
        pipeline.until(2, 0);
        runs.save("extract", daily(23));
        runs.save("rates", daily(1));
        runs.save("left", "'parent_job':'extract'");
        pipeline.days.failing.add("left 03-02");
        pipeline.until(3, 12);
        edit("left", BOTH);

        assertThat(pipeline.repair(2, 2)).containsExactly("left 03-02");
        assertThat(pipeline.last("left", 2).orElseThrow().inputs())
                .containsEntry("rates", pipeline.lastResult("rates", 3));
    }

    @Test
    void aRepairStartsNoJoinInAChainRunThatLacksAnUnknownParent() {
        pipeline.until(3, 1);
        runs.save("extract", everySixHours(0));
        runs.save("left", "'parent_job':'extract'");
        pipeline.days.failing.add("left 03-02");
        pipeline.rerun("extract", 2, false);
        edit("rates", daily(5));
        edit("left", BOTH + BY_DAY);
        pipeline.rerun("rates", 2, false);

        assertThat(pipeline.repair(2, 2)).isEmpty();
        assertThat(pipeline.verdict("left", 2).state()).isEqualTo(VerdictState.FAILED);
    }

    @Test
    void aRepairRunsEachUnknownInstantOfANewParentAndTheJoinOnce() {
        pipeline.until(2, 1);
        runs.save("extract", daily(2));
        runs.save("left", "'parent_job':'extract'");
        pipeline.days.failing.add("left 03-02");
        pipeline.until(3, 1);
        edit("rates", everySixHours(0));
        edit("left", BOTH + BY_DAY);
        pipeline.repair(2, 2);

        assertThat(pipeline.repair(2, 2, VerdictState.UNKNOWN))
                .containsExactly("rates 03-02", "rates 03-02", "rates 03-02", "left 03-02");
    }

    @Test
    void theAdvisedPeriodCompletesAFailedInstant() {
        failAtSix("left");
        edit("rates", "'schedule':'0 45 * * * *'");
        edit("left", BOTH + ",'join_period':'hour'");

        assertThat(pipeline.repair(2, 2)).containsExactly("rates 03-02", "left 03-02", "publish 03-02");
        assertThat(leftByRepair()).isEmpty();
    }

    @Test
    void aCleanUpIsNotNeededForTheInstantsThatAJoinOfTheNewestRunsLeavesOut() {
        pipeline.until(2, 1);
        runs.save("extract", daily(2));
        runs.save("rates", TWICE_A_DAY);
        runs.save("join", BOTH);
        runs.save("publish", "'needs':[{'job':'join','on':'always'}]");
        pipeline.until(2, 20);

        assertThat(pipeline.repair(2, 2)).isEmpty();
        assertThat(leftByRepair()).isEmpty();
    }

    @Test
    void aRepairReachesAJoinOfTheNewestRunsAlsoInANewChainRun() {
        pipeline.until(2, 1);
        runs.save("extract", daily(2));
        runs.save("rates", TWICE_A_DAY);
        runs.save("join", BOTH);
        pipeline.days.failing.add("extract 03-02");
        pipeline.until(2, 20);
        edit("left", "'parent_job':'extract'");

        RepairPlan plan = pipeline.plan(2, 2, Caller.SYSTEM);

        assertThat(plan.conditional())
                .extracting(verdict -> verdict.job().value())
                .containsExactly("join");
        assertThat(pipeline.repair(2, 2)).containsExactlyInAnyOrder("extract 03-02", "left 03-02", "join 03-02");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", BY_DAY})
    void aResumeRepeatsAnInsertedJoinThatOnlyARepairHasStarted(String period) {
        failOnTheSecond("publish", daily(3));
        ChainRun first = pipeline.chains.newest();
        edit("join", BOTH + period);
        edit("publish", "'parent_job':'join'");
        assertThat(pipeline.repair(2, 2)).containsExactly("join 03-02", "publish 03-02");

        assertThat(pipeline.during(() -> pipeline.resume(first, "extract")))
                .containsExactly("extract 03-02", "join 03-02", "publish 03-02");
        assertThat(pipeline.repair(2, 2)).isEmpty();
    }

    private Optional<String> resumeRefusal(ChainRun run) {
        ChainRunExplainer explainer = pipeline.explainer();
        return explainer.droppedWork(explainer.forResume(pipeline.chains.stored.records(run)), Optional.empty());
    }

    @ParameterizedTest
    @CsvSource({"16, false, true", "20, true, true", "20, false, false"})
    void aResumeOfAnEarlierInstantNeedsTheLastInstantOfItsNewPeriod(int hour, boolean lastFails, boolean isRefused) {
        runs.save("rates", daily(3));
        failAtSix("left");
        ChainRun run = pipeline.chains.newest();
        edit("left", BOTH + BY_DAY);
        pipeline.until(2, 16);
        if (lastFails) {
            pipeline.days.failing.add("extract 03-02");
        }
        pipeline.until(2, hour);

        assertThat(resumeRefusal(run).isPresent()).isEqualTo(isRefused);
        if (isRefused) {
            assertThat(resumeRefusal(run).orElseThrow())
                    .contains(lastFails ? "dkron chain repair left" : "wait for that instant");
        } else {
            pipeline.during(() -> pipeline.resume(run));
            assertThat(pipeline.last("left", 2).orElseThrow().inputs())
                    .containsEntry("extract", pipeline.lastResult("extract", 2));
        }
    }

    @Test
    void aResumeDoesNotCompleteAPeriodWhoseLastInstantIsUnknown() {
        pipeline.until(3, 1);
        runs.save("extract", everySixHours(0));
        runs.save("left", "'parent_job':'extract'");
        pipeline.days.failing.add("left 03-02");
        pipeline.rerun("extract", 2, false);
        ChainRun run = pipeline.chains.newest();
        edit("rates", daily(5));
        edit("left", BOTH + BY_DAY);
        pipeline.rerun("rates", 2, false);

        assertThat(resumeRefusal(run).orElseThrow())
                .startsWith("The resume would start left with the result of an earlier instant")
                .endsWith("--from 2026-03-02T18:00:00Z --to 2026-03-02T18:00:00Z --include unknown");
        assertThat(pipeline.repair(2, 2, VerdictState.UNKNOWN))
                .filteredOn("left 03-02"::equals)
                .hasSize(1);
        assertThat(pipeline.last("left", 2).orElseThrow().inputs())
                .containsEntry("extract", pipeline.lastResult("extract", 2));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEarlierSuccessDoesNotHideAFailureAtTheEndOfItsNewPeriod(boolean hasSecondParent) {
        pipeline.until(2, 1);
        runs.save("extract", everySixHours(0));
        runs.save("rates", daily(3));
        runs.save("left", "'parent_job':'extract'");
        pipeline.until(2, 8);
        edit("left", (hasSecondParent ? BOTH : "'parent_job':'extract'") + BY_DAY);
        pipeline.until(2, 16);
        pipeline.days.failing.add("extract 03-02");
        pipeline.until(2, 20);

        assertThat(pipeline.repair(2, 2)).containsExactly("extract 03-02", "left 03-02");
    }

    @ParameterizedTest
    @CsvSource({"week, false", "week, true", "month, false"})
    void aDayIsRepairedWithItsOwnInputsAfterItsPeriodHasGrown(String period, boolean isExpired) {
        pipeline.until(2, 1);
        runs.save("extract", daily(2));
        runs.save("rates", daily(3));
        runs.save("join", BOTH + BY_DAY);
        pipeline.days.failing.addAll(List.of("join 03-02", "join 03-03", "join 03-04"));
        pipeline.until(4, 12);
        if (isExpired) {
            new StoreEditor(pipeline.bench).expireChainRuns();
        }
        edit("join", BOTH + ",'join_period':'" + period + "'");

        assertThat(pipeline.repair(2, 4)).containsExactlyInAnyOrder("join 03-02", "join 03-03", "join 03-04");
        for (int day = 2; day <= 4; day++) {
            assertThat(pipeline.last("join", day).orElseThrow().inputs())
                    .isEqualTo(Map.of(
                            "extract",
                            pipeline.lastResult("extract", day),
                            "rates",
                            pipeline.lastResult("rates", day)));
        }
        assertThat(pipeline.repair(2, 4)).isEmpty();
    }

    @Test
    void aRepairedInstantDoesNotCompleteTheNewPeriodOfItsFollower() {
        pipeline.until(3, 1);
        runs.save("extract", everySixHours(0));
        runs.save("left", "'parent_job':'extract'");
        runs.save("publish", "'parent_job':'left'");
        pipeline.days.failing.add("left 03-02");
        pipeline.rerun("extract", 2, false);
        new StoreEditor(pipeline.bench).deleteChainRuns(any -> true);
        edit("left", "'parent_job':'extract'" + BY_DAY);

        assertThat(pipeline.repair(2, 2)).containsExactly("left 03-02", "publish 03-02");
        assertThat(pipeline.reader
                        .verdicts()
                        .reader()
                        .of(pipeline.bench.job("publish"), march(2, 18))
                        .state())
                .isEqualTo(VerdictState.UNKNOWN);
        assertThat(pipeline.repair(2, 2)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"extract", "rates", "extract rates"})
    void aWeekAndADayFromBeforeItDoNotShareTheirInputs(String failed) {
        pipeline.until(5, 1);
        runs.save("extract", daily(2));
        runs.save("rates", daily(3));
        runs.save("join", BOTH + BY_DAY);
        Stream.of(failed.split(" ")).forEach(job -> pipeline.days.failing.add(job + " 03-05"));
        pipeline.until(5, 12);
        edit("join", BOTH + ",'join_period':'week'");
        pipeline.until(7, 12);
        pipeline.outageUntil(9, 0);
        pipeline.rerun("extract", 8, false);
        pipeline.rerun("rates", 8, false);
        pipeline.repair(5, 5);
        pipeline.repair(5, 5);

        assertThat(pipeline.processes)
                .filteredOn(each -> each.job().equals("join"))
                .extracting(each -> each.day() + " "
                        + each.inputs().values().stream()
                                .map(number -> pipeline.processes
                                        .get(Integer.parseInt(number))
                                        .day())
                                .toList())
                .containsExactly("03-08 [03-08, 03-08]", "03-05 [03-05, 03-05]");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRepairedDayOutdatesItsWeekAlsoIfItIsFromBeforeThatPeriod(boolean isEdited) {
        pipeline.until(5, 1);
        runs.save("extract", daily(2));
        runs.save("rates", daily(3));
        runs.save("join", BOTH + (isEdited ? BY_DAY : ",'join_period':'week'"));
        pipeline.days.failing.add("extract 03-05");
        pipeline.until(5, 12);
        edit("join", BOTH + ",'join_period':'week'");
        pipeline.until(9, 0);

        assertThat(pipeline.plan(5, 8, Caller.SYSTEM).conditional())
                .extracting(each -> each.unit().name())
                .containsExactlyInAnyOrderElementsOf(isEdited ? List.of("2026-03-02/week", "2026-03-05") : List.of());
        assertThat(pipeline.repair(5, 8))
                .isEqualTo(isEdited ? List.of("extract 03-05") : List.of("extract 03-05", "join 03-08"));
        assertThat(pipeline.repair(5, 8)).isEqualTo(isEdited ? List.of("join 03-05", "join 03-08") : List.of());
        assertThat(pipeline.repair(5, 8)).isEmpty();
    }
}
