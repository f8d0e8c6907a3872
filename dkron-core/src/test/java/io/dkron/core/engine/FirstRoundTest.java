package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.daily;
import static io.dkron.core.engine.PipelineBench.march;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Caller;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.verdict.RepairPlan;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Parents at 23:00 and 01:00, before their first round has shown which of them comes first. */
class FirstRoundTest {
    private static final List<String> FIRST_NIGHT = List.of("extract 03-02", "join 03-03", "left 03-03", "right 03-03");

    private final VerdictBench pipeline = new VerdictBench();

    @BeforeEach
    void create() {
        RunBench runs = pipeline.days.runs;
        pipeline.until(2, 12);
        runs.save("extract", daily(23));
        runs.save("rates", daily(1));
        runs.save("join", "'needs':[{'job':'extract'},{'job':'rates'}]");
        runs.save("left", "'parent_job':'join','join_period':'day'");
        runs.save("right", "'parent_job':'left'");
    }

    private ChainRun firstEvening() {
        return pipeline.chains.all().stream()
                .filter(run -> run.at().equals(march(2, 23)))
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void aResumeOfTheFirstEveningRunsAJoinByDayBelowTheRound(int today) {
        pipeline.days.failing.add("extract 03-02");
        pipeline.until(today, 12);

        assertThat(pipeline.during(() -> pipeline.resume(firstEvening()))).isEqualTo(FIRST_NIGHT);
        assertThat(pipeline.last("left", 3).orElseThrow().inputs())
                .containsEntry("join", pipeline.lastResult("join", 3));
        assertThat(pipeline.repair(2, today)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRepairOfTheFirstEveningRunsWhatItsPlanLists(boolean failsAgain) {
        pipeline.days.failing.add("extract 03-02");
        pipeline.until(4, 12);
        if (failsAgain) {
            pipeline.days.failing.add("extract 03-02");
            assertThat(pipeline.repair(2, 3)).containsExactly("extract 03-02");
        }

        assertThat(pipeline.repair(2, 3)).isEqualTo(FIRST_NIGHT);
        assertThat(pipeline.repair(2, 4)).isEmpty();
    }

    @Test
    void aMarkOfTheFirstEveningRunsAJoinByDayBelowTheRound() {
        pipeline.days.failing.add("extract 03-02");
        pipeline.until(3, 12);

        assertThat(pipeline.during(() -> pipeline.mark(firstEvening(), "extract")))
                .isEqualTo(FIRST_NIGHT.subList(1, 4));
        assertThat(pipeline.repair(2, 3)).isEmpty();
    }

    @Test
    void aResumeThatOutlastsTheOtherParentRunsTheJoinsForTheMorning() {
        pipeline.days.failing.add("extract 03-02");
        pipeline.until(3, 0);
        pipeline.resume(firstEvening());
        RunOrder slow = pipeline.bench.orders.remove(0);
        pipeline.until(3, 2);

        assertThat(pipeline.during(() -> pipeline.end(slow))).isEqualTo(FIRST_NIGHT);
        assertThat(pipeline.repair(2, 3)).isEmpty();
    }

    @Test
    void aJoinThatBackfillsCouldNotStartStaysUndone() {
        pipeline.days.runs.save("publish", "'parent_job':'join'");
        pipeline.during(() -> pipeline.backfill("rates", 1, 2, "'chain':true"));
        pipeline.during(() -> pipeline.backfill("extract", 1, 1, "'chain':true"));

        RepairPlan plan = pipeline.plan(1, 2, Caller.SYSTEM);
        assertThat(plan.startedJobs()).isEmpty();
        assertThat(plan.left())
                .filteredOn(left -> left.verdict().job().value().equals("join")
                        && left.verdict().state().needsRepair())
                .hasSize(3)
                .allSatisfy(left -> assertThat(left.why()).contains("one round"));
        assertThat(plan.left()).noneSatisfy(left -> assertThat(left.why()).contains("edit"));

        pipeline.until(3, 12);
        assertThat(pipeline.repair(2, 2))
                .containsExactlyInAnyOrder("join 03-02", "left 03-02", "right 03-02", "publish 03-02");
    }

    @Test
    void aJoinByDayBelowItGetsTheSameAdvice() {
        pipeline.during(() -> pipeline.backfill("rates", 1, 1, "'chain':true"));

        assertThat(pipeline.plan(1, 1, Caller.SYSTEM).left())
                .filteredOn(left -> left.verdict().job().value().equals("left"))
                .singleElement()
                .satisfies(left -> assertThat(left.why()).contains("one round"));
    }

    @Test
    void aRepairOfTheDayBeforeDoesNotUseTheChainRunOfTheFirstEvening() {
        pipeline.until(3, 12);
        pipeline.days.failing.add("left 03-02");
        pipeline.during(() -> pipeline.backfill("extract", 1, 1, "'chain':true"));
        pipeline.during(() -> pipeline.backfill("rates", 2, 2, "'chain':true"));

        assertThat(pipeline.repair(2, 3)).containsExactly("left 03-02", "right 03-02");
        assertThat(pipeline.last("left", 2).orElseThrow().inputs())
                .containsEntry("join", pipeline.lastResult("join", 2));
    }
}
