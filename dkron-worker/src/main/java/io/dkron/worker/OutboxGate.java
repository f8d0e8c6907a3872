package io.dkron.worker;

import io.dkron.client.DkronException;
import io.dkron.client.Task;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;

/**
 * Keeps a granted task from beginning if its cancellation or replacement has been committed to the outbox. Thread-safe.
 *
 * <p>A row cannot decide that, since it may be the replacement that created this very task. So the gate waits until the key has
 * no such row, and then asks the server. A row disappears only after a server has stored it, so in this order no change is
 * missed, whichever instance sends it.
 *
 * @param wakeRelay has the rows sent soon
 */
record OutboxGate(OutboxTable table, DataSource database, HttpTaskApi api, Runnable wakeRelay) {
    private static final System.Logger LOG = System.getLogger(DkronTasks.class.getName());
    private static final Duration FIRST_PAUSE = Duration.ofMillis(10);
    private static final Duration MAX_PAUSE = Duration.ofMillis(500);
    private static final Duration MAX_HOLD = Duration.ofSeconds(5);

    /**
     * Waits until the run may begin, or has ended. After some seconds it gives the run back, so that its slot is free for others.
     *
     * @param name of the job or pipeline that has the task
     * @return how the run ends instead of beginning
     */
    Optional<Verdict> await(ActiveRun run, String name) {
        String key = run.taskKey().orElseThrow();
        long deadline = System.nanoTime() + MAX_HOLD.toNanos();
        for (long pauseMs = FIRST_PAUSE.toMillis();
                !run.hasEnded();
                pauseMs = Math.min(2 * pauseMs, MAX_PAUSE.toMillis())) {
            String obstacle = "a change of the task waits in dkron_outbox";
            try {
                if (!isOverridden(name, key)) {
                    return verdictFor(api.readConsistently(name, key));
                }
                wakeRelay.run();
            } catch (SQLException | DkronException e) {
                if (e instanceof DkronException refusal && refusal.status() == 404) {
                    return Optional.of(notBegun("the task no longer exists"));
                }
                obstacle = "changes of the task cannot be looked up: " + e.getMessage();
                LOG.log(Level.DEBUG, "task held job=" + run.job() + " key=" + key, e); // the relay warns
            }
            if (!pause(pauseMs) || System.nanoTime() - deadline >= 0) {
                return Optional.of(notBegun(obstacle));
            }
        }
        return Optional.empty();
    }

    private boolean isOverridden(String name, String key) throws SQLException {
        return OutboxTable.withConnection(database, connection -> table.lastOverrides(connection, name, List.of(key)))
                .containsKey(List.of(name, key));
    }

    /** A successor takes the task's place whatever the outcome of this attempt. */
    private static Optional<Verdict> verdictFor(Task task) {
        if (task.fields().isTrue("cancel_requested")
                || task.fields().string("successor_at").isPresent()) {
            return Optional.of(Verdict.CANCELLED);
        }
        return task.state().equals("running") ? Optional.empty() : Optional.of(notBegun("the attempt is out of date"));
    }

    private static Verdict notBegun(String reason) {
        return Verdict.failed("the method was not called: " + reason);
    }

    /** Returns false if the thread is interrupted, as when a container stops its executor. */
    private static boolean pause(long millis) {
        try {
            Thread.sleep(millis);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
