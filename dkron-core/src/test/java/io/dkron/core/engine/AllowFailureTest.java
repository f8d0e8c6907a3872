package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.daily;
import static io.dkron.core.engine.PipelineBench.march;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.verdict.Verdict;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AllowFailureTest {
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
        runs.save("extract", daily(2), "'allow_failure':true" + (fields.length == 0 ? "" : "," + fields[0]));
        runs.save("left", "'parent_job':'extract'");
        passUntil(2, 2);
    }

    @Test
    void p52AToleratedRunStaysFailedAndCountsOnlyAfterItsRetries() {
        start("'retries':1");
        chains.fail("extract", 3);
        bench.passInSeconds(5);
        assertThat(runs.queue.running()).containsExactly("extract");

        chains.fail("extract", 3);
        assertThat(chains.order("left").variables().run()).containsEntry("DKRON_PARENT_EXTRACT", "tolerated");
        chains.succeed("left");

        assertThat(runs.states("extract")).containsOnly(ExecutionState.FAILED);
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.SUCCESS);
        assertThat(verdict("extract")).isEqualTo("success tolerated");
        assertThat(pipeline.resume(chains.newest())).isInstanceOf(Outcome.NotResumable.class);
    }

    @Test
    void p52ALostRunIsToleratedOnlyOnceItsFailureIsKnown() {
        start(RunBench.FAR);
        RunOrder lost = chains.take("extract");
        runs.loseFar();
        assertThat(chains.states()).isEqualTo("extract=failed left=not_reached");
        assertThat(verdict("extract")).isEqualTo("unknown lost");

        runs.far(MemberStatus.ALIVE);
        chains.report(lost, 1, Map.of());

        assertThat(runs.queue.running()).containsExactly("left");
    }

    @Test
    void p52ARunThatWasGivenUpIsNotTolerated() {
        start(RunBench.FAR + ",'lost_after':'10s'");
        chains.take("extract");
        runs.loseFar();
        bench.passInSeconds(20);

        assertThat(runs.states("extract")).containsExactly(ExecutionState.FAILED);
        assertThat(chains.states()).isEqualTo("extract=failed left=not_reached");
    }

    @Test
    void p52ARunThatNeverStartedIsNotTolerated() {
        bench.refuseDispatches = true;
        start();

        assertThat(chains.states()).isEqualTo("extract=failed left=not_reached");
        assertThat(verdict("extract")).isEqualTo("failed");
    }

    @Test
    void p52AFailureAfterACancellationIsNotTolerated() {
        start();
        runs.cancel("extract", false, false);

        chains.fail("extract", 143);

        assertThat(chains.states()).isEqualTo("extract=cancelled left=not_reached");
        assertThat(verdict("extract")).isEqualTo("cancelled");
    }
}
