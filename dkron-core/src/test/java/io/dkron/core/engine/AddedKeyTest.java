package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.daily;
import static io.dkron.core.engine.PipelineBench.march;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.execution.RunInput;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An edit puts a new condition in the way of undone work, and the day's value for its key is unknown or newer than the failure. */
class AddedKeyTest extends EditFixture {
    private void failRerunAtExtract() {
        bench.pass(Duration.ofSeconds(2));
        pipeline.request("extract", RunInput.NONE.withAt(march(2, 2)));
        chains.fail("extract", 1);
    }

    private void assertUndoneUntilTheNewValue(String how) {
        for (int i = 0; i < 2; i++) {
            assertThat(rerun(how, "all")).doesNotContain("left");
            assertThat(pipeline.verdict("left", 2).state().isDone()).isFalse();
        }
        assertThat(plan().left()).anyMatch(left -> left.why().contains("takes no branch"));
        assertThat(rerun("run", "everything")).contains("left");
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.SUCCESS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"repair", "run", "backfill"})
    void p52AFailedStepStaysUndoneIfItsNewParentEndedAfterIt(String how) {
        failLeftBeforeRatesEnds();
        edit("left", after("rates", "everything"));

        assertUndoneUntilTheNewValue(how);
    }

    @ParameterizedTest
    @ValueSource(strings = {"repair", "run", "backfill"})
    void p52AFailedStepStaysUndoneIfItsNewParentHadFailedToo(String how) {
        beginDay(AFTER_EXTRACT, AFTER_EXTRACT);
        chains.fail("rates", 1);
        chains.fail("left", 1);
        edit("left", after("rates", "everything"));

        assertUndoneUntilTheNewValue(how);
    }

    @ParameterizedTest
    @ValueSource(strings = {"repair", "run", "backfill"})
    void p52AFailedStepStaysUndoneIfItsParentRanAloneSince(String how) {
        failLeftBeforeRatesEnds();
        edit("left", when("everything"));
        pipeline.request("extract", RunInput.NONE.withAt(march(2, 2)).withAlone(true));
        chains.succeed("extract", Map.of("mode", "all"));

        assertUndoneUntilTheNewValue(how);
    }

    @ParameterizedTest
    @ValueSource(strings = {"repair", "run", "backfill"})
    void p52AFailedStepStaysUndoneIfARerunFailedAboveItBeforeTheEdit(String how) {
        failLeftBeforeRatesEnds();
        failRerunAtExtract();
        edit("left", when("everything"));

        assertUndoneUntilTheNewValue(how);
    }

    @ParameterizedTest
    @ValueSource(strings = {"repair", "run", "backfill"})
    void p52AFailedStepStaysUndoneIfItTestsAnInsertedStep(String how) {
        failLeftBeforeRatesEnds();
        edit("right", AFTER_EXTRACT);
        edit("left", after("right", "everything"));

        assertUndoneUntilTheNewValue(how);
    }

    @ParameterizedTest
    @ValueSource(strings = {"repair", "run", "backfill"})
    void p52AFailedStepStaysUndoneBelowAnInsertedStepWithACondition(String how) {
        failLeftBeforeRatesEnds();
        failRerunAtExtract();
        edit("right", when("everything"));
        edit("left", "'parent_job':'right'");

        assertUndoneUntilTheNewValue(how);
    }

    @ParameterizedTest
    @ValueSource(strings = {"repair", "run", "backfill"})
    void p52AFailedStepStaysUndoneIfItsConditionNamesAnotherParent(String how) {
        beginDay(AFTER_EXTRACT, when("all"));
        chains.fail("rates", 1);
        chains.fail("left", 1);
        edit("left", after("rates", "everything"));

        assertUndoneUntilTheNewValue(how);
    }

    @ParameterizedTest
    @ValueSource(strings = {"repair", "run", "backfill"})
    void p52AnUnreachedStepStaysUndoneIfARenamedConditionMovesDownToAnotherParent(String how) {
        beginDay(when("all"), "'parent_job':'rates'");
        chains.fail("rates", 1);
        edit("rates", AFTER_EXTRACT);
        edit("left", after("rates", "everything"));

        assertUndoneUntilTheNewValue(how);
    }

    @ParameterizedTest
    @ValueSource(strings = {"repair", "run", "backfill"})
    void p52AnUnreachedStepStaysUndoneIfARenamedConditionMovesDownAfterARerunFailed(String how) {
        beginDay(when("all"), "'parent_job':'rates'");
        chains.fail("rates", 1);
        failRerunAtExtract();
        edit("rates", AFTER_EXTRACT);
        edit("left", "'needs':[{'job':'rates'},{'job':'extract','when':{'mode':'everything'}}]");

        assertUndoneUntilTheNewValue(how);
    }

    @ParameterizedTest
    @ValueSource(strings = {"'parent_job':'extract'", "'needs':[{'job':'extract','when':{'mode':'all'}}]"})
    void p52AnUnreachedJoinStaysUndoneIfAnEditLeavesOutItsSuccessfulParent(String rates) {
        runs.save("extract", daily(2));
        runs.save("right", AFTER_EXTRACT);
        beginDay(rates, "'needs':[{'job':'rates'},{'job':'right'}]");
        chains.succeed("rates");
        chains.fail("right", 1);
        edit("rates", when("everything"));

        assertThat(rerun("run", "all")).containsExactly("extract", "right");
        assertThat(verdict("left")).isEqualTo("failed no-branch");
        assertThat(rerun("run", "everything")).endsWith("left");
    }

    @ParameterizedTest
    @ValueSource(strings = {"repair", "run", "backfill"})
    void aFailedStepRunsIfItMeetsItsFirstCondition(String how) {
        failLeftBeforeRatesEnds();
        failRerunAtExtract();
        edit("left", after("rates", "all"));

        assertThat(rerun(how, "all")).containsExactly("extract", "rates", "left");
    }

    @Test
    void aStepThatFirstRanWithItsConditionIsLeftOutByAnotherValue() {
        beginDay(AFTER_EXTRACT, "'parent_job':'rates'");
        edit("left", after("rates", "all"));
        bench.pass(Duration.ofSeconds(2));
        chains.succeed("rates", Map.of("mode", "all"));
        chains.fail("left", 1);

        assertThat(rerun("run", "none")).containsExactly("extract", "rates");
        assertThat(verdict("left")).isEqualTo("not_needed when");
    }

    @Test
    void aForkThatMovesToAnotherParentWithItsValueCutsOffNoBranch() {
        beginDay(when("all"), "'parent_job':'rates'");
        chains.fail("rates", 1);
        edit("rates", AFTER_EXTRACT);
        edit("left", after("rates", "new"));
        edit("right", after("rates", "all"));

        assertThat(rerun("run", "all")).containsExactly("extract", "rates", "right");
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.SUCCESS);
    }

    private void failLeftOfTheFork() {
        branches();
        chains.succeed("extract", Map.of("mode", "all"));
        chains.fail("left", 1);
    }

    private void assertJoinIsUndoneUntilTheNewValue(String how, String mode) {
        for (int i = 0; i < 2; i++) {
            assertThat(rerun(how, "all")).doesNotContain("join");
            assertThat(pipeline.verdict("join", 2).state().isDone()).isFalse();
        }
        assertThat(rerun("run", mode)).endsWith("join");
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.SUCCESS);
    }

    @ParameterizedTest
    @CsvSource({"repair, alone", "run, alone", "backfill, alone", "repair, failed", "run, failed", "run, expired"})
    void p52AJoinStaysUndoneIfItsFailedBranchIsDeletedAndTheForkRunsAgain(String how, String between) {
        failLeftOfTheFork();
        edit("join", afterOneOf("right"));
        bench.delete("left", false);
        if (between.equals("failed")) {
            failRerunAtExtract();
        } else {
            runExtractAlone();
        }
        if (between.equals("expired")) {
            new StoreEditor(bench).expireChainRuns();
        }

        assertJoinIsUndoneUntilTheNewValue(how, "new");
    }

    @ParameterizedTest
    @CsvSource({"repair, false", "run, false", "backfill, false", "repair, true", "run, true"})
    void p52AJoinStaysUndoneIfAllItsBranchesAreReplaced(String how, boolean alone) {
        failLeftOfTheFork();
        edit("rates", when("everything"));
        edit("prices", when("new"));
        edit("join", afterOneOf("rates", "prices"));
        bench.delete("left", false);
        bench.delete("right", false);
        if (alone) {
            runExtractAlone();
        }

        assertJoinIsUndoneUntilTheNewValue(how, "everything");
    }

    @ParameterizedTest
    @ValueSource(strings = {"repair", "run", "backfill"})
    void p52AFailedStepStaysUndoneBelowAnInsertedFork(String how) {
        failLeftBeforeRatesEnds();
        edit("right", when("everything"));
        edit("prices", when("new"));
        edit("left", afterOneOf("right", "prices"));

        assertUndoneUntilTheNewValue(how);
    }

    @Test
    void aJoinIsLeftOutByAnotherValueIfTheDeletedBranchWasNotTaken() {
        failLeftOfTheFork();
        edit("join", afterOneOf("left"));
        bench.delete("right", false);

        assertThat(rerun("run", "none")).containsExactly("extract");
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.SUCCESS);
    }

    @Test
    void aForkBelowARenamedStepStillLeavesOutOneBranch() {
        runs.save("extract", daily(2));
        runs.save("rates", AFTER_EXTRACT);
        runs.save("right", after("rates", "new"));
        beginDay(AFTER_EXTRACT, after("rates", "all"));
        chains.fail("rates", 1);
        edit("prices", AFTER_EXTRACT);
        edit("left", after("prices", "all"));
        edit("right", after("prices", "new"));
        bench.delete("rates", false);

        assertThat(rerun("run", "all")).containsExactly("extract", "prices", "left");
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.SUCCESS);
    }

    @ParameterizedTest
    @CsvSource({"repair, true", "run, true", "backfill, true", "repair, false", "run, false"})
    void anotherBranchTakesOverTheValueAlsoIfTheForkHasFailedSince(String how, boolean editedFirst) {
        failLeftOfTheFork();
        if (!editedFirst) {
            failRerunAtExtract();
        }
        edit("left", when("new"));
        edit("right", when("all"));
        if (editedFirst) {
            failRerunAtExtract();
        }

        assertThat(rerun(how, "all")).containsExactly("extract", "right", "join");
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.SUCCESS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"repair", "run", "backfill"})
    void anAddedBranchTakesOverTheValueAlsoIfTheForkRanAloneSince(String how) {
        failLeftOfTheFork();
        edit("left", when("everything"));
        edit("rates", when("all"));
        edit("join", afterOneOf("left", "right", "rates"));
        runExtractAlone();

        assertThat(rerun(how, "all")).endsWith("rates", "join");
        assertThat(verdict("left")).isEqualTo("not_needed when");
    }

    @Test
    void aStepThatLostItsBranchCanBeMarkedAsDone() {
        failLeftBeforeRatesEnds();
        edit("left", when("everything"));
        rerun("run", "none");
        assertThat(verdict("left")).isEqualTo("failed no-branch");

        pipeline.mark(chains.newest(), "left");

        assertThat(verdict("left")).isEqualTo("success marked");
    }
}
