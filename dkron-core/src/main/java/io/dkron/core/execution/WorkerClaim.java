package io.dkron.core.execution;

import java.time.Duration;
import java.util.Optional;

/**
 * Which worker has an execution of a method (protocol P34). It is stored in place of the id of a node's journal, since it
 * answers the same question: who can know whether the run has started.
 *
 * @param token chosen by the worker for one claim, so that a repeated claim can be told from a second one
 */
public record WorkerClaim(String worker, String token) {
    /** The journal of an execution that no worker has claimed. Ids of real journals have no colon. */
    public static final String UNCLAIMED = "worker:";

    /** Unlike a node, a worker that was killed never comes back, so nothing may wait for it forever. */
    public static final Duration DEFAULT_LOST_AFTER = Duration.ofMinutes(10);

    private static final String NODE_PREFIX = "app:";

    /** Whether the execution is for a worker, claimed or not. */
    public static boolean isForWorker(Execution execution) {
        return execution.journal().startsWith(UNCLAIMED);
    }

    /** Empty if the execution is unclaimed, or for a node. */
    public static Optional<WorkerClaim> of(Execution execution) {
        String journal = execution.journal();
        int slash = isForWorker(execution) ? journal.indexOf('/') : -1;
        return slash < 0
                ? Optional.empty()
                : Optional.of(
                        new WorkerClaim(journal.substring(UNCLAIMED.length(), slash), journal.substring(slash + 1)));
    }

    /** Whether a process or method may have begun. Not while the execution waits or is unclaimed, and never for a composite one. */
    public static boolean mayHaveStarted(Execution execution) {
        return execution.state() != ExecutionState.WAITING
                && !CompositeRun.is(execution)
                && (!isForWorker(execution) || of(execution).isPresent());
    }

    /** The node that executions of this application have. */
    public static String node(String app) {
        return NODE_PREFIX + app;
    }

    /** The application of an execution that is for a worker. */
    public static String app(Execution execution) {
        return execution.node().substring(execution.node().indexOf(':') + 1);
    }

    public String journal() {
        return UNCLAIMED + worker + "/" + token;
    }

    @Override
    public String toString() {
        return "WorkerClaim[" + worker + "]";
    }
}
