package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.BY_DAY;
import static io.dkron.core.engine.PipelineBench.daily;
import static io.dkron.core.engine.PipelineBench.march;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Grant;
import io.dkron.core.access.Role;
import io.dkron.core.backfill.Backfill;
import io.dkron.core.backfill.BackfillHistory;
import io.dkron.core.backfill.BackfillRequest;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.job.Alert;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobHealth;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobState;
import io.dkron.core.job.JobStatus;
import io.dkron.core.situation.SituationReader;
import io.dkron.core.store.Batch;
import io.dkron.core.store.CommitResult;
import io.dkron.core.verdict.RepairPlan;
import io.dkron.core.verdict.Verdict;
import io.dkron.core.verdict.VerdictState;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One verdict for a job and an instant, and the repairs that read it. */
class VerdictTest {
    private static final String SCOPED = "'overlap':'queue','overlap_scope':'chain'";
    private static final String BY_ROUND = "'join':'all'";
    private static final String GREEN = "success success success success success success";

    private final VerdictBench pipeline = new VerdictBench();
    private final PipelineBench days = pipeline.days;
    private final Bench bench = pipeline.bench;

    private void assertNewestInputs(String job, int day) {
        Map<String, String> newest = new TreeMap<>();
        bench.job(job)
                .definition()
                .parents()
                .forEach(parent -> newest.put(
                        parent.value(),
                        Integer.toString(
                                pipeline.last(parent.value(), day).orElseThrow().number())));
        assertThat(pipeline.last(job, day).orElseThrow().inputs()).isEqualTo(newest);
    }

    @Test
    void theNextRequestSeesTheNewZoneOfAFirstJobInItsFollower() {
        days.runs.save("extract", daily(2), "'timezone':'Europe/Berlin'");
        days.runs.save("load", "'parent_job':'extract'");
        assertThat(pipeline.reader.verdicts().reader().zoneOf(bench.job("load")))
                .isEqualTo(ZoneId.of("Europe/Berlin"));

        days.runs.save("extract", daily(2), "'timezone':'Asia/Tokyo'");

        assertThat(pipeline.reader.verdicts().reader().zoneOf(bench.job("load")))
                .isEqualTo(ZoneId.of("Asia/Tokyo"));
    }

    @ParameterizedTest
    @ValueSource(strings = {BY_DAY, BY_ROUND})
    void eachWayOfRepairTurnsItsDayGreen(String join) {
        pipeline.diamond(join);
        days.failing.addAll(
                List.of("left 03-03", "extract 03-04", "rates 03-05", "right 03-06", "left 03-06", "rates 03-07"));
        pipeline.until(7, 9);
        assertThat(pipeline.states(2)).isEqualTo(GREEN);
        assertThat(pipeline.states(3)).isEqualTo("success success failed success not_reached not_reached");
        assertThat(pipeline.states(8)).isEqualTo("waiting waiting waiting waiting waiting waiting");

        pipeline.during(() -> pipeline.resume(days.chain("extract", march(3, 2))));
        pipeline.rerun("extract", 4, false);
        pipeline.during(() -> pipeline.backfill("rates", 5, 5, "'chain':true"));
        pipeline.during(() -> bench.run("rates"));

        assertThat(pipeline.repair(2, 7)).containsExactly("left 03-06", "right 03-06", "join 03-06", "publish 03-06");
        for (int day = 2; day <= 7; day++) {
            assertThat(pipeline.states(day)).isEqualTo(GREEN);
            assertNewestInputs("join", day);
        }
        assertThat(pipeline.repair(2, 7)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"true,left", "true,rates", "false,left", "false,rates"})
    void aParentThatRanAgainAloneMakesAllBelowItStaleAndARepairTakesItsResult(boolean byDay, String parent) {
        pipeline.diamond(byDay ? BY_DAY : BY_ROUND);
        pipeline.withoutResult.add("extract");
        pipeline.until(3, 9);

        pipeline.rerun(parent, 2, true);

        assertThat(pipeline.states(2)).isEqualTo("success success success success stale stale");
        assertThat(pipeline.states(3)).isEqualTo(GREEN);
        assertThat(bench.orders).isEmpty();
        assertThat(pipeline.repair(2, 3)).containsExactly("join 03-02", "publish 03-02");
        assertNewestInputs("join", 2);
        assertThat(pipeline.states(2)).isEqualTo(GREEN);
    }

    @Test
    void aJoinThatRunsAgainGetsTheResultOfAParentThatRanAlone() {
        pipeline.diamond(BY_DAY);
        pipeline.until(2, 9);
        pipeline.rerun("rates", 2, true);

        pipeline.rerun("extract", 2, false);

        assertNewestInputs("join", 2);
    }

    @Test
    void aResumeTakesOverABranchThatWasRunAgainAndIsStillOffered() {
        pipeline.diamond(BY_ROUND);
        pipeline.withoutResult.add("extract");
        days.failing.add("left 03-02");
        pipeline.until(2, 9);
        pipeline.rerun("left", 2, false);
        ChainRun original = days.chain("extract", march(2, 2));
        List<ChainStep> steps = pipeline.chains.stored.records(original).steps();

        assertThat(pipeline.explainer().isRepeated(original, steps)).isFalse();
        assertThat(pipeline.during(() -> pipeline.resume(original))).containsExactly("join 03-02", "publish 03-02");

        assertNewestInputs("join", 2);
        assertThat(days.chain("extract", march(2, 2)).state()).isEqualTo(ChainRun.State.SUCCESS);
    }

    @Test
    void aFailedJoinOfARoundIsResumedWithTheCorrectedResult() {
        pipeline.diamond(BY_ROUND);
        days.failing.add("join 03-02");
        pipeline.until(2, 9);
        pipeline.rerun("extract", 2, false);

        pipeline.during(() -> days.resume(days.chain("rates", march(2, 3))));

        assertNewestInputs("join", 2);
        assertThat(pipeline.states(2)).isEqualTo(GREEN);
    }

    @ParameterizedTest
    @ValueSource(strings = {BY_DAY, BY_ROUND})
    void missedDaysAreBackfilledAndJoinOnce(String join) {
        pipeline.diamond(join);
        pipeline.until(2, 9);
        pipeline.outageUntil(5, 1);
        assertThat(pipeline.states(3)).isEqualTo("missed missed not_reached not_reached not_reached not_reached");

        RepairPlan plan = pipeline.startRepair(2, 4);
        assertThat(plan.backfills()).hasSize(2);
        assertThat(pipeline.startRepair(2, 4).backfills()).isEmpty();

        assertThat(pipeline.during(() -> {})).hasSize(12).doesNotHaveDuplicates();
        assertThat(pipeline.states(4)).isEqualTo(GREEN);
    }

    @Test
    void aRunWithOtherParametersIsOtherWork() {
        days.runs.save("extract", daily(2), "'params':{'region':{'default':'eu'}}");
        days.runs.save("left", "'parent_job':'extract'");
        days.failing.add("extract 03-02");
        pipeline.until(2, 9);

        pipeline.during(() -> pipeline.backfill("extract", 2, 2, "'chain':true,'params':{'region':'us'}"));

        assertThat(pipeline.verdict("extract", 2).state()).isEqualTo(VerdictState.FAILED);
        assertThat(pipeline.verdict("left", 2).state()).isEqualTo(VerdictState.NOT_REACHED);
        assertThat(bench.job("extract").state().status()).isEqualTo(JobStatus.FAILED);
        assertThat(pipeline.reader
                        .verdicts()
                        .reader()
                        .of(bench.job("left"), pipeline.chains.all().get(0))
                        .state())
                .isEqualTo(VerdictState.SUCCESS);
    }

    @Test
    void withoutAScheduleEachRunHasItsInstantWhateverItsParameters() {
        days.runs.save("extract", "'params':{'region':{'default':'eu'}}");
        days.runs.save("left", "'parent_job':'extract'");
        pipeline.until(2, 12);
        Instant at = bench.now;
        days.failing.add("left 03-02");
        pipeline.during(
                () -> pipeline.chains.run("extract", RunInput.NONE.withParams(new TreeMap<>(Map.of("region", "us")))));

        pipeline.during(() -> days.start("extract", at));

        assertThat(pipeline.reader.verdicts().reader().of(bench.job("left"), at).state())
                .isEqualTo(VerdictState.FAILED);
        assertThat(pipeline.repair(2, 2)).containsExactly("left 03-02");
    }

    @Test
    void aPlainRunRepairsOnlyADailyInstantThatIsDue() {
        days.runs.save("extract", daily(12));
        days.runs.save("rates", "'schedule':'@hourly'");
        days.failing.add("extract 03-02");
        pipeline.until(3, 9);
        days.failing.add("rates 03-03");
        pipeline.until(3, 10);

        pipeline.during(() -> Stream.of("extract", "rates").forEach(bench::run));

        assertThat(pipeline.verdict("extract", 2).state()).isEqualTo(VerdictState.FAILED);
        assertThat(pipeline.verdict("extract", 3).state()).isEqualTo(VerdictState.WAITING);
        assertThat(pipeline.reader
                        .verdicts()
                        .reader()
                        .of(bench.job("rates"), march(3, 10))
                        .state())
                .isEqualTo(VerdictState.FAILED);
    }

    @Test
    void aPlainRunMakesUpTheMissOfItsDay() {
        days.runs.save("extract", daily(2));
        pipeline.outageUntil(3, 9);

        pipeline.during(() -> bench.run("extract"));

        assertThat(days.missed("extract")).containsExactly(march(2, 2));
        assertThat(pipeline.backfill("extract", 2, 3, "'only':'missed'")).containsExactly(march(2, 2));
    }

    @Test
    void aFailureAndItsRepairBothOutlastTheirExecutions() {
        days.runs.save("extract", daily(2), "'keep':{'runs':1,'failures':1}");
        days.failing.addAll(List.of("extract 03-02", "extract 03-03", "extract 03-05"));
        pipeline.until(2, 9);
        pipeline.rerun("extract", 2, false);
        pipeline.until(9, 9);

        assertThat(bench.executions("extract")).hasSize(2);
        assertThat(pipeline.repair(2, 9)).containsExactly("extract 03-03", "extract 03-05");
        assertThat(pipeline.repair(2, 9)).isEmpty();
    }

    @Test
    void aLostRunIsUnknown() {
        days.runs.save("extract", daily(2), RunBench.FAR);
        bench.pass(Duration.between(bench.now, march(2, 2)));

        assertThat(pipeline.verdict("extract", 2).state()).isEqualTo(VerdictState.RUNNING);
        days.runs.loseFar();

        assertThat(pipeline.verdict("extract", 2).state()).isEqualTo(VerdictState.UNKNOWN);
    }

    /** A process can succeed before the cancellation reaches it. */
    @ParameterizedTest
    @CsvSource({"CANCELLED", "SUCCESS"})
    void aCancelledChainRunStartsNothingMoreAndIsRepairedOnlyOnRequest(ExecutionState reported) {
        pipeline.diamond(BY_DAY);
        bench.pass(Duration.between(bench.now, march(2, 2)));
        pipeline.end(pipeline.chains.take("extract"));
        String id = days.chain("extract", march(2, 2)).id();
        Caller limited = new Caller("anna", List.of(Grant.parse("run:left").orElseThrow()));
        assertThat(days.runs.queue.ask(request -> new Event.CancelChainRun(bench.now, request.by(limited), id)))
                .isEqualTo(new Outcome.Forbidden(Role.RUN, Optional.empty()));
        assertThat(bench.executions("left")).noneMatch(Execution::cancelAsked);

        days.runs.queue.ask(request -> new Event.CancelChainRun(bench.now, request, id));
        Stream.of("left", "right").forEach(job -> bench.finish(pipeline.chains.take(job), reported));
        pipeline.until(2, 9);

        assertThat(pipeline.states(2)).isEqualTo("success success cancelled cancelled cancelled cancelled");
        assertThat(pipeline.repair(2, 2)).isEmpty();
        assertThat(pipeline.repair(2, 2, VerdictState.CANCELLED)).hasSize(4);
        assertThat(pipeline.states(2)).isEqualTo(GREEN);
    }

    @ParameterizedTest
    @ValueSource(strings = {BY_DAY, BY_ROUND})
    void aStepThatIsMarkedAsDoneLetsTheOthersGoOn(String join) {
        pipeline.diamond(join);
        days.failing.add("left 03-02");
        pipeline.until(3, 9);
        assertThat(pipeline.mark(days.chain("extract", march(2, 2)), "right")).isInstanceOf(Outcome.NotResumable.class);

        assertThat(pipeline.during(() -> pipeline.mark(days.chain("extract", march(2, 2)), "left")))
                .containsExactly("join 03-02", "publish 03-02");

        days.runs.restart();
        assertThat(pipeline.states(2)).isEqualTo(GREEN);
        assertThat(pipeline.verdict("left", 2).run().orElseThrow().mark()).contains("(by hand)");
    }

    @Test
    void aHandlerIsNotNeededAndADisabledJobIsMissedOnceItIsEnabled() {
        days.runs.save("extract", daily(2));
        days.runs.save("left", "'parent_job':'extract','disabled':true");
        days.runs.save("right", "'needs':[{'job':'extract','on':'failure'}]");
        days.runs.save("publish", "'parent_job':'left'");
        pipeline.until(2, 9);
        assertThat(Stream.of("left", "right", "publish")
                        .map(job -> pipeline.verdict(job, 2).state().text()))
                .containsExactly("not_needed", "not_needed", "not_reached");
        assertThat(pipeline.repair(2, 2)).isEmpty();

        days.runs.save("left", "'parent_job':'extract'");

        assertThat(pipeline.verdict("left", 2).state()).isEqualTo(VerdictState.MISSED);
        assertThat(pipeline.repair(2, 2)).containsExactly("left 03-02", "publish 03-02");
    }

    @ParameterizedTest
    @ValueSource(strings = {BY_DAY, "'join':'all'"})
    void aJoinRunsOnceHoweverSoonTheFirstResumeOfItsDayEnds(String join) {
        pipeline.diamond(join);
        pipeline.until(3, 9);
        for (int day : List.of(2, 3)) {
            days.failing.addAll(List.of("extract 03-0" + day, "rates 03-0" + day));
            pipeline.rerun("extract", day, false);
            pipeline.rerun("rates", day, false);
        }

        assertThat(repairSlowly(2, 3, false))
                .containsExactlyInAnyOrderElementsOf(VerdictBench.JOBS.stream()
                        .flatMap(job -> Stream.of(job + " 03-02", job + " 03-03"))
                        .toList());
    }

    /** All that can run ends before the repair's next command arrives. */
    private List<String> repairSlowly(int from, int to, boolean withNewLeaders) {
        return pipeline.during(() -> pipeline.commands(pipeline.plan(from, to, Caller.SYSTEM))
                .forEach(command -> {
                    command.run();
                    pipeline.work();
                    if (withNewLeaders) {
                        days.runs.restart();
                    }
                }));
    }

    private void dayWithGaps() {
        dayWithGaps("'retries':0");
    }

    /** Both parents run every six hours. All of 2 March is joined, after two outages. */
    private void dayWithGaps(String fields) {
        days.runs.save("extract", "'schedule':'0 0 0/6 * * *'", fields);
        days.runs.save("rates", "'schedule':'0 0 0/6 * * *'", fields);
        days.runs.save("join", "'needs':[{'job':'extract'},{'job':'rates'}]", BY_DAY);
        pipeline.until(1, 23);
        pipeline.outageUntil(2, 5);
        days.failing.add("rates 03-02");
        pipeline.until(2, 11);
        pipeline.outageUntil(2, 17);
        pipeline.until(2, 23);
    }

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void aPeriodIsJoinedOnceHoweverSlowlyItsRepairIsStored(boolean scoped, boolean withNewLeaders) {
        dayWithGaps(scoped ? SCOPED : "'retries':0");

        assertThat(repairSlowly(2, 2, withNewLeaders))
                .hasSize(6)
                .containsOnlyOnce("join 03-02")
                .endsWith("join 03-02");
        assertThat(pipeline.repair(2, 2)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLastResumeBelowAnOverlapScopeStartsTheJoinUnlessItFails(boolean fails) {
        twoFailuresBelowAnOverlapScope();

        List<String> ran = pipeline.during(() -> {
            pipeline.startRepair(2, 2);
            pipeline.end(pipeline.chains.take("extract"));
            if (fails) {
                days.failing.add("extract 03-02");
            }
        });

        assertThat(ran)
                .isEqualTo(
                        List.of("extract 03-02", "extract 03-02", "join 03-02").subList(0, fails ? 2 : 3));
    }

    @Test
    void aJoinThatWasLeftToACancelledResumeIsNotDoneAndCanBeRepaired() {
        twoFailuresBelowAnOverlapScope();
        pipeline.startRepair(2, 2);
        pipeline.end(pipeline.chains.take("extract"));
        String last = days.chain("extract", march(2, 6)).id();

        days.runs.queue.ask(request -> new Event.CancelChainRun(bench.now, request, last));
        bench.finish(pipeline.chains.take("extract"), ExecutionState.CANCELLED);

        assertThat(pipeline.verdict("join", 2).state()).isEqualTo(VerdictState.NOT_REACHED);
        assertThat(pipeline.repair(2, 2)).isEmpty();
        assertThat(pipeline.repair(2, 2, VerdictState.CANCELLED)).containsExactly("extract 03-02", "join 03-02");
    }

    private void twoFailuresBelowAnOverlapScope() {
        days.runs.save("extract", "'schedule':'0 0 0/6 * * *'", SCOPED);
        days.runs.save("join", "'needs':[{'job':'extract'}]", BY_DAY);
        pipeline.until(1, 23);
        for (int hour : List.of(1, 7)) {
            days.failing.add("extract 03-02");
            pipeline.until(2, hour);
        }
        pipeline.until(2, 23);
    }

    @Test
    void aHoldThatIsNotReleasedExpires() {
        pipeline.diamond(BY_DAY);
        pipeline.until(2, 9);
        pipeline.holdJoins(Caller.SYSTEM, List.of(new JobName("left")));

        assertThat(pipeline.during(() -> pipeline.rerun("rates", 2, false))).containsExactly("rates 03-02");
        days.runs.restart();

        assertThat(pipeline.during(() -> bench.pass(Duration.ofMinutes(1))))
                .containsExactly("join 03-02", "publish 03-02");
    }

    @Test
    void nobodyHoldsTheJoinsOfAPipelineThatTheyMayNotRun() {
        pipeline.diamond(BY_DAY);
        pipeline.until(2, 9);
        Caller anna = new Caller("anna", List.of(Grant.parse("run:other").orElseThrow()));

        pipeline.holdJoins(anna, List.of(new JobName("left")));

        assertThat(pipeline.during(() -> pipeline.rerun("rates", 2, false))).contains("join 03-02");
    }

    @Test
    void aPeriodIsJoinedOnceAfterAllItsGapsAndFailuresAreRepaired() {
        dayWithGaps();

        List<String> ran = pipeline.repair(2, 2);

        assertThat(ran).filteredOn("extract 03-02"::equals).hasSize(2);
        assertThat(ran).filteredOn("rates 03-02"::equals).hasSize(3);
        assertThat(ran).containsOnlyOnce("join 03-02").endsWith("join 03-02");
        assertThat(pipeline.repair(2, 2)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"run", "stop", "disable"})
    void aJoinWaitsForTheRestOfARepairOnlyWhileThatCanGoOn(String next) {
        days.runs.save("extract", "'schedule':'0 0 6,18 * * *'");
        days.runs.save("rates", "'schedule':'0 0 12 * * *'");
        days.runs.save("join", "'needs':[{'job':'extract'},{'job':'rates'}]", BY_DAY);
        for (int day : List.of(2, 3)) {
            pipeline.until(day, 5);
            pipeline.outageUntil(day, 11);
            pipeline.until(day, 23);
        }
        pipeline.startRepair(2, 3);
        RunOrder firstDay = pipeline.chains.take("extract");
        assertThat(pipeline.during(() -> pipeline.rerun("rates", 3, false))).containsExactly("rates 03-03");

        List<String> ran = pipeline.during(() -> {
            switch (next) {
                case "stop" ->
                    days.runs.queue.ask(request -> new Event.StopBackfill(
                            bench.now,
                            request,
                            firstDay.job(),
                            pipeline.reader
                                    .backfills(bench.job("extract").state().uid())
                                    .earlier()
                                    .get(0)
                                    .id()));
                case "disable" -> days.runs.save("extract", "'schedule':'0 0 6,18 * * *','disabled':true");
                default -> pipeline.end(firstDay);
            }
        });

        if (next.equals("run")) {
            assertThat(ran).containsOnlyOnce("join 03-03").endsWith("join 03-03");
        } else {
            assertThat(ran).doesNotContain("join 03-03");
            assertThat(pipeline.verdict("join", 3).state())
                    .isEqualTo(next.equals("stop") ? VerdictState.NOT_REACHED : VerdictState.WAITING);
        }
    }

    @Test
    void theContinuationOfARepairKeepsItsGaps() {
        dayWithGaps();
        pipeline.startRepair(2, 2);
        Job extract = bench.job("extract");
        String id = pipeline.reader
                .backfills(extract.state().uid())
                .earlier()
                .get(0)
                .id();
        days.runs.queue.ask(request -> new Event.StopBackfill(bench.now, request, extract.name(), id));
        pipeline.work();

        BackfillRequest day =
                new BackfillRequest("2026-03-02T01:00:00Z", "2026-03-02", 1, BackfillRequest.Only.ALL, true, Map.of());

        assertThat(pipeline.backfill(bench.job("extract"), day, id)).containsExactly(march(2, 12));
    }

    @Test
    void aQueuedResumeGivesWayToTheFollowerOfARunByHand() {
        days.runs.queue.pool("db", 1);
        days.runs.save("extract", daily(2));
        days.runs.save("left", "'parent_job':'extract'", "'pools':{'db':1}");
        days.failing.addAll(List.of("left 03-02", "left 03-03"));
        pipeline.until(3, 9);
        pipeline.startRepair(2, 3);
        RunOrder holder = pipeline.chains.take("left");

        pipeline.rerun("extract", 3, false);

        assertThat(pipeline.during(() -> pipeline.end(holder))).containsExactly("left 03-02", "left 03-03");
        assertThat(pipeline.verdict("left", 3).state()).isEqualTo(VerdictState.SUCCESS);
    }

    @Test
    void aQueuedResumeGivesWayToARunByHandThatQueuesBehindIt() {
        days.runs.queue.pool("db", 1);
        days.runs.save("extract", daily(2), "'pools':{'db':1}");
        days.runs.save("left", "'parent_job':'extract'");
        days.failing.addAll(List.of("extract 03-02", "extract 03-03"));
        pipeline.until(3, 9);

        List<String> ran = pipeline.during(() -> {
            pipeline.startRepair(2, 3);
            pipeline.chains.run("extract", RunInput.NONE.withAt(march(3, 2)));
        });

        assertThat(ran).containsExactlyInAnyOrder("extract 03-02", "left 03-02", "extract 03-03", "left 03-03");
    }

    @ParameterizedTest
    @CsvSource({"false,2", "true,4"})
    void aQueuedResumeGivesWayToItsOwnJobRunByHandUnlessThatLacksResults(boolean withResults, int runs) {
        days.runs.queue.pool("db", 1);
        days.runs.save("extract", daily(2));
        days.runs.save("left", "'parent_job':'extract'", "'pools':{'db':1}");
        days.runs.save("publish", "'parent_job':'left'");
        if (!withResults) {
            pipeline.withoutResult.add("extract");
        }
        days.failing.addAll(List.of("left 03-02", "left 03-03"));
        pipeline.until(3, 9);

        List<String> ran = pipeline.during(() -> {
            pipeline.startRepair(2, 3);
            pipeline.chains.run("left", RunInput.NONE.withAt(march(3, 2)));
        });

        assertThat(ran).filteredOn(run -> run.endsWith("03-03")).hasSize(runs);
        assertThat(pipeline.processes)
                .filteredOn(
                        process -> process.job().equals("left") && process.day().equals("03-03"))
                .last()
                .matches(process -> process.inputs().containsKey("extract") == withResults, "has the results");
        assertThat(pipeline.verdict("left", 3).state()).isEqualTo(VerdictState.SUCCESS);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aRepairLosesNoResumeAtTheQueueLimit(int limit) {
        days.runs.save("extract", daily(2));
        days.runs.save("left", "'parent_job':'extract'", "'overlap':'queue','queue_limit':" + limit);
        days.failing.addAll(List.of("left 03-02", "left 03-03", "left 03-04"));
        pipeline.until(4, 9);

        assertThat(pipeline.repair(2, 4)).containsExactly("left 03-02", "left 03-03", "left 03-04");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    void aSuccessDoesNotComeBackOnceALaterFailureIsDeleted(int keptRuns) {
        days.runs.save("extract", daily(2));
        days.runs.save("left", "'parent_job':'extract'", "'keep':{'runs':" + keptRuns + ",'failures':1}");
        pipeline.until(3, 9);
        days.failing.addAll(List.of("left 03-02", "left 03-04"));
        pipeline.rerun("left", 2, false);

        pipeline.until(4, 9);

        assertThat(pipeline.verdict("left", 2).state()).isEqualTo(VerdictState.FAILED);
        assertThat(pipeline.verdict("left", 3).state()).isEqualTo(VerdictState.SUCCESS);
    }

    @Test
    void aStaleFollowerDoesNotTurnGreenOnceItsParentsRerunIsDeleted() {
        days.runs.save("extract", daily(2), "'keep':{'runs':1}");
        days.runs.save("left", "'parent_job':'extract'");
        pipeline.until(2, 9);
        pipeline.chains.run("extract", RunInput.NONE.withAt(march(2, 2)).withAlone(true));
        pipeline.work();
        assertThat(pipeline.verdict("left", 2).state()).isEqualTo(VerdictState.STALE);

        pipeline.until(3, 9);

        assertThat(pipeline.verdict("left", 2).state()).isEqualTo(VerdictState.STALE);
        assertThat(pipeline.verdict("left", 3).state()).isEqualTo(VerdictState.SUCCESS);
    }

    @Test
    void aJoinThatABackfillHasReachedIsNoLongerListedAsNotReached() {
        pipeline.diamond(BY_DAY);
        days.failing.add("extract 03-02");
        pipeline.until(2, 9);
        Supplier<Stream<String>> states = () -> Stream.of("join", "publish")
                .map(job -> pipeline.reader
                        .situations(Caller.SYSTEM)
                        .reasons(bench.job(job))
                        .get(0)
                        .state()
                        .text());
        assertThat(states.get()).containsOnly("not_reached");

        pipeline.during(() -> pipeline.backfill("extract", 2, 2, "'chain':true"));

        assertThat(states.get()).containsOnly("backfilled");
    }

    @Test
    void aMarkedStepClosesTheAlertOfItsOwnDay() {
        days.runs.save("extract", daily(2), "'expect':{'done_by':'06:00'}");
        days.runs.save("left", "'parent_job':'extract'");
        days.failing.addAll(List.of("extract 03-02", "extract 03-03"));
        pipeline.until(3, 9);

        for (int day : List.of(2, 3)) {
            assertThat(bench.job("extract").state().watch().alerts()).anyMatch(Alert::isOpen);
            pipeline.mark(
                    pipeline.chains
                            .stored
                            .find(pipeline.verdict("extract", day).chainRun().orElseThrow())
                            .orElseThrow(),
                    "extract");
        }

        assertThat(bench.job("extract").state().watch().alerts()).noneMatch(Alert::isOpen);
    }

    @Test
    void aJoinIsLeftIfTheCallerMayNotRepairItsOtherParent() {
        pipeline.diamond(BY_DAY);
        days.failing.addAll(List.of("left 03-02", "rates 03-02"));
        pipeline.until(2, 9);

        RepairPlan plan = pipeline.plan(
                2, 2, new Caller("anna", List.of(Grant.parse("run:left").orElseThrow())));

        assertThat(plan.follows()).isEmpty();
        assertThat(plan.left()).map(left -> left.verdict().job().value()).containsExactly("rates", "join", "publish");
    }

    @Test
    void aRepairStartsOnlyWhatTheCallerMayRun() {
        pipeline.diamond(BY_DAY);
        days.failing.addAll(List.of("left 03-02", "right 03-03"));
        pipeline.until(3, 9);

        RepairPlan plan = pipeline.plan(
                2, 3, new Caller("anna", List.of(Grant.parse("run:left").orElseThrow())));

        assertThat(plan.resumes())
                .singleElement()
                .matches(resume -> resume.jobs().equals(Set.of(new JobName("left"))));
        assertThat(plan.left()).first().matches(left -> left.why().contains("role run"));
    }

    @Test
    void aRetryOfABackfillLeavesOutADayThatWasRunAgain() {
        pipeline.diamond(BY_DAY);
        pipeline.outageUntil(5, 1);
        days.failing.addAll(List.of("extract 03-02", "extract 03-03"));
        pipeline.during(() -> pipeline.backfill("rates", 2, 3, "'chain':true"));
        pipeline.during(() -> pipeline.backfill("extract", 2, 3, "'chain':true"));

        pipeline.rerun("extract", 2, false);

        Backfill failed = pipeline.reader
                .facts(Caller.SYSTEM)
                .backfills()
                .apply(bench.job("extract").state().uid())
                .earlier()
                .get(0);
        assertThat(pipeline.reader.verdicts().madeUp(failed)).containsExactly(march(2, 2));
        assertThat(pipeline.backfill("extract", 2, 3, "'chain':true,'only':'failed'"))
                .containsExactly(march(3, 2));
    }

    @Test
    void aBackfillCountsNoDayThatLeftOutAFollowerItWasStartedFor() {
        days.runs.save("extract", daily(2));
        days.runs.save("left", "'parent_job':'extract'");
        days.runs.save("right", "'parent_job':'extract','disabled':true");
        String id = days.runs.backfill("extract", 2, true);
        pipeline.end(pipeline.chains.take("extract"));

        days.runs.save("left", "'parent_job':'extract','disabled':true");
        days.runs.restart();
        pipeline.work();

        assertThat(days.runs.progress(id)).isEqualTo("finished succeeded=1 failed=1");
    }

    @Test
    void aBackfillRepairsTheStatusOfTheNewestInstantAndItsDeadlineButNoCounter() {
        days.runs.save("extract", daily(2), "'expect':{'done_by':'06:00'}");
        days.failing.addAll(List.of("extract 03-02", "extract 03-03"));
        pipeline.until(3, 4);

        pipeline.during(() -> pipeline.backfill("extract", 2, 2, ""));
        assertThat(bench.job("extract").state().status()).isEqualTo(JobStatus.FAILED);
        assertThat(bench.job("extract").state().watch().owed()).contains(march(3, 6));
        pipeline.during(() -> pipeline.backfill("extract", 3, 3, ""));
        pipeline.until(3, 9);

        JobState state = bench.job("extract").state();
        assertThat(state.status()).isEqualTo(JobStatus.SUCCESS);
        assertThat(JobHealth.isFailing(bench.job("extract"))).isFalse();
        assertThat(state.watch().alerts()).noneMatch(Alert::isOpen);
        assertThat(List.of(state.successCount(), state.errorCount())).containsExactly(0L, 2L);
    }

    @Test
    void aRerunMeetsItsOwnDeadlineAlthoughANewerInstantHasRun() {
        days.runs.save("extract", daily(2), "'expect':{'done_by':'06:00'}");
        days.failing.addAll(List.of("extract 03-02", "extract 03-03"));
        pipeline.until(3, 4);
        assertThat(bench.job("extract").state().watch().alerts()).anyMatch(Alert::isOpen);

        pipeline.rerun("extract", 2, false);

        JobState state = bench.job("extract").state();
        assertThat(state.watch().alerts()).noneMatch(Alert::isOpen);
        assertThat(state.watch().owed()).contains(march(3, 6));
        assertThat(state.status()).isEqualTo(JobStatus.FAILED);
    }

    @Test
    void aSuccessForAnEarlierDayClosesNoAlertAfterTheClockWasSetBack() {
        days.runs.save("extract", daily(2), "'expect':{'done_by':'06:00'}");
        days.failing.addAll(List.of("extract 03-02", "extract 03-03"));
        pipeline.until(3, 9);
        bench.setClockBack(Duration.ofMinutes(5));

        pipeline.during(() -> pipeline.backfill("extract", 2, 2, ""));

        assertThat(bench.job("extract").state().watch().alerts()).anyMatch(Alert::isOpen);
    }

    @Test
    void theLateFailureOfAnOlderRunDoesNotUndoTheSuccessOfABackfill() {
        days.runs.save("extract", daily(2));
        bench.pass(Duration.between(bench.now, march(2, 2)));
        RunOrder slow = pipeline.chains.take("extract");
        bench.pass(Duration.ofSeconds(1));
        pipeline.during(() -> pipeline.backfill("extract", 2, 2, ""));

        days.failing.add("extract 03-02");
        pipeline.end(slow);

        assertThat(pipeline.verdict("extract", 2).state()).isEqualTo(VerdictState.SUCCESS);
        assertThat(bench.job("extract").state().status()).isEqualTo(JobStatus.SUCCESS);
        assertThat(bench.job("extract").state().errorCount()).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPeriodWaitsForAnEarlierRunThatIsStillUnderWay(boolean newLeader) {
        days.runs.save("extract", "'schedule':'0 0 2,4 * * *'");
        days.runs.save("join", "'parent_job':'extract'", BY_DAY);
        bench.pass(Duration.between(bench.now, march(2, 2)));
        RunOrder slow = pipeline.chains.take("extract");
        pipeline.until(2, 5);
        if (newLeader) {
            days.runs.restart();
        }
        assertThat(pipeline.last("join", 2)).isEmpty();
        assertThat(pipeline.verdict("join", 2).state()).isEqualTo(VerdictState.WAITING);

        assertThat(pipeline.during(() -> pipeline.end(slow))).containsExactly("extract 03-02", "join 03-02");

        assertThat(pipeline.last("join", 2).orElseThrow().inputs()).containsEntry("extract", "0");
        assertThat(pipeline.verdict("join", 2).state()).isEqualTo(VerdictState.SUCCESS);
        assertThat(pipeline.chains.all()).allMatch(run -> run.state() == ChainRun.State.SUCCESS);
    }

    @Test
    void rerunsOfTwoParentsAtOnceRepeatTheirPeriodOnce() {
        pipeline.diamond(BY_DAY);
        pipeline.until(2, 9);

        List<String> ran =
                pipeline.during(() -> Stream.of("rates", "extract").forEach(job -> days.start(job, march(2, 12))));

        assertThat(ran).hasSize(6).doesNotHaveDuplicates();
        assertNewestInputs("join", 2);
    }

    @Test
    void anIncompleteRoundIsReportedWhenTheNextOneEndsAndCanBeMadeUp() {
        pipeline.diamond(BY_ROUND);
        days.failing.add("rates 03-02");
        pipeline.until(3, 9);
        pipeline.rerun("rates", 3, false);
        assertThat(days.missed("join")).isEmpty();

        pipeline.until(6, 9);
        assertThat(days.missed("join")).containsExactly(march(2, 2));
        pipeline.rerun("rates", 2, false);

        assertThat(days.missed("join")).isEmpty();
    }

    @Test
    void aFollowerThatRanWithoutItsParentsResultIsStale() {
        pipeline.diamond(BY_DAY);
        days.failing.add("publish 03-02");
        pipeline.until(2, 9);

        pipeline.during(() -> bench.run("publish"));

        assertThat(pipeline.verdict("publish", 2).state()).isEqualTo(VerdictState.STALE);
        assertThat(pipeline.repair(2, 2)).containsExactly("publish 03-02");
        assertNewestInputs("publish", 2);
    }

    @Test
    void aRepairOfSeveralHoursRepeatsTheirJoinOnceAndSaysSo() {
        days.runs.save("extract", "'schedule':'0 0 2,4,6 * * *'");
        days.runs.save("join", "'parent_job':'extract'", BY_DAY);
        for (int hour : List.of(3, 5)) {
            days.failing.add("extract 03-02");
            pipeline.until(2, hour);
        }
        pipeline.until(2, 9);

        assertThat(pipeline.plan(2, 2, Caller.SYSTEM).follows())
                .extracting(Verdict::job)
                .containsExactly(new JobName("join"));
        assertThat(pipeline.repair(2, 2)).containsExactly("extract 03-02", "extract 03-02", "join 03-02");
    }

    @Test
    void aCleanUpRunsAgainAfterAMark() {
        days.runs.save("extract", daily(2));
        days.runs.save("left", "'parent_job':'extract'");
        days.runs.save("publish", "'needs':[{'job':'left','on':'always'}]");
        days.failing.add("extract 03-02");
        pipeline.until(2, 9);

        assertThat(pipeline.during(() -> pipeline.mark(days.chain("extract", march(2, 2)), "extract")))
                .containsExactly("left 03-02", "publish 03-02");
    }

    @Test
    void aMarkOutlastsItsChainRun() {
        pipeline.diamond(BY_DAY);
        days.failing.add("left 03-02");
        pipeline.until(2, 9);
        pipeline.during(() -> pipeline.mark(days.chain("extract", march(2, 2)), "left"));

        Batch restore = new Batch();
        pipeline.chains.keys(StoredKinds.CHAIN_RUNS).forEach(restore::delete);
        assertThat(bench.store.commit(restore)).isInstanceOf(CommitResult.Committed.class);

        assertThat(pipeline.verdict("left", 2).state()).isEqualTo(VerdictState.SUCCESS);
        assertThat(pipeline.plan(2, 2, Caller.SYSTEM).resumes()).isEmpty();
    }

    @Test
    void aStaleRunDoesNotTurnGreenWhenItsParentsRerunExpires() {
        days.runs.save("extract", daily(2), "'keep':{'runs':2}");
        days.runs.save("left", "'parent_job':'extract'");
        days.runs.save("publish", "'parent_job':'left'");
        pipeline.until(3, 9);
        pipeline.rerun("extract", 2, true);

        pipeline.until(6, 9);

        assertThat(pipeline.verdict("publish", 2).state()).isEqualTo(VerdictState.STALE);
        assertThat(pipeline.verdict("publish", 4).state()).isEqualTo(VerdictState.SUCCESS);
    }

    @Test
    void aFailureInTheResumeOfASingleBranchIsKnownAboveAndBesideIt() {
        pipeline.diamond(BY_ROUND);
        pipeline.until(2, 9);
        pipeline.rerun("right", 2, false);
        days.failing.add("left 03-02");

        List<String> ran = pipeline.during(() -> pipeline.resume(days.chain("right", march(2, 12))));

        assertThat(ran).contains("extract 03-02", "left 03-02");
        assertThat(pipeline.verdict("left", 2).state()).isEqualTo(VerdictState.FAILED);
        assertThat(pipeline.repair(2, 2)).containsExactly("left 03-02", "join 03-02", "publish 03-02");
    }

    @ParameterizedTest
    @ValueSource(strings = {BY_DAY, BY_ROUND})
    void aJoinTakesTheResultOfTheNewerRunEvenIfAnOlderOneEndsLast(String join) {
        pipeline.diamond(join);
        pipeline.outageUntil(2, 9);
        days.start("rates", march(2, 12));
        bench.pass(Duration.ofSeconds(1));
        days.start("rates", march(2, 12));
        RunOrder older = bench.orders.remove(0);
        pipeline.work();
        int newer = pipeline.last("rates", 2).orElseThrow().number();
        pipeline.end(older);
        days.runs.restart();

        pipeline.rerun("extract", 2, false);

        assertThat(pipeline.last("join", 2).orElseThrow().inputs()).containsEntry("rates", Integer.toString(newer));
        assertThat(pipeline.states(2)).isEqualTo(GREEN);
    }

    @ParameterizedTest
    @ValueSource(strings = {BY_DAY, BY_ROUND})
    void aRepairOfTwoIndependentParentsRunsTheirJoinOnce(String join) {
        pipeline.diamond(join);
        days.failing.add("rates 03-02");
        pipeline.until(2, 9);
        pipeline.rerun("extract", 2, true);

        assertThat(pipeline.repair(2, 2))
                .containsExactlyInAnyOrder("rates 03-02", "left 03-02", "right 03-02", "join 03-02", "publish 03-02");
        assertThat(pipeline.states(2)).isEqualTo(GREEN);
    }

    @Test
    void aContinuedBackfillLeavesOutOnlyWhatWasDoneSinceItBegan() {
        days.runs.save("extract", daily(2));
        pipeline.until(5, 9);
        pipeline.backfill("extract", 2, 5, "");
        Job job = bench.job("extract");
        BackfillHistory before = pipeline.reader
                .facts(Caller.SYSTEM)
                .backfills()
                .apply(job.state().uid());
        String id = before.earlier().get(0).id();
        days.runs.queue.ask(request -> new Event.StopBackfill(bench.now, request, job.name(), id));
        pipeline.work();
        pipeline.rerun("extract", 4, false);

        Backfill stopped =
                StoredKinds.BACKFILLS.find(bench.store, bench.layout.keys(), id).orElseThrow();
        BackfillRequest rest =
                stopped.remainder(before.plans().apply(id).orElseThrow()).orElseThrow();

        assertThat(pipeline.backfill(bench.job("extract"), rest, id)).containsExactly(march(3, 2), march(5, 2));
    }

    @Test
    void explainAnswersForTheDayWhicheverParentGivesTheTime() {
        pipeline.diamond(BY_DAY);
        days.failing.add("rates 03-03");
        pipeline.until(4, 9);
        pipeline.rerun("rates", 3, false);
        pipeline.rerun("rates", 4, true);

        SituationReader situations = pipeline.reader.situations(Caller.SYSTEM);

        assertThat(Stream.of(march(2, 2), march(2, 3), march(3, 2), march(3, 3), march(4, 2))
                        .map(at -> situations
                                .at(bench.job("join"), at)
                                .get(0)
                                .state()
                                .text()))
                .containsExactly("success", "success", "success", "success", "stale");
    }

    /** One staging file: extract writes it, and left reads it. */
    private void staging() {
        days.runs.save("extract", PipelineBench.daily(2), SCOPED);
        days.runs.save("left", "'parent_job':'extract'");
        days.runs.save("publish", "'needs':[{'job':'left','on':'always'}]");
    }

    @ParameterizedTest
    @CsvSource({"4, left 03-04 publish 03-04, ''", "3, '', extract 03-03 left 03-03 publish 03-03"})
    void belowAnOverlapScopeARepairAsksIfAnotherChainRunHasBegunSince(int day, String plain, String chosen) {
        staging();
        days.failing.add("left 03-0" + day);
        pipeline.until(4, 9);

        assertThat(String.join(" ", pipeline.repair(2, 4))).isEqualTo(plain);
        assertThat(String.join(" ", pipeline.repairFrom(2, 4, "extract"))).isEqualTo(chosen);
        assertThat(pipeline.repair(2, 4)).isEmpty();
    }

    @Test
    void aRepairContinuesTheNewestDayBeforeItsOwnBackfillOverwritesTheFiles() {
        staging();
        pipeline.outageUntil(3, 9);
        days.failing.add("left 03-04");
        pipeline.until(4, 9);

        assertThat(pipeline.repair(3, 4)).startsWith("left 03-04", "publish 03-04", "extract 03-03");
    }

    @Test
    void aRepairThatMayNotSeeTheFirstJobLeavesAnOverwrittenDayAndDoesNotNameIt() {
        staging();
        days.failing.add("left 03-02");
        pipeline.until(3, 9);

        RepairPlan plan = pipeline.plan(
                2, 3, new Caller("anna", List.of(Grant.parse("run:left").orElseThrow())));

        assertThat(plan.startedJobs()).isEmpty();
        assertThat(plan.left())
                .extracting(RepairPlan.Left::why)
                .singleElement()
                .asString()
                .contains("share files")
                .doesNotContain("extract");
    }
}
