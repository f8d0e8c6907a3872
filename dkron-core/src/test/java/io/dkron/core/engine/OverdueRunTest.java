package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.Member;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A run that does not stop opens {@code work_stalled}, and can be settled by its id (protocol P50). */
class OverdueRunTest extends StallBench {
    private static final String TIMEOUT = "'timeout':'30s'";

    @ParameterizedTest
    @ValueSource(
            strings = {
                TIMEOUT,
                "'timeout':'1h','executor_config':{'command':'x','timeout':'30s'}",
                "'executor':'http','executor_config':{'method':'GET','url':'http://example.com'}",
                "'executor':'kafka'"
            })
    void p50ItIsOpenFromAMinuteAfterTimeoutAndGraceUntilTheRunEnds(String fields) {
        RunOrder order = start("a1", ANY, fields);
        assertOpensAfter(95, "timeout");
        runs.restart();
        respond("a1", order);
        bench.passInSeconds(20);

        bench.finish(order, ExecutionState.SUCCESS);
        bench.passInSeconds(6);

        assertThat(runs.states("job")).containsExactly(ExecutionState.SUCCESS);
        assertThat(headlines()).hasSize(2).endsWith("No longer stalled: job");
    }

    @Test
    void aCancelledRunGetsTheGraceOfItsNode() {
        furtherTags.put(Member.KILL_GRACE_TAG, "2m");
        start("a1", ANY);
        bench.passInSeconds(300);

        runs.cancel("job", false, false);

        assertOpensAfter(180, "cancellation");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'timeout':'1s'", "'timeout':'1h'", "'retries':0"})
    void aRunKeepsItsTimeoutThroughAnEditAndAFailover(String edit) {
        RunOrder order = start("a1", ANY, "'timeout':'200s'");
        bench.passInSeconds(21);

        runs.save("job", ANY, edit);
        runs.restart();
        respond("a1", order);

        assertOpensAfter(244, "timeout");
    }

    @Test
    void aTimeoutThatIsAddedLaterDoesNotApply() {
        start("a1", ANY);
        runs.save("job", ANY, TIMEOUT);

        bench.passInSeconds(200);

        assertThat(notices()).isEmpty();
    }

    @Test
    void aNodeThatReturnsGetsTimeToStopTheRun() {
        RunOrder order = start("a1", ANY, TIMEOUT);
        lose("a1");
        bench.passInSeconds(200);

        join("a1");
        respond("a1", order);

        assertOpensAfter(65, "timeout");
    }

    @Test
    void onlyItsIdSettlesItAndItsLateResultDoesNotCount() {
        RunOrder order = start("a1", ANY, TIMEOUT, POOL, "'retries':3");
        runs.save("next", POOL);
        bench.run("next");
        bench.passInSeconds(60);
        settle("job", order.id());
        bench.passInSeconds(50);
        settle("job", false);
        assertThat(runs.states("job")).containsExactly(ExecutionState.RUNNING);
        assertThat(stall("job").orElseThrow()).endsWith("dkron job settle job " + order.id());
        assertThat(explain("job"))
                .anyMatch(reason ->
                        reason.code().equals("overdue") && reason.details().containsKey("settle"));

        settle("job", order.id());
        bench.finish(order, ExecutionState.SUCCESS);
        bench.passInSeconds(6);

        assertThat(take().job().value()).isEqualTo("next");
        assertThat(runs.states("job")).containsExactly(ExecutionState.FAILED);
        assertThat(bench.executions("job").get(0).output().bytes()).asString().contains("still runs on a1");
        assertThat(stall("job")).isEmpty();
    }

    @Test
    void theRunOfADeletedJobIsReportedAndSettledToo() {
        RunOrder order = start("a1", ANY, TIMEOUT, POOL);
        runs.save("next", POOL);
        bench.run("next");
        bench.delete("job", false);
        bench.passInSeconds(2);
        respond("a1", order);
        bench.passInSeconds(110);
        assertThat(headlines()).singleElement().asString().contains("was deleted, but has a run on a1");

        settle("job", order.id());

        assertThat(take().job().value()).isEqualTo("next");
        assertThat(headlines()).endsWith("No longer stalled: job");
    }

    @Test
    void aWorkerWhoseOnlyThreadHasASettledRunCountsAsMissing() {
        runs.worker.register("1", "{'name':'mail'," + TIMEOUT + "}");
        String run = runs.worker.take("shop-mail");
        keepRunning(run, 100);
        assertThat(stall("shop-mail").orElseThrow()).contains("on worker w that has not stopped after its timeout");

        settle("shop-mail", bench.executions("shop-mail").get(0).id());
        bench.run("shop-mail");
        keepRunning(run, 80);

        assertThat(stall("shop-mail").orElseThrow()).contains("Restart the application");
    }

    private void keepRunning(String run, int seconds) {
        for (int i = 0; i < seconds; i++) {
            runs.worker.poll(1, run);
            bench.passInSeconds(1);
        }
    }

    private void assertOpensAfter(int seconds, String cause) {
        bench.passInSeconds(seconds - 1);
        assertThat(notices()).isEmpty();
        bench.passInSeconds(7);
        assertThat(stall("job").orElseThrow()).contains("has not stopped after its " + cause);
    }

    private void settle(String job, ExecutionId id) {
        runs.queue.ask(request -> new Event.SettleRuns(bench.now, request, new JobName(job), Optional.of(id), false));
    }
}
