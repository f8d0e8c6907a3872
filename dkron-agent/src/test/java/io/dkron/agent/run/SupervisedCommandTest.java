package io.dkron.agent.run;

import io.dkron.agent.executor.ShellExecutor;
import io.dkron.core.executor.Executor;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class SupervisedCommandTest extends CommandContract {
    @Override
    Executor executor() {
        return new ShellExecutor();
    }
}
