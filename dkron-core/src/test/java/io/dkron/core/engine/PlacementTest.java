package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.job.RetryPolicy;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The load of a node is what runs there, or may still run there. */
class PlacementTest {
    private static final Map<String, String> WORKER = Map.of("role", "worker");

    private final Bench bench = Bench.led();

    @BeforeEach
    void twoNodes() {
        bench.members(bench.member("node1", WORKER), bench.member("node2", WORKER));
    }

    @Test
    void aRunCountsFromItsOrderToItsResultAlsoForTheNextLeader() {
        bench.save(Bench.manual("a"));
        bench.save(Bench.manual("b").tags(Map.of("n", "node2")));
        bench.run("a");
        bench.run("b");
        assertThat(loads()).containsExactly(1, 2);

        bench.restart(Reason.NO_LEADER);
        assertThat(loads()).containsExactly(1, 2);

        bench.delete("b", false);
        assertThat(loads()).containsExactly(1, 2);

        bench.finishAll(ExecutionState.SUCCESS);
        assertThat(loads()).containsExactly(0, 0);
    }

    @Test
    void aRetryCountsOnceItsPauseIsOver() {
        bench.save(Bench.manual("a").tags(Map.of("n", "node2")).retry(new RetryPolicy(1, "5s", "5s", 1, 0)));
        bench.run("a");
        bench.finishAll(ExecutionState.FAILED);
        assertThat(loads()).containsExactly(0, 0);

        bench.passInSeconds(5);
        assertThat(loads()).containsExactly(0, 1);
    }

    @Test
    void aSubstituteTakesTheLoadAlong() {
        bench.save(Bench.manual("a").tags(Map.of("role", "worker:1")));
        bench.refusing.add("node1");
        for (int i = 0; i < 8; i++) {
            bench.run("a");
        }

        assertThat(bench.executions("a")).anyMatch(e -> e.replacement().isPresent());
        assertThat(loads()).containsExactly(0, 8);
    }

    @Test
    void p12ALostRunCountsUntilItIsSettled() {
        bench.save(Bench.manual("a").tags(Map.of("n", "node2")));
        bench.run("a");
        bench.members(bench.member("node1"), bench.member("node2", MemberStatus.FAILED));
        bench.passInSeconds(61);
        assertThat(bench.executions("a")).extracting(Execution::state).containsExactly(ExecutionState.LOST);
        assertThat(loads()).containsExactly(0, 1);

        bench.step(new Event.MemberRemoved(bench.now, "node2"));
        assertThat(loads()).containsExactly(0, 0);
    }

    private List<Integer> loads() {
        return List.of(bench.load("node1"), bench.load("node2"));
    }
}
