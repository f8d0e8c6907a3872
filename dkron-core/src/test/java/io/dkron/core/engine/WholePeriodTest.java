package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.march;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.execution.RunInput;
import io.dkron.core.verdict.VerdictState;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A daily sum over a parent that runs every six hours must not be computed from three of its four parts. */
class WholePeriodTest {
    private final VerdictBench pipeline = new VerdictBench();

    private void create(String parent, String need) {
        pipeline.until(1, 23);
        pipeline.days.runs.save("extract", "'schedule':'0 0 0/6 * * *'", parent);
        pipeline.days.runs.save("join", "'needs':[{'job':'extract'" + need + "}],'join_period':'day'");
    }

    private void failAtSix() {
        pipeline.until(2, 5);
        pipeline.days.failing.add("extract 03-02");
        pipeline.until(2, 7);
    }

    private List<String> restOfTheDay() {
        return pipeline.during(() -> pipeline.until(2, 23));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFailedInstantKeepsTheJoinFromStartingUntilItIsRepaired(boolean withNewLeader) {
        create("'retries':0", "");
        failAtSix();
        if (withNewLeader) {
            pipeline.days.runs.restart();
        }

        assertThat(restOfTheDay()).containsExactly("extract 03-02", "extract 03-02");
        assertThat(pipeline.verdict("join", 2).state()).isEqualTo(VerdictState.NOT_REACHED);
        assertThat(pipeline.repair(2, 2)).containsExactly("extract 03-02", "join 03-02");
        assertThat(pipeline.repair(2, 2)).isEmpty();
    }

    @Test
    void aMissedInstantDoesTheSame() {
        create("'retries':0", "");
        pipeline.until(2, 5);
        pipeline.outageUntil(2, 11);

        assertThat(restOfTheDay()).containsExactly("extract 03-02", "extract 03-02");
        assertThat(pipeline.repair(2, 2)).containsExactly("extract 03-02", "join 03-02");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anInstantThatIsRunAgainInTimeLeavesNoGap(boolean alone) {
        create("'retries':0", "");
        failAtSix();
        pipeline.request("extract", RunInput.NONE.withAt(march(2, 6)).withAlone(alone));
        pipeline.work();

        assertThat(restOfTheDay()).containsExactly("extract 03-02", "extract 03-02", "join 03-02");
    }

    @Test
    void aToleratedFailureLeavesNoGap() {
        create("'allow_failure':true", "");
        failAtSix();

        assertThat(restOfTheDay()).endsWith("join 03-02");
    }

    @Test
    void aJoinThatAlwaysRunsDoesNotWait() {
        create("'retries':0", ",'on':'always'");
        failAtSix();

        assertThat(restOfTheDay()).endsWith("join 03-02");
    }

    @Test
    void theNextDayIsNotAffected() {
        create("'retries':0", "");
        failAtSix();

        assertThat(pipeline.during(() -> pipeline.until(3, 23)))
                .containsOnlyOnce("join 03-03")
                .doesNotContain("join 03-02");
    }
}
