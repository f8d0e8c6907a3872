package io.dkron.core.backup;

import io.dkron.core.engine.RemainingWork;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.Termination;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Ends the executions that were unfinished in a backup. They may have run since, so they are stored as failed with an
 * unknown outcome, and no leader can dispatch or retry them (protocol P11). Their jobs still list them, so the next
 * leader closes their groups as usual. Not thread-safe.
 */
final class UnfinishedRuns {
    private static final OutputTail OUTPUT = OutputTail.whole(
            "outcome unknown: it was unfinished in the backup that was restored\n".getBytes(StandardCharsets.UTF_8));

    private final Instant taken;
    private final Map<JobName, Integer> newErrors = new HashMap<>();
    private final List<Execution> unrecorded = new ArrayList<>();
    private final List<RemainingWork> deletions = new ArrayList<>();
    private long count;

    /** @param taken the time of the backup */
    UnfinishedRuns(Instant taken) {
        this.taken = taken;
    }

    /** Call for each execution of the backup, before {@link #counted}. */
    void note(Execution execution) {
        count += execution.state().settled() ? 0 : 1;
        if (!execution.state().ended()) { // a lost one is counted as an error already
            newErrors.merge(execution.job(), 1, Integer::sum);
        }
    }

    /** Of a step that was stored in part, only deletions go on: its runs may have started since. */
    void note(RemainingWork work) {
        if (work instanceof RemainingWork.Start start) {
            start.executions().forEach(this::note);
            start.executions().forEach(execution -> unrecorded.add(end(execution)));
        } else if (work instanceof RemainingWork.Remove) {
            deletions.add(work);
        }
    }

    /** The ended form; empty if the execution has its final result. */
    Optional<Execution> ended(Execution execution) {
        return execution.state().settled() ? Optional.empty() : Optional.of(end(execution));
    }

    private Execution end(Execution execution) {
        Instant start = execution.startedAt().isAfter(taken) ? taken : execution.startedAt();
        return execution
                .ended(ExecutionState.FAILED, start, execution.finishedAt().orElse(taken), OUTPUT)
                .because(Termination.Reason.OUTCOME_UNKNOWN);
    }

    /** The job with its ended executions in its counters; empty if it has none. */
    Optional<Job> counted(Job job) {
        return Optional.ofNullable(newErrors.get(job.name()))
                .map(errors -> job.with(job.state()
                        .with()
                        .errorCount(job.state().errorCount() + errors)
                        .lastError(Optional.of(taken))
                        .build()));
    }

    /** Ended executions of which the backup has no record. */
    List<Execution> unrecorded() {
        return unrecorded;
    }

    List<RemainingWork> deletions() {
        return deletions;
    }

    long count() {
        return count;
    }
}
