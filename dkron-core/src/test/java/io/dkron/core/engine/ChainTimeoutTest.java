package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.daily;
import static io.dkron.core.engine.PipelineBench.march;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.Termination;
import io.dkron.core.job.JobFields;
import io.dkron.core.verdict.Verdict;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ChainTimeoutTest {
    private final VerdictBench pipeline = new VerdictBench();
    private final RunBench runs = pipeline.days.runs;
    private final ChainBench chains = pipeline.chains;
    private final Bench bench = pipeline.bench;

    private void passUntil(int day, int hour) {
        bench.pass(Duration.between(bench.now, march(day, hour)));
    }

    private String verdict(String job) {
        Verdict verdict = pipeline.verdict(job, 2);
        return (verdict.state().text() + " " + verdict.reason()).strip();
    }

    private void start(String... fields) {
        runs.save("extract", daily(2));
        runs.save("left", "'parent_job':'extract','chain_timeout':'30s'" + (fields.length == 0 ? "" : "," + fields[0]));
        runs.save("publish", "'needs':[{'job':'left','on':'failure'}]");
        passUntil(2, 2);
        bench.passInSeconds(10);
        chains.succeed("extract");
    }

    @Test
    void p53AStoppedRunFailsAsATimeoutWithoutARetryAndItsHandlerWaitsForItsEnd() {
        start("'retries':3");
        RunOrder order = chains.take("left");
        assertThat(order.timeout()).as("for its node, if no leader stops it").contains(Duration.ofSeconds(30));
        bench.passInSeconds(19);
        assertThat(bench.all(Effect.Cancel.class)).isEmpty();
        bench.passInSeconds(5);
        assertThat(bench.all(Effect.Cancel.class)).singleElement().returns(List.of(order.key()), Effect.Cancel::keys);
        assertThat(bench.orders).isEmpty();

        runs.restart();
        bench.finish(order, ExecutionState.CANCELLED);

        Execution stopped = bench.executions("left").get(0);
        assertThat(stopped.termination().reason()).contains(Termination.Reason.TIMEOUT);
        assertThat(new String(stopped.output().bytes(), StandardCharsets.UTF_8))
                .isEqualTo("stopped: its chain_timeout has passed\nhello\n");
        assertThat(runs.states("left")).containsExactly(ExecutionState.FAILED);
        assertThat(chains.step("left").reason().code()).isEqualTo("chain-timeout");
        assertThat(runs.queue.running()).containsExactly("publish");
    }

    @Test
    void p53AQueuedRunNeverStartsAlsoUnderANewLeader() {
        runs.queue.pool("db", 1);
        runs.save("other", "'pools':{'db':1}");
        bench.run("other");
        start("'pools':{'db':1},'allow_failure':true");
        bench.now = bench.now.plusSeconds(60);
        runs.restart();

        chains.succeed("other");

        assertThat(bench.executions("left")).isEmpty();
        assertThat(verdict("left")).isEqualTo("failed chain-timeout");
        assertThat(runs.queue.missed("left")).containsExactly("chain-timeout 1");
        assertThat(runs.queue.running()).containsExactly("publish");
    }

    @Test
    void p53ARetryThatIsDueTooLateIsCalledOffAndTheFailureBeforeItIsTolerated() {
        start("'retries':3,'retry_delay':'1m','allow_failure':true");
        chains.fail("left", 1);

        bench.pass(Duration.ofMinutes(5));

        assertThat(runs.states("left")).containsExactly(ExecutionState.FAILED, ExecutionState.FAILED);
        assertThat(runs.queue.running()).containsExactly("publish");
        assertThat(verdict("left")).isEqualTo("success tolerated");
    }

    @Test
    void p53AFailureThatArrivesWithTheDeadlineIsNotRetried() {
        start("'retries':3,'retry_delay':'0s'");
        bench.now = bench.now.plusSeconds(20);

        chains.fail("left", 1);

        assertThat(runs.states("left")).containsExactly(ExecutionState.FAILED);
    }

    @Test
    void p53ALostRunStaysUnknownHoldsItsHandlerAndCanStillSucceed() {
        start(RunBench.FAR + ",'allow_failure':true");
        RunOrder lost = chains.take("left");
        runs.far(MemberStatus.FAILED);
        bench.passInSeconds(120);
        assertThat(runs.states("left")).containsExactly(ExecutionState.LOST);
        assertThat(bench.orders).isEmpty();

        runs.far(MemberStatus.ALIVE);
        chains.report(lost, 0, Map.of());

        assertThat(chains.states()).isEqualTo("extract=success left=success publish=not_reached");
    }

    @Test
    void aCancellationAfterTheDeadlineStillStartsNoHandler() {
        start();
        bench.passInSeconds(21);
        runs.cancel("left", false, false);

        bench.finish(chains.take("left"), ExecutionState.CANCELLED);

        assertThat(chains.states()).isEqualTo("extract=success left=cancelled publish=not_reached");
    }

    @Test
    void aMethodThatNoWorkerHasClaimedFailsAsATimeoutThatIsNotTolerated() {
        runs.worker.register("1", "{'name':'load'}");
        runs.worker.poll(1);
        bench.save(bench.job("shop-load")
                .definition()
                .with()
                .set(JobFields.CHAIN_TIMEOUT, "5s")
                .set(JobFields.ALLOW_FAILURE, true));
        runs.save("publish", "'parent_job':'shop-load'");
        bench.run("shop-load");

        bench.passInSeconds(5);

        assertThat(chains.states()).isEqualTo("publish=not_reached shop-load=failed");
        assertThat(bench.executions("shop-load").get(0).termination().reason()).contains(Termination.Reason.TIMEOUT);
    }

    @Test
    void aJobWithoutFollowersCountsFromItsOwnStart() {
        runs.save("extract", "'chain_timeout':'30s'");
        bench.run("extract");

        bench.passInSeconds(30);

        assertThat(bench.all(Effect.Cancel.class)).hasSize(1);
    }
}
