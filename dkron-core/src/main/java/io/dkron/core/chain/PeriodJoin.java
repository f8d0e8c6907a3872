package io.dkron.core.chain;

import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JoinPeriod;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The ends of a job's parents for one period.
 *
 * @param uid tells the job from a later one of the same name
 * @param period {@link JoinPeriod#NONE} for a round of parents with equal intervals, whose range begins with its first end
 * @param joined the job has started for it
 * @param deadline when it counts as missed
 * @param date see {@link UnitNamer#dateOfJoin}; empty text also if an older version stored it
 */
public record PeriodJoin(
        JobName job,
        String uid,
        JoinPeriod period,
        JoinPeriod.Range range,
        SortedMap<JobName, ParentEnd> ends,
        boolean joined,
        Optional<Instant> deadline,
        String date,
        PeriodGaps gaps) {
    /** Of the periods for which a job has not started. A backfill of one parent opens one for each day of a year. */
    public static final int MAX_OPEN = 400;

    /** Of those for which it has. They are kept so that the rerun of one parent finds the others' ends. */
    public static final int MAX_JOINED = 100;

    /** Of all records of a job. */
    public static final int MAX_BYTES = 2 << 20;

    public PeriodJoin {
        ends = Collections.unmodifiableSortedMap(new TreeMap<>(ends));
    }

    public static PeriodJoin empty(Job job, JoinPeriod.Range range, String date) {
        return new PeriodJoin(
                job.name(),
                job.state().uid(),
                job.definition().get(JobFields.JOIN_PERIOD),
                range,
                new TreeMap<>(),
                false,
                Optional.empty(),
                date,
                PeriodGaps.NONE);
    }

    /** The name of its record. */
    public String name() {
        return ChainRunIds.periods(uid) + period.text() + range.until().getEpochSecond();
    }

    /** Whether both are known to be for different dates, whatever their ranges have in common. */
    public boolean isForOtherDate(PeriodJoin other) {
        return period == other.period && !date.isEmpty() && !other.date.isEmpty() && !date.equals(other.date);
    }

    /**
     * Whether a run for that unit does this period's or round's work.
     *
     * @param ownDate the unit's, see {@link UnitNamer#dateOfJoin}
     * @param ownPeriod the job's at present
     */
    public boolean belongsTo(WorkUnit unit, String ownDate, JoinPeriod ownPeriod) {
        if (period == ownPeriod && !date.isEmpty() && !ownDate.isEmpty()) {
            return date.equals(ownDate);
        }
        // A round lasts until the next one opens, which may be on the next day.
        return unit.span()
                .filter(span -> span.contains(range.from())
                        && (period == JoinPeriod.NONE || !range.until().isAfter(span.until())))
                .isPresent();
    }

    public PeriodJoin withEnds(Map<JobName, ParentEnd> value) {
        return new PeriodJoin(job, uid, period, range, new TreeMap<>(value), joined, deadline, date, gaps);
    }

    public PeriodJoin withDeadline(Optional<Instant> value) {
        return new PeriodJoin(job, uid, period, range, ends, joined, value, date, gaps);
    }

    public PeriodJoin withGaps(PeriodGaps value) {
        return new PeriodJoin(job, uid, period, range, ends, joined, deadline, date, value);
    }

    /** The job is going to start for it again. */
    public PeriodJoin reopened() {
        return new PeriodJoin(job, uid, period, range, ends, false, deadline, date, gaps);
    }

    /** A start with gaps is one that a person or a repair has decided, so they no longer count. */
    public PeriodJoin asJoined() {
        return new PeriodJoin(job, uid, period, range, ends, true, Optional.empty(), date, PeriodGaps.NONE);
    }
}
