package io.dkron.cli.launch;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Runs optional tasks one after the other, each only after the process was idle for a moment, so that real work comes
 * first. Tasks that find no such moment are dropped.
 *
 * @param processorTime what the process has used so far
 * @param pause waits for the given time, and returns false if the process has to end
 */
record IdleTaskRunner(Supplier<Duration> processorTime, Predicate<Duration> pause) {
    private static final Logger LOG = System.getLogger(IdleTaskRunner.class.getName());
    private static final Duration WINDOW = Duration.ofMillis(250);
    private static final Duration MAX_IDLE_USE = WINDOW.dividedBy(10);
    private static final int MAX_WINDOWS = 240;

    void run(List<Runnable> tasks) {
        int done = 0;
        for (int window = 0; window < MAX_WINDOWS && done < tasks.size(); window++) {
            Duration before = processorTime.get();
            if (!pause.test(WINDOW)) {
                return;
            }
            if (processorTime.get().minus(before).compareTo(MAX_IDLE_USE) <= 0) {
                attempt(tasks.get(done++));
            }
        }
    }

    private static void attempt(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.log(Level.DEBUG, "optional task failed", e);
        }
    }
}
