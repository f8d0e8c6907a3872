package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Role;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.StepState;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.job.Concurrency;
import io.dkron.core.job.Expectations;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Join;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.job.Overlap;
import io.dkron.core.job.RetryPolicy;
import io.dkron.core.job.Wave;
import io.dkron.core.store.Limits;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Joins, conditions and results within chain runs and across them (protocol P31). */
class ChainRunsTest {
    private final ChainBench chains = new ChainBench(Limits.NONE);
    private final Bench bench = chains.bench;

    @Test
    void p31ADiamondJoinsOnceWithTheResultsOfBothParents() {
        chains.diamond();
        bench.run("root");
        chains.succeed("root", Map.of("DAY", "monday"));
        assertThat(chains.order("left").variables().environment()).containsEntry("DKRON_FROM_ROOT_DAY", "monday");
        chains.succeed("left", Map.of("ROWS", "7"));
        assertThat(bench.executions("join")).isEmpty();
        bench.restart(Reason.DOWN);
        chains.succeed("right", Map.of("RATE", "$(x) \"y\"\n"));

        assertThat(chains.order("join").variables().upstream())
                .isEqualTo(Map.of("left", Map.of("ROWS", "7"), "right", Map.of("RATE", "$(x) \"y\"\n")));
        chains.succeed("join");
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.RUNNING);
        chains.succeed("cleanup");
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.SUCCESS);
        assertThat(bench.executions("join")).hasSize(1);
        assertThat(chains.keys(StoredKinds.PENDING_JOINS)).isEmpty();
        assertThat(chains.keys(StoredKinds.OPEN_CHAIN_RUNS)).isEmpty();
    }

    @Test
    void followersInheritTheInstantAndTheBackfill() {
        chains.diamond();
        Instant at = Instant.parse("2025-01-02T03:00:00Z");
        chains.run("root", RunInput.NONE.withAt(at).withBackfill("b1"));
        bench.pass(Duration.ofMinutes(1));
        List.of("root", "left", "right").forEach(chains::succeed);

        Execution join = bench.executions("join").get(0);
        assertThat(join.worksFor()).isEqualTo(at);
        assertThat(join.input().backfill()).contains("b1");
        assertThat(join.input().chain()).isEqualTo(chains.newest().id());
    }

    @Test
    void p31TheCleanUpWaitsForAllParentsOfAJoinThatCannotBeReached() {
        chains.diamond();
        bench.run("root");
        chains.succeed("root");
        chains.fail("left", 1);
        assertThat(bench.executions("cleanup")).isEmpty();
        chains.succeed("right");
        chains.succeed("cleanup");

        assertThat(chains.states())
                .isEqualTo("cleanup=success join=not_reached left=failed right=success root=success");
        assertThat(chains.step("join").reason().parents()).containsExactly(new JobName("left"));
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.FAILED);
    }

    @Test
    void conditionsSeeTheLastAttemptOnly() {
        bench.save(Bench.manual("a").retry(new RetryPolicy(1, "", "", 1, 0)));
        List.of("success", "failure", "always", "exit:3", "exit:4")
                .forEach(on -> chains.save("on-" + on.replace(':', '-'), "a " + on));
        bench.run("a");
        chains.fail("a", 4);
        assertThat(chains.states()).isEqualTo("a=running");
        chains.fail("a", 3);

        assertThat(chains.states())
                .isEqualTo("a=failed on-always=running on-exit-3=running on-exit-4=not_reached on-failure=running"
                        + " on-success=not_reached");
    }

    @Test
    void p31AnyStartsWithTheFirstParentAndNotAgain() {
        chains.diamond();
        bench.save(ChainBench.needing("join", "left", "right").set(JobFields.JOIN, Join.ANY));
        bench.run("root");
        List.of("root", "left", "join", "cleanup", "right").forEach(chains::succeed);

        assertThat(bench.executions("join")).hasSize(1);
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.SUCCESS);
    }

    @Test
    void aCancelledRunStartsNothingHoweverFarBelow() {
        chains.diamond();
        bench.run("root");
        chains.succeed("root");
        bench.finish(chains.take("left"), ExecutionState.CANCELLED);
        chains.succeed("right");

        assertThat(chains.states())
                .isEqualTo("cleanup=not_reached join=not_reached left=cancelled right=success root=success");
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.CANCELLED);
    }

    @Test
    void p31OverlappingChainRunsDoNotJoinEachOthersParents() {
        chains.diamond();
        for (String day : List.of("1", "2")) {
            bench.run("root");
            chains.succeed("root", Map.of("DAY", day));
        }
        RunOrder firstLeft = chains.take("left");
        chains.succeed("left", Map.of("DAY", "2"));
        chains.succeed("right", Map.of("DAY", "1"));
        assertThat(bench.executions("join")).isEmpty();
        chains.report(firstLeft, 0, Map.of("DAY", "1"));

        assertThat(chains.take("join").variables().upstream())
                .isEqualTo(Map.of("left", Map.of("DAY", "1"), "right", Map.of("DAY", "1")));
        assertThat(bench.executions("join")).hasSize(1);
    }

    @Test
    void parentsWithACommonRootDoNotJoinWhenRunByHand() {
        chains.diamond();
        for (String job : List.of("left", "right")) {
            bench.run(job);
            chains.succeed(job);
        }
        assertThat(bench.executions("join")).isEmpty();
        assertThat(chains.step("join").reason().code()).isEqualTo("not-in-chain-run");
    }

    @Test
    void p31ASkippedParentDoesNotSkipTheCleanUp() {
        chains.diamond();
        bench.toggle("left");
        bench.save(ChainBench.needing("right", "root").concurrency(Concurrency.FORBID));
        chains.run("right", RunInput.NONE.withAlone(true));
        bench.run("root");
        List.of("root", "cleanup").forEach(chains::succeed);

        assertThat(chains.states())
                .isEqualTo("cleanup=success join=not_reached left=skipped right=skipped root=success");
        assertThat(chains.step("right").reason().code()).isEqualTo("overlap");
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.INCOMPLETE);
    }

    @Test
    void p31AParentThatTimesOutInTheQueueDoesNotSkipTheCleanUp() {
        chains.diamond();
        bench.save(ChainBench.needing("right", "root")
                .concurrency(Concurrency.FORBID)
                .set(JobFields.OVERLAP, Overlap.QUEUE)
                .set(JobFields.QUEUE_TIMEOUT, "10s"));
        chains.run("right", RunInput.NONE.withAlone(true));
        bench.run("root");
        List.of("root", "left").forEach(chains::succeed);
        bench.restart(Reason.DOWN);
        assertThat(chains.states()).isEqualTo("join=waiting left=success right=queued root=success");
        bench.pass(Duration.ofSeconds(11));

        assertThat(chains.states())
                .isEqualTo("cleanup=running join=not_reached left=success right=skipped root=success");
    }

    @Test
    void nodesThatAFailedWaveLeavesOutAreNoCancellation() {
        bench.members(bench.member("node1"), bench.member("b"), bench.member("c"));
        bench.save(Bench.manual("a").set(JobFields.WAVE, Optional.of(new Wave("1", "", 0))));
        chains.save("cleanup", "a always");
        bench.run("a");
        chains.fail("a", 1);

        assertThat(bench.executions("a")).extracting(Execution::state).contains(ExecutionState.CANCELLED);
        assertThat(chains.states()).isEqualTo("a=failed cleanup=running");
    }

    private void reportFromThreeNodes(Map<String, Map<String, String>> results) {
        bench.members(bench.member("node1"), bench.member("b"), bench.member("c"));
        bench.save(Bench.manual("a"));
        chains.save("next", "a");
        bench.run("a");
        List<RunOrder> orders = new ArrayList<>(bench.orders);
        bench.orders.clear();
        for (RunOrder order : orders) {
            assertThat(bench.executions("next")).isEmpty();
            chains.report(order, 0, results.getOrDefault(order.key().node(), Map.of()));
        }
    }

    @Test
    void theResultOnWhichTheNodesAgreeIsPassedOnAfterAllHaveEnded() {
        reportFromThreeNodes(Map.of("c", Map.of("ROWS", "5"), "node1", Map.of("ROWS", "5")));
        assertThat(chains.order("next").variables().environment()).containsEntry("DKRON_FROM_A_ROWS", "5");
    }

    @Test
    void aFollowerFailsWithoutStartingIfTheNodesWroteDifferentResults() {
        reportFromThreeNodes(Map.of("c", Map.of("ROWS", "5"), "node1", Map.of("ROWS", "7")));
        assertThat(bench.orders).isEmpty();
        assertThat(chains.states()).isEqualTo("a=success next=failed");
        assertThat(chains.step("next").reason().code()).isEqualTo("results-differ");
        assertThat(chains.step("a").end().omitted()).isEqualTo(ParentEnd.Omitted.CONFLICT);
    }

    @Test
    void p31IndependentParentsJoinWhenEachHasEndedSinceTheLastStart() {
        chains.twoRoots();
        chains.runToSuccess("a", Map.of("V", "old"));
        chains.runToSuccess("a", Map.of("V", "new"));
        assertThat(chains.states()).isEqualTo("a=success cleanup=deferred join=deferred");
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.SUCCESS);
        bench.restart(Reason.DOWN);
        chains.runToSuccess("b", Map.of("V", "b"));
        assertThat(chains.order("join").variables().upstream())
                .isEqualTo(Map.of("a", Map.of("V", "new"), "b", Map.of("V", "b")));

        chains.runToSuccess("b", Map.of());
        assertThat(bench.executions("join")).hasSize(1);
        chains.runToSuccess("a", Map.of());
        assertThat(bench.executions("join")).hasSize(2);
    }

    @Test
    void anIndependentParentThatFailedIsRepairedByRunningIt() {
        chains.twoRoots();
        bench.run("a");
        chains.fail("a", 1);
        chains.runToSuccess("b", Map.of());
        assertThat(chains.states()).isEqualTo("b=success cleanup=running join=not_reached");
        chains.runToSuccess("a", Map.of());
        assertThat(bench.executions("join")).hasSize(1);
    }

    @Test
    void aManualRunOfAJoinCountsAsItsLastStart() {
        chains.twoRoots();
        chains.runToSuccess("a", Map.of());
        bench.run("join");
        chains.runToSuccess("b", Map.of());
        assertThat(bench.executions("join")).hasSize(1);
    }

    @Test
    void aBackfillNeitherUsesNorSuppliesTheEndsOfIndependentParents() {
        chains.twoRoots();
        chains.runToSuccess("b", Map.of());
        chains.run("a", RunInput.NONE.withBackfill("b1"));
        chains.succeed("a");
        assertThat(bench.executions("join")).isEmpty();
        chains.runToSuccess("a", Map.of());
        assertThat(bench.executions("join")).hasSize(1);
    }

    @Test
    void aJobThatNeedsARootAndAJoinOfTwoRootsIsReachedFromTheOther() {
        chains.twoRoots();
        chains.save("report", "a", "join");
        chains.runToSuccess("a", Map.of());
        chains.runToSuccess("b", Map.of());
        chains.succeed("join");
        assertThat(bench.executions("report")).hasSize(1);
    }

    @Test
    void aRunAloneAndAJobWithoutFollowersWriteNothingOfChainRuns() {
        chains.diamond();
        bench.save(Bench.manual("single"));
        chains.run("root", RunInput.NONE.withAlone(true));
        chains.succeed("root");
        chains.runToSuccess("single", Map.of());

        assertThat(bench.executions("left")).isEmpty();
        assertThat(bench.all(Effect.Commit.class))
                .flatMap(commit -> commit.batch().writes().keySet())
                .noneMatch(key -> key.contains("chain") || key.contains("joins"));
    }

    @Test
    void p31AParentAddedBehindTheChainRunLeavesNoJoinWaiting() {
        chains.diamond();
        bench.run("root");
        chains.succeed("root");
        chains.save("late", "root");
        chains.save("join", "left", "right", "late");
        List.of("left", "right", "cleanup").forEach(chains::succeed);

        assertThat(bench.executions("late")).isEmpty();
        assertThat(chains.step("join").state()).isEqualTo(StepState.NOT_REACHED);
        assertThat(chains.newest().finishedAt()).isPresent();
    }

    @Test
    void p31AJoinGoesOnWhenTheParentThatItWaitsForIsDetachedAndDeleted() {
        chains.diamond();
        bench.run("root");
        List.of("root", "left").forEach(chains::succeed);
        chains.save("join", "left");
        assertThat(bench.delete("right", false)).isInstanceOf(Outcome.Deleted.class);

        assertThat(chains.states()).isEqualTo("join=running left=success right=cancelled root=success");
    }

    @Test
    void deletingADiamondEndsItsChainRunAndRemovesDependentsFirst() {
        chains.diamond();
        bench.run("root");
        List.of("root", "left").forEach(chains::succeed);
        assertThat(bench.delete("right", false))
                .isEqualTo(new Outcome.HasDependents(new JobName("right"), List.of(new JobName("join"))));

        assertThat(((Outcome.Deleted) bench.delete("root", true)).others())
                .extracting(JobName::value)
                .containsExactly("cleanup", "join", "left", "right");
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.CANCELLED);
        forgetAll();
        assertThat(chains.keys(StoredKinds.CHAIN_STEPS)).isEmpty();
        assertThat(chains.all()).isEmpty();
    }

    @Test
    void aChainRunThatWasResumedMeanwhileIsNotPruned() {
        chains.diamond();
        bench.run("root");
        chains.fail("root", 1);
        chains.succeed("cleanup");
        chains.resume();

        forgetAll();

        assertThat(chains.steps()).hasSize(5);
    }

    private void forgetAll() {
        List<String> keys = new ArrayList<>(chains.keys(StoredKinds.CHAIN_STEPS));
        keys.addAll(chains.keys(StoredKinds.CHAIN_RUNS));
        bench.step(new Event.Forget(bench.now, keys));
    }

    @Test
    void missingParentsAndCyclesAreRefusedAtTheirEntry() {
        chains.diamond();
        assertThat(bench.save(ChainBench.needing("x", "root", "nobody")))
                .isEqualTo(new Outcome.ParentNotFound(new JobName("nobody")));
        assertThat(((Outcome.Invalid) bench.save(ChainBench.needing("right", "root", "cleanup"))).problems())
                .singleElement()
                .hasToString("Problem[field=needs[1].job, message=makes a cycle: right -> cleanup -> join -> right]");
    }

    @Test
    void aRestoreStoresAJoinAfterAllOfItsParents() {
        Outcome outcome = bench.restore(ChainBench.needing("join", "a", "b"), Bench.manual("b"), Bench.manual("a"));
        assertThat(((Outcome.Restored) outcome).items())
                .extracting(item -> item.job().value())
                .containsExactly("a", "b", "join");
    }

    @Test
    void aResumeContinuesAtWhatFailedWithTheEarlierResults() {
        chains.diamond();
        bench.run("root");
        chains.succeed("root", Map.of("DAY", "monday"));
        chains.succeed("right", Map.of("RATE", "2"));
        assertThat(chains.resume()).isInstanceOf(Outcome.NotResumable.class);
        chains.fail("left", 1);
        chains.succeed("cleanup");
        bench.restart(Reason.DOWN);
        bench.pass(Duration.ofHours(1));
        ChainRun failed = chains.newest();
        Event.ResumeChainRun stale = chains.resumeEvent(bench.request());

        assertThat(chains.resume()).isEqualTo(new Outcome.Done());
        assertThat(chains.states()).isEqualTo("cleanup=waiting join=waiting left=running right=success root=success");
        assertThat(chains.order("left").variables().environment()).containsEntry("DKRON_FROM_ROOT_DAY", "monday");
        chains.succeed("left");
        assertThat(chains.order("join").variables().environment()).containsEntry("DKRON_FROM_RIGHT_RATE", "2");
        List.of("join", "cleanup").forEach(chains::succeed);

        assertThat(chains.all()).singleElement().extracting(ChainRun::state).isEqualTo(ChainRun.State.SUCCESS);
        assertThat(bench.executions("join").get(0).worksFor()).isEqualTo(failed.at());
        assertThat(bench.executions("right")).hasSize(1);
        assertThat(chains.resume()).isInstanceOf(Outcome.NotResumable.class);
        bench.step(stale);
        assertThat(bench.answer(stale.request())).isInstanceOf(Outcome.NotResumable.class);
    }

    @Test
    void aResumeLeavesASuspendedFollowerAsItIs() {
        chains.diamond();
        bench.run("root");
        chains.succeed("root");
        chains.fail("left", 1);
        chains.fail("right", 1);
        chains.succeed("cleanup");
        bench.step(MaintenanceSamples.suspend(bench.now, bench.request(), "left", Optional.empty()));

        assertThat(chains.resume()).isEqualTo(new Outcome.Done());
        List.of("right", "cleanup").forEach(chains::succeed);

        assertThat(chains.states())
                .isEqualTo("cleanup=success join=not_reached left=failed right=success root=success");
        assertThat(chains.resume())
                .isEqualTo(new Outcome.NotResumable(
                        "left is suspended, and would be skipped. Lift the suspension first."));
        assertThat(bench.job("left").state().missed()).isEmpty();
    }

    @Test
    void aResumeStartsOnlyTheJobsThatTheCallerMayRun() {
        chains.diamond();
        bench.run("root");
        chains.succeed("root");
        List.of("left", "right").forEach(job -> chains.fail(job, 1));
        chains.succeed("cleanup");

        assertThat(chains.resumeAs("run:left")).isEqualTo(new Outcome.Done());
        bench.restart(Reason.NO_LEADER);
        chains.succeed("left");
        chains.succeed("cleanup");
        assertThat(chains.states())
                .isEqualTo("cleanup=success join=not_reached left=success right=failed root=success");

        assertThat(chains.resumeAs("run:left")).isEqualTo(new Outcome.Forbidden(Role.RUN, Optional.empty()));
        assertThat(chains.resumeAs("run:left", "read"))
                .isEqualTo(new Outcome.Forbidden(Role.RUN, Optional.of(new JobName("right"))));
        assertThat(chains.resumeAs("run:right")).isEqualTo(new Outcome.Done());
        List.of("right", "join", "cleanup").forEach(chains::succeed);
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.SUCCESS);
        assertThat(bench.executions("left")).hasSize(2);
    }

    @Test
    void aJobThatHandlesAFailureIsNotDueWithItsRoot() {
        bench.save(Bench.every("a", 10));
        Expectations doneBy = new Expectations("", "23:00", "", 0);
        bench.save(ChainBench.needing("usual", "a always").expect(doneBy));
        bench.save(ChainBench.needing("handler", "a failure").expect(doneBy));
        bench.pass(Duration.ofSeconds(10));

        assertThat(bench.job("usual").state().watch().owed()).isPresent();
        assertThat(bench.job("handler").state().watch().owed()).isEmpty();
    }

    @Test
    void aResumedJoinKeepsTheResultOfItsIndependentParent() {
        chains.twoRoots();
        chains.runToSuccess("a", Map.of("V", "a"));
        chains.runToSuccess("b", Map.of());
        chains.fail("join", 1);
        chains.succeed("cleanup");
        chains.resume();
        assertThat(chains.order("join").variables().upstream()).isEqualTo(Map.of("a", Map.of("V", "a")));
    }

    @Test
    void resultsThatAreTooLargeTogetherFailTheJoinAndNotTheStore() {
        ChainBench small = new ChainBench(SimulationTest.SMALLEST);
        small.diamond();
        small.bench.run("root");
        small.succeed("root");
        List.of("left", "right").forEach(job -> small.succeed(job, Map.of("BIG", "x".repeat(20_000))));

        assertThat(small.states()).isEqualTo("cleanup=running join=failed left=success right=success root=success");
        assertThat(small.step("join").reason().code()).isEqualTo("results-too-large");
    }

    @Test
    void aLongChainOfJobsThatFailAtOnceNeedsNoDeepStack() {
        bench.save(Bench.manual("j0"));
        for (int i = 1; i <= 1_500; i++) {
            bench.save(ChainBench.needing("j" + i, "j" + (i - 1) + " always").tags(Map.of("n", "nobody")));
        }
        bench.run("j0");
        bench.holdCommits = true;
        chains.succeed("j0");
        chains.commit(Integer.MAX_VALUE);

        assertThat(chains.newest().steps()).isEqualTo(1_501);
    }

    /** The leader dies after each few batches, and the smallest store takes about nine followers in one. */
    @ParameterizedTest
    @ValueSource(strings = {"success", "failure"})
    void p5AThousandFollowersStartOnceThoughLeadersDieBetweenTheBatches(String on) {
        ChainBench small = new ChainBench(SimulationTest.SMALLEST);
        small.bench.save(Bench.manual("a"));
        for (int i = 0; i < 1_000; i++) {
            small.save("f" + i, "a " + on);
        }
        small.bench.run("a");
        small.bench.holdCommits = true;
        small.report(small.take("a"), on.equals("success") ? 0 : 1, Map.of("V", "1"));
        for (int crash = 0; crash < 3; crash++) {
            small.commit(7);
            assertThat(small.steps().size()).isBetween(2, 1_000);
            small.bench.restart(Reason.DOWN);
        }
        small.commit(Integer.MAX_VALUE);

        assertThat(small.steps()).hasSize(1_001);
        for (int i = 0; i < 1_000; i++) {
            assertThat(small.bench.executions("f" + i))
                    .singleElement()
                    .extracting(execution -> execution.input().upstream())
                    .isEqualTo(Map.of("a", Map.of("V", "1")));
        }
    }

    @Test
    void p5AResumeThatIsCutShortIsFinishedByTheNextLeader() {
        ChainBench small = new ChainBench(SimulationTest.SMALLEST);
        small.bench.save(Bench.manual("a"));
        for (int i = 0; i < 100; i++) {
            small.save("f" + i, "a");
        }
        small.bench.run("a");
        small.fail("a", 1);
        small.bench.holdCommits = true;
        small.bench.step(small.resumeEvent(small.bench.request()));
        small.commit(2);
        assertThat(small.newest().resetting()).isTrue();
        small.bench.restart(Reason.DOWN);
        small.commit(Integer.MAX_VALUE);
        small.succeed("a");

        assertThat(small.steps())
                .filteredOn(step -> step.state() == StepState.RUNNING)
                .hasSize(100);
        assertThat(small.bench.executions("a")).hasSize(2);
    }

    @Test
    void aPlainChainSurvivesALeaderWithoutChainRuns() {
        bench.save(Bench.manual("a"));
        bench.save(Bench.manual("b").parent(new JobName("a")));
        bench.save(Bench.manual("c").parent(new JobName("b")));
        bench.run("a");
        chains.asOlderLeader(() -> chains.succeed("a"));
        chains.succeed("b");

        assertThat(bench.executions("b"))
                .singleElement()
                .matches(run -> run.key().cause().startsWith("parent:"));
        assertThat(bench.executions("c")).hasSize(1);
        assertThat(chains.all())
                .extracting(run -> run.root() + " " + run.state().text())
                .containsExactlyInAnyOrder("a incomplete", "b running");
    }
}
