package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.job.Concurrency;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.Misfire;
import io.dkron.core.job.MisfirePolicy;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.job.RetryPolicy;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What is due waits for nodes that are on their way back, as long as it may still run. */
class NodeWaitTest {
    private static final Instant DUE = Bench.START.plusSeconds(100);

    private final Bench bench = Bench.led();

    /** On node2 alone, due after 100 s and each 100 s from then on. */
    private static JobDefinition.Builder onNode2() {
        return Bench.every("a", 100).tags(Map.of("n", "node2"));
    }

    private void node2(MemberStatus status) {
        bench.members(bench.member("node1"), bench.member("node2", status));
    }

    private List<Execution> runs() {
        return bench.executions("a");
    }

    private static String text(Execution execution) {
        return new String(execution.output().bytes(), StandardCharsets.UTF_8);
    }

    @Test
    void p18AFiringWaitsForANodeThatFailedAndRunsOnceItIsBack() {
        node2(MemberStatus.FAILED);
        bench.save(onNode2());
        bench.passInSeconds(140);
        assertThat(runs()).isEmpty();
        assertThat(bench.job("a").state().next()).as("nothing is decided").contains(DUE);
        node2(MemberStatus.ALIVE);
        assertThat(runs()).singleElement().satisfies(e -> {
            assertThat(e.node()).isEqualTo("node2");
            assertThat(e.scheduledAt()).contains(DUE);
        });
        assertThat(bench.orders).hasSize(1);
        assertThat(bench.job("a").state().next()).contains(DUE.plusSeconds(100));
        assertThat(bench.job("a").state().missedCount()).isZero();
    }

    @Test
    void p18AfterTheGraceItHasFailedAndSaysForWhomItWaited() {
        node2(MemberStatus.FAILED);
        bench.save(onNode2());
        bench.passInSeconds(159);
        assertThat(runs()).isEmpty();
        bench.passInSeconds(1);
        assertThat(runs()).singleElement().satisfies(e -> {
            assertThat(e.state()).isEqualTo(ExecutionState.FAILED);
            assertThat(e.scheduledAt()).contains(DUE);
            assertThat(text(e)).isEqualTo("no target nodes found to run job a: waited 60s for node2\n");
        });
        node2(MemberStatus.ALIVE);
        assertThat(runs()).as("its verdict stands").hasSize(1);
        bench.passInSeconds(40);
        assertThat(runs()).hasSize(2);
    }

    @Test
    void p18WhatFellDueInAnOutageOfAllNodesWaitsForThoseThatAreNotHeardOfYet() {
        node2(MemberStatus.ALIVE);
        bench.save(onNode2().misfire(new MisfirePolicy(Misfire.ONCE, 1, "1h")));
        bench.now = DUE.plusSeconds(30);
        bench.members = List.of(bench.member("node1"), bench.member("node2", MemberStatus.NONE));
        bench.restart(Reason.DOWN);
        bench.passInSeconds(20);
        bench.restart(Reason.DOWN); // and the next leader waits on
        bench.passInSeconds(20);
        assertThat(runs()).isEmpty();
        node2(MemberStatus.ALIVE);
        assertThat(runs())
                .singleElement()
                .satisfies(e -> assertThat(e.scheduledAt()).contains(DUE));
    }

    @Test
    void p18EachInstantThatPassedMeanwhileHasOneVerdict() {
        node2(MemberStatus.FAILED);
        bench.save(Bench.every("a", 10).tags(Map.of("n", "node2")));
        bench.passInSeconds(38);
        node2(MemberStatus.ALIVE);
        assertThat(runs()).as("the newest of those that are late runs").hasSize(1);
        assertThat(runs().get(0).scheduledAt()).contains(Bench.START.plusSeconds(30));
        assertThat(bench.job("a").state().missedCount()).isEqualTo(2);
        node2(MemberStatus.FAILED);
        bench.passInSeconds(100); // from 40 on each waits a minute of its own: 40, 50, 60 and 70 have by 138
        assertThat(runs()).hasSize(5);
        assertThat(bench.job("a").state().next()).contains(Bench.START.plusSeconds(80));
        assertThat(bench.job("a").state().missedCount()).isEqualTo(2);
    }

    @Test
    void p18WhatFellDueBeforeThisLeadAndIsBeyondTheGraceIsMissed() {
        node2(MemberStatus.ALIVE);
        bench.save(onNode2());
        bench.now = DUE.plusSeconds(61);
        bench.members = List.of(bench.member("node1"), bench.member("node2", MemberStatus.NONE));
        bench.restart(Reason.DOWN);
        assertThat(runs()).isEmpty();
        assertThat(bench.job("a").state().missedCount()).isEqualTo(1);
        assertThat(bench.job("a").state().missed().get(0).reason()).isEqualTo(Reason.DOWN);
        assertThat(bench.job("a").state().next()).contains(DUE.plusSeconds(100));
    }

    @Test
    void nobodyWaitsForANodeThatLeftForGood() {
        node2(MemberStatus.FAILED);
        bench.save(onNode2());
        bench.passInSeconds(110);
        assertThat(runs()).isEmpty();
        node2(MemberStatus.LEFT);
        assertThat(runs())
                .singleElement()
                .satisfies(e -> assertThat(text(e)).isEqualTo("no target nodes found to run job a\n"));
        bench.passInSeconds(90);
        assertThat(runs()).hasSize(2);
    }

    @Test
    void aJobThatMustNotRunLateWaitsOnlyWhileItIsOnTime() {
        node2(MemberStatus.FAILED);
        bench.save(onNode2().misfire(new MisfirePolicy(Misfire.SKIP, 0, "1h")));
        bench.passInSeconds(104);
        assertThat(runs()).isEmpty();
        node2(MemberStatus.ALIVE);
        assertThat(runs()).hasSize(1);
        node2(MemberStatus.FAILED);
        bench.passInSeconds(101);
        assertThat(runs()).hasSize(2);
        assertThat(text(runs().get(1))).contains("waited 5s for node2");
    }

    @Test
    void aFiringForSeveralDoesNotWaitForOneThatFailed() {
        node2(MemberStatus.FAILED);
        bench.save(Bench.every("a", 100));
        bench.passInSeconds(100);
        assertThat(runs()).extracting(Execution::node).containsExactly("node1");
    }

    @Test
    void afterAnElectionAFiringForSeveralGivesThoseNotHeardOfAMoment() {
        node2(MemberStatus.ALIVE);
        bench.save(Bench.every("a", 100));
        bench.save(Bench.every("frequent", 1));
        bench.now = DUE.plusSeconds(5);
        bench.members = List.of(bench.member("node1"), bench.member("node2", MemberStatus.NONE));
        bench.restart(Reason.DOWN);
        bench.passInSeconds(3);
        assertThat(runs()).isEmpty();
        assertThat(bench.executions("frequent")).as("what runs often goes on").hasSize(4);
        node2(MemberStatus.ALIVE);
        assertThat(runs()).extracting(Execution::node).containsExactly("node1", "node2");
    }

    @Test
    void afterThatMomentItRunsOnThoseThatAreThere() {
        node2(MemberStatus.ALIVE);
        bench.save(Bench.every("a", 100));
        bench.now = DUE.plusSeconds(5);
        bench.members = List.of(bench.member("node1"), bench.member("node2", MemberStatus.NONE));
        bench.restart(Reason.DOWN);
        bench.passInSeconds(9);
        assertThat(runs()).isEmpty();
        bench.passInSeconds(1);
        assertThat(runs()).extracting(Execution::node).containsExactly("node1");
    }

    @Test
    void whatWaitsStaysWhenItsJobIsSavedUnlessTheScheduleChanges() {
        node2(MemberStatus.FAILED);
        bench.save(onNode2());
        bench.passInSeconds(110);
        bench.save(onNode2().displayName("other"));
        assertThat(runs()).isEmpty();
        assertThat(bench.job("a").state().next()).contains(DUE);
        bench.toggle("a");
        assertThat(runs()).as("disabled: it has its verdict").hasSize(1);
        bench.save(onNode2());
        bench.passInSeconds(100);
        assertThat(runs()).hasSize(1);
        bench.save(Bench.every("a", 100).tags(Map.of("n", "node1")));
        assertThat(runs()).as("now somebody is there for it").hasSize(2);
    }

    @Test
    void aJobThatMayNotRunBesideItselfIsSkippedAndWaitsForNobody() {
        node2(MemberStatus.ALIVE);
        bench.save(onNode2().concurrency(Concurrency.FORBID));
        bench.passInSeconds(150);
        node2(MemberStatus.FAILED);
        bench.passInSeconds(50);
        assertThat(bench.job("a").state().skippedCount()).isEqualTo(1);
    }

    @Test
    void aRunByHandIsAnsweredAtOnce() {
        node2(MemberStatus.FAILED);
        bench.save(onNode2());
        assertThat(bench.run("a")).isInstanceOf(Outcome.NoTarget.class);
    }

    @Test
    void aRetryThatIsDueWhileItsNodeRestartsIsNotUsedUp() {
        node2(MemberStatus.ALIVE);
        bench.save(onNode2().retry(new RetryPolicy(1, "5s", "5s", 1, 0)));
        bench.passInSeconds(100);
        RunOrder first = bench.orders.get(0);
        bench.finishAll(ExecutionState.FAILED);
        node2(MemberStatus.LEAVING);
        bench.passInSeconds(2);
        node2(MemberStatus.FAILED);
        bench.passInSeconds(20);
        assertThat(runs()).extracting(Execution::state).containsExactly(ExecutionState.FAILED, ExecutionState.WAITING);
        bench.journal = "j2";
        node2(MemberStatus.ALIVE);
        bench.passInSeconds(1);
        assertThat(bench.orders).singleElement().satisfies(o -> {
            assertThat(o.key()).isEqualTo(first.key().next());
            assertThat(o.journal()).isEqualTo("j2");
        });
    }

    @Test
    void aRetryWhoseNodeStaysAwayHasFailedAndUsesTheRetriesThatAreLeft() {
        node2(MemberStatus.ALIVE);
        bench.save(onNode2().retry(new RetryPolicy(3, "5s", "5s", 1, 0)));
        bench.passInSeconds(100);
        bench.finishAll(ExecutionState.FAILED);
        node2(MemberStatus.FAILED);
        bench.passInSeconds(64);
        assertThat(runs().get(1).state()).isEqualTo(ExecutionState.WAITING);
        bench.passInSeconds(1);
        assertThat(runs().get(1).state()).isEqualTo(ExecutionState.FAILED);
        assertThat(text(runs().get(1))).isEqualTo("node node2 is gone, so the attempt was not repeated\n");
        bench.passInSeconds(200);
        assertThat(runs())
                .filteredOn(run -> run.attempt() > 1)
                .extracting(Execution::state)
                .containsExactly(ExecutionState.FAILED, ExecutionState.FAILED, ExecutionState.FAILED);
    }

    private Effect.Dispatch lastSent() {
        List<Effect.Dispatch> sent = bench.all(Effect.Dispatch.class);
        return sent.get(sent.size() - 1);
    }

    @Test
    void p18ASaveJustBeforeTheTickDoesNotEndTheWait() {
        node2(MemberStatus.FAILED);
        bench.save(onNode2());
        bench.passInSeconds(99);
        bench.now = DUE;
        bench.save(onNode2().owner("anna"));
        assertThat(runs()).isEmpty();
        node2(MemberStatus.ALIVE);
        assertThat(bench.orders).hasSize(1);
    }
}
