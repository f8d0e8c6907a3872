package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.feature.FeatureSet;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.MissedFirings;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The setting {@code hold-features} (protocol P26). */
class FeatureHoldTest {
    private final Bench bench = Bench.led();
    private final QueueBench queue = new QueueBench(bench);

    @Test
    void aRequestIsRefusedOnlyForAFirstUse() {
        bench.holdFeatures("s2");
        assertThat(queue.pool("db", 1))
                .isInstanceOfSatisfying(
                        Outcome.NeedsUpgrade.class,
                        refusal -> assertThat(refusal.reason()).contains("queues", "hold-features is set on s2"));
        assertThat(bench.save(Bench.manual("plain")).done()).isTrue();
        assertThat(bench.usedFeatures()).isEqualTo(FeatureSet.NONE);

        bench.holdFeatures();
        assertThat(queue.pool("db", 1).done()).isTrue();
        bench.holdFeatures("s2");
        bench.restart(MissedFirings.Reason.DOWN);
        assertThat(queue.pool("other", 1).done()).isTrue();
    }

    @Test
    void noCommandBringsAFeatureIntoUse() {
        bench.holdFeatures("node1");
        EngineSamples.commands().forEach(bench::step);
        assertThat(bench.usedFeatures()).isEqualTo(FeatureSet.NONE);
    }

    @Test
    void aDependentDoesNotWaitForItsNodeUntilTheHoldEnds() {
        bench.members(bench.member("node1"), bench.member("a1", MemberStatus.FAILED));
        bench.save(Bench.manual("parent"));
        bench.save(Bench.manual("child").parent(new JobName("parent")).tags(Map.of("n", "a1")));
        bench.holdFeatures("node1");
        bench.run("parent");
        queue.finish("parent");
        assertThat(bench.executions("child")).extracting(Execution::state).containsExactly(ExecutionState.FAILED);
        assertThat(bench.usedFeatures()).isEqualTo(FeatureSet.NONE);

        bench.holdFeatures();
        bench.run("parent");
        queue.finish("parent");
        assertThat(queue.stored()).hasSize(1);
        assertThat(bench.usedFeatures().names()).contains("run-lifecycle");
    }

    @Test
    void theSlotsOfANodeHoldWithoutTheQueue() {
        bench.members(bench.member("node1", Map.of(Member.SLOTS_TAG, "1")));
        bench.holdFeatures("node1");
        bench.save(Bench.manual("a"));
        bench.save(Bench.manual("b"));
        bench.run("a");
        int limit = bench.job("b").definition().get(JobFields.QUEUE_LIMIT);
        for (int i = 0; i < limit; i++) {
            assertThat(bench.run("b").done()).isTrue();
        }
        assertThat(bench.run("b"))
                .isInstanceOfSatisfying(
                        Outcome.QueueFull.class,
                        refusal -> assertThat(refusal.reason()).contains("hold-features"));
        assertThat(queue.running()).containsExactly("a");

        queue.finish("a");
        assertThat(queue.running()).containsExactly("b");
        assertThat(bench.usedFeatures()).isEqualTo(FeatureSet.NONE);
    }
}
