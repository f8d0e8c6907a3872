package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.daily;
import static io.dkron.core.engine.PipelineBench.march;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.execution.RunOrder;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Parents at 23:00 and 01:00, in their first round. */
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
    void backfillsStartTheJoinBeforeAnyRoundHasRun() {
        pipeline.during(() -> pipeline.backfill("rates", 2, 2, "'chain':true"));

        assertThat(pipeline.during(() -> pipeline.backfill("extract", 1, 1, "'chain':true")))
                .containsExactly("extract 03-01", "join 03-02", "left 03-02", "right 03-02");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theTimeOfTheSaveDoesNotChooseTheOrderButTheJobCan(boolean isStated) {
        VerdictBench midnight = new VerdictBench();
        midnight.until(2, 0);
        midnight.days.runs.save("extract", daily(23));
        midnight.days.runs.save("rates", daily(1));
        midnight.days.runs.save(
                "join",
                "'needs':[{'job':'extract'},{'job':'rates'}]" + (isStated ? ",'round_starts_with':'rates'" : ""));
        midnight.until(4, 12);

        assertThat(midnight.last("join", 3).orElseThrow().inputs())
                .isEqualTo(Map.of(
                        "extract",
                        midnight.lastResult("extract", isStated ? 3 : 2),
                        "rates",
                        midnight.lastResult("rates", 3)));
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
