package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.daily;
import static io.dkron.core.engine.PipelineBench.march;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Caller;
import io.dkron.core.verdict.RepairPlan;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Both chain runs of a day have a step for a join of two first jobs, and for all below it. */
class NestedJoinTest {
    private static final String BY_DAY = ",'join_period':'day'";

    private final VerdictBench pipeline = new VerdictBench();
    private final RunBench runs = pipeline.days.runs;

    private void save(String period) {
        runs.save("extract", daily(2));
        runs.save("rates", daily(3));
        runs.save("left", "'parent_job':'extract'");
        runs.save("right", "'parent_job':'rates'");
        runs.save("join", "'needs':[{'job':'extract'},{'job':'rates'}]" + period);
        runs.save("publish", "'needs':[{'job':'left'},{'job':'join'}]" + period);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", BY_DAY})
    void aJoinGetsTheNewResultsIfAllItsParentsRunAgainInOneChainRun(String period) {
        save(period);
        pipeline.until(2, 4);

        pipeline.during(() -> pipeline.resume(pipeline.days.chain("extract", march(2, 2)), "extract"));

        assertThat(pipeline.last("publish", 2).orElseThrow().inputs())
                .containsEntry("left", pipeline.lastResult("left", 2))
                .containsEntry("join", pipeline.lastResult("join", 2));
        assertThat(pipeline.repair(2, 2)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", BY_DAY})
    void aRepairRepeatsAJoinThatHasRunIfTheFailedFirstJobHasNoChainRun(String period) {
        save(period);
        pipeline.until(2, 4);
        pipeline.days.failing.add("extract 03-02");
        pipeline.rerun("extract", 2, true);
        new StoreEditor(pipeline.bench)
                .deleteChainRuns(run -> run.root().value().equals("extract"));

        assertThat(pipeline.repair(2, 2))
                .containsExactlyInAnyOrder("extract 03-02", "left 03-02", "join 03-02", "publish 03-02");
    }

    @Test
    void aRepairDoesNotRepeatTheFirstRoundOfDistantParents() {
        saveJoinOfDistantParents();
        pipeline.until(3, 20);

        assertThat(pipeline.repair(2, 3)).isEmpty();
    }

    @Test
    void aJoinThatFirstRanInAResumeIsNotRepeatedForItsRound() {
        saveJoinOfDistantParents();
        pipeline.days.failing.add("extract 03-02");
        pipeline.until(2, 20);

        assertThat(pipeline.during(() -> pipeline.resume(pipeline.days.chain("extract", march(2, 2)))))
                .containsExactly("extract 03-02", "left 03-02", "publish 03-02");
        assertThat(pipeline.repair(2, 2)).isEmpty();
    }

    @Test
    void theFirstRoundOfDistantParentsHasOneVerdict() {
        saveJoinOfDistantParents();
        pipeline.days.failing.add("extract 03-02");
        pipeline.until(2, 20);

        assertThat(pipeline.plan(2, 2, Caller.SYSTEM).follows())
                .extracting(verdict -> verdict.job() + " " + verdict.unit().name())
                .containsExactly("left 2026-03-02", "publish 2026-03-02");
        assertThat(pipeline.repair(2, 2)).containsExactly("extract 03-02", "left 03-02", "publish 03-02");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", BY_DAY})
    void aRepairLeavesAFailedStepBelowAJoinThatItOutdatesAndCannotRepeat(String period) {
        runs.save("extract", daily(2));
        runs.save("rates", daily(3));
        runs.save("right", daily(3));
        runs.save("join", "'parent_job':'extract'");
        runs.save("publish", "'parent_job':'join'");
        runs.save("left", "'parent_job':'rates'");
        pipeline.days.failing.addAll(List.of("left 03-02", "right 03-02", "publish 03-02"));
        pipeline.until(2, 4);
        runs.save("join", "'needs':[{'job':'extract'},{'job':'left'},{'job':'right'}]" + period);
        runs.save("right", daily(3) + ",'disabled':true");

        RepairPlan plan = pipeline.plan(2, 2, Caller.SYSTEM);

        assertThat(plan.starts()).extracting(verdict -> verdict.job().value()).containsExactly("left");
        assertThat(plan.left()).extracting(left -> left.verdict().job().value()).containsExactly("right", "publish");
        assertThat(pipeline.repair(2, 2)).containsExactly("left 03-02");
    }

    private void saveJoinOfDistantParents() {
        pipeline.until(2, 1);
        runs.save("extract", daily(2));
        runs.save("right", daily(15));
        runs.save("left", "'needs':[{'job':'extract'},{'job':'right'}],'round_starts_with':'extract'");
        runs.save("publish", "'parent_job':'left'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", BY_DAY})
    void aRepairThatOpensTwoChainRunsStartsTheirJoinOnce(String period) {
        save(period);
        pipeline.days.failing.addAll(List.of("left 03-02", "right 03-02", "join 03-02"));
        pipeline.until(2, 4);
        new StoreEditor(pipeline.bench).deleteChainRuns(any -> true);

        assertThat(pipeline.repair(2, 2))
                .containsExactlyInAnyOrder("left 03-02", "right 03-02", "join 03-02", "publish 03-02");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", BY_DAY})
    void aRepairReachesTheSecondJoinIfOneChainRunPassesTheFirstBeforeTheOtherEnds(String period) {
        save(period);
        pipeline.days.failing.addAll(List.of("extract 03-02", "rates 03-02"));
        pipeline.until(2, 4);
        pipeline.startRepair(2, 2);

        for (String job : List.of("extract", "rates", "join", "right", "left", "publish")) {
            pipeline.bench.pass(Duration.ofSeconds(1));
            pipeline.chains.succeed(job);
        }

        assertThat(pipeline.states(2)).isEqualTo("success success success success success success");
    }

    @ParameterizedTest
    @CsvSource({"false, left join", "false, join left", "true, left join", "true, join left"})
    void aResumeOfOneFirstJobReachesTheSecondJoinWhileTheOtherChainRunGoesOn(boolean byDay, String order) {
        save(byDay ? BY_DAY : "");
        runs.save("left", "'parent_job':'rates'");
        pipeline.days.failing.add("extract 03-02");
        pipeline.until(2, 2);
        pipeline.bench.pass(Duration.between(pipeline.bench.now, march(2, 3)));
        pipeline.chains.succeed("rates");
        pipeline.chains.succeed("right");
        pipeline.resume(pipeline.days.chain("extract", march(2, 2)));
        pipeline.bench.pass(Duration.ofSeconds(1));
        pipeline.chains.succeed("extract");

        Stream.of(order.split(" ")).forEach(pipeline.chains::succeed);

        assertThat(pipeline.during(() -> {})).containsExactly("publish 03-02");
    }
}
