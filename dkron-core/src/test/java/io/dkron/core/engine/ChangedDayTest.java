package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.daily;
import static io.dkron.core.engine.PipelineBench.march;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Grant;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunInput;
import io.dkron.core.job.JobName;
import io.dkron.core.verdict.ChangedDay;
import io.dkron.core.verdict.RepairPlan;
import io.dkron.core.verdict.RerunAdvisor;
import io.dkron.core.verdict.VerdictState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Repairs of days whose conditions were edited since. {@link AddedStepTest} has the edits of steps. */
class ChangedDayTest extends BranchFixture {
    private void takeLeft() {
        branches();
        chains.succeed("extract", Map.of("mode", "all"));
    }

    /** @param start empty text if it takes a new run */
    private void assertAsks(String start, String... undone) {
        assertThat(change()).endsWith(" [" + start + "]");
        assertThat(planFrom().left()).anyMatch(left -> left.why().startsWith("the day has changed"));
        assertThat(pipeline.repair(2, 2)).isEmpty();
        for (ChainRun run : chains.all()) {
            if (resumeRefusal(run).isEmpty()) {
                assertThat(pipeline.resume(run)).as("nothing to resume").isInstanceOf(Outcome.NotResumable.class);
            } else {
                assertThat(resumeRefusal(run).orElseThrow())
                        .endsWith(
                                start.isEmpty()
                                        ? "dkron job run extract --at 2026-03-02T02:00:00Z"
                                        : "--start " + start.replace(" ", ""));
            }
        }
        assertThat(undone).allMatch(job -> pipeline.verdict(job, 2).state().needsRepair());
    }

    private void assertOnlyARerunOfExtractRepairs(String... undone) {
        assertAsks("extract", undone);

        assertThat(repairFrom("join")).isEmpty();
        pipeline.commands(planFrom("extract")).forEach(Runnable::run);
        chains.succeed("extract", Map.of("mode", "new"));
        chains.succeed("right");
        chains.succeed("join");
        assertThat(verdict("join")).isEqualTo("success");
        assertThat(change()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void p52ARepairDoesNotDropAFailedBranchWhoseValueWasRenamed(boolean expired) {
        branches();
        runs.save("publish", "'parent_job':'extract'");
        chains.succeed("extract", Map.of("mode", "all"));
        chains.fail("left", 1);
        chains.fail("publish", 1);
        runs.save("left", when("everything"));

        if (expired) {
            new StoreEditor(bench).expireChainRuns();
        }

        assertOnlyARerunOfExtractRepairs("left", "join");
    }

    @ParameterizedTest
    @ValueSource(strings = {"left", "join"})
    void p52RemovingTheBranchThatWasTakenDoesNotCompleteTheDay(String failed) {
        takeLeft();
        if (failed.equals("join")) {
            chains.succeed("left");
        }
        chains.fail(failed, 1);
        runs.save("join", "'needs':[{'job':'right'}]");
        bench.delete("left", false);

        assertOnlyARerunOfExtractRepairs("join");
    }

    @Test
    void p52AResumeIsRefusedOnlyIfItWouldDropTheFailedStepWhoseConditionWasEdited() {
        branches();
        runs.save("publish", "'parent_job':'extract'");
        chains.succeed("extract", Map.of("mode", "all"));
        chains.fail("left", 1);
        chains.fail("publish", 1);
        assertThat(resumeRefusal(chains.newest())).isEmpty();
        runs.save("left", when("everything"));

        assertThat(resumeRefusal(chains.newest())).get().asString().contains("would leave out an undone step");
        assertThat(resumeRefusal(chains.newest(), "left")).get().asString().endsWith("--from extract");
        assertThat(resumeRefusal(chains.newest(), "publish")).isEmpty();
        pipeline.resume(chains.newest(), "publish");
        chains.succeed("publish");
        assertThat(verdict("left")).isEqualTo("failed");

        runs.save("right", when("all"));
        assertThat(change()).as("although the other branch takes the value now").isEqualTo("left-out [extract]");
    }

    @Test
    void p52ASuccessfulBranchIsNotRepeatedIfThatWouldDropItsFailedJoin() {
        takeLeft();
        chains.succeed("left");
        chains.fail("join", 1);
        assertThat(resumeRefusal(chains.newest(), "left")).isEmpty();
        runs.save("left", when("everything"));

        assertThat(resumeRefusal(chains.newest(), "left")).get().asString().endsWith("--from extract");
        assertThat(resumeRefusal(chains.newest())).isEmpty();
        assertThat(pipeline.during(() -> pipeline.resume(chains.newest()))).containsExactly("join 03-02");
    }

    private Optional<String> markRefusal(String job) {
        JobName name = new JobName(job);
        return pipeline.explainer()
                .droppedByMark(
                        pipeline.explainer()
                                .forMark(chains.stored.records(chains.newest()), name)
                                .orThrow(),
                        name);
    }

    @Test
    void p52AMarkIsRefusedIfABranchBelowItWouldBeDropped() {
        runs.save("extract", daily(2));
        runs.save("rates", "'parent_job':'extract'");
        String needs = "'needs':[{'job':'rates'},{'job':'extract','when':{'mode':'M'}}]";
        runs.save("left", needs.replace("M", "all"));
        passUntil(2, 2);
        chains.succeed("extract", Map.of("mode", "all"));
        chains.fail("rates", 1);
        assertThat(markRefusal("rates")).isEmpty();
        edit("left", needs.replace("M", "everything"));

        assertThat(markRefusal("rates")).get().asString().endsWith("--from extract");
    }

    @Test
    void theBranchThatWasCutOffCanItselfBeMarkedAsDone() {
        takeLeft();
        chains.fail("left", 1);
        runs.save("left", when("everything"));

        assertThat(markRefusal("left")).isEmpty();
        assertThat(pipeline.during(() -> pipeline.mark(chains.newest(), "left")))
                .containsExactly("join 03-02");
    }

    @Test
    void p52AMarkOfTheFirstJobIsRefusedIfItsParameterTakesNoBranch() {
        regions();
        chains.fail("extract", 1);
        edit("left", inRegion("europe"));

        assertThat(markRefusal("extract")).get().asString().endsWith("dkron job run extract --at 2026-03-02T02:00:00Z");
    }

    @Test
    void theAdviceAsksForTheParametersThatWereNotTheDefaults() {
        regions();
        chains.succeed("extract");
        chains.succeed("left");
        chains.succeed("join");
        pipeline.request(
                "extract", RunInput.NONE.withAt(march(2, 2)).withParams(new TreeMap<>(Map.of("region", "us"))));
        chains.succeed("extract");
        chains.fail("right", 1);
        edit("right", inRegion("america"));

        assertThat(resumeRefusal(chains.newest()))
                .get()
                .asString()
                .contains("dismiss")
                .endsWith("Z -p region=<value>");
    }

    @Test
    void p52ANewResultDoesNotHelpIfTheParameterWasRenamedToo() {
        String both = "'params':{'region':{'default':'','inherit':true}},'when':{'region':'R'},";
        runs.save("extract", daily(2), "'params':{'region':{'default':'eu'}}");
        runs.save("left", both.replace("R", "eu") + when("all"));
        passUntil(2, 2);
        chains.succeed("extract", Map.of("mode", "all"));
        chains.fail("left", 1);
        runs.save("left", both.replace("R", "europe") + when("everything"));

        assertAsks("", "left");
        assertThat(resumeRefusal(chains.newest(), "extract")).isPresent();
    }

    @Test
    void p52TheAdviceBeginsAboveAllForksThatWereEdited() {
        String below = "'needs':[{'job':'left','when':{'size':'S'}}]";
        runs.save("extract", daily(2));
        runs.save("left", when("all"));
        runs.save("join", below.replace("S", "big"));
        passUntil(2, 2);
        chains.succeed("extract", Map.of("mode", "all"));
        chains.succeed("left", Map.of("size", "big"));
        chains.fail("join", 1);
        runs.save("join", below.replace("S", "large"));
        assertAsks("left", "join");

        runs.save("left", when("everything"));
        assertAsks("extract", "join");
    }

    private void renameLeft(String mode) {
        bench.pass(Duration.ofSeconds(2));
        runs.save("rates", when(mode));
        runs.save("join", "'needs':[{'job':'rates','optional':true},{'job':'right','optional':true}]");
        bench.delete("left", false);
    }

    @Test
    void p52ARepairDoesNotDropTheJoinOfAFailedBranchThatWasRenamedWithItsValue() {
        takeLeft();
        chains.fail("left", 1);
        renameLeft("everything");

        assertOnlyARerunOfExtractRepairs("join");
    }

    @Test
    void aNewBranchThatIsNotTakenDoesNotHoldUpARepair() {
        takeLeft();
        chains.succeed("left");
        chains.fail("join", 1);
        bench.pass(Duration.ofSeconds(2));
        runs.save("rates", when("other"));
        runs.save(
                "join",
                "'needs':[{'job':'left','optional':true},{'job':'right','optional':true},{'job':'rates','optional':true}]");

        assertThat(pipeline.repair(2, 2)).containsExactly("join 03-02");
    }

    @ParameterizedTest
    @CsvSource({"left,'left, rates'", "rates,'left, rates'"})
    void p52ARepairDoesNotDropAFailedJoinOfAnyParentWhoseValueWasRenamed(String starter, String start) {
        runs.save("extract", daily(2));
        runs.save("left", "'parent_job':'extract'");
        runs.save("rates", "'parent_job':'extract'");
        String needs = "'join':'any','needs':[{'job':'left','when':{'mode':'M'}},{'job':'rates','when':{'mode':'M'}}]";
        runs.save("join", needs.replace("M", "all"));
        passUntil(2, 2);
        chains.succeed("extract");
        List.of("left", "rates")
                .forEach(job -> chains.succeed(job, Map.of("mode", job.equals(starter) ? "all" : "none")));
        chains.fail("join", 1);
        runs.save("join", needs.replace("M", "everything"));

        assertAsks(start, "join");

        runs.save("join", needs.replace("M", "none"));
        assertThat(pipeline.repair(2, 2)).as("the other parent has that value").containsExactly("join 03-02");
    }

    private void failInRegion() {
        regions();
        chains.succeed("extract");
        chains.fail("left", 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void p52ARepairDoesNotDropAFailedStepWhoseConditionOnAParameterWasEdited(boolean expired) {
        failInRegion();
        runs.save("extract", daily(2), "'params':{'region':{'default':'europe'}}");
        runs.save("left", inRegion("europe"));
        if (expired) {
            new StoreEditor(bench).expireChainRuns();
        }

        assertAsks("", "left", "join");

        assertThat(pipeline.during(() -> pipeline.request("extract", RunInput.NONE.withAt(march(2, 2)))))
                .containsExactly("extract 03-02", "left 03-02", "join 03-02");
        assertThat(verdict("join")).isEqualTo("success");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ",{'job':'rates'}"})
    void p52RemovingTheFailedBranchAboveAJoinByPeriodDoesNotCompleteTheDay(String independent) {
        branches();
        runs.save("rates", daily(3));
        runs.save(
                "join",
                "'needs':[{'job':'left','optional':true},{'job':'right','optional':true}" + independent + "]",
                PipelineBench.BY_DAY);
        chains.succeed("extract", Map.of("mode", "all"));
        chains.fail("left", 1);
        passUntil(2, 3);
        chains.succeed("rates");
        runs.save("join", "'needs':[{'job':'right'}" + independent + "]", PipelineBench.BY_DAY);
        bench.delete("left", false);

        assertOnlyARerunOfExtractRepairs("join");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void p52ReplacingAParentByTheUntakenBranchDoesNotCompleteTheDay(boolean joinRan) {
        branches();
        runs.save("publish", "'parent_job':'extract'");
        runs.save("join", "'needs':[{'job':'left'},{'job':'publish'}]");
        chains.succeed("extract", Map.of("mode", "all"));
        chains.succeed("publish");
        if (joinRan) {
            chains.succeed("left");
        }
        chains.fail(joinRan ? "join" : "left", 1);
        runs.save("join", "'needs':[{'job':'right'},{'job':'publish'}]");
        bench.delete("left", false);

        assertAsks("extract", "join");
    }

    @Test
    void p52ANewBranchThatARepairWouldNotRunDoesNotReplaceTheFailedOne() {
        takeLeft();
        chains.fail("left", 1);
        bench.pass(Duration.ofSeconds(2));
        runs.save("left", when("everything"));
        runs.save("rates", when("all"));

        assertAsks("extract", "left", "join");
    }

    @Test
    void p52ARepairDoesNotDropAStepThatMissedItsDeadlineBeforeItsValueWasRenamed() {
        branches();
        runs.save("left", when("all"), "'chain_timeout':'1m'");
        bench.pass(Duration.ofMinutes(2));
        chains.succeed("extract", Map.of("mode", "all"));
        assertThat(verdict("left")).isEqualTo("failed chain-timeout");
        runs.save("left", when("everything"));

        assertOnlyARerunOfExtractRepairs("left", "join");
    }

    @Test
    void aPeriodWhoseRerunTakesTheOtherBranchNoLongerNeedsItsJoin() {
        branches();
        runs.save("rates", daily(3));
        runs.save("join", "'needs':[{'job':'left'},{'job':'rates'}]", PipelineBench.BY_DAY);
        chains.succeed("extract", Map.of("mode", "all"));
        chains.fail("left", 1);
        passUntil(2, 3);
        chains.succeed("rates");
        passUntil(2, 4);

        pipeline.resume(pipeline.days.chain("extract", march(2, 2)), "extract");
        chains.succeed("extract", Map.of("mode", "new"));
        chains.succeed("right");

        assertThat(verdict("join")).isEqualTo("not_needed when");
    }

    @Test
    void aJoinOfAnUntakenBranchIsNotNeededOnceItsOtherParentIsRepairedAlone() {
        branches();
        runs.save("publish", "'parent_job':'extract'");
        runs.save("join", "'needs':[{'job':'right'},{'job':'publish'}]");
        chains.succeed("extract", Map.of("mode", "all"));
        chains.succeed("left");
        chains.fail("publish", 1);
        bench.toggle("publish");
        assertThat(pipeline.plan(2, 2, Caller.SYSTEM).left())
                .isNotEmpty()
                .noneMatch(left -> left.why().contains("edited"));
        bench.toggle("publish");

        pipeline.rerun("publish", 2, true);

        assertThat(verdict("join")).isEqualTo("not_needed when");
    }

    private static String afterRates(String mode) {
        return "'needs':[{'job':'extract','when':{'mode':'" + mode + "'}},{'job':'rates'}]";
    }

    @Test
    void p52ANewParentDoesNotMakeARepairDropAFailedBranch() {
        takeLeft();
        chains.fail("left", 1);
        edit("rates", "'parent_job':'extract'");
        edit("left", afterRates("everything"));

        assertAsks("extract", "left", "join");
    }

    private void holdUpLeft(String mode) {
        branches();
        runs.save("rates", "'parent_job':'extract'");
        runs.save("left", afterRates("all"));
        chains.succeed("extract", Map.of("mode", mode));
        chains.fail("rates", 1);
    }

    @Test
    void p52RepairingAnotherParentDoesNotDropABranchWhoseValueWasRenamed() {
        holdUpLeft("all");
        edit("left", afterRates("everything"));

        assertAsks("extract", "rates", "left", "join");
    }

    @Test
    void anEditOfAStepThatWasNeverNeededHoldsUpNoRepair() {
        holdUpLeft("none");
        edit("left", afterRates("all"), "'retries':1");

        assertThat(pipeline.repair(2, 2)).containsExactly("rates 03-02");
        assertThat(verdict("join")).isEqualTo("not_needed when");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void p52ARunByHandAboveDoesNotMakeARepairDropABranchWhoseValueWasRenamed(boolean stale) {
        takeLeft();
        chains.report(chains.take("left"), stale ? 0 : 1, Map.of());
        pipeline.work();
        chains.run("extract", RunInput.NONE.withAt(march(2, 2)).withAlone(true));
        chains.succeed("extract", Map.of("mode", "all"));
        edit("left", when("everything"));

        assertThat(pipeline.repair(2, 2)).isEmpty();

        assertThat(verdict("left")).startsWith(stale ? "stale" : "failed");
        assertAsks("extract", "left", "join");
    }

    @Test
    void p52JudgingOneBranchDoesNotDropAnotherThatWasNeverReached() {
        branches();
        chains.fail("extract", 1);
        chains.run("extract", RunInput.NONE.withAt(march(2, 2)).withAlone(true));
        chains.succeed("extract", Map.of("mode", "all"));
        new StoreEditor(bench).expireChainRuns();
        edit("left", when("everything"));

        assertAsks("extract", "left", "join");
    }

    private void failAboveRegions() {
        regions();
        chains.fail("extract", 1);
    }

    @Test
    void p52AFailedFirstJobIsNotRepairedWithAValueThatWasRenamed() {
        failAboveRegions();
        edit("extract", daily(2), "'params':{'region':{'default':'europe'}}");
        edit("left", inRegion("europe"));

        assertAsks("", "extract", "left", "join");
    }

    @Test
    void p52RepairingASiblingDoesNotDropTheJoinOfARemovedBranch() {
        branches();
        runs.save("publish", "'parent_job':'extract'");
        chains.succeed("extract", Map.of("mode", "all"));
        chains.fail("left", 1);
        chains.fail("publish", 1);
        runs.save("join", "'needs':[{'job':'right'}]");
        bench.delete("left", false);

        pipeline.repair(2, 2);

        assertThat(pipeline.verdict("join", 2).state().needsRepair())
                .as(verdict("join"))
                .isTrue();
    }

    @Test
    void p52ARepairDoesNotDropAStepThatWasSkippedBeforeItsValueWasRenamed() {
        branches();
        bench.toggle("left");
        chains.succeed("extract", Map.of("mode", "all"));
        runs.save("left", when("everything"), "'disabled':false");

        assertOnlyARerunOfExtractRepairs("left", "join");
    }

    @Test
    void p52ARepairDoesNotDropACancelledStepWhoseValueWasRenamed() {
        takeLeft();
        runs.queue.ask(request ->
                new Event.CancelChainRun(bench.now, request, chains.newest().id()));
        bench.finish(chains.take("left"), ExecutionState.CANCELLED);
        runs.save("left", when("everything"));

        assertThat(pipeline.repair(2, 2, VerdictState.CANCELLED)).isEmpty();

        assertThat(verdict("left")).isEqualTo("cancelled");
    }

    @Test
    void aCallerWhoCannotSeeTheStepToStartFromGetsNoCommand() {
        takeLeft();
        chains.fail("left", 1);
        edit("left", when("everything"));
        RerunAdvisor advisor = new RerunAdvisor(
                pipeline.reader.verdicts().reader(),
                new Caller("anna", List.of(Grant.parse("run:left").orElseThrow())));

        ChangedDay day = planFrom().changed().getFirst();

        assertThat(advisor.startOf(day)).isEmpty();
        assertThat(advisor.describe(day))
                .contains("a job that you may not read")
                .doesNotContain("extract");
    }

    @Test
    void nothingBelowAChosenStepStartsIfTheCallerMayNotRunThatStep() {
        takeLeft();
        chains.fail("left", 1);
        edit("left", when("everything"));
        Caller limited = new Caller(
                "anna",
                Stream.of("read:*", "run:left")
                        .map(grant -> Grant.parse(grant).orElseThrow())
                        .toList());

        RepairPlan plan = pipeline.planDays(List.of("extract", "left"), 2, 2, limited, Set.of("extract"));

        assertThat(plan.starts()).isEmpty();
        assertThat(plan.left()).extracting(RepairPlan.Left::why).contains("you lack the role run for it");
    }
}
