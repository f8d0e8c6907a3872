package io.dkron.core.engine.job;

import io.dkron.core.access.Origin;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.state.SizeLimits;
import io.dkron.core.history.Change;
import io.dkron.core.history.Change.Subject;
import io.dkron.core.history.ChangeRecords;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobJson;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobState;
import io.dkron.core.maintenance.Suspension;
import io.dkron.core.store.Keys;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * Records who changed what, in the present step, so that a change and its record are stored together. Only requests with an
 * {@link io.dkron.core.access.Origin} are recorded: those are people's and their programs'. The end of a suspension is always recorded.
 */
public final class ChangeLog {
    /** Is told how a step changes jobs, in the part of the step that writes the job. */
    @FunctionalInterface
    public interface Recorder {
        /** For changes that nobody asked for. */
        Recorder NONE = (before, after) -> {};

        /** One of both is empty where a job is created or deleted. */
        void changes(Optional<Job> before, Optional<Job> after);
    }

    private final Keys keys;
    private final Writes writes;
    private final SizeLimits sizes;
    private long newest;

    public ChangeLog(Keys keys, Writes writes, SizeLimits sizes) {
        this.keys = keys;
        this.writes = writes;
        this.sizes = sizes;
    }

    /** Records what this request changes of jobs. */
    public Recorder of(Event.Command asked) {
        return asked.request().origin().isEmpty() ? Recorder.NONE : (before, after) -> job(asked, before, after);
    }

    private void job(Event.Command asked, Optional<Job> before, Optional<Job> after) {
        if (before.map(Job::definition).equals(after.map(Job::definition))) {
            return; // saved once more as it was
        }
        Job job = after.or(() -> before).orElseThrow();
        write(
                asked,
                new Subject(Subject.JOB, job.name().value()),
                action(asked, before, after),
                "",
                after.map(j -> j.state().revision()).orElse(0L),
                before);
    }

    private static String action(Event.Command asked, Optional<Job> before, Optional<Job> after) {
        if (after.isEmpty()) {
            return Change.DELETED;
        } else if (asked instanceof Event.Toggle) {
            return after.get().definition().disabled() ? Change.DISABLED : Change.ENABLED;
        } else if (asked instanceof Event.Restore) {
            return Change.RESTORED;
        }
        return before.isEmpty() ? Change.CREATED : Change.CHANGED;
    }

    /** Records that this request started a run group. */
    public void started(Event.Command asked, JobName job, long group) {
        note(asked, new Subject(Subject.RUN, job.value()), "started", "group " + group);
    }

    /** Records that this request put a run into the queue. */
    public void queued(Event.Command asked, JobName job, String id) {
        note(asked, new Subject(Subject.RUN, job.value()), "queued", "queued run " + id);
    }

    /** Records a change of something that has no revisions. */
    public void note(Event.Command asked, Subject what, String action, String detail) {
        write(asked, what, action, detail, 0, Optional.empty());
    }

    /** Records that a suspension ended although nobody resumed it. */
    void suspensionEnded(Suspension suspension, String why, Origin origin, Instant now) {
        write(
                origin,
                now,
                new Subject(StoredKinds.SUSPENSIONS.name(), suspension.id()),
                Change.DELETED,
                suspension.summary() + " (" + why + ")",
                0,
                Optional.empty());
    }

    private void write(
            Event.Command asked, Subject what, String action, String detail, long revision, Optional<Job> before) {
        asked.request()
                .origin()
                .ifPresent(origin -> write(origin, asked.now(), what, action, detail, revision, before));
    }

    private void write(
            Origin origin,
            Instant now,
            Subject what,
            String action,
            String detail,
            long revision,
            Optional<Job> before) {
        newest = Math.max(ChronoUnit.MICROS.between(Instant.EPOCH, now), newest + 1);
        Change change = new Change(newest, now, origin, what, action, detail, revision, before);
        Optional<byte[]> kept = before.map(ChangeLog::stored).filter(sizes::keepsBefore);
        writes.put(ChangeRecords.key(keys, what, newest), ChangeRecords.write(change, kept));
    }

    /** The definition, without counters and results. */
    private static byte[] stored(Job job) {
        JobState state = JobState.created(job.state().uid(), job.state().anchor());
        return JobJson.store(
                job.with(state.with().revision(job.state().revision()).build()));
    }
}
