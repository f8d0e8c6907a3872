package io.dkron.server.search;

import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobState;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.RecentGroup;
import io.dkron.core.time.InputLimits;
import io.dkron.core.time.Nanos;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The run groups of one job that may contain a match, newest first. The job's own record has times and results of its last
 * groups, so most need no read. Of the groups before those it tells little; they are one candidate. For one search.
 *
 * <p>The record does not list the runs of backfills, nor tasks beside a schedule. Where there may be some, the search is
 * exhaustive: the listed groups only divide the history into ranges, and none is skipped.
 */
final class CandidateGroups {
    private static final int RECENT = 20; // groups in a job's record

    /** Up to so many jobs are searched exhaustively, which finds the runs of forgotten backfills too. */
    private static final int EXHAUSTIVE_JOBS = 20;

    /** Among up to so many jobs, older groups are read to find a run that outlasted all recent ones. */
    private static final int THOROUGH_JOBS = 200;

    /** A group's times are by the leader's clock, those of its executions by their node's. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofMinutes(1);

    /** The groups with these numbers, both included. */
    record Range(long oldest, long newest) {}

    private final Job job;
    private final ExecutionFilter filter;
    private final long newest;
    private final boolean thorough;
    private final boolean exhaustive;
    private final List<RecentGroup> recent;
    private int index; // in recent; -1 for the groups before those, and less if none is left
    private boolean readBefore;

    /** @param newest later groups are not wanted */
    CandidateGroups(Job job, ExecutionFilter filter, long newest, SearchScope scope) {
        this.job = job;
        this.filter = filter;
        this.newest = newest;
        int jobs = scope.jobs().size();
        boolean onlyBackfills = filter.trigger().equals(Optional.of(Trigger.BACKFILL));
        thorough = jobs <= THOROUGH_JOBS;
        exhaustive = scope.isBackfilled(job)
                || (job.definition().taskPolicy().isPresent()
                        && job.definition().startsByItself())
                || jobs <= (onlyBackfills ? ExecutionSearch.MAX_READS : EXHAUSTIVE_JOBS);
        recent = onlyBackfills ? List.of() : job.state().lastGroups();
        boolean noMatch = (onlyBackfills && !exhaustive)
                || (filter.onlyUnended() && job.state().live().isEmpty());
        index = noMatch ? -2 : recent.size() - 1;
        skipUnlikely();
    }

    JobName job() {
        return job.name();
    }

    boolean hasNext() {
        return index >= -1;
    }

    /** No remaining candidate has a higher number. */
    long bound() {
        if (exhaustive && index + 1 < recent.size()) {
            return Math.min(newest, recent.get(index + 1).group() - 1);
        }
        if (exhaustive && job.state().lastNumber() > 0) {
            return Math.min(newest, job.state().lastNumber());
        }
        if (index >= 0) {
            return recent.get(index).group();
        }
        return Math.min(
                newest, recent.isEmpty() ? lastOfImported() : recent.get(0).group() - 1);
    }

    /** A job from Dkron 1.x lists no groups until it runs here. */
    private long lastOfImported() {
        JobState state = job.state();
        return Stream.concat(state.lastSuccess().stream(), state.lastError().stream())
                .max(Instant::compareTo)
                .filter(end -> state.live().isEmpty())
                .map(CandidateGroups::lastBefore)
                .orElse(Long.MAX_VALUE);
    }

    /** What to read next. A store lists forwards only, so from the second read on all recent groups are read at once. */
    Range next() {
        long bound = bound();
        index = readBefore ? Math.min(index, 0) : index;
        Range range = new Range(index < 0 ? Long.MIN_VALUE : recent.get(index).group(), bound);
        readBefore = true;
        index--;
        skipUnlikely();
        return range;
    }

    private void skipUnlikely() {
        while (index >= 0 ? !mayMatch(recent.get(index)) : index == -1 && !olderMayMatch()) {
            index--;
        }
    }

    private boolean mayMatch(RecentGroup group) {
        if (exhaustive) {
            return group.group() <= newest;
        }
        boolean running = group.status() == JobStatus.RUNNING;
        Instant start = group.at().minus(CLOCK_TOLERANCE);
        return group.group() <= newest
                && filter.overlaps(start, running ? Instant.MAX : end(group))
                && (running
                        || filter.states().isEmpty()
                        || filter.states().stream().anyMatch(state -> mayHave(group, state, start)));
    }

    private boolean mayHave(RecentGroup group, ExecutionState state, Instant start) {
        return switch (state) {
            case WAITING, RUNNING -> false;
            case SUCCESS -> group.status() != JobStatus.FAILED;
            case CANCELLED -> group.status() != JobStatus.SUCCESS;
            // An attempt may have failed before the one that succeeded.
            case FAILED, LOST ->
                group.status() != JobStatus.SUCCESS
                        || withReruns(job.state().lastError())
                                .filter(start::isBefore)
                                .isPresent();
        };
    }

    private boolean olderMayMatch() {
        JobState state = job.state();
        if (exhaustive && state.lastNumber() > 0 && !filter.onlyUnended()) {
            return true;
        }
        long first = recent.isEmpty() ? Long.MAX_VALUE : recent.get(0).group();
        if (state.live().stream().anyMatch(id -> id.number() < first)) {
            return true;
        }
        if (recent.size() < RECENT
                && InputLimits.saturated(state.successCount() + state.errorCount()) <= recent.size()) {
            return false;
        }
        Optional<Instant> limit = recent.stream().findFirst().map(CandidateGroups::end);
        return Stream.of(ExecutionState.values())
                .filter(filter::allows)
                .flatMap(each -> lastEnd(each, limit).stream())
                .map(last -> thorough ? last : limit.filter(last::isAfter).orElse(last))
                .anyMatch(last -> filter.overlaps(Instant.EPOCH, last.plus(CLOCK_TOLERANCE)));
    }

    /** When the last execution with this state ended; empty if none did. */
    private Optional<Instant> lastEnd(ExecutionState state, Optional<Instant> firstRecentEnd) {
        return switch (state) {
            case WAITING, RUNNING -> Optional.empty();
            case SUCCESS -> withReruns(job.state().lastSuccess());
            case FAILED, LOST -> withReruns(job.state().lastError());
            case CANCELLED -> withReruns(firstRecentEnd);
        };
    }

    /** Reruns set neither the last success nor the last error, so any of them may be later. */
    private Optional<Instant> withReruns(Optional<Instant> last) {
        Stream<Instant> ends = job.state().reruns().stream()
                .map(rerun -> rerun.status() == JobStatus.RUNNING ? Nanos.instant(Long.MAX_VALUE) : end(rerun));
        return Stream.concat(last.stream(), ends).max(Instant::compareTo);
    }

    private static Instant end(RecentGroup group) {
        return group.at().plus(group.took()).plus(CLOCK_TOLERANCE);
    }

    /** The highest number of a group that can have started before that time. */
    static long lastBefore(Instant time) {
        long seconds = Math.max(0, time.getEpochSecond() + CLOCK_TOLERANCE.toSeconds());
        return seconds < Nanos.instant(Long.MAX_VALUE).getEpochSecond()
                ? Nanos.of(Instant.ofEpochSecond(seconds))
                : Long.MAX_VALUE;
    }
}
