package io.dkron.cdi;

import java.lang.System.Logger.Level;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Gives a run its own thread if the container's executor refuses it, since a claimed run cannot be given back. Open Liberty
 * shuts that executor down seconds before it tells the application to stop.
 */
record FallbackExecutor(Executor managed) implements Executor {
    private static final System.Logger LOG = System.getLogger(FallbackExecutor.class.getName());

    @Override
    public void execute(Runnable run) {
        try {
            managed.execute(run);
        } catch (RejectedExecutionException e) {
            LOG.log(Level.INFO, "a job runs on an unmanaged thread: " + e.getMessage());
            new Thread(run, "dkron-worker-run").start();
        }
    }
}
