package io.dkron.core.job;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What a job's state says about its health, so that overview, list and metrics agree. Pure. */
public final class JobHealth {
    private static final Duration MISS_NOTABLE_FOR = Duration.ofDays(1);

    private JobHealth() {}

    /** Whether the job is enabled, and has failed tasks or a last result that is a failure of its own. */
    public static boolean isFailing(Job job) {
        JobState state = job.state();
        return !job.definition().disabledOrRetired()
                && (state.tasks().failedSince().isPresent()
                        || lastFailure(state)
                                .filter(run -> !isTaskAttempt(state, run))
                                .isPresent());
    }

    /** Whether the job is enabled and its last result is a failure on any node, whatever became of its tasks. */
    public static boolean hasLastRunFailed(Job job) {
        return !job.definition().disabledOrRetired() && lastFailure(job.state()).isPresent();
    }

    /** The last result, if it is a failure. A cancelled run is no result. */
    private static Optional<RecentGroup> lastFailure(JobState state) {
        List<RecentGroup> recent = state.recent();
        for (int i = recent.size() - 1; i >= 0; i--) { // no stream: the metrics ask this of every job
            JobStatus status = recent.get(i).status();
            if (status != JobStatus.RUNNING && status != JobStatus.CANCELLED) {
                return status == JobStatus.SUCCESS ? Optional.empty() : Optional.of(recent.get(i));
            }
        }
        return Optional.empty();
    }

    private static boolean isTaskAttempt(JobState state, RecentGroup run) {
        return run.group() <= state.tasks().lastAttempt();
    }

    /** The status that clients see. */
    public static JobStatus status(Job job) {
        return judged(job.state(), job.state().status());
    }

    /**
     * What the result of the job's last run counts as, given its tasks. A failed attempt counts only while its task is
     * failed; otherwise the task will run again, or somebody has discarded it.
     */
    public static JobStatus judged(JobState state, JobStatus last) {
        if (state.tasks().failedSince().isPresent()) {
            return JobStatus.FAILED;
        }
        if (last == JobStatus.FAILED
                && lastFailure(state).filter(run -> isTaskAttempt(state, run)).isPresent()) {
            return state.lastSuccess().isPresent() ? JobStatus.SUCCESS : JobStatus.CANCELLED;
        }
        return last;
    }

    /** The newest record of missed runs. */
    public static Optional<MissedFirings> lastMiss(JobState state) {
        return misses(state).reduce((older, newer) -> newer);
    }

    /** Whether the job is enabled, has missed a run, and has not started one since. */
    public static boolean isMissed(Job job) {
        List<RecentGroup> recent = job.state().recent();
        return !job.state().missed().isEmpty()
                && !job.definition().disabledOrRetired()
                && lastMiss(job.state()).isPresent()
                && (recent.isEmpty() || missedAfter(job, recent.size() - 1) > 0);
    }

    /** The last miss of an enabled job, if it is of the last day or the job has not run since. */
    public static Optional<MissedFirings> notableMiss(Job job, Instant now) {
        if (job.definition().disabledOrRetired()) {
            return Optional.empty();
        }
        return lastMiss(job.state())
                .filter(miss -> isMissed(job) || missedAt(job, miss).isAfter(now.minus(MISS_NOTABLE_FOR)));
    }

    /** About when the last of these runs came to count as missed. A period does at the end of the next one. */
    public static Instant missedAt(Job job, MissedFirings miss) {
        return miss.reason() == MissedFirings.Reason.INCOMPLETE_PERIOD
                ? miss.last()
                        .plus(job.definition()
                                .get(JobFields.JOIN_PERIOD)
                                .length()
                                .multipliedBy(2))
                : miss.last();
    }

    /** How many runs were missed between the recent group at that index and the next one, or since the newest. */
    static long missedAfter(Job job, int index) {
        JobState state = job.state();
        if (state.missedCount() == 0) {
            return 0;
        }
        List<RecentGroup> recent = state.recent();
        Instant from = recent.get(index).at();
        Instant to = index + 1 < recent.size() ? recent.get(index + 1).at() : Instant.MAX;
        return misses(state)
                .filter(miss -> missedAt(job, miss).isAfter(from)
                        && !missedAt(job, miss).isAfter(to))
                .mapToLong(MissedFirings::count)
                .sum();
    }

    /** Without the runs that were skipped, suspended or made up, and those that lie ahead again since the clock was set back. */
    public static Stream<MissedFirings> misses(JobState state) {
        return state.missed().stream()
                .filter(miss -> !miss.reason().isIntended() && !miss.madeUp())
                .filter(miss -> state.lastDue().filter(miss.last()::isAfter).isEmpty());
    }
}
