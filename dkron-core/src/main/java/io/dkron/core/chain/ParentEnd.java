package io.dkron.core.chain;

import io.dkron.core.job.Need;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a follower needs to know about the end of a parent.
 *
 * @param exitCodes of the last attempt on each node, ascending and distinct
 * @param oversized its result was too large to keep beside those of other parents, so no run may start without it
 */
public record ParentEnd(StepState state, List<Integer> exitCodes, SortedMap<String, String> result, boolean oversized) {
    public ParentEnd {
        exitCodes = List.copyOf(exitCodes);
        result = result.isEmpty()
                ? Collections.emptySortedMap()
                : Collections.unmodifiableSortedMap(new TreeMap<>(result));
    }

    public static ParentEnd of(StepState state) {
        return new ParentEnd(state, List.of(), Collections.emptySortedMap(), false);
    }

    public boolean meets(Need.Condition on) {
        if (state == StepState.CANCELLED) {
            return false;
        } else if (on instanceof Need.ExitCode exit) {
            return exitCodes.contains(exit.code());
        }
        return on == Need.Outcome.ALWAYS
                || state == (on == Need.Outcome.SUCCESS ? StepState.SUCCESS : StepState.FAILED);
    }

    public ParentEnd withoutResult() {
        return result.isEmpty() ? this : new ParentEnd(state, exitCodes, Collections.emptySortedMap(), true);
    }

    @Override
    public String toString() {
        return "ParentEnd[" + state + " " + exitCodes + "]";
    }
}
