package io.dkron.agent.executor;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.agent.platform.PosixInterpreter;
import io.dkron.agent.run.TestNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledOnOs(value = OS.LINUX, disabledReason = "ShellExecutor needs Linux")
class OrderScriptTest {
    @TempDir
    Path directory;

    private String executed(OrderScript script, String env) throws Exception {
        ShellCommand command =
                ShellCommand.of(TestNode.direct("env", "env", env), directory, new Accounts(), new PosixInterpreter());
        Path order = Files.writeString(directory.resolve("order"), script.of(command));
        Process shell = new ProcessBuilder("/bin/sh", "-c", "_dk_d=$1; . \"$1/order\"", "sh", directory.toString())
                .redirectErrorStream(true)
                .start();
        shell.getOutputStream().close();
        String printed = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(shell.waitFor()).as(printed).isZero();
        assertThat(order).content().contains("exec ");
        return printed;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void whereEnvIsOlderJobsStillGetAllVariables(boolean expands) throws Exception {
        OrderScript script = new OrderScript(PosixInterpreter.find("setsid").orElseThrow(), expands);
        assertThat(executed(script, "PLAIN=a 'b',app.mode=c d,TZ=UTC"))
                .contains("PLAIN=a 'b'\n", "app.mode=c d\n", "TZ=UTC\n", "ENV_JOB_NAME=job1\n")
                .doesNotContain("_dk_v");
    }

    @Test
    void ofTwoEqualNamesTheLastCounts() throws Exception {
        assertThat(executed(OrderScript.ofThisMachine(), "x.y=1,x.y=2,A=1,A=2"))
                .contains("x.y=2\n", "A=2\n")
                .doesNotContain("x.y=1", "A=1");
    }
}
