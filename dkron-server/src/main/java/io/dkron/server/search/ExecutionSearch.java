package io.dkron.server.search;

import io.dkron.core.execution.Execution;
import io.dkron.core.job.JobName;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeMap;

/**
 * Finds a page of executions by merging the histories of jobs, newest first. There is no index, since that would cost a write
 * for each run. It reads only while a history can still contribute to the page, and stops at a budget.
 */
public final class ExecutionSearch {
    /** How many histories one request may read. */
    public static final int MAX_READS = 1_000;

    private static final int MAX_RECORDS = 20_000;

    /** The stored executions of a job, without outputs, from an id number on. */
    @FunctionalInterface
    public interface Histories {
        List<Execution> read(JobName job, long from);
    }

    /** @param next where to go on; present after a short or empty page too, if the budget ended it */
    public record Page(List<Execution> executions, Optional<ExecutionCursor> next) {}

    private final Histories histories;
    private final ExecutionFilter filter;
    private final ExecutionCursor after;
    private final int limit;
    private final Queue<CandidateGroups> candidates =
            new PriorityQueue<>(Comparator.comparingLong(CandidateGroups::bound).reversed());
    private final NavigableMap<ExecutionCursor, Execution> found = new TreeMap<>();
    private int reads;
    private int records;

    private ExecutionSearch(Histories histories, ExecutionFilter filter, ExecutionCursor after, int limit) {
        this.histories = histories;
        this.filter = filter;
        this.after = after;
        this.limit = limit;
    }

    /**
     * At most {@code limit} executions of these jobs that follow the cursor.
     *
     * @return empty if more than {@link #MAX_READS} histories would have to be read to know the first of them
     */
    public static Optional<Page> find(
            Histories histories, SearchScope scope, ExecutionFilter filter, ExecutionCursor after, int limit) {
        ExecutionSearch search = new ExecutionSearch(histories, filter, after, limit);
        long newest = Math.min(
                after.group(), filter.to().map(CandidateGroups::lastBefore).orElse(Long.MAX_VALUE));
        scope.jobs().forEach(job -> search.offer(new CandidateGroups(job, filter, newest, scope)));
        return search.run(newest);
    }

    private void offer(CandidateGroups groups) {
        if (groups.hasNext()) {
            candidates.add(groups);
        }
    }

    private Optional<Page> run(long newest) {
        while (!candidates.isEmpty() && !isComplete()) {
            long bound = candidates.element().bound();
            if (bound < newest && (reads >= MAX_READS || records >= MAX_RECORDS)) {
                return Optional.of(partial(ExecutionCursor.before(bound)));
            }
            if (reads >= MAX_READS) {
                return Optional.empty();
            }
            read(candidates.remove());
        }
        return Optional.of(page(found, Optional.empty()));
    }

    /** One more than the limit is kept, to know whether another page follows. */
    private boolean isComplete() {
        return found.size() > limit
                && found.lastKey().group() > candidates.element().bound();
    }

    private void read(CandidateGroups groups) {
        CandidateGroups.Range range = groups.next();
        List<Execution> history = histories.read(groups.job(), range.oldest()); // no id is lower than its group
        reads++;
        records += history.size();
        for (Execution execution : history) {
            ExecutionCursor position = ExecutionCursor.of(execution);
            boolean inRange = execution.group() >= range.oldest() && execution.group() <= range.newest();
            if (inRange && position.compareTo(after) > 0 && filter.matches(execution)) {
                found.put(position, execution);
            }
            if (found.size() > limit + 1) {
                found.pollLastEntry();
            }
        }
        offer(groups);
    }

    /** What is certain: nothing that is still unread comes before that position. */
    private Page partial(ExecutionCursor unread) {
        return page(found.headMap(unread, false), Optional.of(unread));
    }

    private Page page(NavigableMap<ExecutionCursor, Execution> rows, Optional<ExecutionCursor> rest) {
        List<Execution> shown = rows.values().stream().limit(limit).toList();
        return new Page(shown, rows.size() > limit ? Optional.of(ExecutionCursor.of(shown.get(limit - 1))) : rest);
    }
}
