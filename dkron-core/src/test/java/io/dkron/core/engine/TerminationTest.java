package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.dkron.core.access.Origin;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionJson;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunReport;
import io.dkron.core.execution.Termination;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.RetryPolicy;
import io.dkron.core.json.Profile;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** What a stored execution says about its end, and about who started and cancelled it. */
class TerminationTest {
    private static final JobName JOB = new JobName("a");

    private final Bench bench = Bench.led();

    private Request from(String caller) {
        return bench.request().from(new Origin(caller, "password", "10.0.0.7", "curl"));
    }

    private void runAs(String caller) {
        bench.step(new Event.Run(bench.now, from(caller), JOB, false));
    }

    private void cancelAs(String caller) {
        bench.step(new Event.CancelExecutions(bench.now, from(caller), JOB, Optional.empty()));
    }

    private void report(String error, Termination termination) {
        RunOrder order = bench.orders.remove(0);
        RunReport report = new RunReport(
                order.id(),
                order.key(),
                JOB,
                ExecutionState.FAILED,
                bench.now,
                bench.now,
                error,
                OutputTail.EMPTY,
                "",
                termination);
        bench.step(new Event.Reported(bench.now, order.key().node(), List.of(report)));
    }

    private List<Termination> terminations() {
        return bench.executions("a").stream().map(Execution::termination).toList();
    }

    @Test
    void aTimeoutIsStoredBesideTheUnchangedOutputAndItsRetryStartsWithoutAReason() {
        bench.save(Bench.manual("a").retry(new RetryPolicy(1, "", "60s", 2, 0)));
        bench.run("a");
        Termination timeout = new Termination(Optional.of(Reason.TIMEOUT), OptionalInt.of(143));
        report("exit status 143", timeout);
        assertThat(terminations()).containsExactly(timeout, Termination.NONE);
        assertThat(new String(
                        ExecutionJson.write(bench.executions("a").get(0), Profile.V4, ExecutionJson.View.SINGLE),
                        StandardCharsets.UTF_8))
                .contains("\"output\":\"exit status 143\\n\"", "\"reason\":\"timeout\",\"exit_code\":143");
    }

    @Test
    void anOlderAgentGivesAnExitCodeButNoReason() {
        bench.save(Bench.manual("a"));
        bench.run("a");
        report("exit status 3", Termination.NONE);
        bench.run("a");
        report("signal: terminated", Termination.NONE);
        assertThat(terminations())
                .containsExactly(new Termination(Optional.empty(), OptionalInt.of(3)), Termination.NONE);
    }

    @Test
    void aReasonOfALaterVersionIsLeftOut() {
        byte[] stored =
                "{\"job_name\":\"a\",\"state\":\"failed\",\"reason\":\"evicted\"}".getBytes(StandardCharsets.UTF_8);
        assertThat(ExecutionJson.read(new ExecutionId(1, "n"), stored).termination())
                .isEqualTo(Termination.NONE);
    }

    @Test
    void aScheduledRunWithoutANodeHasNoTargetAndNoCaller() {
        bench.save(Bench.every("a", 10).tags(Map.of("n", "none")));
        bench.passInSeconds(10);
        assertThat(bench.executions("a"))
                .extracting(Execution::termination, Execution::startedBy)
                .containsExactly(tuple(Termination.of(Reason.NO_TARGET), ""));
    }

    @Test
    void aRefusedRunHasNotStartedAndItsSubstituteKeepsTheCaller() {
        bench.members(bench.member("node1", Map.of("role", "web")), bench.member("node2", Map.of("role", "web")));
        bench.save(Bench.manual("a").tags(Map.of("role", "web:1")));
        bench.refuseDispatches = true;
        runAs("anna");
        assertThat(bench.executions("a"))
                .hasSize(2)
                .extracting(Execution::termination, Execution::startedBy)
                .containsOnly(tuple(Termination.of(Reason.NOT_STARTED), "anna"));
    }

    @Test
    void theOutcomeOfALostRunIsUnknownUntilItsResultComes() {
        bench.members(bench.member("node1"), bench.member("node2"));
        bench.save(Bench.manual("a").tags(Map.of("n", "node2")));
        bench.run("a");
        bench.members(bench.member("node1"), bench.member("node2", MemberStatus.FAILED));
        bench.pass(bench.settings.lostAfter());
        assertThat(terminations()).containsExactly(Termination.of(Reason.OUTCOME_UNKNOWN));
        bench.finishAll(ExecutionState.SUCCESS);
        assertThat(terminations()).containsExactly(Termination.NONE);
    }

    @Test
    void whoStartedAndWhoFirstCancelledARunSurviveAChangeOfLeader() {
        bench.save(Bench.manual("a"));
        runAs("anna");
        cancelAs("ben");
        bench.restart(MissedFirings.Reason.NO_LEADER);
        cancelAs("carl");
        bench.finishAll(ExecutionState.CANCELLED);
        assertThat(bench.executions("a"))
                .extracting(Execution::termination, Execution::startedBy, Execution::cancelledBy)
                .containsExactly(tuple(Termination.of(Reason.CANCELLED), "anna", "ben"));
    }

    @Test
    void aWaitingRetryOfARunAtCreationNamesBothCallers() {
        JobDefinition job =
                Bench.manual("a").retry(new RetryPolicy(1, "30s", "60s", 2, 0)).build();
        bench.step(new Event.Save(bench.now, from("anna"), job, List.of(), Condition.NONE, true, false));
        bench.finishAll(ExecutionState.FAILED);
        cancelAs("ben");
        assertThat(bench.executions("a"))
                .extracting(Execution::state, Execution::startedBy, Execution::cancelledBy)
                .containsExactly(
                        tuple(ExecutionState.FAILED, "anna", ""), tuple(ExecutionState.CANCELLED, "anna", "ben"));
    }
}
