package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.BY_DAY;
import static io.dkron.core.engine.PipelineBench.daily;
import static io.dkron.core.engine.PipelineBench.march;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Grant;
import io.dkron.core.backfill.BackfillDraft;
import io.dkron.core.backfill.BackfillRequest;
import io.dkron.core.chain.ChainRunRecords;
import io.dkron.core.chain.StepReason;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobStatus;
import io.dkron.core.verdict.RepairPlan;
import io.dkron.core.verdict.VerdictReader;
import io.dkron.core.verdict.VerdictState;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Edits, expiry and restores leave the past as it was. */
class StoredOutcomeTest {
    private static final String NEW_YORK = "'timezone':'America/New_York'";
    private static final String AFTER_EXTRACT = "'parent_job':'extract'";
    private static final String SHORT = "'keep':{'runs':1,'failures':1}";

    private final VerdictBench pipeline = new VerdictBench();
    private final PipelineBench days = pipeline.days;
    private final Bench bench = pipeline.bench;
    private final StoreEditor store = new StoreEditor(bench);

    private List<String> row(String job) {
        VerdictReader verdicts = pipeline.reader.verdicts().reader();
        return verdicts.units(bench.job(job), march(1, 15), bench.now, 100).stream()
                .map(unit -> verdicts.of(bench.job(job), unit))
                .map(verdict -> verdict.day().getDayOfMonth() + " "
                        + (verdict.isAdded() ? "added" : verdict.state().text()))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"'schedule':'0 0 2 * * *'", "'schedule':'@hourly'", "'schedule':'@manually'"})
    void p51AHealthyJobOutsideAPipelineWritesNoOutcome(String schedule) {
        days.runs.save("extract", schedule);
        pipeline.until(2, 1);
        pipeline.during(() -> bench.run("extract"));
        days.runs.restart();
        pipeline.until(3, 9);

        assertThat(pipeline.chains.keys(StoredKinds.OUTCOMES)).isEmpty();
        assertThat(row("extract")).isNotEmpty().allMatch(cell -> cell.endsWith("success"));
    }

    @Test
    void p51AFiringThatRepeatsAFailedDateIsStored() {
        days.runs.save("extract", daily(2), SHORT);
        days.failing.add("extract 03-02");
        pipeline.until(2, 9);
        days.runs.save("extract", daily(14), SHORT);
        pipeline.until(7, 23);

        assertThat(pipeline.repair(2, 7)).isEmpty();
        assertThat(row("extract")).startsWith("2 success");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "'join_period':'day' | 2 | America/New_York | true",
                "'join_period':'day' | 2 | Asia/Tokyo | false",
                "'join_period':'day' | 20 | UTC | false",
                "'join':'all' | 2 | America/New_York | true",
                "'join':'all' | 2 | America/New_York | false",
                "'join':'all' | 2 | Asia/Tokyo | false",
                "'join':'all' | 20 | UTC | true",
                "'join':'all' | 0 | UTC | false"
            })
    void aJoinKeepsItsDaysThroughAChangeOfZoneOrTime(String join, int hour, String zone, boolean expired) {
        pipeline.diamond(join);
        days.failing.addAll(List.of("left 03-03", "rates 03-04", "publish 03-05"));
        pipeline.until(6, 9);
        days.runs.save("extract", daily(hour), "'timezone':'" + zone + "'");
        days.runs.save("rates", daily(hour + 1), "'timezone':'" + zone + "'");
        if (expired) {
            store.expireChainRuns();
        }

        assertThat(pipeline.repair(2, 6))
                .containsExactlyInAnyOrder(
                        "left 03-03",
                        "join 03-03",
                        "publish 03-03",
                        "rates 03-04",
                        "join 03-04",
                        "publish 03-04",
                        "publish 03-05");
        for (int day : List.of(3, 4)) {
            assertThat(pipeline.last("join", day).orElseThrow().inputs())
                    .containsEntry(
                            "rates",
                            "" + pipeline.last("rates", day).orElseThrow().number())
                    .containsEntry(
                            "left",
                            "" + pipeline.last("left", day).orElseThrow().number());
        }
        assertThat(row("publish")).containsSequence("2 success", "3 success", "4 success", "5 success", "6 success");
        pipeline.until(9, 23);
        assertThat(pipeline.repair(2, 9)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "'join_period':'day' | 2 | America/New_York",
                "'join_period':'day' | 2 | Asia/Tokyo",
                "'join':'all' | 21 | America/Los_Angeles",
                "'join':'all' | 2 | Asia/Tokyo",
                "'join':'all' | 0 | UTC"
            })
    void aBackfillAfterAnEditJoinsTheOtherParentsRunOfTheSameDate(String join, int hour, String zone) {
        days.runs.save("extract", daily(2));
        days.runs.save("rates", daily(3));
        days.runs.save("join", "'needs':[{'job':'extract'},{'job':'rates'}]", join);
        days.failing.addAll(List.of("rates 03-02", "rates 03-03", "rates 03-04"));
        pipeline.until(6, 9);
        days.runs.save("extract", daily(hour), "'timezone':'" + zone + "'");
        days.runs.save("rates", daily(hour + 1), "'timezone':'" + zone + "'");

        pipeline.during(() -> pipeline.backfill("rates", 2, 4, "'chain':true"));

        for (int day : List.of(2, 3, 4)) {
            assertThat(pipeline.last("join", day).orElseThrow().inputs())
                    .containsEntry(
                            "extract",
                            "" + pipeline.last("extract", day).orElseThrow().number());
        }
        // The later hour makes the day of the jobs' creation due as well, and nothing is recorded of that day.
        assertThat(row("join").stream().filter(cell -> !cell.equals("1 unknown")))
                .startsWith("2 success", "3 success", "4 success", "5 success");
        assertThat(pipeline.repair(2, 5)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {"'join_period':'day' | 2", "'join_period':'day' | 18", "'join':'all' | 21", "'join':'all' | 17"})
    void aJoinOfTheDayBeforeDoesNotMakeUpAnIncompleteDayAfterAZoneEdit(String join, int hour) {
        days.runs.save("extract", daily(2));
        days.runs.save("rates", daily(3));
        days.runs.save("join", "'needs':[{'job':'extract'},{'job':'rates'}]", join);
        days.failing.addAll(List.of("rates 03-03", "rates 03-04"));
        pipeline.until(8, 9);
        days.runs.save("extract", daily(hour), "'timezone':'America/Los_Angeles'");
        days.runs.save("rates", daily(hour + 1), "'timezone':'America/Los_Angeles'");

        pipeline.during(() -> pipeline.backfill("rates", 3, 3, "'chain':true"));

        assertThat(pipeline.last("join", 4)).isEmpty();
        assertThat(row("join")).contains("3 success", "4 not_reached");
        assertThat(bench.job("join").state().missed())
                .extracting(miss ->
                        LocalDate.ofInstant(miss.first(), ZoneOffset.UTC).getDayOfMonth() + " " + miss.madeUp())
                .containsExactly("3 true", "4 false");
    }

    @Test
    void theRetryOfABackfillKeepsItsDatesThroughAChangeOfZone() {
        days.runs.save("extract", daily(2));
        pipeline.outageUntil(5, 9);
        days.failing.addAll(List.of("extract 03-02", "extract 03-03"));
        pipeline.during(() -> pipeline.backfill("extract", 2, 4, ""));
        days.runs.save("extract", daily(2), NEW_YORK);

        assertThat(pipeline.during(() -> pipeline.backfill("extract", 2, 4, "'only':'failed'")))
                .containsExactly("extract 03-02", "extract 03-03");
        assertThat(pipeline.backfill("extract", 2, 4, "'only':'failed'")).isEmpty();
    }

    @Test
    void aBackfillOfMissedRunsIsRefusedIfTheyWouldGetOtherDates() {
        days.runs.save("extract", daily(2));
        pipeline.outageUntil(3, 9);
        days.runs.save("extract", daily(2), NEW_YORK);
        Job job = bench.job("extract");
        BackfillRequest missed =
                new BackfillRequest("2026-03-01", "2026-03-03", 1, BackfillRequest.Only.MISSED, false, Map.of());
        BackfillDraft all = BackfillPlanner.draft(
                job, bench.timetables.of(job.definition(), job.state().anchor()), missed, bench.now);

        assertThat(pipeline.reader
                        .verdicts()
                        .withoutCovered(job, missed, all, "", Set.of())
                        .problems())
                .singleElement()
                .satisfies(problem -> assertThat(problem.message()).contains("time zone has changed"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"'schedule':'0 0 2 * * *'", "'schedule':'@manually'"})
    void aNewFirstJobRunsOnlyForTheUndoneWorkOfTheFormerOne(String schedule) {
        days.runs.save("left", schedule);
        days.runs.save("publish", "'parent_job':'left'");
        days.failing.addAll(List.of("publish 03-02", "left 03-03"));
        for (int day : List.of(2, 3, 4)) {
            pipeline.until(day, 9);
            if (schedule.contains("@")) {
                pipeline.during(() -> bench.run("left"));
            }
        }
        days.runs.save("extract", schedule);
        days.runs.save("left", AFTER_EXTRACT);

        assertThat(pipeline.repair(2, 4))
                .containsExactlyInAnyOrder("publish 03-02", "extract 03-03", "left 03-03", "publish 03-03");
        assertThat(pipeline.repair(2, 4, VerdictState.UNKNOWN)).isEmpty();
    }

    @Test
    void aRepairDoesNotJoinParentsWithDifferentValues() {
        Consumer<String> region = value -> Stream.of("extract", "rates")
                .forEach(job -> days.runs.save(job, daily(2), "'params':{'region':{'default':'" + value + "'}}"));
        region.accept("eu");
        days.runs.save(
                "join", "'needs':[{'job':'extract'},{'job':'rates'}],'params':{'region':{'inherit':true}}", BY_DAY);
        pipeline.outageUntil(2, 9);
        pipeline.rerun("extract", 2, false);
        region.accept("us");

        assertThat(pipeline.repair(2, 2)).containsExactly("rates 03-02");
        assertThat(pipeline.repair(2, 2)).isEmpty();
    }

    @Test
    void missedDaysKeepTheirDatesThroughAChangeOfZone() {
        days.runs.save("extract", daily(2));
        pipeline.outageUntil(6, 9);
        days.runs.save("extract", daily(2), NEW_YORK);

        assertThat(pipeline.repair(2, 6))
                .containsExactly("extract 03-02", "extract 03-03", "extract 03-04", "extract 03-05", "extract 03-06");
        assertThat(pipeline.repair(2, 6)).isEmpty();
    }

    @Test
    void aBackfillKeepsTheDatesOfItsRequest() {
        days.runs.save("extract", daily(2));
        pipeline.outageUntil(4, 9);

        assertThat(pipeline.during(() -> {
                    pipeline.backfill("extract", 2, 4, "");
                    days.runs.save("extract", daily(2), NEW_YORK);
                    days.runs.restart();
                }))
                .containsExactly("extract 03-02", "extract 03-03", "extract 03-04");
    }

    @Test
    void aRepairUsesTheParametersOfThatDay() {
        days.runs.save("extract", daily(2), "'params':{'region':{'default':'eu'}}");
        days.failing.add("extract 03-02");
        pipeline.until(2, 9);
        days.runs.save("extract", daily(2), "'params':{'region':{'default':'us'}}");

        pipeline.startRepair(2, 2);

        assertThat(bench.orders)
                .singleElement()
                .satisfies(order -> assertThat(order.variables().params()).containsEntry("region", "eu"));
        pipeline.work();
        assertThat(row("extract")).containsExactly("2 success");
        assertThat(bench.job("extract").state().status()).isEqualTo(JobStatus.SUCCESS);
    }

    private void insertLeftAfterAFailure() {
        days.runs.save("extract", daily(2));
        days.runs.save("publish", AFTER_EXTRACT);
        days.failing.add("publish 03-03");
        pipeline.until(4, 9);
        days.runs.save("left", AFTER_EXTRACT);
        days.runs.save("publish", "'parent_job':'left'");
    }

    @Test
    void anInsertedStepRunsOnlyForUndoneWorkBelowIt() {
        insertLeftAfterAFailure();

        assertThat(row("left")).containsExactly("2 added", "3 added", "4 added");
        assertThat(pipeline.repair(2, 4)).containsExactly("left 03-03", "publish 03-03");
        assertThat(pipeline.last("left", 3).orElseThrow().inputs())
                .containsEntry(
                        "extract",
                        "" + pipeline.last("extract", 3).orElseThrow().number());
    }

    @Test
    void anInsertedStepRunsForCompleteDaysOnRequest() {
        insertLeftAfterAFailure();

        assertThat(pipeline.plan(2, 2, Caller.SYSTEM, VerdictState.NOT_NEEDED).follows())
                .extracting(verdict -> verdict.job().value())
                .containsExactly("publish");
        assertThat(pipeline.repair(2, 2, VerdictState.NOT_NEEDED)).containsExactly("left 03-02", "publish 03-02");
    }

    @Test
    void workBelowAnInsertedStepIsLeftIfTheCallerMayNotRunThat() {
        insertLeftAfterAFailure();

        RepairPlan plan = pipeline.plan(
                2, 4, new Caller("anna", List.of(Grant.parse("run:publish").orElseThrow())));

        assertThat(plan.startedJobs()).isEmpty();
        assertThat(plan.left()).map(left -> left.verdict().job().value()).containsExactly("left", "publish");
    }

    @Test
    void aRepairStartsNoStepWhoseInputIsGone() {
        days.runs.save("extract", daily(2), SHORT);
        days.runs.save("left", AFTER_EXTRACT);
        days.failing.addAll(List.of("left 03-02", "left 03-03"));
        bench.pass(Duration.between(bench.now, march(2, 2)));
        pipeline.chains.report(pipeline.chains.take("extract"), 0, Map.of("BY", "x".repeat(2_000)));
        pipeline.until(4, 9);
        store.expireChainRuns();

        assertThat(pipeline.plan(2, 2, Caller.SYSTEM).left())
                .singleElement()
                .satisfies(left -> assertThat(left.why()).endsWith("dkron job run extract --at 2026-03-02T02:00:00Z"));
        assertThat(pipeline.repair(2, 4)).containsExactly("left 03-03");
    }

    @Test
    void aMarkThroughAnOlderChainRunCountsForItsDay() {
        days.runs.save("extract", daily(2));
        days.runs.save("left", AFTER_EXTRACT);
        days.runs.save("publish", "'parent_job':'left'");
        days.failing.add("left 03-02");
        pipeline.until(2, 9);
        days.failing.add("left 03-02");
        pipeline.rerun("extract", 2, false);

        assertThat(pipeline.during(() -> pipeline.mark(days.chain("extract", march(2, 2)), "left")))
                .containsExactly("publish 03-02");
        store.backUpAndRestore();

        assertThat(Stream.of("left", "publish").map(this::row)).containsOnly(List.of("2 success"));
        assertThat(pipeline.verdict("left", 2).reason()).isEqualTo(StepReason.MARKED);
    }

    @Test
    void afterARestoreOnlyTheSuccessesAreKnown() {
        days.runs.save("extract", daily(2), SHORT);
        days.runs.save("left", AFTER_EXTRACT, SHORT);
        days.failing.add("left 03-03");
        pipeline.until(5, 9);

        store.backUpAndRestore();

        assertThat(row("left")).containsExactly("2 success", "3 unknown", "4 success", "5 success");
        assertThat(pipeline.repair(2, 5)).isEmpty();
        assertThat(pipeline.repair(2, 5, VerdictState.UNKNOWN)).containsExactly("left 03-03");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void p51AResumeThatWasPlannedBeforeASuccessIsRefused(boolean failover) {
        days.runs.save("extract", daily(2));
        days.runs.save("left", AFTER_EXTRACT);
        days.failing.add("left 03-02");
        pipeline.until(2, 9);
        ChainRunRecords planned =
                pipeline.explainer().forResume(pipeline.chains.stored.records(days.chain("extract", march(2, 2))));
        pipeline.rerun("extract", 2, false);
        if (failover) {
            days.runs.restart();
        }

        assertThat(pipeline.resume(planned, Optional.empty())).isInstanceOf(Outcome.NotResumable.class);
        assertThat(days.runs.queue.ask(request ->
                        new Event.MarkChainStep(bench.now, request, planned, new JobName("left"), "by hand")))
                .isInstanceOf(Outcome.NotResumable.class);
        assertThat(bench.orders).isEmpty();
    }

    @Test
    void aRepairThatAFiringHasPassedDoesNotReadThatFiringsFiles() {
        days.runs.queue.pool("db", 1);
        days.runs.save("extract", daily(2), "'overlap':'queue','overlap_scope':'chain'");
        days.runs.save("left", AFTER_EXTRACT, "'pools':{'db':1}");
        days.runs.save("other", "'pools':{'db':1}");
        days.failing.add("left 03-02");
        pipeline.until(2, 9);
        bench.run("other");
        RunOrder holder = pipeline.chains.take("other");
        pipeline.startRepair(2, 2);
        days.runs.restart();

        List<String> ran = pipeline.during(() -> {
            pipeline.until(3, 3);
            pipeline.end(holder);
        });

        assertThat(ran).containsExactly("extract 03-03", "other 03-02", "left 03-03");
        assertThat(pipeline.repairFrom(2, 3, "extract")).containsExactly("extract 03-02", "left 03-02");
    }

    @Test
    void aDayOfHoursIsJoinedOnceAfterItsMinuteHasChanged() {
        days.runs.save("extract", "'schedule':'0 0 0/6 * * *'");
        days.runs.save("join", AFTER_EXTRACT, BY_DAY);
        pipeline.until(2, 7);
        pipeline.outageUntil(3, 13);
        days.failing.add("extract 03-03");
        pipeline.until(3, 23);
        days.runs.save("extract", "'schedule':'0 30 0/6 * * *'");

        List<String> ran = pipeline.repair(2, 3);

        assertThat(ran).filteredOn(run -> run.startsWith("extract")).hasSize(6);
        assertThat(ran).containsOnlyOnce("join 03-02", "join 03-03");
        assertThat(pipeline.plan(2, 3, Caller.SYSTEM))
                .isEqualTo(new RepairPlan(List.of(), List.of(), List.of(), Set.of(), List.of(), List.of()));
    }

    @Test
    void aResumeThatWasPlannedBeforeAFailoverStartsIfItsWorkIsStillUndone() {
        days.runs.save("extract", daily(2));
        days.runs.save("left", AFTER_EXTRACT);
        days.failing.add("left 03-02");
        pipeline.until(4, 9);
        List<Runnable> commands = pipeline.commands(pipeline.plan(2, 2, Caller.SYSTEM));
        days.runs.restart();

        assertThat(pipeline.during(() -> commands.forEach(Runnable::run))).containsExactly("left 03-02");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "0 10 0/6 * * * | 0 0 2/6 * * * | true",
                "0 10 0/6 * * * | 0 0 2/6 * * * | false",
                "0 10 0/6 * * * | 0 0 1/6 * * * | true",
                "0 0 0/6 * * *  | 0 0 5/6 * * * | true",
                "0 7 20 * * *   | 0 12 20 * * * | true",
                "0 7 20 * * *   | 0 0 1/6 * * * | true",
                "0 7 20 * * *   | 0 0 1/6 * * * | false"
            })
    void roundsFromBeforeAnEditKeepTheirPairs(String first, String second, boolean missed) {
        days.runs.save("extract", "'schedule':'0 0 0/6 * * *'");
        days.runs.save("rates", "'schedule':'0 0 1/6 * * *'");
        days.runs.save("join", "'needs':[{'job':'extract'},{'job':'rates'}]");
        pipeline.until(1, 23);
        int before = pipeline.processes.size();
        if (missed) {
            pipeline.outageUntil(2, 22);
        } else {
            for (int hour : List.of(4, 10, 16, 22)) {
                days.failing.add((hour < 12 ? "extract" : "rates") + " 03-02");
                pipeline.until(2, hour);
            }
        }
        days.runs.save("extract", "'schedule':'" + first + "'");
        days.runs.save("rates", "'schedule':'" + second + "'");

        pipeline.repair(2, 2);

        List<VerdictBench.Process> ran = pipeline.processes.subList(before, pipeline.processes.size());
        assertThat(ran).filteredOn(VerdictBench.Process::success).hasSize(12);
        assertThat(ran)
                .filteredOn(process -> process.job().equals("join"))
                .extracting(join -> join.inputs().values().stream()
                        .map(number -> pipeline.processes.get(Integer.parseInt(number)))
                        .map(parent -> parent.at().atZone(ZoneOffset.UTC).getHour())
                        .toList())
                .containsExactlyInAnyOrder(List.of(0, 1), List.of(6, 7), List.of(12, 13), List.of(18, 19));
        assertThat(row("join")).containsSequence("2 success", "2 success", "2 success", "2 success");
        assertThat(pipeline.repair(2, 2)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "America/Los_Angeles | 'join':'all'",
                "Asia/Tokyo | 'join':'all'",
                "America/Los_Angeles | 'join_period':'day'"
            })
    void aMissedJoinKeepsItsDateThroughAChangeOfZone(String zone, String join) {
        days.runs.save("extract", daily(2));
        days.runs.save("rates", daily(3));
        days.runs.save("join", "'needs':[{'job':'extract'},{'job':'rates'}]", join);
        days.runs.save("publish", "'parent_job':'join'");
        pipeline.until(2, 9);
        pipeline.outageUntil(4, 5);
        days.runs.save("extract", daily(2), "'timezone':'" + zone + "'");
        days.runs.save("rates", daily(3), "'timezone':'" + zone + "'");

        assertThat(pipeline.repair(3, 4))
                .containsExactlyInAnyOrderElementsOf(Stream.of("extract", "rates", "join", "publish")
                        .flatMap(job -> Stream.of(job + " 03-03", job + " 03-04"))
                        .toList());
        assertThat(Stream.of(2, 3, 4)
                        .map(day -> pipeline.verdict("publish", day).state()))
                .containsOnly(VerdictState.SUCCESS);
        assertThat(pipeline.repair(2, 4)).isEmpty();
    }

    @Test
    void missedHoursKeepTheirDateThroughAChangeOfZone() {
        days.runs.save("extract", "'schedule':'@hourly'");
        days.runs.save("left", AFTER_EXTRACT);
        pipeline.until(2, 0);
        pipeline.outageUntil(2, 3);
        days.runs.save("extract", "'schedule':'@hourly'", NEW_YORK);

        assertThat(pipeline.repair(2, 2)).containsOnly("extract 03-02", "left 03-02");
    }

    @Test
    void anExplanationOfADateTellsOfThatDatesRunAfterAChangeOfZone() {
        days.runs.save("extract", daily(2));
        days.runs.save("left", AFTER_EXTRACT);
        days.failing.add("extract 03-03");
        pipeline.until(4, 9);
        pipeline.outageUntil(6, 9);
        days.runs.save("extract", daily(21), NEW_YORK); // the same instants, each on the day before
        pipeline.during(() -> pipeline.backfill("extract", 5, 5, ""));
        BiFunction<String, Integer, String> explain =
                (job, day) -> pipeline.reader.situations(Caller.SYSTEM).at(bench.job(job), march(day, 5)).stream()
                        .map(reason -> reason.state() + " " + reason.message())
                        .collect(Collectors.joining("; "));

        assertThat(explain.apply("extract", 2)).startsWith("SUCCESS The run for 2026-03-02 02:00 UTC");
        assertThat(explain.apply("extract", 3)).startsWith("FAILED The run for 2026-03-03 02:00 UTC");
        assertThat(explain.apply("left", 3)).startsWith("NOT_REACHED").contains("2026-03-03 02:00 UTC");
        assertThat(explain.apply("extract", 5)).startsWith("SUCCESS");
        assertThat(explain.apply("extract", 6))
                .startsWith("MISSED")
                .contains("2026-03-06 02:00 UTC")
                .doesNotContain("SUCCESS", "made up");
        assertThat(explain.apply("left", 6)).startsWith("NOT_REACHED").contains("for 2026-03-06 02:00 UTC");
    }

    @Test
    void aDateThatAnEditSkipsIsNotDoneByTheRunAtItsInstant() {
        days.runs.save("extract", daily(21), NEW_YORK);
        pipeline.until(4, 9);
        days.runs.save("extract", daily(2));

        assertThat(pipeline.reader
                        .verdicts()
                        .reader()
                        .ofFiring(bench.job("extract"), march(4, 2))
                        .state())
                .isEqualTo(VerdictState.UNKNOWN);
        assertThat(pipeline.during(() -> pipeline.request(
                        "extract", RunInput.NONE.withAt(march(4, 2).plusSeconds(1)))))
                .containsExactly("extract 03-04");
        assertThat(row("extract")).contains("3 success", "4 success");
    }

    @Test
    void anEditOfTimeAndZonePutsNoInstantsBetweenThoseThatRan() {
        days.runs.save("extract", "'schedule':'@hourly'");
        days.runs.save("left", AFTER_EXTRACT);
        pipeline.until(1, 14);

        days.runs.save("extract", "'schedule':'0 30 * * * *'", "'timezone':'Pacific/Kiritimati'"); // a day ahead

        assertThat(pipeline.repair(1, 1, VerdictState.UNKNOWN)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void p51AResultOfARunAloneReachesAllItsJoinsAcrossAFailover(int storedBatches) {
        days.runs.save("extract", daily(2));
        days.runs.save("rates", daily(3));
        List<String> joins = IntStream.range(0, 70).mapToObj(i -> "join" + i).toList();
        joins.forEach(join -> days.runs.save(join, "'needs':[{'job':'extract'},{'job':'rates'}]", BY_DAY));
        pipeline.outageUntil(2, 9);
        pipeline.chains.run("rates", RunInput.NONE.withAt(march(2, 12)).withAlone(true));
        bench.holdCommits = true;
        pipeline.work();
        for (int i = 0; i < storedBatches; i++) {
            bench.commit(bench.held.remove(0));
        }
        bench.holdCommits = false;
        days.runs.restart();

        assertThat(pipeline.during(() -> pipeline.backfill("extract", 2, 2, "'chain':true")))
                .hasSize(71)
                .containsAll(joins.stream().map(join -> join + " 03-02").toList());
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 6})
    void aRunAtTheInstantOfAMissDoesNotDoItsWorkUnderAnotherDate(int outageEnd) {
        days.runs.save("extract", daily(2));
        pipeline.until(2, 9);
        pipeline.outageUntil(outageEnd, 9);
        days.runs.save("extract", daily(21), NEW_YORK); // the same instants, each on the day before

        assertThat(pipeline.during(() -> pipeline.backfill("extract", 3, 3, "")))
                .containsExactly("extract 03-03");

        assertThat(row("extract")).contains("3 success", "4 missed");
        assertThat(pipeline.repair(2, 4)).containsExactly("extract 03-04");
    }

    @ParameterizedTest
    @ValueSource(strings = {BY_DAY, "'join':'all'"})
    void oneRepairJoinsAParentThatOnlyRanAlone(String join) {
        pipeline.diamond(join);
        pipeline.outageUntil(2, 9);
        pipeline.rerun("rates", 2, true);

        assertThat(pipeline.repair(2, 2))
                .containsExactly("extract 03-02", "left 03-02", "right 03-02", "join 03-02", "publish 03-02");
    }
}
