package io.dkron.core.engine.admission;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.RunGroup;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.Overlap;
import io.dkron.core.queue.QueuedRun;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** What the other runs of its job mean for a run. Stateless. */
final class OverlapRule {
    private OverlapRule() {}

    /** Whether a run of the job is under way that makes another one skip. */
    static boolean hasFreshRun(JobEntry entry) {
        return entry.hasOrphans()
                || entry.groups().values().stream()
                        .anyMatch(group -> group.runClass().isFresh());
    }

    /** Whether the waiting run ends this chain run, if its job has {@code overlap: replace} for the whole chain. */
    static boolean replaces(QueuedRun waiting, ChainRun chain) {
        return chain.runClass().isReplaceable() && !chain.startedAt().isAfter(waiting.queuedAt());
    }

    static List<Execution> toCancel(JobEntry entry, Predicate<RunGroup> replaced) {
        return entry.groups().values().stream()
                .filter(replaced)
                .flatMap(group -> group.executions().stream())
                .filter(execution -> !execution.state().settled() && !execution.cancelAsked())
                .toList();
    }

    /**
     * Whether a follower would replace a run for a newer instant, since its own parent took longer. An instant in the future is
     * from before the clock was set back.
     */
    static boolean isOvertaken(JobEntry entry, PendingRun run, Optional<QueuedRun> waiting, Instant now) {
        Overlap overlap = entry.definition().get(JobFields.OVERLAP);
        return run.trigger() == Trigger.DEPENDENT
                && overlap.keepsNewestOnly()
                && Stream.concat(
                                waiting.map(queued -> queued.run().worksFor()).stream(),
                                entry.groups().values().stream()
                                        .filter(group -> overlap == Overlap.REPLACE
                                                && group.runClass().isReplaceable())
                                        .map(RunGroup::worksFor))
                        .anyMatch(at -> at.isAfter(run.worksFor()) && !at.isAfter(now));
    }
}
