package io.dkron.core.engine;

import static io.dkron.core.cluster.MemberStatus.LEFT;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.Member;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.Termination;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Work waits for the successor of a replaceable agent that has left. */
class SuccessorWaitTest extends MachineBench {
    private static final String SCHEDULE = "'schedule':'@every 100s'";

    @ParameterizedTest
    @ValueSource(strings = {ANY, "'tags':{'role':'web'}"})
    void aScheduledRunWaitsAlsoUnderANewLeader(String tags) {
        set("pod1", LEFT);
        runs.save("job", tags, SCHEDULE);
        bench.passInSeconds(110);
        runs.restart();
        bench.passInSeconds(20);
        assertThat(runs.states("job")).isEmpty();

        join("pod2");

        assertThat(take().key().node()).isEqualTo("pod2");
    }

    @Test
    void aFollowerWaitsForTheGraceAndNoLonger() {
        set("pod1", LEFT);
        endParent();
        bench.passInSeconds(59);
        assertThat(runs.states("job")).isEmpty();

        bench.passInSeconds(2);

        assertFailedWithoutNode();
    }

    @Test
    void theFollowersOfABackfillWaitWithoutLimit() {
        set("pod1", LEFT);
        runs.save("first", RunBench.DAILY);
        runs.save("job", ANY, "'parent_job':'first'");
        String backfill = runs.backfill("first", 2, true);
        bench.finish(take(), ExecutionState.SUCCESS);
        bench.passInSeconds(300);

        join("pod2");
        for (int i = 0; i < 3; i++) {
            bench.finish(take(), ExecutionState.SUCCESS);
        }

        assertThat(runs.progress(backfill)).isEqualTo("finished succeeded=2 failed=0");
    }

    @Test
    void anExecutionThatWaitedForTheNodesSlotsMovesToItsSuccessor() {
        furtherTags.put(Member.SLOTS_TAG, "1");
        RunOrder holder = start("pod1", ANY);
        join("pod2");
        runs.save("both", "'tags':{'role':'web:2'}");
        bench.run("both");
        bench.finish(take(), ExecutionState.SUCCESS);
        set("pod2", LEFT);
        set("pod1", LEFT);
        bench.finish(holder, ExecutionState.SUCCESS);
        bench.passInSeconds(30);

        join("pod3");
        bench.passInSeconds(1);

        assertThat(take().key().node()).isEqualTo("pod3");
    }

    @Test
    void nothingWaitsWhileAnotherNodeMatches() {
        set("pod1", LEFT);
        join("a1");

        endParent();

        assertThat(take().key().node()).isEqualTo("a1");
    }

    @Test
    void anOrdinaryAgentThatHasLeftIsNotWaitedFor() {
        set("a1", LEFT);

        endParent();

        assertFailedWithoutNode();
    }

    @Test
    void removingTheAgentEndsTheWait() {
        set("pod1", LEFT);
        endParent();

        bench.members(bench.member("node1"));

        assertFailedWithoutNode();
    }

    private void endParent() {
        runs.save("first");
        runs.save("job", ANY, "'parent_job':'first'");
        bench.run("first");
        bench.finish(take(), ExecutionState.SUCCESS);
    }

    private void assertFailedWithoutNode() {
        assertThat(bench.executions("job"))
                .singleElement()
                .matches(run -> run.termination().isAnyOf(Termination.Reason.NO_TARGET));
    }
}
