package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.daily;
import static io.dkron.core.engine.PipelineBench.march;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Caller;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.execution.RunInput;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An edit makes a step test a key that it did not test before, and the day's value for that key is unknown or newer than the step's run. */
class AddedKeyTest extends BranchFixture {
    private static final String AFTER_EXTRACT = "'parent_job':'extract'";

    private static String after(String parent, String mode) {
        return "'needs':[{'job':'" + parent + "','when':{'mode':'" + mode + "'}}]";
    }

    private void beginDay(String rates, String left) {
        runs.save("extract", daily(2));
        runs.save("rates", rates);
        runs.save("left", left);
        passUntil(2, 2);
        chains.succeed("extract", Map.of("mode", "all"));
    }

    private void failLeftBeforeRatesEnds() {
        beginDay(AFTER_EXTRACT, AFTER_EXTRACT);
        chains.fail("left", 1);
        bench.pass(Duration.ofSeconds(2));
        chains.succeed("rates", Map.of("mode", "all"));
    }

    private void failRerunAtExtract() {
        bench.pass(Duration.ofSeconds(2));
        pipeline.request("extract", RunInput.NONE.withAt(march(2, 2)));
        chains.fail("extract", 1);
    }

    /** @return the jobs that ran, each of which has given this mode */
    private List<String> rerun(String how, String mode) {
        bench.pass(Duration.ofSeconds(2));
        switch (how) {
            case "repair" ->
                pipeline.commands(pipeline.plan(2, 2, Caller.SYSTEM)).forEach(Runnable::run);
            case "backfill" -> pipeline.backfill("extract", 2, 2, "'chain':true");
            default -> pipeline.request("extract", RunInput.NONE.withAt(march(2, 2)));
        }
        List<String> ran = new ArrayList<>();
        bench.pass(Duration.ofSeconds(1));
        while (!bench.orders.isEmpty()) {
            ran.add(bench.orders.get(0).job().value());
            chains.report(bench.orders.remove(0), 0, Map.of("mode", mode));
            bench.pass(Duration.ofSeconds(1));
        }
        return ran;
    }

    private void assertUndoneUntilTheNewValue(String how) {
        for (int i = 0; i < 2; i++) {
            assertThat(rerun(how, "all")).doesNotContain("left");
            assertThat(pipeline.verdict("left", 2).state().isDone()).isFalse();
        }
        assertThat(pipeline.plan(2, 2, Caller.SYSTEM).left())
                .anyMatch(left -> left.why().contains("takes no branch"));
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
