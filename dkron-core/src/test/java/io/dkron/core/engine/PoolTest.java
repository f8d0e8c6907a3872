package io.dkron.core.engine;

import static io.dkron.core.engine.QueueBench.using;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.job.RetryPolicy;
import io.dkron.core.problem.Problem;
import io.dkron.core.queue.QueuedRun;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Slots of pools and nodes, and the order in which runs get them (protocol P28). */
class PoolTest {
    private final Bench bench = Bench.led();
    private final QueueBench queue = new QueueBench(bench);

    @BeforeEach
    void twoPoolsOfOneSlot() {
        queue.pool("db", 1);
        queue.pool("gpu", 1);
        bench.save(using("a", "db", 1));
        bench.save(using("b", "db", 1));
        bench.save(using("g", "gpu", 1));
        bench.save(Bench.manual("both").set(JobFields.POOLS, new TreeMap<>(Map.of("db", 1, "gpu", 1))));
    }

    @Test
    void aFreedSlotStartsTheNextRunInTheCommitOfTheResult() {
        bench.run("a");
        String id = queue.enqueue("b");
        bench.holdCommits = true;

        queue.finish("a");
        bench.commit(bench.held.remove(0));

        assertThat(queue.running()).containsExactly("b");
        assertThat(queue.stored()).isEmpty();
        assertThat(QueuedRun.idOf(bench.executions("b").get(0))).contains(id);
    }

    @Test
    void aRunKeepsItsSlotsThroughRetriesAChangeOfItsJobAndANewLeader() {
        bench.save(using("a", "db", 1).retry(new RetryPolicy(1, "10s", "10s", 1, 0)));
        bench.run("a");
        queue.enqueue("b");
        queue.finish("a", ExecutionState.FAILED);
        bench.save(Bench.manual("a").retry(new RetryPolicy(1, "10s", "10s", 1, 0)));
        bench.restart(Reason.NO_LEADER);

        bench.passInSeconds(11);
        assertThat(queue.running()).containsExactly("a");
        queue.finish("a");

        assertThat(queue.running()).containsExactly("b");
    }

    @Test
    void aLostRunKeepsItsSlotsUntilItIsSettled() {
        bench.members(bench.member("node1"), bench.member("node2"));
        bench.save(using("a", "db", 1).tags(Map.of("n", "node2")));
        bench.run("a");
        queue.enqueue("b");
        bench.members(bench.member("node1"), bench.member("node2", MemberStatus.FAILED));
        bench.passInSeconds(70);
        assertThat(bench.executions("a")).extracting(Execution::state).containsExactly(ExecutionState.LOST);
        assertThat(queue.stored()).hasSize(1);

        bench.step(new Event.MemberRemoved(bench.now, "node2"));

        assertThat(queue.running()).contains("b");
    }

    @Test
    void aDeletedJobFreesItsSlotsWhenItsRunEnds() {
        bench.run("a");
        queue.enqueue("b");

        bench.delete("a", false);
        assertThat(queue.running()).containsExactly("a");
        queue.finish("a");
        assertThat(queue.running()).containsExactly("b");
    }

    @Test
    void aHigherPriorityComesFirstUntilAnotherRunHasWaitedLongEnough() {
        bench.save(using("urgent", "db", 1).set(JobFields.PRIORITY, 60));
        bench.run("a");
        queue.enqueue("b");
        bench.pass(Duration.ofMinutes(9));
        queue.enqueue("urgent");
        bench.pass(Duration.ofMinutes(2));
        queue.enqueue("urgent");

        queue.finish("a");
        assertThat(queue.running()).containsExactly("urgent");
        queue.finish("urgent");

        assertThat(queue.running()).containsExactly("b");
    }

    @Test
    void ofJobsThatAreDueTogetherTheHighestPriorityGetsTheFreeSlot() {
        bench.save(using("a", "db", 1).schedule("@every 10s"));
        bench.save(using("b", "db", 1).schedule("@every 10s").set(JobFields.PRIORITY, 51));

        bench.passInSeconds(10);

        assertThat(queue.running()).containsExactly("b");
    }

    @Test
    void aFullPoolDoesNotBlockTheOtherPoolsOfARunThatWaitsForIt() {
        bench.run("a");
        bench.run("g");
        queue.enqueue("both");
        queue.enqueue("b");

        queue.finish("a");

        assertThat(queue.running()).containsExactly("g", "b");
    }

    @Test
    void aRunWhosePoolsAreNeverFreeTogetherGetsThemReserved() {
        bench.run("a");
        bench.run("g");
        queue.enqueue("both");
        for (int i = 0; i < 3; i++) {
            queue.enqueue("a");
            queue.enqueue("g");
        }

        queue.finish("a");
        queue.finish("g");
        assertThat(queue.running()).containsExactly("a");
        queue.finish("a");

        assertThat(queue.running()).containsExactly("both");
    }

    @Test
    void smallRunsDoNotPassALargeOne() {
        queue.pool("db", 2);
        bench.save(using("large", "db", 2));
        bench.run("a");
        queue.enqueue("large");
        queue.enqueue("b");

        queue.finish("a");

        assertThat(queue.running()).containsExactly("large");
    }

    @Test
    void shrinkingEndsNothingAndARunThatNoLongerFitsHoldsUpNobody() {
        queue.pool("db", 2);
        bench.save(using("large", "db", 2));
        bench.run("a");
        bench.run("a");
        queue.enqueue("large");
        queue.enqueue("b");

        queue.pool("db", 1);
        queue.finish("a");
        assertThat(queue.running()).containsExactly("a");
        queue.finish("a");
        assertThat(queue.running()).containsExactly("b");
        queue.pool("db", 3);

        assertThat(queue.running()).containsExactly("b", "large");
        assertThat(bench.all(Effect.Cancel.class)).isEmpty();
    }

    @Test
    void whatWaitsForNodesThatAreAwayHoldsUpNobodyAndStartsWhenOneIsBack() {
        bench.members(bench.member("node1"), bench.member("node2"));
        bench.save(using("a", "db", 1).tags(Map.of("n", "node1")));
        bench.save(using("b", "db", 1).tags(Map.of("n", "node2")));
        bench.run("a");
        queue.enqueue("b");
        queue.enqueue("a");
        bench.members(bench.member("node1"), bench.member("node2", MemberStatus.FAILED));

        queue.finish("a");
        queue.finish("a");
        assertThat(bench.executions("b")).isEmpty();
        bench.members(bench.member("node1"), bench.member("node2"));

        assertThat(queue.running()).containsExactly("b");
    }

    @Test
    void aHeavyRunGetsItsNodeAndOtherNodesStayOpen() {
        bench.members(
                bench.member("node1", Map.of(Member.SLOTS_TAG, "2")),
                bench.member("node2", Map.of(Member.SLOTS_TAG, "1")));
        bench.save(Bench.manual("light").tags(Map.of("n", "node1")));
        bench.save(Bench.manual("heavy").tags(Map.of("n", "node1")).set(JobFields.WEIGHT, 2));
        bench.save(Bench.manual("elsewhere").tags(Map.of("n", "node2")));
        bench.run("light");
        queue.enqueue("heavy");
        queue.enqueue("light");
        bench.run("elsewhere");

        queue.finish("light");
        assertThat(queue.running()).containsExactly("elsewhere", "heavy");
        queue.finish("heavy");

        assertThat(queue.running()).containsExactly("elsewhere", "light");
    }

    @Test
    void aForcedRunExceedsThePoolAndHoldsItsSlotsLikeAnyOther() {
        bench.run("a");
        queue.enqueue("a");
        String id = queue.enqueue("b");

        Outcome outcome = queue.ask(request -> new Event.StartQueued(bench.now, request, new JobName("b"), id));
        queue.finish("a");

        assertThat(outcome).isInstanceOf(Outcome.RunStarted.class);
        assertThat(queue.running()).containsExactly("b");
    }

    @Test
    void aRunIsCancelledOnlyUnderTheNameOfItsOwnJob() {
        bench.run("a");
        String id = queue.enqueue("b");

        assertThat(queue.ask(request -> new Event.CancelQueued(bench.now, request, new JobName("a"), id)))
                .isEqualTo(new Outcome.NotQueued(id));
        assertThat(queue.ask(request -> new Event.CancelQueued(bench.now, request, new JobName("b"), id)))
                .isEqualTo(new Outcome.Done());
        queue.finish("a");

        assertThat(queue.running()).isEmpty();
        assertThat(queue.missed("b")).containsExactly("cancelled 1");
    }

    @Test
    void p16ARepeatedRequestQueuesNoSecondRun() {
        bench.run("a");
        Request request = Request.system("key", true);
        bench.step(new Event.Run(bench.now, request, new JobName("b"), false));
        bench.restart(Reason.NO_LEADER);

        bench.step(new Event.Run(bench.now, request, new JobName("b"), false));

        assertThat(bench.answer(request)).isInstanceOf(Outcome.Repeated.class);
        assertThat(queue.stored()).hasSize(1);
    }

    @Test
    void aJobThatCouldNeverStartIsRefused() {
        queue.pool("billing", 1, "billing-*");

        assertThat(List.of(
                        bench.save(using("x", "dbs", 1)),
                        bench.save(using("x", "db", 2)),
                        bench.save(using("x", "billing", 1))))
                .map(outcome -> ((Outcome.Invalid) outcome).problems().get(0))
                .satisfiesExactly(
                        unknown -> assertThat(unknown.message()).startsWith("there is no pool dbs"),
                        large -> assertThat(large)
                                .isEqualTo(new Problem("pools.db", "needs 2 slots, but the pool db has 1")),
                        foreign -> assertThat(foreign.message()).contains("is for other jobs"));
        assertThat(bench.find("x")).isEmpty();
    }

    @Test
    void aPoolStaysWhileAJobNamesItOrARunHoldsItsSlots() {
        bench.run("g");
        assertThat(queue.pool("gpu", 1, "g")).isInstanceOf(Outcome.AccessRefused.class);
        bench.delete("both", false);
        assertThat(queue.deletePool("gpu")).isEqualTo(new Outcome.RecordInUse("pool", "gpu", "g"));
        bench.save(Bench.manual("g"));
        assertThat(queue.deletePool("gpu")).isEqualTo(new Outcome.RecordInUse("pool", "gpu", "g"));

        queue.finish("g");

        assertThat(queue.deletePool("gpu")).isEqualTo(new Outcome.Done());
    }
}
