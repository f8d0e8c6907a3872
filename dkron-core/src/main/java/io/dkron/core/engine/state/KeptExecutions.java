package io.dkron.core.engine.state;

import io.dkron.core.execution.ExecutionSummary;
import io.dkron.core.job.ExecutionId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The stored executions of a job's settled groups, in the order in which these ended. After an election they have to be
 * listed first; groups that settle meanwhile are merged with the list.
 */
public final class KeptExecutions {
    private final List<ExecutionSummary> all = new ArrayList<>(0);
    private boolean known;
    private boolean asked;

    /** Of a job that was just created. */
    public static KeptExecutions none() {
        KeptExecutions kept = new KeptExecutions();
        kept.known = true;
        return kept;
    }

    /** Of a job that was read from the store. */
    public static KeptExecutions unknown() {
        return new KeptExecutions();
    }

    public boolean known() {
        return known;
    }

    /** Whether the list has to be read now. True once at most. */
    public boolean ask() {
        boolean ask = !known && !asked;
        asked = true;
        return ask;
    }

    /** @param live the executions of unsettled groups */
    public void listed(List<ExecutionSummary> stored, List<ExecutionId> live) {
        Set<ExecutionId> inMemory = new HashSet<>(live);
        all.forEach(each -> inMemory.add(each.id()));
        Map<Long, Long> groupEnds = stored.stream()
                .collect(Collectors.toMap(ExecutionSummary::group, ExecutionSummary::endedMillis, Math::max));
        all.addAll(
                0,
                stored.stream()
                        .filter(each -> !inMemory.contains(each.id()))
                        .sorted(Comparator.comparingLong((ExecutionSummary each) -> groupEnds.get(each.group()))
                                .thenComparingLong(ExecutionSummary::group))
                        .toList());
        known = true;
    }

    void add(RunGroup settled) {
        all.addAll(ExecutionSummary.of(settled.executions()));
    }

    public void removeAll(List<ExecutionSummary> deleted) {
        if (deleted.size() == 1) {
            all.remove(deleted.get(0)); // the usual case, and near the front
        } else if (!deleted.isEmpty()) {
            all.removeAll(new HashSet<>(deleted));
        }
    }

    /** A view, oldest first. */
    public List<ExecutionSummary> all() {
        return Collections.unmodifiableList(all);
    }
}
