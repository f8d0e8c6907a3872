package io.dkron.core.engine.state;

import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.PipelineGraph;
import io.dkron.core.chain.UnitNamer;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.execution.Execution;
import io.dkron.core.job.FormerSchedule;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Timetable;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.maintenance.Suspension;
import io.dkron.core.schedule.WorkCalendar;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** All jobs in memory: by name, by parent, and by when they are due. */
public final class Jobs {
    // A takeover adds jobs in the order of their names. Keeping that order makes sorting them cheap.
    private final Map<JobName, JobEntry> entries = new LinkedHashMap<>();
    private final Map<JobName, TreeSet<JobName>> children = new HashMap<>();

    private final Set<JobName> withOrphans = new HashSet<>();
    private final DueQueue due = new DueQueue();
    private final DueQueue looks = new DueQueue();
    private final Function<Job, Timetable> timetables;
    private final Map<String, WorkCalendar> calendars;
    private final MemoryLimit memory;
    private final Map<String, Suspension> suspensions;
    private final Quarantine quarantine;
    private final Writes writes;
    private Optional<OpenChainLookup> chains = Optional.empty();
    private BiConsumer<JobEntry, JobDefinition> beforeChange = (entry, changed) -> {};

    /**
     * @param calendars a view of all calendars; after a change, call {@link #retime} for the jobs that use it
     * @param suspensions a view of all that are stored
     */
    public Jobs(
            Timetable.Factory timetables,
            Map<String, WorkCalendar> calendars,
            Map<String, Suspension> suspensions,
            MemoryLimit memory,
            Quarantine quarantine,
            Writes writes) {
        this.timetables = job -> quarantine.contains(job.name())
                ? new FailSafeTimetable(() -> timetables.of(job, calendars))
                : timetables.of(job, calendars);
        this.calendars = calendars;
        this.quarantine = quarantine;
        this.suspensions = suspensions;
        this.memory = memory;
        this.writes = writes;
    }

    public Quarantine quarantine() {
        return quarantine;
    }

    public Optional<JobEntry> find(JobName name) {
        return Optional.ofNullable(entries.get(name));
    }

    /** Call it once, before the first decision. The chain runs need the jobs, so they exist only later. */
    public void connect(OpenChainLookup lookup) {
        chains = Optional.of(lookup);
    }

    public OpenChainLookup chains() {
        return chains.orElseThrow();
    }

    /** All jobs, in no order. */
    public Collection<JobEntry> all() {
        return Collections.unmodifiableCollection(entries.values());
    }

    /** The names of the jobs that follow this one directly, in their order. */
    public Collection<JobName> childrenOf(JobName parent) {
        TreeSet<JobName> names = children.get(parent);
        return names == null ? Collections.emptyList() : Collections.unmodifiableCollection(names);
    }

    /** Whether a suspension covers the job now, or its own failures have suspended it (protocol P30). */
    public boolean isSuspended(JobEntry entry) {
        return Suspension.isSuspended(entry.job(), suspensions.values());
    }

    /** The stored suspensions that cover the job. */
    public List<Suspension> suspensionsOf(JobEntry entry) {
        return suspensions.values().stream()
                .filter(each -> each.covers(entry.definition()))
                .toList();
    }

    public boolean notificationsAreHeld() {
        return Suspension.holdsNotifications(suspensions.values());
    }

    /** The job of this step; empty if it was deleted since. */
    public Optional<JobEntry> find(ChainStep step) {
        return find(step.job()).filter(entry -> entry.state().uid().equals(step.uid()));
    }

    /** Whether the job of this execution exists, and not just another one of its name. */
    public boolean owns(Execution execution) {
        return find(execution.job())
                .filter(entry -> entry.state().uid().equals(execution.key().jobUid()))
                .isPresent();
    }

    /** The names of the jobs that this one follows directly; empty if there is no such job. */
    public List<JobName> parentsOf(JobName job) {
        return find(job).map(entry -> entry.definition().parents()).orElse(List.of());
    }

    public PipelineGraph graph() {
        return new PipelineGraph(name -> find(name).map(JobEntry::job), this::timetableOf);
    }

    /** The job may be one with a former schedule, or with one that is not saved yet. */
    private Timetable timetableOf(Job job) {
        return find(job.name())
                .filter(entry -> FormerSchedule.isSame(entry.job(), job)
                        && entry.definition().days().equals(job.definition().days()))
                .map(JobEntry::timetable)
                .orElseGet(() -> timetable(job));
    }

    public UnitNamer namer() {
        return new UnitNamer(graph(), join -> chains().observedOpener(join));
    }

    /** Takes a job into memory and schedules its next firing. */
    public JobEntry add(Job job, KeptExecutions kept) {
        JobEntry entry = new JobEntry(job, kept, timetables);
        entry.setHasOrphans(withOrphans.contains(job.name()));
        entries.put(job.name(), entry);
        memory.changed(entry.footprint());
        link(entry);
        schedule(job.name(), job.state().next());
        lookAgain(entry);
        return entry;
    }

    /** The listener gets a job with the definition that it is about to have. It is called in the middle of a step. */
    public void beforeChange(BiConsumer<JobEntry, JobDefinition> listener) {
        beforeChange = listener;
    }

    /** Changes a job in memory and in the present step, and schedules its next firing. */
    public void change(JobEntry entry, Job changed) {
        beforeChange.accept(entry, changed.definition());
        unlink(entry);
        memory.changed(-entry.footprint());
        entry.set(changed);
        memory.changed(entry.footprint());
        link(entry);
        schedule(entry.name(), changed.state().next());
        lookAgain(entry);
        writes.put(changed);
    }

    /** Call after a save: the job, its backfills and its chain runs get another try. */
    public void liftQuarantine(JobEntry entry, Instant now) {
        boolean own = quarantine.contains(entry.name());
        quarantine.liftAll(entry.name());
        if (own) {
            entry.forgetTimetable();
            if (!entry.definition().disabled()) {
                retime(entry, now); // a schedule that failed has left it without a next firing
            }
        }
    }

    /** See {@link JobEntry#hasOrphans}. It also holds for a job of this name that is created later. */
    public void setHasOrphans(JobName name, boolean value) {
        if (value) {
            withOrphans.add(name);
        } else {
            withOrphans.remove(name);
        }
        find(name).ifPresent(entry -> {
            entry.setHasOrphans(value);
            lookAgain(entry);
        });
    }

    /** Removes a job from memory. */
    public void remove(JobEntry entry) {

        quarantine.jobDeleted(entry.name());
        unlink(entry);
        memory.changed(-entry.footprint());
        entries.remove(entry.name());
        due.set(entry.name(), Optional.empty());
        lookAt(entry, Optional.empty());
    }

    private void link(JobEntry entry) {
        entry.definition()
                .parents()
                .forEach(p -> children.computeIfAbsent(p, n -> new TreeSet<>()).add(entry.name()));
    }

    private void unlink(JobEntry entry) {
        entry.definition().parents().forEach(p -> {
            TreeSet<JobName> siblings = children.get(p);
            siblings.remove(entry.name());
            if (siblings.isEmpty()) {
                children.remove(p);
            }
        });
    }

    /** See {@link MemoryLimit#refuse}. */
    public Optional<Outcome> refuse(Collection<JobDefinition> definitions, Predicate<JobDefinition> held) {
        return memory.refuse(definitions, entries, held);
    }

    /** A view of all calendars, by name. */
    public Map<String, WorkCalendar> calendars() {
        return calendars;
    }

    /** The timetable that this job has under the present calendars. It need not be stored. */
    public Timetable timetable(Job job) {
        return timetables.apply(job);
    }

    /** By the schedule and zone of that time, as far as they are kept. */
    public Timetable timetableAt(JobEntry entry, Instant at) {
        return graph().asOf(List.of(entry.job()), at)
                .map(then -> then.timetables().apply(entry.job()))
                .orElseGet(entry::timetable);
    }

    /** The first firing after {@code after} of a job that need not be stored; empty where it has none. */
    public Optional<Instant> nextFiring(Job job, Instant after) {
        JobDefinition definition = job.definition();
        Timetable timetable = timetable(job);
        boolean waits = timetable.followsRuns()
                && find(definition.name())
                        .filter(entry -> !entry.groups().isEmpty())
                        .isPresent();
        return waits ? Optional.empty() : timetable.nextFiring(definition, after);
    }

    /** Sets when to check the job next; empty for never. At one instant, a higher priority gets free slots first. */
    public void schedule(JobName job, Optional<Instant> at) {
        due.set(
                job,
                at,
                find(job)
                        .map(entry -> entry.definition().get(JobFields.PRIORITY))
                        .orElse(0));
    }

    /** When the next job is due. */
    public Optional<Instant> nextDue() {
        return due.first();
    }

    /** Takes the job that is due first out of the schedule, if it is due by now. */
    public Optional<JobEntry> pollDue(Instant now) {
        return due.pollDue(now).map(entries::get);
    }

    /**
     * Brings the next firing in line with the calendars. Days that were freed in the past get none. A quarantined job
     * whose schedule failed goes on where it stopped, so that the instants since get their verdict.
     */
    public void retime(JobEntry entry, Instant now) {
        entry.forgetTimetable();
        Instant after = entry.state()
                .next()
                .map(next -> next.minusNanos(1))
                .or(() -> quarantine.contains(entry.name()) ? entry.lastQuarantined() : Optional.empty())
                .filter(now::isAfter)
                .orElse(now);
        Optional<Instant> next = entry.nextAfter(entry.undecidedFrom(after));
        if (!next.equals(entry.state().next())) {
            change(entry, entry.job().with(entry.state().with().next(next).build()));
        }
    }

    /** Makes the job's instants after {@code since} due, unless they have a verdict or are older than its schedule. */
    public void catchUp(JobEntry entry, Instant since, Instant now) {
        Instant after =
                entry.undecidedFrom(Collections.max(List.of(since, entry.state().anchor())));
        Optional<Instant> next = entry.nextAfter(after).filter(due -> !due.isAfter(now));
        if (next.isPresent()) {
            change(entry, entry.job().with(entry.state().with().next(next).build()));
        }
    }

    /** The job was suspended or disabled until then. If it is retired, it has no verdicts that would bound a {@link #catchUp}. */
    public void excludeFromCatchUp(JobEntry entry, Instant through) {
        Instant after = entry.undecidedFrom(entry.state().anchor());
        if (WorkerTarget.isRetired(entry.definition()) && after.isBefore(through)) {
            quarantine.guard(entry.name(), () -> {
                Timetable.Span held = entry.timetable().between(after, through);
                if (held.count() > 0) {
                    entry.set(entry.state().with().lastDue(Optional.of(held.last())));
                    writes.put(entry.job());
                }
            });
        }
    }

    /** Has the job's expectations judged after the present step. */
    public void lookAgain(JobEntry entry) {
        if (entry.definition().expect().any()
                || entry.hasOrphans()
                || !entry.state().watch().alerts().isEmpty()) {
            lookNow(entry);
        }
    }

    /** Has the job's alerts judged after the present step, even if it has no expectations. */
    public void lookNow(JobEntry entry) {
        lookAt(entry, Optional.of(Instant.EPOCH));
    }

    /** Sets when to judge them next; empty for never. */
    public void lookAt(JobEntry entry, Optional<Instant> at) {
        looks.set(entry.name(), at);
    }

    public Optional<Instant> nextLook() {
        return looks.first();
    }

    /** Takes a job whose expectations are to be judged by now. */
    public Optional<JobEntry> pollLook(Instant now) {
        return looks.pollDue(now).map(entries::get);
    }
}
