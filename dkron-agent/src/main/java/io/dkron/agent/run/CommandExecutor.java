package io.dkron.agent.run;

import io.dkron.core.executor.Executor;
import java.util.Optional;

/** An executor that starts processes, and knows when it cannot. Its runs are refused meanwhile. */
public interface CommandExecutor extends Executor {
    /** Why commands cannot start at present; empty if they can, as far as is known. Does not block. */
    Optional<String> trouble();
}
