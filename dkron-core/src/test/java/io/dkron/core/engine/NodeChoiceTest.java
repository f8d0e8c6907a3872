package io.dkron.core.engine;

import static io.dkron.core.engine.PlacementBench.on;
import static io.dkron.core.execution.ExecutionState.FAILED;
import static io.dkron.core.execution.ExecutionState.RUNNING;
import static io.dkron.core.execution.ExecutionState.SUCCESS;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.execution.Execution;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.job.Place;
import io.dkron.core.job.RetryNode;
import io.dkron.core.job.RetryPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The fields {@code place}, {@code retry_node} and {@code retry_on}. */
class NodeChoiceTest {
    private final Bench bench = Bench.led();
    private final PlacementBench nodes = new PlacementBench(bench);

    @BeforeEach
    void threeAgents() {
        nodes.agents(0, "a", "b", "c");
    }

    @Test
    void jobsThatAreDueTogetherSpreadEvenly() {
        for (int i = 0; i < 60; i++) {
            bench.save(on(1, "job" + i).schedule("@every 10s").set(JobFields.PLACE, Place.LEAST_BUSY));
        }

        bench.pass(Duration.ofSeconds(10));

        assertThat(Stream.of("a", "b", "c").map(bench::load)).containsExactly(20, 20, 20);
    }

    @Test
    void theLoadIsTheSumOfWeightsAlsoForANewLeader() {
        nodes.saveAndRun(on("a", "heavy").set(JobFields.WEIGHT, 3));
        bench.restart(Reason.NO_LEADER);
        bench.save(on(1, "light").set(JobFields.PLACE, Place.LEAST_BUSY));

        IntStream.range(0, 6).forEach(i -> bench.run("light"));

        assertThat(nodes.running("light")).containsExactlyInAnyOrder("b", "b", "b", "c", "c", "c");
    }

    @Test
    void nodesWithSlotsAreComparedByTheShareInUse() {
        bench.members(nodes.agent("a", 4), nodes.agent("b", 12));
        bench.save(on(1, "job").set(JobFields.PLACE, Place.LEAST_BUSY));

        IntStream.range(0, 8).forEach(i -> bench.run("job"));

        assertThat(Stream.of("a", "b").map(bench::load)).containsExactly(2, 6);
    }

    @Test
    void aJobStaysOnItsNodeThroughNewLeadersAndNewMembers() {
        nodes.saveAndRun(on(1, "job").set(JobFields.PLACE, Place.SAME));
        String first = nodes.running("job").get(0);

        for (int i = 0; i < 10; i++) {
            nodes.finish("job", first, SUCCESS);
            nodes.agents(0, "a", "b", "c", "new" + i);
            bench.restart(Reason.NO_LEADER);
            bench.run("job");

            assertThat(nodes.running("job")).containsExactly(first);
        }
    }

    @Test
    void aJobThatHadToMoveStaysOnItsNewNode() {
        nodes.saveAndRun(on(1, "job").set(JobFields.PLACE, Place.SAME));
        String first = nodes.running("job").get(0);
        bench.finishAll(SUCCESS);
        nodes.set(first, MemberStatus.FAILED);
        bench.run("job");
        String second = nodes.running("job").get(0);
        nodes.set(first, MemberStatus.ALIVE);

        IntStream.range(0, 10).forEach(i -> bench.run("job"));

        assertThat(second).isNotEqualTo(first);
        assertThat(nodes.running("job")).hasSize(11).containsOnly(second);
    }

    private static JobDefinition.Builder moving(int count, int retries, String delay) {
        return on(count, "job")
                .retry(new RetryPolicy(retries, delay, "60s", 1, 0))
                .set(JobFields.RETRY_NODE, RetryNode.OTHER);
    }

    @Test
    void aRetryTriesEachNodeBeforeItReturnsToOne() {
        nodes.saveAndRun(moving(1, 4, ""));
        List<String> tried = new ArrayList<>();

        for (int i = 0; i < 5; i++) {
            tried.addAll(nodes.running("job"));
            bench.finishAll(FAILED);
        }

        assertThat(tried).hasSize(5);
        assertThat(tried.subList(0, 3)).containsExactlyInAnyOrder("a", "b", "c");
        assertThat(tried.get(3)).isNotEqualTo(tried.get(2));
        assertThat(nodes.status("job")).isEqualTo(JobStatus.FAILED);
    }

    @Test
    void aSuccessOnAnotherNodeIsASuccessOfTheGroupAndStartsItsDependents() {
        nodes.saveAndRun(moving(1, 1, "5s"));
        bench.save(on(1, "child").parent(new JobName("job")));
        String first = nodes.running("job").get(0);
        bench.finishAll(FAILED);
        bench.restart(Reason.NO_LEADER);
        bench.passInSeconds(5);
        assertThat(nodes.running("job")).hasSize(1).doesNotContain(first);

        bench.finishAll(SUCCESS);

        assertThat(nodes.status("job")).isEqualTo(JobStatus.SUCCESS);
        assertThat(bench.executions("job")).extracting(Execution::origin).containsExactly(first, first);
        assertThat(nodes.running("child")).hasSize(1);
    }

    @Test
    void aRetryNeverMovesToANodeThatHasItsOwnPartOfTheRun() {
        nodes.saveAndRun(moving(3, 1, ""));
        nodes.finish("job", "b", SUCCESS);

        nodes.finish("job", "a", FAILED);

        assertThat(nodes.running("job")).containsExactlyInAnyOrder("a", "c");
        nodes.finish("job", "c", SUCCESS);
        nodes.finish("job", "a", FAILED);
        assertThat(nodes.status("job")).isEqualTo(JobStatus.PARTIALLY_FAILED);
    }

    @Test
    void aRetryWhoseNewNodeFailsDuringThePauseMovesOn() {
        nodes.saveAndRun(moving(1, 1, "5s"));
        String first = nodes.running("job").get(0);
        bench.finishAll(FAILED);
        String second = bench.executions("job").stream()
                .filter(e -> e.attempt() == 2)
                .findFirst()
                .orElseThrow()
                .node();
        nodes.set(second, MemberStatus.FAILED);

        bench.passInSeconds(5);

        assertThat(nodes.running("job")).hasSize(1).doesNotContain(first, second);
        bench.finishAll(SUCCESS);
        assertThat(nodes.status("job")).isEqualTo(JobStatus.SUCCESS);
        assertThat(bench.job("job").state().errorCount()).isEqualTo(1);
    }

    @Test
    void onlyTheNamedCausesAreRetried() {
        RetryPolicy once = new RetryPolicy(1, "", "60s", 1, 0);
        nodes.saveAndRun(on(1, "named").retry(once).set(JobFields.RETRY_ON, List.of("exit:1")));
        nodes.saveAndRun(on(1, "other").retry(once).set(JobFields.RETRY_ON, List.of("exit:75", "timeout")));

        bench.finishAll(FAILED);

        assertThat(nodes.states("named")).containsExactly(FAILED, RUNNING);
        assertThat(nodes.states("other")).containsExactly(FAILED);
    }

    @Test
    void p12ALostProcessIsNotRetriedEvenIfTheJobNamesThatCause() {
        nodes.saveAndRun(moving(1, 1, "").lostAfter("10s").set(JobFields.RETRY_ON, List.of("lost")));

        nodes.set(nodes.running("job").get(0), MemberStatus.FAILED);
        bench.passInSeconds(80);

        assertThat(nodes.states("job")).containsExactly(FAILED);
    }
}
