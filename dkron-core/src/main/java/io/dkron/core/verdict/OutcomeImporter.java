package io.dkron.core.verdict;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobState;
import io.dkron.core.job.JobStatus;
import java.util.Iterator;

/** Stores what readers convert from the records of older versions, so that it outlasts those and later edits. Not thread-safe. */
final class OutcomeImporter {
    private final OutcomeMaintainer.Source source;
    private final Iterator<Job> jobs;

    OutcomeImporter(OutcomeMaintainer.Source source) {
        this.source = source;
        jobs = source.allJobs().get().iterator();
    }

    boolean isDone() {
        return !jobs.hasNext();
    }

    /** @param verdicts may be shared by several calls, since the jobs of a pipeline read the same records */
    void importNextJob(VerdictReader verdicts, OutcomeChanges changes) {
        source.job()
                .apply(jobs.next().name())
                .filter(job -> !hasOnlySucceeded(job, verdicts.source()))
                .ifPresent(job -> verdicts.index().of(job).converted.forEach(entry -> changes.put(job, entry)));
    }

    /** Outside a pipeline, such a job needs no outcomes. That spares most jobs a read of their executions. */
    private static boolean hasOnlySucceeded(Job job, VerdictSource all) {
        JobState state = job.state();
        return !all.isInPipeline(job)
                && state.errorCount() == 0
                && state.lastOutcome().isEmpty()
                && state.lastInstant().isEmpty()
                && state.reruns().isEmpty()
                && state.recent().stream().noneMatch(run -> run.status() == JobStatus.CANCELLED)
                && all.backfills().apply(job).earlier().isEmpty();
    }
}
