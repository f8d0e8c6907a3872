package io.dkron.core.engine.task;

import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.notice.FailureCounter;
import io.dkron.core.engine.notice.NotificationPolicy;
import io.dkron.core.engine.notice.RunWatch;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.RunGroup;
import io.dkron.core.job.Alert;
import io.dkron.core.job.JobState;
import io.dkron.core.job.JobWatch;
import io.dkron.core.task.TaskState;
import io.dkron.core.task.TaskTotals;
import io.dkron.core.time.GoDuration;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;

/** Notifies of failed tasks in digests, and keeps a job's health and its alerts about held and late tasks. */
record TaskReporter(Jobs jobs, Writes writes, TaskLedger ledger, NotificationPolicy notifications) {
    private static final Duration DIGEST_INTERVAL = Duration.ofMinutes(5);

    void failed(JobTasks tasks, String key, Instant at) {
        TaskTotals.Digest digest = tasks.totals.digest();
        ledger.put(
                tasks,
                tasks.totals.withDigest(new TaskTotals.Digest(
                        digest.failures() + 1, digest.failures() == 0 ? at : digest.since(), key, digest.sentAt())));
    }

    /** Counts the last attempt of a task towards {@code suspend_after}. */
    void ended(JobEntry entry, RunGroup last, Instant now) {
        new FailureCounter(new RunWatch(jobs, writes)).count(entry, last, now);
    }

    /** Reports what the totals say, in a step of its own. Returns when the next digest is due. */
    Optional<Instant> report(JobTasks tasks, JobEntry entry, Instant now) {
        showFailures(entry, tasks.totals.count(TaskState.FAILED) > 0, now);
        alert(
                entry,
                Alert.Kind.TASKS_HELD,
                tasks.totals.held() > 0,
                () -> "has tasks that may have run before a restore or rollback; retry or cancel the held ones",
                now);
        TaskTotals.Digest digest = tasks.totals.digest();
        Instant due = digest.sentAt().plus(DIGEST_INTERVAL);
        if (digest.failures() == 0) {
            return Optional.empty();
        } else if (now.isBefore(due) && !now.isBefore(digest.sentAt())) {
            return Optional.of(due);
        }
        notifications.tasksFailed(entry, digest.failures(), digest.lastKey(), digest.since(), now);
        ledger.put(tasks, tasks.totals.withDigest(new TaskTotals.Digest(0, Instant.EPOCH, "", now)));
        writes.endStep();
        return Optional.empty();
    }

    private void showFailures(JobEntry entry, boolean any, Instant now) {
        JobState state = entry.state();
        if (state.tasks().failedSince().isPresent() == any) {
            return;
        }
        JobState.Builder changed = state.with().tasksFailedSince(any ? Optional.of(now) : Optional.empty());
        if (state.tasks().lastAttempt() == 0 && !entry.definition().startsByItself()) {
            changed.lastTaskAttempt(state.lastGroup()); // an older leader started the attempts
        }
        entry.set(changed);
        writes.put(entry.job());
        writes.endStep();
    }

    /**
     * Judges {@code start_within}, which a suspension excuses as it does for a schedule. Returns when the task will be late.
     *
     * @param oldest the due time of the job's first task
     */
    Optional<Instant> oldestDue(JobEntry entry, Optional<Instant> oldest, Instant now) {
        Optional<Duration> limit = entry.definition().expect().startLimit();
        Optional<Instant> deadline = limit.filter(
                        any -> !jobs.isSuspended(entry) && !entry.definition().disabledOrRetired())
                .flatMap(allowed -> oldest.map(due -> due.plus(allowed)));
        alert(
                entry,
                Alert.Kind.TASKS_LATE,
                deadline.filter(at -> !at.isAfter(now)).isPresent(),
                () -> "has a task that has been due for more than " + GoDuration.format(limit.orElseThrow()),
                now);
        return deadline.filter(now::isBefore);
    }

    private void alert(JobEntry entry, Alert.Kind kind, boolean open, Supplier<String> text, Instant now) {
        JobWatch watch = entry.state().watch();
        if (watch.isOpen(kind) != open) {
            new RunWatch(jobs, writes).set(entry, open ? watch.broken(kind, text.get(), now) : watch.good(kind, now));
            jobs.lookAt(entry, Optional.of(now));
            writes.endStep();
        }
    }
}
