package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.daily;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Caller;
import io.dkron.core.execution.RunInput;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One request repairs several days of plain jobs, which allow overlap. */
class RepairTurnsTest {
    private final VerdictBench pipeline = new VerdictBench();
    private final Bench bench = pipeline.bench;
    private final RunBench runs = pipeline.days.runs;
    private final List<String> jobs = new ArrayList<>(List.of("fetch", "add", "send"));

    @BeforeEach
    void create() {
        runs.save("fetch", daily(2));
        runs.save("add", "'parent_job':'fetch'");
        runs.save("send", "'parent_job':'add'");
    }

    private void startRepair(int from, int to) {
        pipeline.commands(pipeline.planDays(jobs, from, to, Caller.SYSTEM, Set.of()))
                .forEach(Runnable::run);
    }

    private List<String> oneAtATime(boolean withNewLeaders) {
        List<String> ran = new ArrayList<>();
        while (!bench.orders.isEmpty()) {
            assertThat(bench.orders).as("after %s", ran).hasSize(1);
            ran.add(bench.orders.getFirst().job() + " " + PipelineBench.date(bench.orders.getFirst()));
            pipeline.end(bench.orders.removeFirst());
            if (withNewLeaders && bench.orders.size() == 1) {
                var running = bench.orders.removeFirst();
                runs.restart();
                bench.orders.removeIf(order -> order.job().equals(running.job())
                        && PipelineBench.date(order).equals(PipelineBench.date(running)));
                bench.orders.add(running);
            }
        }
        return ran;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void itsDaysRunOneAtATimeAndTheOldestFirst(boolean withNewLeaders) {
        pipeline.days.failing.addAll(List.of("add 03-02", "send 03-03", "fetch 03-04", "add 03-05"));
        pipeline.until(5, 12);

        startRepair(2, 5);

        assertThat(oneAtATime(withNewLeaders))
                .containsExactly(
                        "add 03-02",
                        "send 03-02",
                        "send 03-03",
                        "fetch 03-04",
                        "add 03-04",
                        "send 03-04",
                        "add 03-05",
                        "send 03-05");
    }

    @Test
    void missedDaysTakeTheirTurnToo() {
        pipeline.days.failing.add("add 03-02");
        pipeline.until(2, 12);
        pipeline.outageUntil(4, 12);

        startRepair(2, 4);

        assertThat(oneAtATime(false))
                .containsExactly(
                        "add 03-02",
                        "send 03-02",
                        "fetch 03-03",
                        "add 03-03",
                        "send 03-03",
                        "fetch 03-04",
                        "add 03-04",
                        "send 03-04");
    }

    @Test
    void aMissedDayRunsBeforeALaterFailedOne() {
        pipeline.days.failing.addAll(List.of("send 03-02", "send 03-04"));
        pipeline.until(2, 12);
        pipeline.outageUntil(3, 12);
        pipeline.until(4, 12);

        startRepair(2, 4);

        assertThat(oneAtATime(false))
                .containsExactly("send 03-02", "fetch 03-03", "add 03-03", "send 03-03", "send 03-04");
        assertThat(pipeline.planDays(jobs, 2, 4, Caller.SYSTEM, Set.of()).starts())
                .isEmpty();
    }

    @Test
    void aJoinOfTheirWeekRunsOnceAtTheEnd() {
        runs.save("sum", "'needs':[{'job':'send'}],'join_period':'week'");
        jobs.add("sum");
        pipeline.days.failing.addAll(List.of("send 03-03", "send 03-05", "send 03-08"));
        pipeline.until(8, 12);

        startRepair(2, 8);

        assertThat(oneAtATime(false)).containsExactly("send 03-03", "send 03-05", "send 03-08", "sum 03-08");
    }

    @Test
    void newWorkDoesNotWaitForIt() {
        pipeline.days.failing.addAll(List.of("send 03-02", "send 03-03"));
        pipeline.until(3, 12);
        startRepair(2, 3);

        pipeline.chains.run("fetch", RunInput.NONE);

        assertThat(bench.orders).extracting(order -> order.job().value()).containsExactly("send", "fetch");
    }

    @Test
    void daysOfSeparateRequestsRunSideBySide() {
        pipeline.days.failing.addAll(List.of("send 03-02", "send 03-03"));
        pipeline.until(3, 12);

        startRepair(2, 2);
        startRepair(3, 3);

        assertThat(bench.orders).hasSize(2);
    }
}
