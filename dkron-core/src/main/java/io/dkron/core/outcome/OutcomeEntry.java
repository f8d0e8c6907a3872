package io.dkron.core.outcome;

import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.job.JobName;

/** One record in a job's log of outcomes. All of a job's entries share a prefix, so one list reads them. */
public sealed interface OutcomeEntry permits OutcomeRecord, DayRecord, ScheduleChange, OutcomeEntry.Horizon {
    JobName job();

    /** The last part of its key. */
    String key();

    /** What the names of a job's entries begin with. */
    static String prefixOf(String jobUid) {
        return ChainRunIds.periods(jobUid);
    }

    /**
     * Says that records of the job are gone, so that a missing one proves nothing.
     *
     * @param through the highest version, or time in nanoseconds, of such a record
     */
    record Horizon(JobName job, long through) implements OutcomeEntry {
        @Override
        public String key() {
            return "horizon";
        }
    }
}
