package io.dkron.core.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.job.MissedFirings.Reason;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An execution has <i>never started</i> only when no copy of its order can reach its node any more. */
class LateOrdersTest {
    private static final int HOUR = 3_600;
    private static final int GRACE = 60;

    private final Bench bench = Bench.led();

    @BeforeEach
    void ordersGetNoAnswer() {
        bench.members(bench.member("node1"), bench.member("node2"));
        bench.save(Bench.every("a", HOUR).tags(Map.of("n", "node2")));
        bench.loseDispatches = true;
    }

    private Execution run() {
        assertThat(bench.executions("a")).hasSize(1);
        return bench.executions("a").get(0);
    }

    private Effect.Dispatch lastDispatch() {
        List<Effect.Dispatch> all = bench.all(Effect.Dispatch.class);
        return all.get(all.size() - 1);
    }

    private void theAgentKnowsNothing(long term) {
        bench.step(new Event.AgentListed(bench.now, term, "node2", Long.MAX_VALUE, List.of("j1"), List.of()));
    }

    private void theNextLeaderComesAfter(int seconds) {
        bench.now = bench.now.plusSeconds(seconds);
        bench.restart(Reason.DOWN);
    }

    private void theGraceEndsWhileTheOrderIsUnderWay() {
        Effect.Dispatch slow = lastDispatch();
        bench.passInSeconds(3);
        bench.handed(slow, Event.Handover.Result.UNKNOWN);
        theAgentKnowsNothing(2);
        assertThat(run().state()).isEqualTo(ExecutionState.RUNNING);
        bench.finish(slow.orders().get(0), ExecutionState.SUCCESS);
        assertThat(run().state()).isEqualTo(ExecutionState.SUCCESS);
    }

    @Test
    void p11AnOrderOfAnEarlierLeaderIsGivenUpAfterTheGrace() {
        bench.pass(Duration.ofSeconds(HOUR));
        theNextLeaderComesAfter(GRACE + 1);
        theAgentKnowsNothing(2);
        assertThat(run().state()).isEqualTo(ExecutionState.FAILED);
        assertThat(new String(run().output().bytes(), UTF_8)).startsWith("never started");
        assertThat(bench.orders).hasSize(1);
    }

    @Test
    void p11AnOrderThatTheNextLeaderHasSentAgainIsNotGivenUp() {
        bench.pass(Duration.ofSeconds(HOUR));
        theNextLeaderComesAfter(GRACE - 1);
        theAgentKnowsNothing(2);
        assertThat(bench.orders).hasSize(2);
        theGraceEndsWhileTheOrderIsUnderWay();
    }

    @Test
    void p11AFiringThatIsCaughtUpAtTheElectionIsNotTakenForThatOfAnEarlierLeader() {
        theNextLeaderComesAfter(HOUR + GRACE - 1);
        bench.pass(Duration.ZERO);
        assertThat(run().startedAt()).isEqualTo(bench.now);
        theGraceEndsWhileTheOrderIsUnderWay();
    }

    @Test
    void p11ALostExecutionWaitsForACopyThatIsUnderWay() {
        bench.pass(Duration.ofSeconds(HOUR));
        bench.members(bench.member("node1"), bench.member("node2", MemberStatus.FAILED));
        bench.passInSeconds(55);
        bench.handed(lastDispatch(), Event.Handover.Result.UNKNOWN);
        bench.passInSeconds(5);
        bench.members(bench.member("node1"), bench.member("node2"));
        theAgentKnowsNothing(1);
        assertThat(run().state()).isEqualTo(ExecutionState.LOST);
        bench.passInSeconds(10);
        theAgentKnowsNothing(1);
        assertThat(run().state()).isEqualTo(ExecutionState.FAILED);
    }
}
