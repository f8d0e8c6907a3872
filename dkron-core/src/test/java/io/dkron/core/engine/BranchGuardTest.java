package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.daily;
import static io.dkron.core.engine.PipelineBench.march;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.core.access.Caller;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunRecords;
import io.dkron.core.chain.StepReason;
import io.dkron.core.execution.RunInput;
import io.dkron.core.job.JobName;
import io.dkron.core.verdict.GuardLimitException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reruns that get the same value as before, after an edit has left that value without a branch. */
class BranchGuardTest extends BranchFixture {
    enum Rerun {
        RESUME,
        RESUME_WITH_FAILOVER,
        NEW_RUN,
        NEW_RUN_WITH_FAILOVER,
        BACKFILL
    }

    private void start(Rerun how) {
        if (how == Rerun.RESUME || how == Rerun.RESUME_WITH_FAILOVER) {
            assertThat(resumeRefusal(chains.newest(), "extract")).isEmpty();
            assertThat(pipeline.resume(chains.newest(), "extract")).isInstanceOf(Outcome.Done.class);
        } else if (how == Rerun.BACKFILL) {
            pipeline.backfill("extract", 2, 2, "'chain':true");
        } else {
            pipeline.request("extract", RunInput.NONE.withAt(march(2, 2)));
        }
        if (how == Rerun.RESUME_WITH_FAILOVER || how == Rerun.NEW_RUN_WITH_FAILOVER) {
            runs.restart();
        }
    }

    /** Returns what has run after {@code extract}. */
    private List<String> rerun(Rerun how, String mode) {
        start(how);
        return pipeline.during(() -> chains.succeed("extract", Map.of("mode", mode)));
    }

    private void failAt(String job) {
        branches();
        chains.succeed("extract", Map.of("mode", "all"));
        if (job.equals("join")) {
            chains.succeed("left");
        }
        chains.fail(job, 1);
    }

    private void assertStaysUndone(String job) {
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.FAILED);
        assertThat(verdict(job)).isEqualTo("failed no-branch");
        assertThat(pipeline.repair(2, 2)).isEmpty();
        assertThat(pipeline.plan(2, 2, Caller.SYSTEM).left())
                .anyMatch(left -> left.why().contains("takes no branch"));
        assertThat(resumeRefusal(chains.newest())).isPresent();
    }

    @ParameterizedTest
    @EnumSource
    void p52AFailedBranchFailsAgainUntilItsParentGivesTheRenamedValue(Rerun how) {
        failAt("left");
        runs.save("left", when("everything"));

        for (int i = 0; i < 2; i++) {
            assertThat(rerun(how, "all")).isEmpty();
            assertStaysUndone("left");
            assertThat(verdict("join")).startsWith("not_reached");
        }

        assertThat(rerun(how, "everything")).containsExactly("left 03-02", "join 03-02");
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.SUCCESS);
        assertThat(bench.job("left").state().missed()).isEmpty();
    }

    @Test
    void p52ARerunIsRefusedIfItCannotGuardAllStepsThatAnEditHasCutOff() {
        List<String> steps = IntStream.range(100, 200)
                .mapToObj(number -> "load-" + number + "-" + "x".repeat(160))
                .toList();
        runs.save("extract", daily(2));
        steps.forEach(step -> runs.save(step, when("all")));
        passUntil(2, 2);
        chains.succeed("extract", Map.of("mode", "all"));
        steps.forEach(step -> chains.fail(step, 1));
        assertThat(resumeRefusal(chains.newest(), "extract")).as("no edit yet").isEmpty();
        steps.forEach(step -> runs.save(step, when("everything")));

        assertThat(Rerun.values())
                .allSatisfy(how -> assertThatThrownBy(() -> start(how))
                        .isInstanceOf(GuardLimitException.class)
                        .hasMessageStartingWith("An edit has cut off 100 undone steps for 2026-03-02T02:00:00Z"));

        steps.forEach(step -> runs.save(step, "'needs':[{'job':'extract','when':{'mode':['all','everything']}}]"));
        assertThat(rerun(Rerun.RESUME, "all")).hasSize(100);
    }

    @ParameterizedTest
    @EnumSource
    void p52AFailedJoinFailsAgainIfItsSuccessfulBranchWasDeleted(Rerun how) {
        failAt("join");
        runs.save("join", "'needs':[{'job':'right','optional':true}]");
        bench.delete("left", false);

        for (int i = 0; i < 2; i++) {
            assertThat(rerun(how, "all")).isEmpty();
            assertStaysUndone("join");
        }
        assertThat(rerun(how, "new")).containsExactly("right 03-02", "join 03-02");
    }

    @ParameterizedTest
    @EnumSource
    void p52AFailedJoinFailsAgainIfTheValueOfItsSuccessfulBranchWasRenamed(Rerun how) {
        failAt("join");
        edit("left", when("everything"));

        assertThat(rerun(how, "all")).isEmpty();

        assertStaysUndone("join");
        assertThat(rerun(how, "everything")).containsExactly("left 03-02", "join 03-02");
    }

    @ParameterizedTest
    @EnumSource
    void p52TheGuardOutlastsAFailureOfTheParent(Rerun how) {
        failAt("left");
        runs.save("left", when("everything"));
        start(how);
        chains.fail("extract", 1);

        assertThat(rerun(how, "all")).isEmpty();

        assertStaysUndone("left");
    }

    @ParameterizedTest
    @EnumSource
    void anotherValueMayStillTakeNoBranch(Rerun how) {
        failAt("left");
        runs.save("left", when("everything"));
        rerun(how, "all");

        assertThat(rerun(how, "none")).isEmpty();

        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.SUCCESS);
        assertThat(List.of(verdict("left"), verdict("join"))).containsOnly("not_needed when");
    }

    @ParameterizedTest
    @EnumSource
    void swappedBranchesReplaceEachOther(Rerun how) {
        branches();
        runs.save("publish", "'parent_job':'left'");
        chains.succeed("extract", Map.of("mode", "all"));
        chains.succeed("left");
        chains.succeed("join");
        chains.fail("publish", 1);
        edit("left", when("new"));
        edit("right", when("all"));

        assertThat(rerun(how, "all")).containsExactly("right 03-02", "join 03-02");
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.SUCCESS);
    }

    @ParameterizedTest
    @EnumSource
    void aNewBranchReplacesTheFailedOne(Rerun how) {
        failAt("left");
        edit("left", when("everything"));
        edit("rates", when("all"));

        assertThat(rerun(how, "all")).containsExactly("rates 03-02");
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.SUCCESS);
    }

    @ParameterizedTest
    @EnumSource
    void p52ABranchThatAlwaysTookTheValueIsNoReplacement(Rerun how) {
        branches();
        runs.save("rates", when("all"));
        chains.succeed("extract", Map.of("mode", "all"));
        chains.succeed("rates");
        chains.fail("left", 1);
        edit("left", when("everything"));

        assertThat(rerun(how, "all")).containsExactly("rates 03-02");
        assertStaysUndone("left");
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void p52ASiblingWhoseValueWasRenamedAndRestoredIsNoReplacement(boolean hadSucceeded, boolean rerunInBetween) {
        branches();
        runs.save("rates", when("all"));
        chains.succeed("extract", Map.of("mode", "all"));
        if (hadSucceeded) {
            chains.succeed("rates");
        } else {
            chains.fail("rates", 1);
        }
        chains.fail("left", 1);
        edit("left", when("everything"));
        edit("rates", when("everything"));
        if (rerunInBetween) {
            assertThat(rerun(Rerun.RESUME, "all")).isEmpty();
        }
        edit("rates", when("all"));

        assertThat(resumeRefusal(chains.newest())).isPresent();
        assertThat(pipeline.repair(2, 2)).isEmpty();
        assertThat(rerun(Rerun.RESUME, "all")).containsExactly("rates 03-02");
        assertStaysUndone("left");
    }

    @ParameterizedTest
    @CsvSource({"RESUME, false", "RESUME, true", "NEW_RUN, true", "BACKFILL, false", "BACKFILL, true"})
    void p52ARenamedSiblingIsNoReplacement(Rerun how, boolean joined) {
        String needs = "'needs':[{'job':'left','optional':true},{'job':'%s','optional':true}]";
        branches();
        runs.save("rates", when("all"));
        runs.save("join", needs.formatted(joined ? "rates" : "right"));
        chains.succeed("extract", Map.of("mode", "all"));
        chains.succeed("rates");
        chains.fail("left", 1);
        edit("left", when("everything"));
        edit("prices", when("all"));
        edit("join", needs.formatted(joined ? "prices" : "right"));
        bench.delete("rates", false);

        for (int i = 0; i < 2; i++) {
            assertThat(rerun(how, "all")).containsExactly("prices 03-02");
            assertThat(verdict("left")).isEqualTo("failed no-branch");
        }
    }

    @ParameterizedTest
    @EnumSource
    void p52ASiblingThatIsDeletedAndAddedAfterARerunIsNoReplacement(Rerun how) {
        failLeftBesideASiblingAndDeleteThat();
        assertThat(rerun(how, "all")).isEmpty();
        edit("prices", when("all"));

        for (int i = 0; i < 2; i++) {
            assertThat(rerun(how, "all")).containsExactly("prices 03-02");
            assertThat(verdict("left")).isEqualTo("failed no-branch");
        }
    }

    @ParameterizedTest
    @EnumSource
    void p52ARenamedSiblingIsNoReplacementIfAnotherStepGetsItsOldName(Rerun how) {
        failLeftBesideASiblingAndDeleteThat();
        edit("prices", when("all"));
        edit("rates", when("other"));

        for (int i = 0; i < 2; i++) {
            assertThat(rerun(how, "all")).containsExactly("prices 03-02");
            assertThat(verdict("left")).isEqualTo("failed no-branch");
        }
    }

    private void failLeftBesideASiblingAndDeleteThat() {
        branches();
        runs.save("rates", when("all"));
        chains.succeed("extract", Map.of("mode", "all"));
        chains.succeed("rates");
        chains.fail("left", 1);
        edit("left", when("everything"));
        bench.delete("rates", false);
    }

    @Test
    void aStepThatLackedAKeyWasNotKnownToBeNeeded() {
        runs.save("extract", daily(2));
        runs.save("left", "'needs':[{'job':'extract','when':{'mode':'all','size':'big'}}]");
        passUntil(2, 2);
        chains.succeed("extract", Map.of("mode", "new"));
        assertThat(verdict("left")).isEqualTo("failed missing-key");

        start(Rerun.RESUME);
        chains.succeed("extract", Map.of("mode", "new", "size", "big"));

        assertThat(verdict("left")).isEqualTo("not_needed when");
    }

    @Test
    void p52ABackfillGuardsEachUndoneDayAcrossAFailover() {
        failAt("left");
        for (int day = 3; day <= 4; day++) {
            passUntil(day, 2);
            chains.succeed("extract", Map.of("mode", "all"));
            chains.report(chains.take("left"), day == 3 ? 0 : 1, Map.of());
            pipeline.work();
        }
        edit("left", when("everything"));

        pipeline.backfill("extract", 2, 4, "'chain':true");
        runs.restart();
        for (int day = 2; day <= 4; day++) {
            chains.succeed("extract", Map.of("mode", "all"));
        }

        assertThat(List.of(2, 3, 4))
                .map(day -> pipeline.verdict("left", day).reason())
                .containsExactly("no-branch", "when", "no-branch");
    }

    private void failBelowLeft(String... conditions) {
        branches();
        runs.save("publish", conditions.length == 0 ? "'parent_job':'left'" : conditions[0]);
        chains.succeed("extract", Map.of("mode", "all"));
        chains.succeed("left", Map.of("size", "big"));
        chains.succeed("join");
        chains.fail("publish", 1);
    }

    @ParameterizedTest
    @EnumSource
    void p52WorkBelowASuccessfulBranchIsGuardedAfterAFailureOfTheFork(Rerun how) {
        failBelowLeft();
        edit("left", when("everything"));

        for (int i = 0; i < 2; i++) {
            start(how);
            chains.fail("extract", 1);
            pipeline.work();
            assertThat(rerun(how, "all")).isEmpty();
            assertStaysUndone("left"); // the failure of its parent has made it stale
            assertThat(verdict("publish")).isEqualTo("failed");
        }
    }

    @Test
    void p52AFailedBranchIsGuardedAfterItsParentHasFailedAlone() {
        failAt("left");
        edit("left", when("everything"));
        pipeline.request("extract", RunInput.NONE.withAt(march(2, 2)).withAlone(true));
        chains.fail("extract", 1);

        assertThat(rerun(Rerun.NEW_RUN, "all")).isEmpty();

        assertStaysUndone("left");
    }

    @ParameterizedTest
    @EnumSource
    void p52TwoRenamedValuesAreGuardedWhileTheyAreFixedInTurn(Rerun how) {
        String below = "'needs':[{'job':'left','when':{'size':'S'}}]";
        failBelowLeft(below.replace("S", "big"));
        edit("left", when("everything"));
        edit("publish", below.replace("S", "large"));
        rerun(how, "all");

        start(how);
        chains.succeed("extract", Map.of("mode", "everything"));
        chains.succeed("left", Map.of("size", "big"));
        pipeline.work();

        assertStaysUndone("publish");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10, -1})
    void p52ARunByHandThatCountsForTheDayIsGuardedWhateverItsTime(int hour) {
        failAt("left");
        edit("left", when("everything"));

        pipeline.request("extract", hour < 0 ? RunInput.NONE : RunInput.NONE.withAt(march(2, hour)));
        chains.succeed("extract", Map.of("mode", "all"));

        assertStaysUndone("left");
    }

    @ParameterizedTest
    @EnumSource(names = {"RESUME", "NEW_RUN"})
    void p52AFailedBranchIsGuardedAfterALargeResultHasExpired(Rerun how) {
        branches();
        chains.succeed("extract", Map.of("mode", "all", "files", "x".repeat(1_500)));
        chains.fail("left", 1);
        runs.queue.ask(request -> new Event.DeleteExecutions(bench.now, request, new JobName("extract")));
        edit("left", when("everything"));

        assertThat(rerun(how, "all")).isEmpty();

        assertStaysUndone("left");
    }

    @Test
    void p52AFailedBranchStaysUndoneWhileItsJobIsDisabled() {
        failAt("left");
        edit("left", when("everything"));
        bench.toggle("left");

        rerun(Rerun.RESUME, "all");
        bench.toggle("left");

        assertStaysUndone("left");
    }

    @Test
    void theAdviceAsksForNoFixOnceTheConditionOfTheBranchAboveIsRestored() {
        failBelowLeft();
        edit("left", when("everything"));
        rerun(Rerun.RESUME, "all");

        edit("left", when("all"));

        assertThat(resumeRefusal(chains.newest()))
                .get()
                .asString()
                .endsWith("--from extract")
                .doesNotContain("fix");
        assertThat(rerun(Rerun.RESUME, "all")).contains("publish 03-02");
    }

    @Test
    void p52TheRetryOfABackfillIsGuarded() {
        failAt("left");
        pipeline.backfill("extract", 2, 2, "'chain':true");
        chains.succeed("extract", Map.of("mode", "all"));
        chains.fail("left", 1);
        edit("left", when("everything"));

        for (int i = 0; i < 2; i++) {
            assertThat(pipeline.backfill("extract", 2, 2, "'chain':true,'only':'failed'"))
                    .hasSize(1);
            chains.succeed("extract", Map.of("mode", "all"));
            pipeline.work();
            assertStaysUndone("left");
        }
    }

    @ParameterizedTest
    @EnumSource
    void p52TheGuardOutlastsAResultWithoutTheKey(Rerun how) {
        failAt("left");
        edit("left", when("everything"));
        start(how);
        chains.succeed("extract", Map.of("kind", "everything"));
        pipeline.work();
        assertThat(verdict("left")).isEqualTo("failed missing-key");

        assertThat(rerun(how, "all")).isEmpty();

        assertStaysUndone("left");
    }

    @Test
    void p52EachValueThatWasRenamedAtOnceIsGuarded() {
        branches();
        edit("left", "'needs':[{'job':'extract','when':{'mode':['all','big']}}]");
        chains.succeed("extract", Map.of("mode", "big"));
        chains.fail("left", 1);
        edit("left", "'needs':[{'job':'extract','when':{'mode':['everything','large']}}]");

        rerun(Rerun.RESUME, "all");

        assertStaysUndone("left");
    }

    @ParameterizedTest
    @ValueSource(strings = {"left", "join"})
    void p52TheOldValueOfAnotherRenamedBranchDoesNotCompleteTheDay(String failed) {
        failAt(failed);
        edit("left", when("everything"));
        edit("right", when("delta"));

        for (String old : List.of("new", "all", "new")) {
            assertThat(rerun(Rerun.BACKFILL, old)).isEmpty();
            assertStaysUndone(failed);
        }
        assertThat(rerun(Rerun.BACKFILL, "delta")).containsExactly("right 03-02", "join 03-02");
    }

    @ParameterizedTest
    @EnumSource
    void aConditionThatIsRemovedAboveAStepDoesNotMakeThatStepNeeded(Rerun how) {
        runs.save("extract", daily(2));
        runs.save("left", "'needs':[{'job':'extract','when':{'mode':['all','new']}}]");
        runs.save("publish", "'needs':[{'job':'left'},{'job':'extract','when':{'mode':'new'}}]");
        passUntil(2, 2);
        chains.succeed("extract", Map.of("mode", "new"));
        chains.succeed("left");
        chains.fail("publish", 1);
        start(how);
        chains.fail("extract", 1);
        edit("left", "'parent_job':'extract'");

        assertThat(rerun(how, "all")).containsExactly("left 03-02");

        assertThat(verdict("publish")).isEqualTo("not_needed when");
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.SUCCESS);
    }

    @ParameterizedTest
    @EnumSource
    void aConditionThatIsRemovedFromASiblingLeavesItsValueValid(Rerun how) {
        failAt("left");
        edit("left", when("everything"));
        edit("right", "'parent_job':'extract'");

        assertThat(rerun(how, "new")).containsExactly("right 03-02", "join 03-02");

        assertThat(verdict("left")).isEqualTo("not_needed when");
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.SUCCESS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"publish", "inserted"})
    void p52AConditionThatIsMovedDownAndRenamedStillGuardsItsOldValue(String to) {
        failBelowLeft();
        pipeline.request("extract", RunInput.NONE.withAt(march(2, 2)).withAlone(true));
        chains.fail("extract", 1);
        edit("left", "'parent_job':'extract'");
        edit(to, "'needs':[{'job':'left'},{'job':'extract','when':{'mode':'everything'}}]");
        if (to.equals("inserted")) {
            edit("publish", "'parent_job':'inserted'");
        }

        assertThat(rerun(Rerun.NEW_RUN, "all")).doesNotContain("publish 03-02");

        assertThat(verdict(to)).isEqualTo("failed no-branch");
        assertThat(verdict("publish")).startsWith("failed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"left", "join"})
    void anEditCutsOffNoStepBelowABranchThatNeverTookTheValue(String parent) {
        String needs = "'needs':[{'job':'%s'},{'job':'extract','when':{'mode':[%s]}}]";
        runs.save("extract", daily(2));
        runs.save("rates", "'parent_job':'extract'");
        runs.save("left", needs.formatted("rates", "'all'"));
        runs.save("join", "'parent_job':'left'");
        runs.save("publish", needs.formatted(parent, "'all','new'"));
        passUntil(2, 2);
        chains.succeed("extract", Map.of("mode", "new"));
        chains.fail("rates", 1);
        edit("publish", needs.formatted(parent, "'all'"));

        assertThat(pipeline.repair(2, 2)).containsExactly("rates 03-02");
        assertThat(verdict("publish")).isEqualTo("not_needed when");
    }

    @Test
    void aDayThatWasDoneIsJudgedByTodaysConditions() {
        branches();
        chains.succeed("extract", Map.of("mode", "all"));
        pipeline.work();
        edit("left", when("everything"));

        assertThat(rerun(Rerun.NEW_RUN, "all")).isEmpty();
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.SUCCESS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "extract"})
    void p52TheLeaderFailsAStepWhoseEditTheResumingServerHadNotSeen(String from) {
        failAt("left");
        ChainRunRecords read = pipeline.explainer().forResume(chains.stored.records(chains.newest()));
        runs.save("left", when("everything"));

        pipeline.resume(read, Optional.of(from).filter(job -> !job.isEmpty()).map(JobName::new));
        if (!from.isEmpty()) {
            chains.succeed("extract", Map.of("mode", "all"));
        }

        assertStaysUndone("left");
    }

    @Test
    void aStepThatHasLostItsBranchRunsOnceTheEditIsUndone() {
        failAt("left");
        runs.save("left", when("everything"));
        rerun(Rerun.RESUME, "all");

        runs.save("left", when("all"));

        assertThat(pipeline.repair(2, 2)).containsExactly("left 03-02", "join 03-02");
    }

    @Test
    void aStepThatHasLostItsBranchCanBeMarkedAsDone() {
        failAt("left");
        runs.save("left", when("everything"));
        rerun(Rerun.RESUME, "all");

        assertThat(pipeline.during(() -> pipeline.mark(chains.newest(), "left")))
                .containsExactly("join 03-02");
    }

    @Test
    void aJoinOfAnyParentIsNotNeededOnceItsOnlyMatchingParentGivesAnotherValue() {
        runs.save("extract", daily(2));
        runs.save("left", "'parent_job':'extract'");
        runs.save("rates", "'parent_job':'extract'");
        runs.save(
                "join",
                "'join':'any','needs':[{'job':'left','when':{'mode':'all'}},{'job':'rates','when':{'mode':'all'}}]");
        passUntil(2, 2);
        chains.succeed("extract");
        chains.succeed("left", Map.of("mode", "none"));
        chains.succeed("rates", Map.of("mode", "all"));
        chains.fail("join", 1);

        pipeline.resume(chains.newest(), "rates");
        chains.succeed("rates", Map.of("mode", "none"));

        assertThat(verdict("join")).isEqualTo("not_needed when");
    }

    @ParameterizedTest
    @ValueSource(strings = {"left", "join"})
    void p52ANewRunWithTheOldDefaultDoesNotDropUndoneWork(String failed) {
        regions();
        chains.succeed("extract");
        if (failed.equals("join")) {
            chains.succeed("left");
        }
        chains.fail(failed, 1);
        edit("left", inRegion("europe"));

        assertThat(rerun(Rerun.NEW_RUN, "")).isEmpty();
        assertStaysUndone(failed);
        assertThat(resumeRefusal(chains.newest())).get().asString().contains("dkron job run extract");
        StepReason reason = chains.stored
                .records(chains.newest())
                .step(new JobName(failed))
                .orElseThrow()
                .reason();
        assertThat(reason.note())
                .as("only a job's own parameter is shown")
                .isEqualTo(failed.equals("left") ? "region=\"eu\"" : "");

        edit("extract", daily(2), "'params':{'region':{'default':'europe'}}");
        assertThat(rerun(Rerun.NEW_RUN, "")).containsExactly("left 03-02", "join 03-02");
    }

    @Test
    void p52ANewRunWithTheSameParametersDoesNotDropUndoneWork() {
        regions();
        pipeline.work();
        RunInput input = RunInput.NONE.withAt(march(2, 2)).withParams(new TreeMap<>(Map.of("region", "us")));
        pipeline.request("extract", input);
        chains.succeed("extract");
        chains.fail("right", 1);
        edit("right", inRegion("america"));

        assertThat(pipeline.during(() -> pipeline.request("extract", input))).containsExactly("extract 03-02");
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.FAILED);
    }
}
