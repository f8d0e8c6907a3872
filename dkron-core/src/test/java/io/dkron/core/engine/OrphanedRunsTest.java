package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Grant;
import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.job.Concurrency;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.kind.RecordSet;
import io.dkron.core.queue.OrphanedRun;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The runs of deleted jobs keep their slots (protocol P44). */
class OrphanedRunsTest {
    private static final JobName OLD = new JobName("old");
    private final Bench bench = Bench.led(SimulationTest.SMALLEST);
    private final QueueBench queue = new QueueBench(bench);

    OrphanedRunsTest() {
        bench.members(bench.member("node1"), bench.member("a1"));
        queue.pool("db", 1);
        bench.save(QueueBench.using("next", "db", 1).tags(Map.of("n", "node1")));
    }

    private static JobDefinition.Builder old() {
        return QueueBench.using("old", "db", 1).tags(Map.of("n", "a1")).metadata(Map.of("team", "x"));
    }

    private RunOrder deleteWhileRunning(JobDefinition.Builder job) {
        bench.save(job);
        bench.run("old");
        queue.enqueue("next");
        assertThat(bench.delete("old", false).done()).isTrue();
        assertThat(queue.running()).containsOnly("old");
        return bench.orders.remove(0);
    }

    private Collection<OrphanedRun> stored() {
        return RecordSet.read(bench.store, bench.layout.keys(), List.of(StoredKinds.ORPHANED_RUNS))
                .of(StoredKinds.ORPHANED_RUNS)
                .values();
    }

    private void assertReleased() {
        assertThat(queue.running()).containsExactly("next");
        assertThat(stored()).isEmpty();
    }

    private Outcome cancel(String grant, Optional<ExecutionId> id, boolean settle) {
        Caller caller = new Caller("anna", List.of(Grant.parse(grant).orElseThrow()));
        return queue.ask(request -> new Event.CancelExecutions(bench.now, request.by(caller), OLD, id, settle, false));
    }

    /** Responds to the leader's question, which must come within that time. */
    private void agentLists(int seconds, Event.KnownRun... runs) {
        bench.effects.clear();
        bench.passInSeconds(seconds);
        Effect.AskAgent asked = bench.all(Effect.AskAgent.class).get(0);
        bench.step(new Event.AgentListed(
                bench.now, asked.fence().term(), asked.node(), asked.question(), List.of("j1"), List.of(runs)));
    }

    private void agentFails() {
        bench.members(bench.member("node1"), bench.member("a1", MemberStatus.FAILED));
    }

    @Test
    void aPoolStaysTakenUntilTheReportAlsoUnderANewLeader() {
        RunOrder order = deleteWhileRunning(old());
        bench.restart(MissedFirings.Reason.DOWN);
        agentLists(1, new Event.KnownRun(order.key(), false));
        bench.passInSeconds(120);
        assertThat(bench.orders).isEmpty();
        assertThat(stored()).singleElement().matches(run -> !run.isLost());

        bench.finish(order, ExecutionState.SUCCESS);
        assertReleased();
        assertThat(bench.acknowledged).contains(order.key());
        assertThat(bench.executions("old")).isEmpty();
    }

    @Test
    void aNodeStaysTakenByTheWeightOfTheRun() {
        bench.members(bench.member("node1", Map.of(Member.SLOTS_TAG, "2")));
        RunOrder order = deleteWhileRunning(Bench.manual("old").set(JobFields.WEIGHT, 2));
        bench.restart(MissedFirings.Reason.DOWN);
        assertThat(bench.orders).isEmpty();
        bench.finish(order, ExecutionState.FAILED);
        assertReleased();
    }

    @Test
    void aRunOnManyNodesHoldsItsPoolUntilTheLastEndsEvenIfItsDeletionWasInterrupted() {
        bench.members(IntStream.rangeClosed(1, 80)
                .mapToObj(n -> bench.member("node" + n))
                .toArray(Member[]::new));
        bench.save(QueueBench.using("old", "db", 1));
        bench.run("old");
        queue.enqueue("next");
        bench.holdCommits = true;
        bench.step(new Event.Delete(bench.now, bench.request(), OLD, Condition.NONE, false));
        bench.commit(bench.held.remove(0));
        assertThat(bench.find("old")).isPresent();
        bench.holdCommits = false;
        bench.restart(MissedFirings.Reason.DOWN);

        assertThat(bench.find("old")).isEmpty();
        for (int left = 80; left > 0; left--) {
            assertThat(queue.running()).hasSize(left);
            queue.finish("old");
        }
        assertReleased();
    }

    @Test
    void aRunThatItsAgentLacksIsReleasedOnceItsOrderCannotArrive() {
        bench.loseDispatches = true;
        deleteWhileRunning(old());
        agentLists(1);
        assertThat(bench.orders).isEmpty();
        agentLists((int) bench.settings.dispatchFor().toSeconds() + 5);
        assertReleased();
    }

    @Test
    void aRunWhoseReportAnOlderLeaderTookIsReleased() {
        agentLists(1, new Event.KnownRun(deleteWhileRunning(old()).key(), true));
        assertReleased();
    }

    @Test
    void aCancellationNeedsAGrantForTheDeletedJobAndOutlivesTheLeader() {
        RunOrder order = deleteWhileRunning(old());
        assertThat(cancel("run:team=y", Optional.empty(), false)).isInstanceOf(Outcome.JobNotFound.class);
        assertThat(cancel("read", Optional.empty(), false)).isInstanceOf(Outcome.Forbidden.class);
        assertThat(bench.all(Effect.Cancel.class)).isEmpty();
        assertThat(cancel("run:team=x", Optional.empty(), true).done()).isTrue();
        assertThat(bench.all(Effect.Cancel.class)).hasSize(1);

        bench.restart(MissedFirings.Reason.DOWN);
        agentLists(1, new Event.KnownRun(order.key(), false));
        assertThat(bench.all(Effect.Cancel.class)).hasSize(1);
        assertThat(bench.orders).as("only a lost run is settled").isEmpty();
    }

    @Test
    void besideANewJobOfItsNameItIsCancelledByItsId() {
        RunOrder order = deleteWhileRunning(old());
        bench.save(old());
        assertThat(cancel("run", Optional.empty(), false)).isInstanceOf(Outcome.NotRunning.class);
        assertThat(cancel("run", Optional.of(order.id()), false).done()).isTrue();
        assertThat(bench.all(Effect.Cancel.class)).hasSize(1);
        assertThat(bench.orders).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"settle", "remove", "lost_after"})
    void aLostRunIsFreedLikeAnyOther(String by) {
        deleteWhileRunning(old().set(JobFields.LOST_AFTER, "2m"));
        agentFails();
        bench.passInSeconds(170);
        assertThat(bench.orders).isEmpty();
        switch (by) {
            case "settle" -> cancel("run", Optional.empty(), true);
            case "remove" -> bench.step(new Event.MemberRemoved(bench.now, "a1"));
            default -> bench.passInSeconds(11);
        }
        assertReleased();
    }

    @Test
    void aLostRunThatIsFoundAgainKeepsItsSlots() {
        RunOrder order = deleteWhileRunning(old().set(JobFields.LOST_AFTER, "2m"));
        agentFails();
        bench.passInSeconds(70);
        bench.members(bench.member("node1"), bench.member("a1"));
        agentLists(1, new Event.KnownRun(order.key(), false));
        bench.passInSeconds(300);
        assertThat(stored()).singleElement().matches(run -> !run.isLost());
        assertThat(bench.orders).isEmpty();
    }

    @Test
    void itsPoolCannotBeDeleted() {
        deleteWhileRunning(old());
        bench.delete("next", false);
        assertThat(queue.deletePool("db")).isInstanceOf(Outcome.RecordInUse.class);
    }

    @Test
    void aWorkerKeepsItsRunAliveGetsTheCancellationAndFreesThePool() {
        WorkerBench worker = new WorkerBench(bench, "w");
        worker.register("1", "{'name':'mail'}");
        bench.save(bench.job("shop-mail").definition().with().set(JobFields.POOLS, new TreeMap<>(Map.of("db", 1))));
        String run = worker.take("shop-mail");
        queue.enqueue("next");
        bench.delete("shop-mail", false);
        worker.live(700, run);
        new WorkerBench(bench, "other").report(run, "'state':'success'");
        assertThat(bench.orders).isEmpty();

        Request open = worker.poll(1, run);
        queue.ask(
                request -> new Event.CancelExecutions(bench.now, request, new JobName("shop-mail"), Optional.empty()));
        assertThat(bench.answers(open)).hasSize(1);
        assertThat(WorkerBench.texts(WorkerBench.body(bench.answer(worker.poll(1, run))), "cancel"))
                .containsExactly(run);
        assertThat(worker.report(run, "'state':'cancelled'")).containsExactly(run);
        assertReleased();
    }

    @Test
    void theRunOfAWorkerThatLeavesIsLostAtOnceAndKeepsItsPool() {
        WorkerBench worker = new WorkerBench(bench, "w");
        worker.register("1", "{'name':'mail','lost_after':'10s'}");
        bench.save(bench.job("shop-mail").definition().with().set(JobFields.POOLS, new TreeMap<>(Map.of("db", 1))));
        worker.take("shop-mail");
        queue.enqueue("next");
        bench.delete("shop-mail", false);
        new WorkerBench(bench, "other").leave();
        assertThat(stored()).extracting(OrphanedRun::isLost).containsExactly(false);

        worker.leave();

        assertThat(stored()).extracting(OrphanedRun::isLost).containsExactly(true);
        bench.passInSeconds(9);
        assertThat(bench.orders).isEmpty();
        bench.passInSeconds(3);
        assertReleased();
    }

    @Test
    void aWorkerGetsNoOfferForTheSlotThatTheRunTakes() {
        WorkerBench worker = new WorkerBench(bench, "w");
        worker.register("1", "{'name':'mail'}", "{'name':'print'}");
        String run = worker.take("shop-mail");
        bench.run("shop-print");
        Request poll = worker.poll(1, run);
        bench.delete("shop-mail", false);
        assertThat(bench.answers(poll)).isEmpty();
        worker.report(run, "'state':'success'");
        assertThat(worker.offers(poll)).hasSize(1);
    }

    @Test
    void aWorkerHasItsSlotAgainOnceItsPollsNoLongerNameTheRun() {
        WorkerBench worker = new WorkerBench(bench, "w");
        worker.register("1", "{'name':'mail'}", "{'name':'print'}");
        String run = worker.take("shop-mail");
        bench.delete("shop-mail", false);
        bench.run("shop-print");
        assertThat(bench.answers(worker.poll(1, run))).isEmpty();
        assertThat(worker.offers(worker.poll(1))).hasSize(1);
    }

    @Test
    void aNewJobOfItsNameWithForbidSkipsUntilTheProcessHasEnded() {
        RunOrder order = deleteWhileRunning(old());
        bench.save(Bench.every("old", 10).tags(Map.of("n", "a1")).concurrency(Concurrency.FORBID));
        bench.passInSeconds(10);
        bench.restart(MissedFirings.Reason.DOWN);
        bench.passInSeconds(10);
        assertThat(bench.orders).isEmpty();
        assertThat(queue.missed("old")).containsExactly("forbid 2");

        bench.finish(order, ExecutionState.SUCCESS);
        bench.passInSeconds(10);

        assertThat(queue.running()).containsExactly("next", "old");
    }

    @Test
    void aRunInTurnOfTheNewJobStartsWhenTheProcessHasEnded() {
        RunOrder order = deleteWhileRunning(old());
        bench.save(Bench.manual("old").tags(Map.of("n", "a1")).concurrency(Concurrency.FORBID));
        queue.runInTurn("old");
        assertThat(bench.orders).isEmpty();

        bench.finish(order, ExecutionState.SUCCESS);

        assertThat(queue.running()).containsExactly("next", "old");
    }
}
