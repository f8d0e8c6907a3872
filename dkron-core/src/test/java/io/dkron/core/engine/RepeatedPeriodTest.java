package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.daily;
import static io.dkron.core.engine.PipelineBench.march;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Caller;
import io.dkron.core.execution.RunInput;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A join by week must keep its date when an earlier day repeats it, or it would write its output under a second name. */
class RepeatedPeriodTest {
    private final VerdictBench pipeline = new VerdictBench();

    @BeforeEach
    void create() {
        pipeline.until(2, 0);
        pipeline.days.runs.save("extract", daily(2));
        pipeline.days.runs.save("join", "'parent_job':'extract','join_period':'week'");
        pipeline.days.runs.save("publish", "'parent_job':'join'");
    }

    private List<String> rerun(int day) {
        return pipeline.during(() -> pipeline.request("extract", RunInput.NONE.withAt(march(day, 2))));
    }

    @Test
    void aRepairOfFridayRepeatsTheJoinForSunday() {
        pipeline.days.failing.add("extract 03-06");
        pipeline.until(9, 12);

        assertThat(pipeline.repair(2, 8)).containsExactly("extract 03-06", "join 03-08", "publish 03-08");
        assertThat(pipeline.last("join", 8).orElseThrow().inputs())
                .containsEntry("extract", pipeline.lastResult("extract", 8));
        assertThat(pipeline.repair(2, 8)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aJobThatAlsoNeedsTheDailyParentDoesNotCompleteItsWeekWithFriday(boolean fails) {
        pipeline.days.runs.save("left", "'needs':[{'job':'extract'},{'job':'join'}]");
        if (fails) {
            pipeline.days.failing.add("left 03-08");
        }
        pipeline.until(9, 12);

        assertThat(rerun(6)).containsExactly("extract 03-06", "join 03-08", "publish 03-08");
        assertThat(pipeline.repair(2, 8)).containsExactly("left 03-08");
        assertThat(pipeline.last("left", 8).orElseThrow().inputs())
                .isEqualTo(
                        Map.of("extract", pipeline.lastResult("extract", 8), "join", pipeline.lastResult("join", 8)));
        assertThat(pipeline.repair(2, 8)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void anIndependentDailyParentJoinsTheWeekWithItsRunOfSunday(int hour) {
        pipeline.days.runs.save("rates", daily(hour));
        pipeline.days.runs.save("left", "'needs':[{'job':'rates'},{'job':'join'}]");
        pipeline.days.failing.add("rates 03-06");
        pipeline.until(16, 12);
        pipeline.repair(2, 15);

        assertThat(pipeline.processes)
                .filteredOn(run -> run.job().equals("left"))
                .extracting(run -> run.day() + " " + run.inputs().get("rates"))
                .startsWith("03-08 " + pipeline.lastResult("rates", 8), "03-15 " + pipeline.lastResult("rates", 15))
                .allMatch(run -> run.equals("03-08 " + pipeline.lastResult("rates", 8))
                        || run.equals("03-15 " + pipeline.lastResult("rates", 15)));
    }

    @Test
    void aPlanDoesNotPromiseThatSuchAJobFollows() {
        pipeline.days.runs.save("left", "'needs':[{'job':'extract'},{'job':'join'}]");
        pipeline.days.failing.add("extract 03-06");
        pipeline.until(9, 12);

        assertThat(pipeline.planDays(List.of("extract", "join", "publish", "left"), 2, 8, Caller.SYSTEM, Set.of())
                        .conditional())
                .extracting(each -> each.job().value())
                .containsExactly("left");
    }
}
