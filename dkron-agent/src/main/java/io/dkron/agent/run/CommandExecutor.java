package io.dkron.agent.run;

import io.dkron.core.executor.Executor;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;

/** An executor that starts processes, and knows when it cannot. Its runs are refused meanwhile. */
public interface CommandExecutor extends Executor {
    /** Called once, before any run is started or adopted. */
    void attach(RunnerSettings settings, ScheduledExecutorService workers, InstantSource clock) throws IOException;

    /** Starts what the first command would have to start. That may be impossible later, after an update of Java. Does not block. */
    void prepare();

    /** Why commands cannot start at present; empty if they can, as far as is known. Does not block. */
    Optional<String> trouble();
}
