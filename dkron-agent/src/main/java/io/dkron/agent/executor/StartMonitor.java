package io.dkron.agent.executor;

import io.dkron.agent.log.RateLimitedLog;
import io.dkron.agent.log.VisibleText;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;

/** Remembers whether this node can start commands, and logs a failure once a minute. Safe for many threads. */
final class StartMonitor {
    private static final Logger LOG = System.getLogger(StartMonitor.class.getName());
    private static final String REMEDY = "check its limits on processes and memory (TasksMax, pids.max, ulimit -u)";

    private final RateLimitedLog log = new RateLimitedLog(System::nanoTime);
    private volatile Optional<String> trouble = Optional.empty();
    private boolean logged;

    /** Why commands are refused; empty while they can start. */
    Optional<String> trouble() {
        return trouble;
    }

    /** @return the new {@link #trouble} */
    synchronized String failed(String cause) {
        String text = "the node cannot start commands: " + cause + "; " + REMEDY;
        trouble = Optional.of(text);
        if (log.allows("failed")) {
            logged = true;
            LOG.log(
                    Level.ERROR,
                    "node cannot start commands and refuses them; {0} cause={1}",
                    REMEDY,
                    VisibleText.quoted(cause));
        }
        return text;
    }

    synchronized void succeeded() {
        trouble = Optional.empty();
        if (logged) {
            logged = false;
            LOG.log(Level.INFO, "node can start commands again");
        }
    }
}
