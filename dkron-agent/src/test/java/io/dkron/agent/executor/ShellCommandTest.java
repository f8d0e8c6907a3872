package io.dkron.agent.executor;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.agent.platform.CannotRunException;
import io.dkron.agent.platform.PosixInterpreter;
import io.dkron.agent.run.TestNode;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ShellCommandTest {
    @Test
    void givingTheDocumentedDefaultsEqualsOmittingThem() throws CannotRunException {
        assertThat(command("shell", "false", "timeout", "0", "cwd", System.getProperty("user.dir")))
                .isEqualTo(command());
    }

    private static ShellCommand command(String... config) throws CannotRunException {
        return ShellCommand.of(TestNode.direct("date", config), Path.of("run"), new Accounts(), new PosixInterpreter());
    }
}
