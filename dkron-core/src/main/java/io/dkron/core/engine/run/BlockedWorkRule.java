package io.dkron.core.engine.run;

import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.engine.state.Members;
import io.dkron.core.engine.state.RunGroup;
import io.dkron.core.execution.CompositeRun;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Termination;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.Alert;
import io.dkron.core.queue.LostRunText;
import io.dkron.core.queue.OrphanedRun;
import io.dkron.core.queue.RunKind;
import io.dkron.core.queue.WaitReason;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds the work that a missing node or worker blocks, for the alert {@code run_lost} (protocol P46). It changes nothing. */
public record BlockedWorkRule(LeaderContext context, Members members, Runs runs) {
    /** With the default grace, a waiting execution moves or fails just as its node has been away for too long. */
    public static final Duration MARGIN = Duration.ofSeconds(5);

    private static final String NEXT_RUNS = "the job's next runs";

    /** The alert's text; empty if nothing is blocked. */
    public Optional<String> describe(JobEntry entry, Instant now) {
        List<Execution> unsettled = entry.unsettled();
        List<Execution> lost = unsettled.stream()
                .filter(run -> run.state() == ExecutionState.LOST)
                .toList();
        List<Execution> orphans = runs.orphans().of(entry.name()).stream()
                .filter(OrphanedRun::isLost)
                .map(OrphanedRun::execution)
                .toList();
        List<String> blocked = blockedBy(entry, lost);
        if (!blocked.isEmpty()) {
            boolean mayRepeat = orphans.isEmpty() && lost.stream().noneMatch(Execution::cancelAsked);
            return Optional.of(LostRunText.ofLost(lost, blocked, mayRepeat));
        }
        if (!orphans.isEmpty() && entry.definition().isExclusive()) {
            return Optional.of(LostRunText.ofLost(orphans, List.of(NEXT_RUNS), false));
        }
        return unsettled.stream()
                .filter(run -> isStranded(entry, run, now)
                        && !blockedBy(entry, List.of(run)).isEmpty())
                .findFirst()
                .map(run -> LostRunText.ofStranded(run, blockedBy(entry, List.of(run))));
    }

    private static List<String> blockedBy(JobEntry entry, List<Execution> holders) {
        List<String> blocked = new ArrayList<>();
        if (holders.isEmpty()) {
            return blocked;
        }
        if (entry.definition().isExclusive() || entry.timetable().followsRuns()) {
            blocked.add(NEXT_RUNS);
        }
        LostRunText.pools(holders).ifPresent(blocked::add);
        LostRunText.tasks(holders).ifPresent(blocked::add);
        LostRunText.backfill(holders).ifPresent(blocked::add);
        if (holders.stream().anyMatch(run -> !run.input().chain().isEmpty())) {
            blocked.add("its pipeline");
        }
        if (holders.stream()
                .anyMatch(run -> run.state() == ExecutionState.LOST
                        ? OnLostRule.hasRepeatLeft(entry, run)
                        : run.repeats() > 0)) {
            blocked.add("its next attempt");
        }
        return blocked;
    }

    /** Whether the execution has waited for its node or worker for as long as it takes a running one to be lost. */
    private boolean isStranded(JobEntry entry, Execution run, Instant now) {
        if (WorkerClaim.mayHaveStarted(run) || CompositeRun.is(run) || run.awaitsWave()) {
            return false;
        }
        boolean missing = WorkerClaim.isForWorker(run)
                ? runs.placement().absence(entry.definition()).isPresent()
                : members.present(run.node()).isEmpty();
        // A new leader neither opens nor closes the alert for those that it has yet to hear of.
        boolean known =
                !now.isBefore(context.membersKnownAt()) || entry.state().watch().isOpen(Alert.Kind.RUN_LOST);
        Instant overdue = run.notBefore()
                .orElse(run.startedAt())
                .plus(context.settings().lostAfter())
                .plus(MARGIN);
        return missing
                && known
                && ((!now.isBefore(overdue) && !failsSoon(entry, run))
                        || hasWaitedBefore(entry.groups().get(run.group()), run));
    }

    /**
     * A dead worker stays registered for a while, so the run's grace begins late. Each job of the application would get an alert
     * that closes when its run fails; {@code work_stalled} reports them together.
     */
    private boolean failsSoon(JobEntry entry, Execution run) {
        return WorkerClaim.isForWorker(run)
                && run.repeats() == 0
                && context.maxWait(RunKind.EXECUTION, WaitReason.NO_WORKER, entry.definition())
                                .compareTo(context.settings().lostAfter())
                        <= 0;
    }

    /** The waits of a group's attempts and waves add up. */
    private boolean hasWaitedBefore(RunGroup group, Execution run) {
        return group.followsMissingNode(run)
                || group.executions().stream()
                        .anyMatch(each -> each.wave() < run.wave()
                                && each.termination()
                                        .isAnyOf(Termination.Reason.NOT_STARTED, Termination.Reason.OUTCOME_UNKNOWN)
                                && members.present(each.node()).isEmpty());
    }
}
