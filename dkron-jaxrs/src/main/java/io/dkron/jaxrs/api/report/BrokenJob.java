package io.dkron.jaxrs.api.report;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobHealth;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.RecentGroup;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * An enabled job that has failed tasks, or whose last ended run failed on at least one member.
 *
 * @param last the run that failed; empty if the job is broken only by its tasks
 * @param since start of the first failed run after the last success
 * @param longer whether the job may have failed even before {@code since}, since older runs are not known
 */
record BrokenJob(Job job, Optional<RecentGroup> last, Instant since, boolean longer) {
    private static final int KEPT = 20; // number of runs in a job's state

    /** Jobs that broke last come first. */
    static final Comparator<BrokenJob> NEWEST_FIRST = Comparator.comparing(BrokenJob::since)
            .reversed()
            .thenComparing(broken -> broken.job().name());

    /** Empty if the job is not broken, and for a head, whose failed step is listed. */
    static Optional<BrokenJob> of(Job job) {
        if (!JobHealth.isFailing(job) || job.definition().isHead()) {
            return Optional.empty();
        }
        if (!JobHealth.hasLastRunFailed(job)) {
            return job.state().tasks().failedSince().map(since -> new BrokenJob(job, Optional.empty(), since, false));
        }
        List<RecentGroup> ended = job.state().recent().stream()
                .filter(group -> group.status() != JobStatus.RUNNING && group.status() != JobStatus.CANCELLED)
                .toList();
        int first = ended.size();
        while (first > 0 && ended.get(first - 1).status() != JobStatus.SUCCESS) {
            first--;
        }
        Optional<RecentGroup> last = Optional.of(ended.get(ended.size() - 1));
        Instant oldest = ended.get(first).at();
        if (first > 0 || job.state().recent().size() < KEPT) {
            return Optional.of(new BrokenJob(job, last, oldest, false));
        }
        Optional<Instant> success = job.state().lastSuccess().filter(at -> at.isBefore(oldest));
        return Optional.of(new BrokenJob(job, last, success.orElse(oldest), success.isEmpty()));
    }
}
