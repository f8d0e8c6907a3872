package io.dkron.server.search;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Trigger;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/**
 * Which executions to find: all conditions must hold.
 *
 * @param from it had not ended before this time
 * @param to it started before this time
 * @param states empty for any
 */
public record ExecutionFilter(
        Optional<Instant> from,
        Optional<Instant> to,
        Set<ExecutionState> states,
        Optional<String> node,
        Optional<Trigger> trigger) {
    public ExecutionFilter {
        states = Set.copyOf(states);
    }

    boolean matches(Execution execution) {
        return overlaps(execution.startedAt(), execution.finishedAt().orElse(Instant.MAX))
                && allows(execution.state())
                && node.map(execution.node()::equals).orElse(true)
                && trigger.map(execution.trigger()::equals).orElse(true);
    }

    boolean overlaps(Instant start, Instant end) {
        return (from.isEmpty() || !end.isBefore(from.get())) && (to.isEmpty() || start.isBefore(to.get()));
    }

    boolean onlyUnended() {
        return !states.isEmpty() && states.stream().noneMatch(ExecutionState::ended);
    }

    boolean allows(ExecutionState state) {
        return states.isEmpty() || states.contains(state);
    }
}
