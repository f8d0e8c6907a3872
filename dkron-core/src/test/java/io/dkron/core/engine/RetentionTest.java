package io.dkron.core.engine;

import static io.dkron.core.engine.RunBench.DAILY;
import static io.dkron.core.execution.ExecutionState.CANCELLED;
import static io.dkron.core.execution.ExecutionState.FAILED;
import static io.dkron.core.execution.ExecutionState.RUNNING;
import static io.dkron.core.execution.ExecutionState.SUCCESS;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.Member;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RetentionRule;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.job.RetentionLimits;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which ended executions stay in the store. */
class RetentionTest {
    private final RunBench runs = new RunBench();
    private final Bench bench = runs.bench;
    private final ChainBench chains = runs.chains;
    private final QueueBench queue = runs.queue;

    RetentionTest() {
        bench.settings = bench.settings.keeping(2);
        runs.restart();
    }

    private void run(ExecutionState... results) {
        for (ExecutionState result : results) {
            bench.passInSeconds(1);
            bench.run("a");
            bench.finishAll(result);
        }
    }

    @Test
    void neitherSuccessesNorABackfillEvictAFailure() {
        runs.save("a", DAILY);
        run(FAILED, SUCCESS, SUCCESS);
        runs.restart();
        run(SUCCESS);
        runs.backfill("a", 5, false);
        IntStream.range(0, 5).forEach(day -> queue.finish("a", FAILED));

        assertThat(runs.states("a")).containsExactly(FAILED, SUCCESS, SUCCESS, FAILED, FAILED);
    }

    @Test
    void openRunsDoNotCountAndALongRunIsTheNewestWhenItEnds() {
        runs.save("a");
        bench.run("a");
        RunOrder slow = chains.take("a");
        run(CANCELLED, CANCELLED);
        IntStream.range(0, 3).forEach(i -> bench.run("a"));

        bench.finish(slow, SUCCESS);

        assertThat(runs.states("a")).containsExactly(SUCCESS, CANCELLED, RUNNING, RUNNING, RUNNING);
    }

    @Test
    void theLimitDoesNotCutThroughARun() {
        runs.save("a", "'tags':{}");
        bench.run("a");
        bench.finish(bench.orders.remove(0), CANCELLED);
        bench.finishAll(SUCCESS);
        runs.restart();
        runs.save("a");

        run(SUCCESS);

        assertThat(runs.states("a")).containsExactlyInAnyOrder(CANCELLED, SUCCESS, SUCCESS);
        run(SUCCESS);
        assertThat(runs.states("a")).containsExactly(SUCCESS, SUCCESS);
    }

    @Test
    void theNewestRunOnManyNodesIsWholeAndOlderOnesLeaveTheirFailures() {
        bench.members(
                IntStream.range(0, 300).mapToObj(i -> bench.member("n" + i)).toArray(Member[]::new));
        runs.save("a", "'tags':{}");
        bench.run("a");
        bench.finish(bench.orders.remove(7), FAILED);
        bench.finishAll(SUCCESS);
        runs.restart();
        assertThat(runs.states("a")).hasSize(300);

        run(SUCCESS);

        assertThat(runs.states("a")).hasSize(301).startsWith(FAILED).containsOnlyOnce(FAILED);
        assertThat(new RetentionRule(RetentionLimits.DEFAULT, 2).oldestWholeRun(bench.executions("a"), 599))
                .hasValue(bench.job("a").state().lastGroup());
        assertThat(new RetentionRule(RetentionLimits.DEFAULT, 302).oldestWholeRun(bench.executions("a"), 599))
                .as("after the limit was raised")
                .hasValue(bench.job("a").state().lastGroup());
        assertThat(new RetentionRule(RetentionLimits.DEFAULT, 302).oldestWholeRun(bench.executions("a"), 300))
                .isEmpty();
    }

    @Test
    void everyResultIsPublishedBeforeItIsDeleted() {
        runs.save("a");
        IntStream.range(0, 9).forEach(i -> bench.run("a"));
        bench.holdCommits = true;
        bench.finishAll(FAILED);
        bench.releaseCommits();

        assertThat(bench.all(Effect.Publish.class).stream().flatMap(each -> each.executions().stream()))
                .filteredOn(run -> run.state() == FAILED)
                .hasSize(9);
        assertThat(runs.states("a")).hasSize(2);
    }

    @Test
    void keepCountsWholeRunsAndAppliesWhenItIsSaved() {
        runs.save("a", "'tags':{},'keep':{'runs':3,'failures':1}");
        run(FAILED, FAILED, SUCCESS, SUCCESS, SUCCESS, SUCCESS);
        assertThat(runs.states("a")).hasSize(8).startsWith(FAILED, FAILED, SUCCESS);

        runs.save("a", "'keep':{'runs':1}");

        assertThat(runs.states("a")).containsExactly(FAILED, FAILED, SUCCESS, SUCCESS);
    }

    @Test
    void ageDeletesTheRunsOfAnIdleJobAfterAnElection() {
        runs.save("a", "'keep':{'age':'1h'}");
        run(FAILED);
        bench.pass(Duration.ofMinutes(30));
        run(SUCCESS);
        runs.restart();

        bench.pass(Duration.ofMinutes(31));
        assertThat(runs.states("a")).containsExactly(SUCCESS);
        bench.pass(Duration.ofMinutes(30));
        assertThat(runs.states("a")).isEmpty();
    }

    @Test
    void anAttemptWhoseRetrySucceededIsNoFailure() {
        runs.save("a");
        run(FAILED);
        runs.save("a", "'retries':1");
        for (int i = 0; i < 4; i++) {
            run(FAILED);
            bench.finishAll(SUCCESS);
            if (i == 1) {
                runs.restart();
            }
        }

        assertThat(runs.states("a")).containsExactly(FAILED, FAILED, SUCCESS);
        assertThat(bench.executions("a").get(0).startedAt()).isEqualTo(Bench.START.plusSeconds(1));
    }
}
