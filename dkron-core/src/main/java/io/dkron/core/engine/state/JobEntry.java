package io.dkron.core.engine.state;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionSummary;
import io.dkron.core.execution.RunClass;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.Alert;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.Footprint;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobState;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.job.ParameterValues;
import io.dkron.core.job.Tally;
import io.dkron.core.job.Timetable;
import io.dkron.core.job.Timetable.Span;
import io.dkron.core.job.UnlimitedGraceRule;
import io.dkron.core.problem.Validated;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** A job in memory, as it will be once everything written so far is stored. */
public final class JobEntry {

    private final Function<Job, Timetable> timetables;
    private final KeptExecutions kept;
    private NavigableMap<Long, RunGroup> groups = Collections.emptyNavigableMap(); // most jobs do not run now
    private List<ExecutionId> live = List.of(); // of the groups; a job with tasks has hundreds
    private Map<ExecutionId, RunGroup> groupOf = Map.of();
    private Job job;
    private Optional<Timetable> timetable = Optional.empty();
    private Optional<Instant> queuedDue = Optional.empty();
    private long footprint;
    private boolean hasOrphans;
    private Optional<CheckedValues> checked = Optional.empty();

    private record CheckedValues(Map<String, String> given, Validated<SortedMap<String, String>> result) {
        @Override
        public String toString() {
            return "CheckedValues";
        }
    }

    JobEntry(Job job, KeptExecutions kept, Function<Job, Timetable> timetables) {
        this.job = job;
        this.kept = kept;
        this.timetables = timetables;
        this.footprint = Footprint.of(job.definition());
    }

    public Job job() {
        return job;
    }

    public JobName name() {
        return job.name();
    }

    public JobDefinition definition() {
        return job.definition();
    }

    public JobState state() {
        return job.state();
    }

    /** How many bytes of memory the job takes. */
    long footprint() {
        return footprint;
    }

    /** When the oldest of its firings and dependent runs in the queue was due. */
    public Optional<Instant> queuedDue() {
        return queuedDue;
    }

    public void setQueuedDue(Optional<Instant> due) {
        queuedDue = due;
    }

    /** Whether a run of a deleted job of this name may still be running (protocol P44). */
    public boolean hasOrphans() {
        return hasOrphans;
    }

    void setHasOrphans(boolean value) {
        hasOrphans = value;
    }

    public KeptExecutions kept() {
        return kept;
    }

    /** Groups of which something runs, waits or is lost, oldest first; changed by {@link #open} and {@link #close} alone. */
    public NavigableMap<Long, RunGroup> groups() {
        return groups;
    }

    /** The group of that number; a new, empty one if there was none. */
    public RunGroup open(long number) {
        if (groups.isEmpty()) {
            groups = new TreeMap<>();
            live = new ArrayList<>();
            groupOf = new HashMap<>(2);
        }
        return groups.computeIfAbsent(number, key -> new RunGroup(key, this::added));
    }

    private void added(RunGroup group, ExecutionId id) {
        live.add(id);
        groupOf.put(id, group);
    }

    /** Forgets a group of which nothing runs, waits or is lost any more. */
    public void close(long number) {
        RunGroup group = groups.get(number);
        if (group == null) {
            return;
        }
        kept.add(group);
        if (groups.size() == 1) {
            groups = Collections.emptyNavigableMap();
            live = List.of();
            groupOf = Map.of();
            checked = Optional.empty();
        } else {
            groups.remove(number);
            for (Execution execution : group.executions()) {
                live.remove(execution.id());
                groupOf.remove(execution.id());
            }
        }
    }

    /** See {@link RunClass#countsInTotals}. */
    public boolean countsInTotals(RunGroup group) {
        return group.runClass().countsInTotals(definition());
    }

    /** See {@link RunClass#affectsHealth}. */
    public boolean affectsHealth(RunGroup group) {
        return group.runClass().affectsHealth(job, group.number());
    }

    /** Whether the job's status is that of this group. */
    public boolean isNewestRecent(RunGroup group) {
        return state().recent().isEmpty()
                ? state().lastGroup() == group.number() && group.runClass().isFresh()
                : state().isNewestRecent(group.number());
    }

    /** Takes a new execution, or one that was read from the store, into its group. */
    public void add(Execution execution) {
        open(execution.group()).put(execution);
    }

    /** Replaces an execution of a group that is in memory. */
    public void update(Execution execution) {
        groups.get(execution.group()).put(execution);
    }

    void set(Job changed) {
        boolean same = changed.definition() == job.definition() // a change of state keeps the same object
                && changed.state().anchor().equals(job.state().anchor())
                && changed.state().pinned().equals(job.state().pinned());
        if (!same) {
            timetable = Optional.empty();
            footprint = Footprint.of(changed.definition());
            checked = Optional.empty();
        }
        job = changed;
    }

    public void set(JobState.Builder changed) {
        set(job.with(changed.build()));
    }

    public UnlimitedGraceRule unlimitedGrace() {
        return new UnlimitedGraceRule(definition().misfire(), timetable());
    }

    /** Whether this is a scheduled run that {@link #unlimitedGrace} still lets start. */
    public boolean mayStartLate(Execution execution, Instant now) {
        return execution.trigger() == Trigger.SCHEDULE
                && execution
                        .scheduledAt()
                        .filter(due -> unlimitedGrace().allows(due, now))
                        .isPresent();
    }

    public Timetable timetable() {
        if (timetable.isEmpty()) {
            timetable = Optional.of(timetables.apply(job));
        }
        return timetable.get();
    }

    /** See {@link ParameterValues#forAttempt}. The many executions of a group or a backfill match their patterns only once. */
    public Validated<SortedMap<String, String>> valuesFor(Execution attempt) {
        Map<String, String> given = attempt.input().params();
        if (checked.filter(last -> last.given().equals(given)).isEmpty()) {
            checked = Optional.of(new CheckedValues(given, ParameterValues.forAttempt(definition(), given)));
        }
        return checked.orElseThrow().result();
    }

    /** One of its calendars has changed. */
    void forgetTimetable() {
        timetable = Optional.empty();
    }

    /** That instant, or the last one with a verdict if the clock went back. */
    public Instant undecidedFrom(Instant at) {
        return state().lastDue().filter(at::isBefore).orElse(at);
    }

    /** The last instant that was missed in a quarantine, if no later one has a verdict. */
    Optional<Instant> lastQuarantined() {
        return state().lastDue()
                .filter(due -> state().missed().stream()
                        .anyMatch(missed -> missed.reason() == Reason.QUARANTINED
                                && missed.last().equals(due)));
    }

    /** Notes due instants that did not run. For {@code worksFor}, see {@link MissedFirings}. */
    public void missed(Span span, Reason reason, Optional<Instant> worksFor) {
        if (span.count() == 0) {
            return;
        }
        JobState state = state();
        JobState.Builder changed = state.with()
                .missed(MissedRecords.add(
                        state, new MissedFirings(reason, span.count(), span.first(), span.last(), worksFor, false)));
        boolean expected = definition().expect().has(Alert.Kind.START_WITHIN)
                || state.watch().owed().isPresent();
        changed.tally(state.tally()
                .sums()
                .add(reason, span.count())
                .add(Tally.Count.BROKEN, expected && reason != Reason.SUSPENDED ? span.count() : 0)
                .tally());
        set(
                reason.isIntended()
                        ? changed.skippedCount(state.skippedCount() + span.count())
                        : changed.missedCount(state.missedCount() + span.count()));
    }

    public Optional<Execution> find(ExecutionId id) {
        RunGroup group = groupOf.get(id);
        return group == null ? Optional.empty() : group.find(id);
    }

    /** Executions that run or wait, oldest first. */
    public List<Execution> unfinished() {
        List<Execution> all = new ArrayList<>();
        for (RunGroup group : groups.values()) {
            group.executions().stream().filter(e -> !e.state().ended()).forEach(all::add);
        }
        return all;
    }

    /** Executions that run, wait, or are lost, oldest first. */
    public List<Execution> unsettled() {
        List<Execution> all = new ArrayList<>();
        for (RunGroup group : groups.values()) {
            group.executions().stream().filter(e -> !e.state().settled()).forEach(all::add);
        }
        return all;
    }

    /** Every execution of a group of which something runs, waits or is lost. A view: do not keep it. */
    public List<ExecutionId> live() {
        return Collections.unmodifiableList(live);
    }

    /** All its executions; complete only once the {@link #kept} ones are known. */
    public List<ExecutionId> stored() {
        return Stream.concat(kept.all().stream().map(ExecutionSummary::id), live().stream())
                .toList();
    }

    /** The next firing after {@code after}, within {@code starts_at} and {@code expires_at}. */
    public Optional<Instant> nextAfter(Instant after) {
        return timetable()
                .nextFiring(definition(), after)
                .filter(next -> groups.isEmpty() || !timetable().followsRuns());
    }
}
