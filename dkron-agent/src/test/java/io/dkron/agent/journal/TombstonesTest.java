package io.dkron.agent.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.execution.RunKey;
import org.junit.jupiter.api.Test;

class TombstonesTest {

    @Test
    void p2AKeyHasThePrintThatReleasedJournalsHoldForIt() {
        assertThat(Tombstones.Print.of(new RunKey("uid", "due:1", "nœud", 2)))
                .isEqualTo(new Tombstones.Print(0x945851cd265524d4L, 0x4a398dd3e030a95cL));
    }
}
