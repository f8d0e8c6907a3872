package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.daily;
import static io.dkron.core.engine.PipelineBench.march;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Caller;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.execution.RunInput;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A step of the line {@code extract}, {@code rates}, {@code left}, {@code publish} gets its first {@code when} while a day is undone. */
class NewConditionTest extends BranchFixture {
    private static final String UNCONDITIONAL = "'parent_job':'extract'";

    private static String afterRatesIf(String mode) {
        return "'needs':[{'job':'rates'},{'job':'extract','when':{'mode':'" + mode + "'}}]";
    }

    private void failAt(String failed, String rates) {
        runs.save("extract", daily(2));
        runs.save("rates", rates);
        runs.save("left", "'parent_job':'rates'");
        runs.save("publish", "'parent_job':'left'");
        passUntil(2, 2);
        chains.succeed("extract", Map.of("mode", "all"));
        List<String> line = List.of("rates", "left", "publish");
        line.subList(0, line.indexOf(failed)).forEach(chains::succeed);
        chains.fail(failed, 1);
    }

    private List<String> rerun(String how, String mode) {
        bench.pass(Duration.ofSeconds(2));
        switch (how) {
            case "resume" ->
                assertThat(pipeline.resume(chains.newest(), "extract")).isInstanceOf(Outcome.Done.class);
            case "backfill" -> pipeline.backfill("extract", 2, 2, "'chain':true");
            default -> pipeline.request("extract", RunInput.NONE.withAt(march(2, 2)));
        }
        return pipeline.during(() -> chains.succeed("extract", Map.of("mode", mode)));
    }

    private void assertRepairIsLeft() {
        assertThat(pipeline.plan(2, 2, Caller.SYSTEM).left())
                .anyMatch(left -> left.why().contains("takes no branch"));
        assertThat(pipeline.repair(2, 2)).isEmpty();
    }

    private void assertStaysUndoneUntilTheNewValue(String how) {
        for (int i = 0; i < 2; i++) {
            assertThat(rerun(how, "all")).containsExactly("rates 03-02");
            assertThat(chains.newest().state()).isEqualTo(ChainRun.State.FAILED);
            assertThat(List.of(verdict("left"), verdict("publish"))).contains("failed no-branch");
            assertRepairIsLeft();
        }
        assertThat(rerun(how, "everything")).endsWith("left 03-02", "publish 03-02");
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.SUCCESS);
    }

    @ParameterizedTest
    @CsvSource({"resume, true", "run, true", "backfill, true", "resume, false", "run, false", "backfill, false"})
    void p52AFailedStepStaysUndoneIfANewParentLeavesItOut(String how, boolean moved) {
        failAt("left", moved ? when("all") : UNCONDITIONAL);
        edit("rates", UNCONDITIONAL);
        edit("left", afterRatesIf("everything"));

        assertRepairIsLeft();
        assertThat(resumeRefusal(chains.newest())).isPresent();
        assertStaysUndoneUntilTheNewValue(how);
    }

    @ParameterizedTest
    @ValueSource(strings = {"resume", "run", "backfill"})
    void p52WorkBelowASuccessfulStepStaysUndoneIfItsFirstConditionLeavesItOut(String how) {
        failAt("publish", UNCONDITIONAL);
        edit("left", afterRatesIf("everything"));

        assertStaysUndoneUntilTheNewValue(how);
    }

    @ParameterizedTest
    @CsvSource({"resume, left", "run, left", "backfill, left", "resume, right", "run, right", "backfill, right"})
    void p52AStepThatWasNotReachedStaysUndoneIfAConditionMovesDownAndIsRenamed(String how, String to) {
        failAt("rates", when("all"));
        edit("rates", UNCONDITIONAL);
        edit(to, afterRatesIf("everything"));
        if (to.equals("right")) {
            edit("left", "'parent_job':'right'");
        }

        assertRepairIsLeft();
        assertThat(resumeRefusal(chains.newest())).isPresent();
        assertThat(rerun(how, "all")).containsExactly("rates 03-02");
        assertThat(verdict(to)).isEqualTo("failed no-branch");
        assertThat(rerun(how, "everything")).endsWith("left 03-02", "publish 03-02");
    }

    @Test
    void aStepThatWasNotReachedIsJudgedByItsFirstCondition() {
        failAt("rates", when("all"));
        edit("left", afterRatesIf("everything"));

        assertThat(pipeline.repair(2, 2)).containsExactly("rates 03-02");
        assertThat(verdict("left")).isEqualTo("not_needed when");
    }

    @ParameterizedTest
    @ValueSource(strings = {"rates", "left"})
    void aConditionThatMovesDownUnchangedLeavesTheRepairAsItIs(String failed) {
        failAt(failed, when("all"));
        edit("rates", UNCONDITIONAL);
        edit("left", afterRatesIf("all"));

        assertThat(pipeline.repair(2, 2)).startsWith(failed + " 03-02").endsWith("publish 03-02");
    }

    @ParameterizedTest
    @ValueSource(strings = {"resume", "run", "backfill"})
    void anotherValueMayLeaveOutAFailedStepThatHasANewCondition(String how) {
        failAt("left", when("all"));
        edit("rates", UNCONDITIONAL);
        edit("left", afterRatesIf("all"));

        assertThat(rerun(how, "none")).containsExactly("rates 03-02");
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.SUCCESS);
    }

    @Test
    void aForkThatMovesDownWithItsValueCutsOffNoBranch() {
        failAt("rates", when("all"));
        edit("rates", UNCONDITIONAL);
        edit("left", afterRatesIf("new"));
        edit("right", afterRatesIf("all"));

        assertThat(pipeline.repair(2, 2)).containsExactly("rates 03-02", "right 03-02");
        assertThat(verdict("left")).isEqualTo("not_needed when");
    }

    @Test
    void aResultThatIsNewerThanTheFailureIsJudgedByTheNewCondition() {
        failAt("left", when("all"));
        edit("rates", UNCONDITIONAL);
        edit("left", afterRatesIf("all"));
        pipeline.request("extract", RunInput.NONE.withAt(march(2, 2)).withAlone(true));
        chains.succeed("extract", Map.of("mode", "none"));

        assertThat(pipeline.repair(2, 2)).containsExactly("rates 03-02");
        assertThat(verdict("left")).isEqualTo("not_needed when");
    }
}
