package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Grant;
import io.dkron.core.access.Origin;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.history.ChangeRepository;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.MissedFirings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What editors can do to a suspended job, and the audit records of a suspension's end (protocol P30). */
class SuspensionEscapeTest {
    private static final String JOB = "billing-a";
    private final Bench bench = Bench.led(SimulationTest.SMALLEST);

    SuspensionEscapeTest() {
        bench.save(job("db1"));
    }

    private static JobDefinition.Builder job(String database) {
        return Bench.every(JOB, 10).metadata(Map.of("db", database));
    }

    private Request editor() {
        return bench.request()
                .by(new Caller(
                        "anna",
                        List.of(Grant.parse("edit@dkron_server=any:billing-*").orElseThrow())))
                .from(new Origin("anna", "password", "", ""));
    }

    private Outcome ask(Event.Command command) {
        bench.step(command);
        return bench.answer(command.request());
    }

    private void suspend(Request by, String scope) {
        assertThat(ask(MaintenanceSamples.suspend(bench.now, by, scope, Optional.empty()))
                        .done())
                .isTrue();
    }

    private Outcome save(JobDefinition.Builder job, boolean dryRun) {
        return ask(new Event.Save(bench.now, editor(), job.build(), List.of(), Condition.NONE, false, dryRun));
    }

    private Outcome delete() {
        return ask(new Event.Delete(bench.now, editor(), new JobName(JOB), Condition.NONE, true));
    }

    private void assertNothingFires() {
        bench.passInSeconds(25);
        assertThat(bench.orders).isEmpty();
    }

    private List<String> auditedEnds() {
        return new ChangeRepository(bench.store, bench.layout.keys())
                .newest(ChangeRepository.Filter.ALL, 0, 100).changes().stream()
                        .filter(change -> change.what().kind().equals("suspension")
                                && change.action().equals("deleted"))
                        .map(change -> change.origin().caller() + " " + change.detail())
                        .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {JOB, "db=db1", "db=d*"})
    void anEditorCannotDeleteTheJobByRequestOrAsEphemeral(String scope) {
        suspend(bench.request(), scope);
        assertThat(delete())
                .isEqualTo(new Outcome.SuspensionHolds(new JobName(JOB), scope))
                .isEqualTo(ask(new Event.CheckDeletion(bench.now, editor(), new JobName(JOB))));
        assertThat(save(job("db1").ephemeral(true), false).done()).isTrue();
        bench.run(JOB);
        bench.finishAll(ExecutionState.SUCCESS);

        assertThat(bench.find(JOB)).isPresent();
        assertNothingFires();
        assertThat(bench.delete(JOB, false).done()).isTrue();
    }

    @Test
    void aCascadeCannotTakeASuspendedDependent() {
        bench.save(Bench.manual("billing-b").parent(new JobName(JOB)));
        suspend(bench.request(), "billing-b");
        assertThat(delete()).isInstanceOf(Outcome.SuspensionHolds.class);
        assertThat(bench.find("billing-b")).isPresent();
    }

    @Test
    void anEditorCannotChangeTheMetadataThatTheScopeMatches() {
        suspend(bench.request(), "db=db1");
        assertThat(save(job("db2"), true)).isInstanceOf(Outcome.SuspensionHolds.class);
        assertThat(save(job("db2"), false)).isInstanceOf(Outcome.SuspensionHolds.class);
        assertThat(save(job("db1").schedule("@every 5s"), false).done()).isTrue();
        assertNothingFires();
    }

    @Test
    void aPatternOfNamesCoversTheRecreatedJob() {
        suspend(bench.request(), "billing-*");
        assertThat(delete().done()).isTrue();
        assertThat(save(job("db2"), false).done()).isTrue();
        assertNothingFires();
    }

    @Test
    void theEndsByADeletionAreAudited() {
        bench.save(job("db1").set(JobFields.SUSPEND_AFTER, 1));
        bench.run(JOB);
        bench.finishAll(ExecutionState.FAILED);
        suspend(editor(), JOB);
        assertThat(delete().done()).isTrue();
        assertThat(auditedEnds())
                .hasSize(2)
                .allMatch(line -> line.startsWith("anna jobs billing-a") && line.endsWith("(its job was deleted)"));
    }

    @Test
    void anExpiryIsAuditedOnce() {
        ask(MaintenanceSamples.suspend(bench.now, bench.request(), "*", Optional.of(bench.now.plusSeconds(5))));
        bench.passInSeconds(6);
        bench.restart(MissedFirings.Reason.DOWN);
        assertThat(auditedEnds()).containsExactly("(leader) jobs *: upgrade, until 2026-03-01T10:00:05Z (expired)");
    }
}
