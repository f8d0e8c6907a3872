package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.engine.BranchModel.State;
import io.dkron.core.engine.BranchSimulation.End;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code -Ddkron.branch.seeds=N} tries more seeds. */
@Tag("slow")
class BranchSimulationTest {
    private static final List<Long> RARE_SEEDS = List.of(
            9L, // a step that lacks one key, and is ruled out by a parameter
            91L, // a failed handler with an edited condition, below a failed first job
            186L, // a stale branch with an edited condition
            252L, // an edited condition below a stale job
            292L, // an optional parent that was left out after it had run
            1020L, // a join of an untaken branch and of a step that the last run did not reach
            5160L, // an edited handler that had run below a step that was not reached
            7023L, // a removed condition above a step that never took one of its values
            7166L, // an edited condition below a parent that is yet to be left out
            40_008L, // an optional parent that becomes required after it was left out
            980_069L); // two stale siblings, of which only one still has its chain run

    @Test
    void p52EachStepStartsStopsAndCountsAsTheModelSays() {
        long first = Long.getLong("dkron.tests.seed", 1);
        Set<State> seen = EnumSet.of(State.PENDING, State.RUNNING);
        List<End> finished = new ArrayList<>();
        SoftAssertions seeds = new SoftAssertions();

        for (long seed = first; seed < first + Integer.getInteger("dkron.branch.seeds", 10); seed++) {
            BranchSimulation simulation = new BranchSimulation(seed);
            seeds.assertThatCode(() -> finished.add(simulation.run()))
                    .as("seed " + seed)
                    .doesNotThrowAnyException();
            seen.addAll(simulation.seen);
        }

        RARE_SEEDS.forEach(seed -> seeds.assertThatCode(new BranchSimulation(seed)::run)
                .as("seed " + seed)
                .doesNotThrowAnyException());
        seeds.assertAll();

        assertThat(Collections.frequency(finished, End.COMPLETE)).isGreaterThanOrEqualTo(finished.size() / 2);
        assertThat(seen).containsExactlyInAnyOrder(State.values());
    }
}
