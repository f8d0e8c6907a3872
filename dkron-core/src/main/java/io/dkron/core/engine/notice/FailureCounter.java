package io.dkron.core.engine.notice;

import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.RunGroup;
import io.dkron.core.job.Alert;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.JobWatch;
import java.time.Instant;

/** Counts failed runs in a row, and suspends a job when they reach its {@code suspend_after} (protocol P30). */
public record FailureCounter(RunWatch watches) {
    /** Call once for each group, in the step that settles it. */
    public void count(JobEntry entry, RunGroup group, Instant now) {
        JobStatus status = group.status();
        int limit = entry.definition().get(JobFields.SUSPEND_AFTER);
        JobWatch watch = entry.state().watch();
        if ((limit == 0 && watch.failedRuns() == 0)
                || status == JobStatus.CANCELLED
                || !entry.affectsHealth(group)
                || watch.isOpen(Alert.Kind.SUSPEND_AFTER)) {
            return;
        }
        int failed = limit == 0 || status == JobStatus.SUCCESS ? 0 : watch.failedRuns() + 1;
        if (failed == 0 || failed < limit) {
            watches.set(entry, watch.withFailedRuns(failed));
            return;
        }
        String text = "was suspended after " + (failed == 1 ? "a failed run" : failed + " failed runs in a row");
        watches.set(entry, watch.withFailedRuns(0).broken(Alert.Kind.SUSPEND_AFTER, text, now));
        watches.jobs().lookAgain(entry);
    }
}
