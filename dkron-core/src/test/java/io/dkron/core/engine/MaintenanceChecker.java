package io.dkron.core.engine;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.job.RecentGroup;
import io.dkron.core.job.Tally;
import io.dkron.core.kind.RecordSet;
import io.dkron.core.maintenance.Suspension;
import io.dkron.core.task.TaskResult;
import io.dkron.core.task.TaskState;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks from the stored batches alone that cordons and suspensions hold (protocol P30). */
final class MaintenanceChecker implements Checker {

    private final HistoryChecker history;
    private final Supplier<Instant> clock;

    private final Map<RunKey, ExecutionState> states = new HashMap<>();

    /** Instants of covered jobs up to these must never start, even after the suspension has ended. */
    private final Map<Suspension, Instant> closedThrough = new HashMap<>();

    private final Map<String, Instant> resumeAsked = new HashMap<>();
    private final Map<String, Long> failedInARow = new HashMap<>(); // by job uid; at least so many

    private RecordSet records = RecordSet.empty(List.of(StoredKinds.CORDONS, StoredKinds.SUSPENSIONS));
    private Instant time = Instant.EPOCH;

    MaintenanceChecker(HistoryChecker history, Supplier<Instant> clock) {
        this.clock = clock;
        this.history = history;
    }

    /** A batch does not show the order of its steps, so only what holds before and after it is judged. */
    @Override
    public void applied(ObservedCommit commit) {
        RecordSet before = records;
        Instant timeBefore = time;
        records = commit.maintenance();
        time = commit.time();
        if (time.isBefore(timeBefore)) { // the clock was set back, so those instants may come again
            closedThrough.clear();
            resumeAsked.clear();
        } else {
            before.of(StoredKinds.SUSPENSIONS)
                    .values()
                    .forEach(each -> each.window()
                            .until()
                            .or(() -> Optional.ofNullable(resumeAsked.get(each.id())))
                            .ifPresent(end -> closedThrough.put(each, end)));
        }
        commit.before().values().stream() // a job's own suspension is deleted with it
                .filter(old -> commit.job(old.name(), old.state().uid()).isEmpty())
                .forEach(old -> closedThrough
                        .keySet()
                        .removeIf(each -> each.jobs().equals(old.name().value())));
        for (Execution execution : commit.put()) {
            ExecutionState was = states.put(execution.key(), execution.state());
            boolean starts = execution.state() == ExecutionState.RUNNING
                    && was != ExecutionState.RUNNING
                    && was != ExecutionState.LOST;
            if (starts && isCordoned(before, execution) && isCordoned(records, execution)) {
                history.violation("P30 started on a cordoned node: " + execution);
            }
            history.saw(
                    Situation.START_BESIDE_CORDON,
                    starts && !records.of(StoredKinds.CORDONS).isEmpty());
        }
        commit.starts().forEach(first -> checkNewGroup(first, commit));
        commit.updatedJobs()
                .forEach(job -> checkFailures(
                        commit.previous(job), job, outdatedReruns(job, commit) + repeatedAttempts(job, commit)));
    }

    /** Only suspensions without an end are resumed. */
    @Override
    public void handling(Event event) {
        if (event instanceof Event.Resume resume) {
            resumeAsked.merge(resume.id(), resume.now(), (a, b) -> a.isBefore(b) ? a : b);
        }
    }

    List<String> openEndedCordons() {
        return records.of(StoredKinds.CORDONS).entrySet().stream()
                .filter(cordon -> cordon.getValue().window().until().isEmpty())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The ids of the suspensions that nothing but a resume ends. */
    List<String> openEnded() {
        return Stream.concat(
                        records.of(StoredKinds.SUSPENSIONS).values().stream(),
                        history.jobs().values().stream().flatMap(job -> Suspension.afterFailures(job).stream()))
                .filter(each -> each.window().until().isEmpty())
                .map(Suspension::id)
                .sorted()
                .toList();
    }

    private static boolean isCordoned(RecordSet records, Execution execution) {
        return records.of(StoredKinds.CORDONS).containsKey(execution.node());
    }

    private void checkNewGroup(Execution first, ObservedCommit commit) {
        Job job = commit.jobs().get(first.job().value());
        if (job == null
                || first.trigger() == Trigger.MANUAL
                || first.trigger() == Trigger.CREATE
                || history.queue.isForced(first)) {
            return;
        }
        if (staysCovered(job, commit.maintenanceBefore(), commit.before())) {
            history.violation("P30 started though suspended: " + first);
        }
        closedThrough.forEach((suspension, end) -> {
            if (suspension.covers(job.definition())
                    && first.scheduledAt().filter(end::isAfter).isPresent()) {
                history.violation("P30 replayed what fell due in " + suspension + ": " + first);
            }
        });
    }

    /** Whether one and the same suspension covers the job before and after the batch. */
    private boolean staysCovered(Job job, RecordSet before, Map<String, Job> jobsBefore) {
        Job old = jobsBefore.get(job.name().value());
        if (old == null
                || !old.state().uid().equals(job.state().uid())
                || old.state().revision() != job.state().revision()) {
            return false;
        }
        Optional<Suspension> automatic = Suspension.afterFailures(job);
        return (automatic.isPresent() && automatic.equals(Suspension.afterFailures(old)))
                || records.of(StoredKinds.SUSPENSIONS).values().stream()
                        .anyMatch(each -> each.covers(job.definition())
                                && !each.window().isOver(time)
                                && before.of(StoredKinds.SUSPENSIONS).containsKey(each.id()));
    }

    /** How many of the batch's groups do not count for the job's health, since it has newer work. */
    private static long outdatedReruns(Job job, ObservedCommit commit) {
        List<RecentGroup> recent = job.state().recent();
        return commit.put().stream()
                .filter(e -> e.job().equals(job.name())
                        && e.input().rerun()
                        && e.state().settled())
                .map(Execution::group)
                .filter(group ->
                        recent.isEmpty() || recent.get(recent.size() - 1).group() != group)
                .distinct()
                .count();
    }

    /** How many of the batch's attempts of tasks have failed without being their task's last. */
    private static long repeatedAttempts(Job job, ObservedCommit commit) {
        Set<String> last = commit.written(StoredKinds.TASKS).values().stream()
                .filter(task -> task.state() == TaskState.FAILED)
                .flatMap(task -> task.attempts().last().stream())
                .map(TaskResult::execution)
                .collect(Collectors.toSet());
        return commit.put().stream()
                .filter(e -> e.job().equals(job.name())
                        && e.input().task().isPresent()
                        && e.state() == ExecutionState.FAILED)
                .filter(e -> !last.contains(e.id().toString()))
                .count();
    }

    private void checkFailures(Job old, Job job, long outdated) {
        Tally.Sums more = job.state().tally().sums().add(old.state().tally(), -1);
        history.saw(Situation.SUSPENDED_RUN, more.get(Reason.SUSPENDED) > 0);
        boolean suspended = Suspension.afterFailures(job).isPresent();
        history.saw(
                Situation.AUTOMATIC_SUSPENSION,
                suspended && Suspension.afterFailures(old).isEmpty());
        int limit = job.definition().get(JobFields.SUSPEND_AFTER);
        if (limit == 0
                || limit != old.definition().get(JobFields.SUSPEND_AFTER)
                || suspended
                || more.get(Tally.Count.SUCCEEDED) > 0
                || !old.state().watch().alerts().equals(job.state().watch().alerts())) {
            failedInARow.remove(job.state().uid());
        } else if (failedInARow.merge(
                        job.state().uid(), Math.max(0, more.get(Tally.Count.FAILED) - outdated), Long::sum)
                >= limit) {
            history.violation("P30 not suspended after its failures: " + job.state());
        }
    }

    @Override
    public void finish() {
        // After the clock was set back, an end can still lie ahead. The simulated timer may be late.
        Instant passed = clock.get().minusSeconds(1);
        records.of(StoredKinds.CORDONS).values().stream()
                .filter(cordon -> cordon.window().isOver(passed))
                .forEach(cordon -> history.violation("P30 never ended: " + cordon));
        records.of(StoredKinds.SUSPENSIONS).values().stream()
                .filter(suspension -> suspension.window().isOver(passed))
                .forEach(suspension -> history.violation("P30 never ended: " + suspension));
    }
}
