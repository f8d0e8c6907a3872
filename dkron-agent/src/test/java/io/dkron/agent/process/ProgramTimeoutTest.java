package io.dkron.agent.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ProgramTimeoutTest {
    @Test
    void aProgramThatHangsIsKilled() throws Exception {
        Process process = Programs.start(Programs.command("sleep", "600"), Duration.ofMillis(1));
        assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
        assertThat(process.exitValue()).isEqualTo(137);
    }

    @Test
    void theOutputOfAnEndedProgramCanStillBeRead() throws Exception {
        Process process = Programs.start(Programs.command("echo", "850"), Duration.ofMinutes(1));
        assertThat(process.onExit().get().getInputStream()).hasContent("850\n");
    }
}
