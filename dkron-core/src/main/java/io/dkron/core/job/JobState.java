package io.dkron.core.job;

import io.dkron.core.schedule.PinnedRun;
import io.dkron.core.time.InputLimits;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The state of a job, which the leader maintains. Immutable; only the engine creates new ones.
 *
 * @param uid random and new whenever a job is created, so that a late result cannot reach a newer job of the same name
 *     (protocol P2)
 * @param revision number of the definition's version, from 1; runs do not change it
 * @param anchor when the schedule was saved, in whole seconds: {@code @every} counts from here
 * @param next the next firing; empty if there is none
 * @param lastDue the newest due instant that was decided; empty if there was none
 * @param lastInstant the newest instant that a run worked for which neither its schedule nor a backfill started
 * @param clockReset empty unless the clock was set back over a due instant
 * @param lastGroup the number of the newest group, 0 if there was none; the next one is greater
 * @param lastNumber the highest number of any execution or group of this name; new numbers are greater
 * @param lastAlone the newest group that started no followers, and so is in no chain run; 0 for none
 * @param lastOutcome the latest instant with a stored outcome
 * @param lastUndone the latest instant with a stored outcome that was no success, or a miss from before an edit of the zone,
 *     even if it has succeeded since
 * @param live the executions of all unfinished groups, which are the only ones that a new leader needs to read
 * @param lastNodes where the newest group ran; kept only for a job with {@code place: same}
 * @param recent up to 20 groups, newest last
 * @param reruns as many groups that worked for older instants, and so say nothing about the job's health
 * @param missedCount number of missed firings
 * @param skippedCount number of firings skipped by {@code forbid}
 * @param formerSchedules oldest first; kept only for a head, and for a first job above a join by period or round
 * @param pinned the runs that the last edit of its calendars or day rules would have repeated or lost
 * @param tasks see {@link TaskHealth}
 * @param unknown fields of the stored record that this version does not know, as JSON by name; they are kept when the
 *     job is stored again
 */
public record JobState(
        String uid,
        long revision,
        Instant anchor,
        Optional<Instant> next,
        Optional<Instant> lastDue,
        Optional<Instant> lastInstant,
        Optional<ClockReset> clockReset,
        long lastGroup,
        long lastNumber,
        long lastAlone,
        Optional<Instant> lastOutcome,
        Optional<Instant> lastUndone,
        List<ExecutionId> live,
        List<String> lastNodes,
        JobStatus status,
        long successCount,
        long errorCount,
        Optional<Instant> lastSuccess,
        Optional<Instant> lastError,
        long missedCount,
        long skippedCount,
        List<RecentGroup> recent,
        List<RecentGroup> reruns,
        List<MissedFirings> missed,
        Tally tally,
        JobWatch watch,
        List<FormerSchedule> formerSchedules,
        List<PinnedRun> pinned,
        TaskHealth tasks,
        SortedMap<String, String> unknown) {
    /** How many groups each list keeps. */
    public static final int MAX_RECENT = 20;

    public JobState {
        Objects.requireNonNull(uid, "uid");
        Objects.requireNonNull(anchor, "anchor");
        Objects.requireNonNull(next, "next");
        Objects.requireNonNull(lastDue, "lastDue");
        Objects.requireNonNull(clockReset, "clockReset");
        Objects.requireNonNull(status, "status");
        Objects.requireNonNull(lastSuccess, "lastSuccess");
        Objects.requireNonNull(lastError, "lastError");
        successCount = InputLimits.saturated(successCount);
        errorCount = InputLimits.saturated(errorCount);
        live = List.copyOf(live);
        lastNodes = List.copyOf(lastNodes);
        recent = RecentGroups.of(recent);
        reruns = reruns.isEmpty() ? List.of() : RecentGroups.of(reruns);
        missed = List.copyOf(missed);
        formerSchedules = List.copyOf(formerSchedules);
        pinned = List.copyOf(pinned);
        unknown = unknown.isEmpty()
                ? Collections.emptySortedMap()
                : Collections.unmodifiableSortedMap(new TreeMap<>(unknown));
        anchor = Interner.value(anchor);
        next = Interner.value(next); // many jobs are due together
    }

    /** The state of a job just created. */
    public static JobState created(String uid, Instant anchor) {
        return new JobState(
                uid,
                1,
                anchor,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                0,
                0,
                0,
                Optional.empty(),
                Optional.empty(),
                List.of(),
                List.of(),
                JobStatus.NONE,
                0,
                0,
                Optional.empty(),
                Optional.empty(),
                0,
                0,
                List.of(),
                List.of(),
                List.of(),
                Tally.NONE,
                JobWatch.NONE,
                List.of(),
                List.of(),
                TaskHealth.NONE,
                Collections.emptySortedMap());
    }

    /** Whether this is the newest of the {@link #recent} groups, whose status the job has. */
    public boolean isNewestRecent(long group) {
        return !recent.isEmpty() && recent.get(recent.size() - 1).group() == group;
    }

    /** The last groups including reruns, newest last: for lists of runs, not for the job's health. */
    public List<RecentGroup> lastGroups() {
        if (reruns.isEmpty()) {
            return recent;
        }
        List<RecentGroup> all = Stream.concat(recent.stream(), reruns.stream())
                .distinct()
                .sorted(Comparator.comparingLong(RecentGroup::group))
                .toList();
        return all.subList(Math.max(0, all.size() - MAX_RECENT), all.size());
    }

    /** The newest instant that the job ran for, or should have. */
    public Optional<Instant> newestInstant() {
        return Stream.concat(lastDue.stream(), lastInstant.stream()).max(Instant::compareTo);
    }

    /** A builder that starts from this state. */
    public Builder with() {
        return new Builder(this);
    }

    /** Changes a state field by field; not thread-safe. */
    public static final class Builder {
        private String uid;
        private long revision;
        private Instant anchor;
        private Optional<Instant> next;
        private Optional<Instant> lastDue;
        private Optional<Instant> lastInstant;
        private Optional<ClockReset> clockReset;
        private long lastGroup;
        private long lastNumber;
        private long lastAlone;
        private Optional<Instant> lastOutcome;
        private Optional<Instant> lastUndone;
        private List<ExecutionId> live;
        private List<String> lastNodes;
        private JobStatus status;
        private long successCount;
        private long errorCount;
        private Optional<Instant> lastSuccess;
        private Optional<Instant> lastError;
        private long missedCount;
        private long skippedCount;
        private List<RecentGroup> recent;
        private List<RecentGroup> reruns;
        private List<MissedFirings> missed;
        private Tally tally;
        private JobWatch watch;
        private List<FormerSchedule> formerSchedules;
        private List<PinnedRun> pinned;
        private TaskHealth tasks;
        private final SortedMap<String, String> unknown;

        private Builder(JobState from) {
            uid = from.uid;
            revision = from.revision;
            anchor = from.anchor;
            next = from.next;
            lastDue = from.lastDue;
            lastInstant = from.lastInstant;
            clockReset = from.clockReset;
            lastGroup = from.lastGroup;
            lastNumber = from.lastNumber;
            lastAlone = from.lastAlone;
            lastOutcome = from.lastOutcome;
            lastUndone = from.lastUndone;
            live = from.live;
            lastNodes = from.lastNodes;
            status = from.status;
            successCount = from.successCount;
            errorCount = from.errorCount;
            lastSuccess = from.lastSuccess;
            lastError = from.lastError;
            missedCount = from.missedCount;
            skippedCount = from.skippedCount;
            recent = from.recent;
            reruns = from.reruns;
            missed = from.missed;
            tally = from.tally;
            watch = from.watch;
            formerSchedules = from.formerSchedules;
            pinned = from.pinned;
            tasks = from.tasks;
            unknown = from.unknown;
        }

        public Builder uid(String value) {
            uid = value;
            return this;
        }

        public Builder revision(long value) {
            revision = value;
            return this;
        }

        public Builder anchor(Instant value) {
            anchor = value;
            return this;
        }

        public Builder next(Optional<Instant> value) {
            next = value;
            return this;
        }

        public Builder lastDue(Optional<Instant> value) {
            lastDue = value;
            return this;
        }

        public Builder lastInstant(Instant value) {
            lastInstant = Optional.of(value);
            return this;
        }

        public Builder clockReset(Optional<ClockReset> value) {
            clockReset = value;
            return this;
        }

        public Builder lastGroup(long value) {
            lastGroup = value;
            return this;
        }

        public Builder lastNumber(long value) {
            lastNumber = value;
            return this;
        }

        public Builder lastAlone(long group) {
            lastAlone = group;
            return this;
        }

        public Builder lastOutcome(Instant value) {
            lastOutcome = Optional.of(value);
            return this;
        }

        /** Keeps the later one. */
        public Builder lastUndone(Instant value) {
            lastUndone = lastUndone.filter(value::isBefore).or(() -> Optional.of(value));
            return this;
        }

        public Builder live(List<ExecutionId> value) {
            live = value;
            return this;
        }

        public Builder lastNodes(List<String> value) {
            lastNodes = value;
            return this;
        }

        public Builder status(JobStatus value) {
            status = value;
            return this;
        }

        public Builder successCount(long value) {
            successCount = value;
            return this;
        }

        public Builder errorCount(long value) {
            errorCount = value;
            return this;
        }

        public Builder lastSuccess(Optional<Instant> value) {
            lastSuccess = value;
            return this;
        }

        public Builder lastError(Optional<Instant> value) {
            lastError = value;
            return this;
        }

        public Builder missedCount(long value) {
            missedCount = value;
            return this;
        }

        public Builder skippedCount(long value) {
            skippedCount = value;
            return this;
        }

        public Builder recent(List<RecentGroup> value) {
            recent = value;
            return this;
        }

        /** Adds a group to the recent ones, of which the newest {@code most} stay. */
        public Builder addRecent(RecentGroup newest, int most) {
            return recent(RecentGroups.of(recent).plus(newest, most));
        }

        public Builder addRerun(RecentGroup newest) {
            reruns = RecentGroups.of(reruns).plus(newest, MAX_RECENT);
            return this;
        }

        /** Sets the result of a group, if it is among the recent ones. */
        public Builder changeRecent(long group, JobStatus result, Duration took) {
            if (!reruns.isEmpty()) {
                reruns = RecentGroups.of(reruns).with(group, result, took);
            }
            return recent(RecentGroups.of(recent).with(group, result, took));
        }

        public Builder missed(List<MissedFirings> value) {
            missed = value;
            return this;
        }

        public Builder tally(Tally value) {
            tally = value;
            return this;
        }

        public Builder watch(JobWatch value) {
            watch = value;
            return this;
        }

        public Builder formerSchedules(List<FormerSchedule> value) {
            formerSchedules = value;
            return this;
        }

        public Builder pinned(List<PinnedRun> value) {
            pinned = value;
            return this;
        }

        public Builder tasksFailedSince(Optional<Instant> value) {
            tasks = new TaskHealth(value, tasks.lastAttempt());
            return this;
        }

        public Builder lastTaskAttempt(long group) {
            tasks = new TaskHealth(tasks.failedSince(), group);
            return this;
        }

        public JobState build() {
            return new JobState(
                    uid,
                    revision,
                    anchor,
                    next,
                    lastDue,
                    lastInstant,
                    clockReset,
                    lastGroup,
                    lastNumber,
                    lastAlone,
                    lastOutcome,
                    lastUndone,
                    live,
                    lastNodes,
                    status,
                    successCount,
                    errorCount,
                    lastSuccess,
                    lastError,
                    missedCount,
                    skippedCount,
                    recent,
                    reruns,
                    missed,
                    tally,
                    watch,
                    formerSchedules,
                    pinned,
                    tasks,
                    unknown);
        }
    }

    @Override
    public String toString() {
        return "JobState[" + uid + ", revision " + revision + ", " + status + ", next=" + next + "]";
    }
}
