package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.daily;
import static io.dkron.core.engine.PipelineBench.march;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs below a join by period whose own periods or parents do not line up with it. March 2026 ends on a Tuesday. */
class StackedPeriodTest {
    private final VerdictBench pipeline = new VerdictBench();
    private final RunBench runs = pipeline.days.runs;

    private void create(String above, String needs, String below) {
        pipeline.until(22, 12);
        runs.save("extract", daily(2));
        runs.save("rates", daily(1));
        runs.save("join", "'parent_job':'extract','join_period':'" + above + "'");
        runs.save("publish", "'needs':[{'job':'join'}" + needs + "],'join_period':'" + below + "'");
    }

    private void untilApril(int day) {
        pipeline.until(31 + day, 12);
    }

    /** The date of each run, and that of its input from the join. */
    private List<String> published() {
        return pipeline.processes.stream()
                .filter(run -> run.job().equals("publish"))
                .map(run -> run.day() + " "
                        + pipeline.processes
                                .get(Integer.parseInt(run.inputs().get("join")))
                                .day())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ",{'job':'extract'}", ",{'job':'rates'}"})
    void aMonthRunsOnItsLastDayWithItsLastWeek(String others) {
        create("week", others, "month");
        untilApril(7);

        assertThat(published()).containsExactly("03-31 03-29");
        assertThat(pipeline.repair(23, 31)).isEmpty();
    }

    @Test
    void aWeekRunsOnSundayWithTheMonthThatEndedInIt() {
        create("month", "", "week");
        untilApril(14);

        assertThat(published()).containsExactly("04-05 03-31");
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 2})
    void aMonthRunsOnceIfItsLastWeekIsRepaired(int dayInApril) {
        create("week", "", "month");
        pipeline.days.failing.add("join 03-29");
        untilApril(dayInApril);
        assertThat(published()).isEmpty();

        pipeline.repair(23, 31);
        untilApril(7);

        assertThat(published()).containsExactly("03-31 03-29");
        assertThat(pipeline.repair(23, 31)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void aRepairOfItsLastDayGivesTheMonthNoWeekOfTheNext(boolean needsDay, boolean expired) {
        create("week", needsDay ? ",{'job':'extract'}" : "", "month");
        pipeline.days.failing.add("extract 03-31");
        untilApril(7);
        if (expired) {
            new StoreEditor(pipeline.bench).expireChainRuns();
        }

        pipeline.repair(23, 36);

        assertThat(published()).containsExactly("03-31 03-29");
        assertThat(pipeline.repair(23, 36)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 7})
    void aFailedMonthIsRepairedWithItsLastWeekAfterItsChainRunHasExpired(int dayInApril) {
        create("week", "", "month");
        pipeline.days.failing.add("publish 03-31");
        untilApril(dayInApril);
        new StoreEditor(pipeline.bench).expireChainRuns();

        pipeline.repair(23, 31);

        assertThat(published()).containsExactly("03-31 03-29", "03-31 03-29");
    }

    @Test
    void aWeekOfTheNextMonthDoesNotStandInForAFailedOne() {
        create("week", "", "month");
        pipeline.days.failing.addAll(List.of("join 03-29", "extract 03-31"));
        untilApril(7);

        assertThat(pipeline.repair(31, 31)).containsExactly("extract 03-31", "join 04-05");
        assertThat(pipeline.repair(23, 31)).containsExactly("join 03-29", "publish 03-31");
        assertThat(published()).containsExactly("03-31 03-29");
    }

    @ParameterizedTest
    @ValueSource(ints = {29, 30, 31})
    void eachBackfillRunsTheMonthOnce(int lastDay) {
        pipeline.bench.now = march(31, 12);
        create("week", "", "month");
        pipeline.during(() -> pipeline.backfill("extract", 23, 31, "'chain':true"));
        assertThat(published()).containsExactly("03-31 03-29");

        pipeline.during(() -> pipeline.backfill("extract", 22, lastDay, "'chain':true"));

        assertThat(published()).containsExactly("03-31 03-29", "03-31 03-29");
        assertThat(pipeline.repair(23, 31)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"extract rates", "rates extract"})
    void aParentInAnotherZoneCountsForTheDayOfTheJoinAbove(String order) {
        String early = order.split(" ")[0];
        String late = order.split(" ")[1];
        pipeline.until(2, 12);
        runs.save(early, daily(1) + ",'timezone':'Europe/Berlin'");
        runs.save(late, daily(23));
        runs.save("join", "'parent_job':'" + early + "','join_period':'day'");
        runs.save("publish", "'needs':[{'job':'join'},{'job':'" + late + "'}]");
        pipeline.days.failing.add(late + " 03-04");
        pipeline.until(6, 12);

        assertThat(pipeline.repair(3, 6)).containsExactly(late + " 03-04", "publish 03-05");
        assertThat(published()).containsExactly("03-03 03-03", "03-04 03-04", "03-06 03-06", "03-05 03-05");
        assertThat(pipeline.repair(3, 6)).isEmpty();
    }
}
