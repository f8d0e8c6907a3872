package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.Member;
import io.dkron.core.config.Setting;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.ResultValues;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunReport;
import io.dkron.core.execution.RunVariables;
import io.dkron.core.execution.TaskInput;
import io.dkron.core.execution.Termination;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobParameter;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.RetryPolicy;
import io.dkron.core.store.Limits;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What the leader tells a run about itself, and what it keeps of the run's result. */
class RunVariablesTest {
    private static final JobName JOB = new JobName("a");
    private static final Limits SMALL_STORE = new Limits(500, 320 << 10, 256 << 10);

    private Bench bench = Bench.led();

    private static JobParameter text(String name, String defaultValue, String pattern) {
        return new JobParameter(
                name,
                JobParameter.Type.STRING,
                Optional.of(defaultValue),
                "",
                pattern,
                Optional.empty(),
                Optional.empty(),
                List.of(),
                false);
    }

    private static JobDefinition.Builder retried(JobParameter... params) {
        return Bench.manual("a").retry(new RetryPolicy(3, "10s", "10s", 1, 0)).set(JobFields.PARAMS, List.of(params));
    }

    private static RunInput values(Map<String, String> params) {
        return RunInput.NONE.withParams(new TreeMap<>(params));
    }

    private Outcome run(RunInput input) {
        Request request = bench.request();
        bench.step(new Event.Run(bench.now, request, JOB, false, input));
        return bench.answer(request);
    }

    private RunVariables variables() {
        assertThat(bench.orders).hasSize(1);
        return bench.orders.get(0).variables();
    }

    private void report(RunOrder order, int outputBytes, ResultValues result) {
        RunReport report = new RunReport(
                order.id(),
                order.key(),
                JOB,
                ExecutionState.SUCCESS,
                bench.now,
                bench.now,
                "",
                OutputTail.whole(new byte[outputBytes]));
        bench.step(new Event.Reported(bench.now, order.key().node(), List.of(report.with(result))));
    }

    @Test
    void aFiringWorksForItsDueInstantWithTheDateOfTheJobsZoneAndNeedsNoNewAgent() {
        bench.save(Bench.every("a", 10).timezone("Pacific/Kiritimati"));
        bench.pass(Duration.ofSeconds(11));
        assertThat(variables().environment())
                .isEqualTo(Map.of(
                        "DKRON_SCHEDULED_AT", "2026-03-01T10:00:10Z",
                        "DKRON_SCHEDULED_DATE", "2026-03-02",
                        "DKRON_RUN_ID", Long.toString(bench.orders.get(0).group()),
                        "DKRON_ATTEMPT", "1",
                        "DKRON_TRIGGER", "schedule"));
        assertThat(variables().headers()).containsEntry("Dkron-Scheduled-Date", "2026-03-02");
    }

    @Test
    void aRetryKeepsIdInstantAndDefaultsAcrossANewDefaultAndANewLeader() {
        bench.save(retried(text("mode", "old", "")));
        bench.run("a");
        SortedMap<String, String> expected = new TreeMap<>(variables().environment());
        assertThat(expected).containsEntry("DKRON_PARAM_MODE", "old");
        bench.finishAll(ExecutionState.FAILED);
        bench.save(retried(text("mode", "new", "")));
        bench.restart(MissedFirings.Reason.DOWN);
        bench.passInSeconds(11);
        expected.putAll(Map.of("DKRON_ATTEMPT", "2", "DKRON_TRIGGER", "retry"));
        assertThat(variables().environment()).isEqualTo(expected);
    }

    @Test
    void aFiringStoresTheDefaults() {
        bench.save(Bench.every("a", 10).set(JobFields.PARAMS, List.of(text("mode", "fast", ""))));
        bench.pass(Duration.ofSeconds(10));
        assertThat(bench.executions("a").get(0).input().params()).isEqualTo(Map.of("mode", "fast"));
    }

    @Test
    void aChosenInstantLeavesScheduledAtEmpty() {
        bench.save(Bench.manual("a"));
        run(RunInput.NONE.withAt(Instant.parse("2020-01-02T03:04:05Z")));
        assertThat(variables().run()).containsEntry("DKRON_SCHEDULED_AT", "2020-01-02T03:04:05Z");
        assertThat(bench.executions("a").get(0).scheduledAt()).isEmpty();
    }

    @Test
    void aManualRunWorksForThePresentAfterTheClockWasSetBack() {
        bench.save(Bench.manual("a"));
        bench.run("a");
        bench.finishAll(ExecutionState.SUCCESS);
        bench.setClockBack(Duration.ofDays(2));
        bench.run("a");
        assertThat(variables().run()).containsEntry("DKRON_SCHEDULED_DATE", "2026-02-27");
    }

    @Test
    void wrongValuesStartNothing() {
        bench.save(retried(text("mode", "a", "[a-z]")));
        assertThat(run(values(Map.of("mode", "1", "other", "2"))))
                .isInstanceOfSatisfying(
                        Outcome.Invalid.class,
                        invalid -> assertThat(invalid.problems()).hasSize(2));
        assertThat(bench.executions("a")).isEmpty();
    }

    @Test
    void aRetryGetsNewParametersAndLosesRemovedOnes() {
        bench.save(retried(text("kept", "", ""), text("removed", "", "")));
        run(values(Map.of("kept", "1", "removed", "2")));
        bench.finishAll(ExecutionState.FAILED);
        bench.save(retried(text("kept", "", ""), text("added", "3", "")));
        bench.passInSeconds(11);
        assertThat(variables().params()).isEqualTo(Map.of("kept", "1", "added", "3"));
    }

    @Test
    void aValueThatBreaksNewRulesReachesNoNode() {
        bench.save(retried(text("mode", "a", "")));
        run(values(Map.of("mode", "--anything")));
        bench.finishAll(ExecutionState.FAILED);
        bench.save(retried(text("mode", "a", "[a-z]")));
        bench.passInSeconds(30);
        assertThat(bench.orders).isEmpty();
        List<Execution> executions = bench.executions("a");
        assertThat(executions).hasSize(2);
        assertThat(executions.get(1).termination()).isEqualTo(Termination.of(Termination.Reason.NOT_STARTED));
        assertThat(executions.get(1).output().bytes()).asString().contains("params.mode must match the pattern [a-z]");
    }

    @Test
    void aPartialResultFromAnOlderAgentFailsItsRunWithoutARetry() {
        bench.save(retried());
        bench.run("a");
        RunOrder order = bench.orders.get(0);
        RunReport partial = new RunReport(
                order.id(),
                order.key(),
                JOB,
                ExecutionState.SUCCESS,
                bench.now,
                bench.now,
                "",
                OutputTail.EMPTY,
                "",
                new Termination(Optional.empty(), OptionalInt.of(0)),
                new ResultValues(new TreeMap<>(Map.of("rows", "42")), "line 2 was skipped"),
                RunDetails.NONE);

        bench.step(new Event.Reported(bench.now, order.key().node(), List.of(partial)));

        assertThat(bench.executions("a")).hasSize(1);
        Execution ended = bench.executions("a").get(0);
        assertThat(ended.state()).isEqualTo(ExecutionState.FAILED);
        assertThat(ended.termination()).isEqualTo(Termination.of(Termination.Reason.ERROR));
        assertThat(ended.output().bytes()).asString().isEqualTo("invalid result: line 2 was skipped\n");
        assertThat(ended.result()).isEmpty();
    }

    @Test
    void largeInputsAndResultsFitIntoTheBatchesOfASmallStore() {
        bench = Bench.led(SMALL_STORE);
        bench.members(IntStream.rangeClosed(1, 40)
                .mapToObj(i -> bench.member("node" + i))
                .toArray(Member[]::new));
        bench.save(retried(text("text", "", "")));
        run(values(Map.of("text", "x".repeat(16_000))));
        assertThat(bench.orders).hasSize(40);
        report(bench.orders.get(0), 256_000, ResultValues.of(Map.of("quotes", "\"".repeat(32_000))));
        report(bench.orders.get(1), 256_000, ResultValues.of(Map.of("controls", "\1".repeat(32_000))));
        List<Execution> ended =
                bench.executions("a").stream().filter(e -> e.state().ended()).toList();
        assertThat(ended)
                .extracting(e -> e.success() + " " + e.result().keySet() + " " + e.processorErrors())
                .containsExactlyInAnyOrder("true [quotes] []", "false [] [result: it is too large for the store]");
    }

    @Test
    void resultsOfParentsHaveTheirPrefix() {
        SortedMap<String, SortedMap<String, String>> upstream = new TreeMap<>();
        upstream.put("load-rates", new TreeMap<>(Map.of("PATH", "/x", "rows", "1")));
        bench.save(Bench.manual("a"));
        run(RunInput.NONE.withUpstream(upstream));
        assertThat(variables().environment())
                .containsEntry("DKRON_FROM_LOAD_RATES_PATH", "/x")
                .containsEntry("DKRON_FROM_LOAD_RATES_ROWS", "1")
                .allSatisfy((name, value) ->
                        assertThat(RunVariables.isVariable(name)).isTrue());
    }

    private RunVariables ofTask(String jobUid, long sequence, int attempt) {
        Execution execution = bench.executions("a")
                .get(0)
                .with()
                .key(new RunKey(jobUid, "cause:" + attempt, "a1", 1))
                .input(RunInput.NONE.withTask(new TaskInput("a.b", sequence, attempt, "[1]")))
                .build();
        return RunVariables.of(execution, ZoneOffset.UTC, new TreeMap<>());
    }

    @Test
    void theIdOfATaskOutlastsItsAttemptsButNotItsKey() {
        bench.save(Bench.manual("a"));
        run(RunInput.NONE);
        RunVariables second = ofTask("u1", 7, 2);

        assertThat(second.run().get(RunVariables.TASK_ID))
                .matches("\\p{XDigit}{32}")
                .isEqualTo(ofTask("u1", 7, 1).run().get(RunVariables.TASK_ID))
                .isNotEqualTo(ofTask("u1", 8, 2).run().get(RunVariables.TASK_ID))
                .isNotEqualTo(ofTask("u2", 7, 2).run().get(RunVariables.TASK_ID));
        assertThat(second.run()).containsEntry(RunVariables.ATTEMPT, "2");
        assertThat(second.size()).as("the payload counts when calls are split").isEqualTo(3);
    }

    @Test
    void noVariableOfARunIsASetting() {
        assertThat(Setting.values()).noneMatch(setting -> RunVariables.isVariable(setting.variable()));
        assertThat(RunVariables.isVariable("DKRON_FROM_PASSWORD")).isFalse(); // of dkron store migrate
    }
}
