package io.dkron.core.engine.request;

import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.firing.Firing;
import io.dkron.core.engine.run.ScheduleChangeRecorder;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.schedule.WorkCalendar;
import java.time.Instant;
import java.util.List;

/** Moves the next firings of jobs when their calendar changes. */
public record CalendarHooks(Writes writes, Jobs jobs, Firing firing) implements RecordHooks<WorkCalendar> {
    @Override
    public StoredKind<WorkCalendar> kind() {
        return StoredKinds.CALENDARS;
    }

    @Override
    public void apply(Runnable write, List<JobEntry> users, Instant now) {
        for (JobEntry entry : users) {
            firing.upTo(entry, now); // by the calendar as it was
            writes.endStep();
            new ScheduleChangeRecorder(jobs, writes).record(entry, now);
            writes.endStep();
        }
        write.run();
        for (JobEntry entry : users) {
            writes.part(); // each new leader retimes all jobs with calendars
            jobs.retime(entry, now);
        }
    }

    @Override
    public String field(JobDefinition job, String name) {
        return job.days().exclude().contains(name) ? "exclude" : "only";
    }
}
