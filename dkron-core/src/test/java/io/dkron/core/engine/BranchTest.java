package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.daily;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Caller;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.StepReason;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.job.Alert;
import io.dkron.core.verdict.RepairPlan;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@link BranchSimulation} covers the combinations. These are the cases that it leaves out, and what people are told. */
class BranchTest extends BranchFixture {
    @Test
    void p52AnUntakenBranchShowsItsValueToReadersOfTheParentAndMeetsItsDeadline() {
        branches();
        chains.succeed("extract", Map.of("mode", "new"));
        chains.succeed("right");
        chains.succeed("join");
        passUntil(2, 6);

        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.SUCCESS);
        StepReason reason = chains.step("left").reason();
        assertThat(reason.describe("extract")).isEqualTo("the result of extract has mode=\"new\"");
        assertThat(reason.visibleTo(job -> false).describe("another job")).doesNotContain("new", "mode");
        assertThat(bench.job("left").state().watch().isOpen(Alert.Kind.DONE_BY)).isFalse();
        assertThat(verdict("left")).isEqualTo("not_needed when");
    }

    @Test
    void p52AMissingKeyFailsIsNotifiedAndARepairNamesTheResume() {
        pipeline.days.notifying();
        branches();
        chains.succeed("extract", Map.of("mod", "new"));
        passUntil(2, 6);

        assertThat(chains.states()).isEqualTo("extract=success join=not_reached left=failed right=failed");
        assertThat(pipeline.days.headlines()).anyMatch(text -> text.contains("left") && text.contains("lacks a key"));
        assertThat(bench.job("left").state().watch().isOpen(Alert.Kind.DONE_BY)).isTrue();
        RepairPlan plan = pipeline.plan(2, 2, Caller.SYSTEM);
        assertThat(plan.starts()).isEmpty();
        assertThat(plan.left().get(0).why())
                .contains(
                        "lacks the key mode",
                        "dkron chain resume " + chains.newest().id() + " --from extract");

        pipeline.resume(chains.newest(), "extract");
        chains.succeed("extract", Map.of("mode", "new"));
        chains.succeed("right");
        chains.succeed("join");

        assertThat(List.of(verdict("left"), verdict("right"))).containsExactly("not_needed when", "success");
    }

    @Test
    void aDisabledBranchIsSkippedInsteadOfFailingForAMissingKey() {
        branches();
        bench.toggle("left");

        chains.succeed("extract");

        assertThat(chains.states()).contains("left=skipped", "right=failed");
    }

    @Test
    void aFailureWithoutARunCanBeMarkedAsDone() {
        branches();
        chains.succeed("extract");

        assertThat(pipeline.mark(chains.newest(), "left").done()).isTrue();

        assertThat(verdict("left")).isEqualTo("success marked");
    }

    private static String afterPrepare(String mode) {
        return "'needs':[{'job':'extract','when':{'mode':'" + mode + "'}},{'job':'prepare'}]";
    }

    @ParameterizedTest
    @ValueSource(strings = {"resume", "mark", "running"})
    void p52AnEditBetweenTheDecisionsOfAForkLeavesTheDayUndone(String way) {
        branches();
        runs.save("prepare", "'parent_job':'extract'");
        runs.save("left", afterPrepare("all"));
        chains.succeed("extract", Map.of("mode", "all"));
        if (!way.equals("running")) {
            chains.fail("prepare", 1);
        }
        runs.save("left", afterPrepare("new"));
        runs.save("right", when("all"));

        if (way.equals("resume")) {

            pipeline.resume(chains.newest());
        }
        if (way.equals("mark")) {
            pipeline.mark(chains.newest(), "prepare");
        } else {
            chains.succeed("prepare");
        }
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.INCOMPLETE);
        assertThat(verdict("right")).isEqualTo("missed edited");
        assertThat(pipeline.repair(2, 2)).containsExactly("right 03-02", "join 03-02");

        assertThat(bench.orders).isEmpty();
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.SUCCESS);
        assertThat(List.of(verdict("left"), verdict("right"), verdict("join")))
                .containsExactly("not_needed when", "success", "success");
    }

    @Test
    void p52BranchesThatInheritFromAnotherChainRunDoNotReopenEachOther() {
        runs.save("extract", daily(2), "'params':{'dry':{'default':'no'}}");
        runs.save("rates", daily(3));
        for (String job : List.of("left", "right")) {
            runs.save(
                    job,
                    "'needs':[{'job':'extract'},{'job':'rates'}]",
                    "'params':{'dry':{'default':'yes','inherit':true}},'when':{'dry':'yes'}");
        }
        passUntil(2, 2);
        chains.succeed("extract");
        passUntil(2, 3);

        chains.succeed("rates");

        assertThat(bench.orders).isEmpty();
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.SUCCESS);
        assertThat(chains.step("right").status().isNotNeeded()).isTrue();
    }

    @Test
    void siblingsWhoseChainRunsDifferAreRepairedOnce() {
        runs.save("extract", daily(2));
        runs.save("left", "'parent_job':'extract'");
        runs.save("right", "'parent_job':'extract'");
        pipeline.days.failing.add("right 03-02");
        pipeline.until(2, 3);
        new StoreEditor(bench).expireChainRuns();
        pipeline.repair(2, 2);
        pipeline.rerun("extract", 2, true);

        assertThat(pipeline.repair(2, 2)).containsExactlyInAnyOrder("left 03-02", "right 03-02");
    }

    @Test
    void aPlanSaysThatBranchesMayFollow() {
        branches();
        runs.save("publish", "'parent_job':'extract'");
        chains.fail("extract", 1);

        RepairPlan plan = pipeline.plan(2, 2, Caller.SYSTEM);

        assertThat(plan.follows()).hasSize(4);
        assertThat(plan.conditional())
                .extracting(verdict -> verdict.job().value())
                .containsExactlyInAnyOrder("left", "right", "join");
    }

    @Test
    void p52ALostParentTakesNoBranchUntilItsResultArrives() {
        branches(RunBench.FAR);
        runs.save("publish", "'needs':[{'job':'extract','on':'always','when':{'mode':'all'}}]");
        RunOrder lost = chains.take("extract");
        runs.loseFar();
        assertThat(chains.states())
                .isEqualTo("extract=failed join=not_reached left=not_reached publish=not_reached right=not_reached");

        runs.far(MemberStatus.ALIVE);
        chains.report(lost, 0, Map.of("mode", "all"));

        assertThat(runs.queue.running()).containsExactlyInAnyOrder("left", "publish");
    }

    @Test
    void p52OptionalIsNotMetByAParentThatIsSwitchedOffOrThatAFailureKeptFromBeingJudged() {
        runs.save("extract", daily(2));
        runs.save("rates", "'parent_job':'extract'");
        runs.save("check", "'parent_job':'extract'");
        runs.save("left", "'needs':[{'job':'check','on':'exit:3'}]");
        runs.save("right", "'needs':[{'job':'extract','on':'always'}]", "'disabled':true");
        runs.save("join", "'needs':[{'job':'rates'},{'job':'left','optional':true}]");
        runs.save("publish", "'needs':[{'job':'rates'},{'job':'right','optional':true}]");
        passUntil(2, 2);
        chains.succeed("extract");
        chains.succeed("rates");
        chains.fail("check", 1);

        assertThat(bench.orders).isEmpty();
        assertThat(pipeline.plan(2, 2, Caller.SYSTEM).starts()).isEmpty();

        pipeline.resume(chains.newest());
        chains.succeed("check");

        assertThat(runs.queue.running()).containsExactly("join");
    }

    @Test
    void aJoinOfAnyParentWaitsForOneWhoseResultFits() {
        runs.save("extract", daily(2));
        runs.save("left", "'parent_job':'extract'");
        runs.save("right", "'parent_job':'extract'");
        runs.save("join", "'join':'any','needs':[{'job':'left','when':{'rows':1}},{'job':'right','when':{'rows':1}}]");
        List<String> ends = new java.util.ArrayList<>();
        for (Map<String, String> last : List.of(Map.of("rows", "1"), Map.of("rows", "2"), Map.<String, String>of())) {
            chains.runToSuccess("extract", Map.of());
            chains.succeed("left", Map.of("rows", "0"));
            assertThat(runs.queue.running()).containsExactly("right");
            chains.succeed("right", last);
            pipeline.work();
            ends.add(chains.step("join").status().text());
        }

        assertThat(ends).containsExactly("success", "not_needed", "failed");
    }

    @Test
    void aValueThatBreaksTheParametersRulesFailsInsteadOfChoosingABranch() {
        runs.save("extract", "'params':{'dry':{'default':'no'}}");
        runs.save(
                "left",
                "'parent_job':'extract','params':{'dry':{'type':'boolean','inherit':true}},'when':{'dry':false}");

        chains.runToSuccess("extract", Map.of());
        bench.passInSeconds(1);

        assertThat(chains.states()).isEqualTo("extract=success left=failed");
    }

    @Test
    void aPeriodWhoseBranchIsUntakenIsNotMissedAndItsJoinTakesTheOptionalParent() {
        runs.save("extract", daily(2));
        runs.save("left", when("all"));
        runs.save("rates", daily(3));
        runs.save("join", "'needs':[{'job':'left'},{'job':'rates'}]", PipelineBench.BY_DAY);
        runs.save("publish", "'needs':[{'job':'left','optional':true},{'job':'rates'}]", PipelineBench.BY_DAY);
        runs.save("right", "'needs':[{'job':'extract','when':{'mode':'all'}},{'job':'rates'}]", PipelineBench.BY_DAY);
        for (int day = 2; day <= 5; day++) {
            passUntil(day, 2);
            chains.succeed("extract", Map.of("mode", "new"));
            passUntil(day, 3);
            chains.succeed("rates");
            chains.succeed("publish");
        }

        assertThat(bench.orders).isEmpty();
        assertThat(List.of("join", "right"))
                .allMatch(job -> pipeline.days.missed(job).isEmpty());
        assertThat(List.of("join", "right", "publish"))
                .map(this::verdict)
                .containsExactly("not_needed when", "not_needed when", "success");
        assertThat(pipeline.plan(2, 5, Caller.SYSTEM).starts()).isEmpty();
    }
}
