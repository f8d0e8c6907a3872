package io.dkron.core.engine.request;

import io.dkron.core.chain.JoinSaveRule;
import io.dkron.core.chain.PipelineGraph;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.ScheduleTimetables;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.WorkOwner;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.firing.DueRunRule;
import io.dkron.core.engine.firing.Firing;
import io.dkron.core.engine.firing.RunPinner;
import io.dkron.core.engine.run.ScheduleChangeRecorder;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.Timetable;
import io.dkron.core.kind.RecordChange;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.problem.Problem;
import io.dkron.core.schedule.PinnedRun;
import io.dkron.core.schedule.WorkCalendar;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Moves the next firings of jobs when their calendar changes. */
public record CalendarHooks(Writes writes, Jobs jobs, Firing firing) implements RecordHooks<WorkCalendar> {
    @Override
    public StoredKind<WorkCalendar> kind() {
        return StoredKinds.CALENDARS;
    }

    @Override
    public Optional<Outcome> refuse(
            RecordChange<WorkCalendar> change, Optional<WorkCalendar> before, List<JobEntry> users) {
        Map<String, WorkCalendar> edited = calendarsAfter(change);
        PipelineGraph stored = jobs.graph();
        PipelineGraph after = new PipelineGraph(
                stored.jobs(),
                job -> new ScheduleTimetables(stored.timetables().apply(job).zone()).of(job, edited));
        return new JoinSaveRule(stored, jobs::childrenOf)
                .lostRounds(users.stream().map(JobEntry::name).toList(), after, any -> true)
                .map(why -> new Outcome.Invalid(List.of(new Problem("days", why))));
    }

    /** A calendar that has users cannot be deleted, so only a new value matters. */
    private Map<String, WorkCalendar> calendarsAfter(RecordChange<WorkCalendar> change) {
        Map<String, WorkCalendar> edited = new HashMap<>(jobs.calendars());
        change.value().ifPresent(calendar -> edited.put(change.name(), calendar));
        return edited;
    }

    @Override
    public void apply(RecordChange<WorkCalendar> change, Runnable write, List<JobEntry> users, Instant now) {
        Map<String, WorkCalendar> edited = calendarsAfter(change);
        for (JobEntry entry : users) {
            if (!WorkOwner.of(entry.name()).call(() -> leavesDueRuns(entry, edited, now))) {
                firing.upTo(entry, now); // by the calendar as it was
            }
            writes.endStep();
            new ScheduleChangeRecorder(jobs, writes).record(entry, now);
            WorkOwner.of(entry.name()).run(() -> pin(entry, edited, now));
            writes.endStep();
        }
        write.run();
        for (JobEntry entry : users) {
            writes.part(); // each new leader retimes all jobs with calendars
            jobs.retime(entry, now);
        }
    }

    private boolean leavesDueRuns(JobEntry entry, Map<String, WorkCalendar> edited, Instant now) {
        Supplier<Timetable> timetable = () -> {
            List<PinnedRun> pinned = new RunPinner(jobs).afterCalendarChange(entry, edited, now);
            Job job = entry.job().with(entry.state().with().pinned(pinned).build());
            return new ScheduleTimetables(entry.timetable().zone()).of(job, edited);
        };
        return new DueRunRule(jobs).isUnaffected(entry, entry.definition(), timetable, now);
    }

    /** Pins are stored before the calendar. If that is then lost in a crash, each pinned run still takes place once. */
    private void pin(JobEntry entry, Map<String, WorkCalendar> edited, Instant now) {
        List<PinnedRun> pinned = new RunPinner(jobs).afterCalendarChange(entry, edited, now);
        if (!pinned.equals(entry.state().pinned())) {
            entry.set(entry.state().with().pinned(pinned));
            writes.put(entry.job());
        }
    }

    @Override
    public String field(JobDefinition job, String name) {
        return job.days().exclude().contains(name) ? "exclude" : "only";
    }
}
