package io.dkron.core.situation;

import static io.dkron.core.engine.SituationBench.FAR;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.engine.SituationBench;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LostRunExplainerTest {
    private final SituationBench bench = new SituationBench();

    /** Returns the id of the lost execution. */
    private String loseFar() {
        bench.far(MemberStatus.FAILED);
        bench.passInSeconds(70);
        return bench.executions("a").get(0).id().toString();
    }

    private SituationReason reason(String code) {
        return bench.reasons("a").stream()
                .filter(reason -> reason.code().equals(code))
                .findFirst()
                .orElseThrow(() -> new AssertionError(bench.reasons("a")));
    }

    @Test
    void anUnreachableNodeIsNamedAtOnceButNotOneThatDrains() {
        bench.save("a", FAR);
        bench.run("a");
        bench.cordon("far");

        bench.far(MemberStatus.LEAVING);
        assertThat(bench.explain("a")).isEqualTo("running: Running on far.");

        bench.far(MemberStatus.FAILED);
        assertThat(bench.explain("a")).isEqualTo("running: Running on far. Node far is out of reach.");
    }

    @Test
    void aRunBehindALostOneIsNotSaidToStartByItself() {
        bench.save("a", FAR, "'overlap':'queue'");
        bench.run("a");
        bench.run("a");
        String id = loseFar();

        assertThat(reason("overlap").details())
                .containsEntry("advice", "If you know that it has ended: dkron job settle a " + id);
    }

    @Test
    void onlyACallerWhoMayRunTheJobIsOfferedToSettle() {
        bench.save("a", FAR);
        bench.run("a");
        String id = loseFar();

        assertThat(reason("lost").details()).containsEntry("settle", Map.of("job", "a", "execution", id));
        bench.readAs("read");
        assertThat(reason("lost").details()).doesNotContainKey("settle");
    }
}
