package io.dkron.core.engine;

import io.dkron.core.cluster.LeaderRecords;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.job.Tally;
import io.dkron.core.kind.RecordSet;
import io.dkron.core.maintenance.Suspension;
import io.dkron.core.store.Batch;
import io.dkron.core.store.Layout;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Checks from the stored batches alone that cordons and suspensions hold (protocol P30). */
final class MaintenanceChecker {
    private static final String EXECUTIONS = "dkron/executions/";

    long suspendedRuns;
    long startsBesideCordons;
    long automaticSuspensions;

    private final Layout layout;
    private final Consumer<String> violations;
    private final Map<String, Job> jobs = new HashMap<>();
    private final Map<RunKey, ExecutionState> states = new HashMap<>();
    private final Set<String> groups = new HashSet<>();

    /** Instants of covered jobs up to these must never start, even after the suspension has ended. */
    private final Map<Suspension, Instant> closedThrough = new HashMap<>();

    private final Map<String, Instant> resumeAsked = new HashMap<>();
    private final Map<String, Long> failedInARow = new HashMap<>(); // by job uid; at least so many

    private RecordSet records = RecordSet.empty(List.of(StoredKinds.CORDONS, StoredKinds.SUSPENSIONS));
    private Instant time = Instant.EPOCH;

    MaintenanceChecker(Layout layout, Consumer<String> violations) {
        this.layout = layout;
        this.violations = violations;
    }

    /** A batch does not show the order of its steps, so only what holds before and after it is judged. */
    void applied(Batch batch) {
        RecordSet before = records;
        Map<String, Job> jobsBefore = new HashMap<>(jobs);
        Instant timeBefore = time;
        records = records.after(batch, layout.keys());
        List<Execution> put = read(batch);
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
        for (Execution execution : put) {
            boolean starts = states.put(execution.key(), execution.state()) != ExecutionState.RUNNING
                    && execution.state() == ExecutionState.RUNNING;
            if (starts && isCordoned(before, execution) && isCordoned(records, execution)) {
                violations.accept("P30 started on a cordoned node: " + execution);
            }
            startsBesideCordons += starts && !records.of(StoredKinds.CORDONS).isEmpty() ? 1 : 0;
            if (groups.add(execution.key().jobUid() + ":" + execution.group())) {
                checkNewGroup(execution, before, jobsBefore);
            }
        }
        for (Job job : jobs.values()) {
            Optional.ofNullable(jobsBefore.get(job.name().value()))
                    .filter(old ->
                            old != job && old.state().uid().equals(job.state().uid()))
                    .ifPresent(old -> checkFailures(old, job));
        }
    }

    /** How many runs of the job were missed because of maintenance. */
    static long heldRuns(Job job) {
        Tally.Sums sums = job.state().tally().sums();
        return sums.get(Reason.SUSPENDED) + sums.get(Reason.CORDONED);
    }

    /** Only suspensions without an end are resumed. */
    void resumeAsked(String id, Instant now) {
        resumeAsked.putIfAbsent(id, now);
    }

    /** The ids of the suspensions that nothing but a resume ends. */
    List<String> openEnded() {
        return Stream.concat(
                        records.of(StoredKinds.SUSPENSIONS).values().stream(),
                        jobs.values().stream().flatMap(job -> Suspension.afterFailures(job).stream()))
                .filter(each -> each.window().until().isEmpty())
                .map(Suspension::id)
                .sorted()
                .toList();
    }

    private List<Execution> read(Batch batch) {
        List<Execution> put = new ArrayList<>();
        batch.writes().forEach((key, value) -> {
            if (key.equals(layout.keys().leader())) {
                time = LeaderRecords.JSON.read(value.orElseThrow()).beat();
            } else if (key.startsWith(layout.keys().jobs())) {
                String name = key.substring(layout.keys().jobs().length());
                value.ifPresentOrElse(bytes -> jobs.put(name, layout.jobs().read(bytes)), () -> jobs.remove(name));
            } else if (key.startsWith(EXECUTIONS) && value.isPresent()) {
                ExecutionId id = ExecutionId.parse(key.substring(key.lastIndexOf('/') + 1))
                        .orElseThrow();
                put.add(layout.executions().read(id, value.get()));
            }
        });
        return put;
    }

    private static boolean isCordoned(RecordSet records, Execution execution) {
        return records.of(StoredKinds.CORDONS).containsKey(execution.node());
    }

    private void checkNewGroup(Execution first, RecordSet before, Map<String, Job> jobsBefore) {
        Job job = jobs.get(first.job().value());
        if (job == null || (first.trigger() != Trigger.SCHEDULE && first.trigger() != Trigger.DEPENDENT)) {
            return;
        }
        if (staysCovered(job, before, jobsBefore)) {
            violations.accept("P30 started though suspended: " + first);
        }
        closedThrough.forEach((suspension, end) -> {
            if (suspension.covers(job.definition())
                    && first.scheduledAt().filter(end::isAfter).isPresent()) {
                violations.accept("P30 replayed what fell due in " + suspension + ": " + first);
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

    private void checkFailures(Job old, Job job) {
        Tally.Sums more = job.state().tally().sums().add(old.state().tally(), -1);
        suspendedRuns += more.get(Reason.SUSPENDED);
        boolean suspended = Suspension.afterFailures(job).isPresent();
        automaticSuspensions += suspended && Suspension.afterFailures(old).isEmpty() ? 1 : 0;
        int limit = job.definition().get(JobFields.SUSPEND_AFTER);
        if (limit == 0
                || suspended
                || more.get(Tally.Count.SUCCEEDED) > 0
                || !old.state().watch().alerts().equals(job.state().watch().alerts())) {
            failedInARow.remove(job.state().uid());
        } else if (failedInARow.merge(job.state().uid(), more.get(Tally.Count.FAILED), Long::sum) >= limit) {
            violations.accept("P30 not suspended after its failures: " + job.state());
        }
    }

    /** To be asked when every end has passed. */
    void checkNoneLeft() {
        records.of(StoredKinds.CORDONS).values().stream()
                .filter(cordon -> cordon.window().until().isPresent())
                .forEach(cordon -> violations.accept("P30 never ended: " + cordon));
        records.of(StoredKinds.SUSPENSIONS).values().stream()
                .filter(suspension -> suspension.window().until().isPresent())
                .forEach(suspension -> violations.accept("P30 never ended: " + suspension));
    }
}
