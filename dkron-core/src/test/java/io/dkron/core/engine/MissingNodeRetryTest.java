package io.dkron.core.engine;

import static io.dkron.core.execution.ExecutionState.FAILED;
import static io.dkron.core.execution.ExecutionState.SUCCESS;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.RunOrder;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Retries whose node is gone, and runs that find none. */
class MissingNodeRetryTest extends MachineBench {
    private static final String RETRIES = "'retries':3,'retry_delay':'5s'";

    @ParameterizedTest
    @CsvSource({"LEFT,0", "FAILED,60"})
    void aRetryLeavesAReplacedAgent(MemberStatus gone, int grace) {
        bench.finish(start("pod1", ANY, RETRIES), FAILED);
        join("pod2");

        set("pod1", gone);
        bench.passInSeconds(grace);
        assertThat(bench.orders).isEmpty();
        bench.passInSeconds(8);

        assertThat(take().key()).extracting(RunKey::node, RunKey::attempt).containsExactly("pod2", 2);
    }

    @Test
    void aRetryWaitsForAReplacementThatComesLate() {
        bench.finish(start("pod1", ANY, RETRIES), FAILED);
        set("pod1", MemberStatus.LEFT);
        bench.passInSeconds(100);

        join("pod2");
        bench.passInSeconds(1);

        assertThat(take().key()).extracting(RunKey::node, RunKey::attempt).containsExactly("pod2", 3);
    }

    @Test
    void onAnotherNodeTheRetriesWaitForItWithAnAlert() {
        bench.finish(start("a", ANY, RETRIES, FORBID), FAILED);
        join("b");
        lose("a");
        bench.passInSeconds(40);
        assertThat(alert("job").orElseThrow()).contains("missing node a", "dkron job cancel job ");

        join("a");
        bench.passInSeconds(1);

        assertThat(take().key()).extracting(RunKey::node, RunKey::attempt).containsExactly("a", 3);
        assertThat(alert("job")).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"LEFT", "FAILED"})
    void aFollowerAndADeliveryWaitForAsLongAsTheirRetriesLast(MemberStatus gone) {
        set("pod1", gone);
        runs.save("root");
        runs.save("child", "'parent_job':'root'", ANY, RETRIES);
        runs.save("hooked", RunBench.HOOK, ANY, RETRIES);
        bench.run("root");
        bench.finish(take(), SUCCESS);
        runs.deliver("hooked", "d1");
        bench.passInSeconds(270);
        assertThat(runs.deliver("hooked", "d1")).isInstanceOf(Outcome.Repeated.class);

        join("pod2");

        assertThat(runs.queue.running()).containsExactlyInAnyOrder("child", "hooked");
    }

    @ParameterizedTest
    @CsvSource({"not-started,275", "timeout,60"})
    void afterTheLastTheDeliveryFailsAndItsIdIsFree(String retryOn, int seconds) {
        set("a", MemberStatus.FAILED);
        runs.save("hooked", RunBench.HOOK, ANY, RETRIES, "'retry_on':['" + retryOn + "']");
        runs.deliver("hooked", "d1");
        bench.passInSeconds(seconds - 1);
        assertThat(runs.states("hooked")).isEmpty();

        bench.passInSeconds(2);

        assertThat(runs.states("hooked")).containsExactly(FAILED);
        assertThat(runs.deliver("hooked", "d1")).isInstanceOf(Outcome.Delivered.class);
    }

    @Test
    void aDeliveryThatWaitedForAPoolOutlastsTheLastAgent() {
        RunOrder holder = start("pod1", POOL);
        runs.save("hooked", RunBench.HOOK, ANY, RETRIES, POOL);
        runs.deliver("hooked", "d1");
        set("pod1", MemberStatus.LEFT);
        bench.finish(holder, SUCCESS);

        join("pod2");

        assertThat(runs.queue.running()).containsExactly("hooked");
    }

    @Test
    void aRetryMovesAlthoughItsAgentWasRemoved() {
        bench.finish(start("pod1", ANY, RETRIES), FAILED);

        bench.members(bench.member("b", Map.of("role", "web")));
        bench.passInSeconds(8);

        assertThat(take().key().node()).isEqualTo("b");
    }

    @Test
    void wavesThatWaitForOneDeadNodeAfterAnotherHaveAnAlert() {
        join("b");
        join("c");
        RunOrder first = start("a", "'tags':{'role':'web'}", FORBID, "'wave':{'size':1,'max_failures':5}");
        set("b", MemberStatus.FAILED);
        set("c", MemberStatus.FAILED);

        bench.finish(first, SUCCESS);
        bench.passInSeconds(70);

        assertThat(alert("job").orElseThrow()).contains("missing node c");
    }
}
