package io.dkron.agent.run;

import io.dkron.agent.platform.CannotRunException;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.executor.Executor;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;

/** An executor that starts processes, and knows when it cannot. Its runs are refused meanwhile. */
public interface CommandExecutor extends Executor {
    /** The user that {@code su} names, with the numbers of all its groups. */
    record User(String name, int uid, List<Integer> groups) {}

    /** Called once, before any run is started or adopted. */
    void attach(RunnerSettings settings, ScheduledExecutorService workers, InstantSource clock) throws IOException;

    /** Starts what the first command would have to start. That may be impossible later, after an update of Java. Does not block. */
    void prepare();

    /** Empty if the command runs as the node's own user. May block for seconds. */
    Optional<User> userOf(RunOrder order) throws CannotRunException, IOException;

    /** Why commands cannot start at present; empty if they can, as far as is known. Does not block. */
    Optional<String> trouble();
}
