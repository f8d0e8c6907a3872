package io.dkron.core.verdict;

import io.dkron.core.chain.InstantAxis;
import io.dkron.core.execution.Trigger;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** An {@link InstantAxis} that remembers its answers, since the jobs of a pipeline ask about the same times. */
final class InstantMapper {
    private final InstantAxis axis;
    private final boolean scheduled;
    private final Map<Instant, Instant> chosen = new HashMap<>();
    private final Map<List<Object>, Optional<Instant>> ofRuns = new HashMap<>();
    private final Map<Instant, Boolean> due = new HashMap<>();
    private final Map<List<Object>, List<Instant>> scheduledIn = new HashMap<>();

    InstantMapper(InstantAxis axis) {
        this.axis = axis;
        scheduled = axis.isScheduled();
    }

    InstantAxis axis() {
        return axis;
    }

    boolean isScheduled() {
        return scheduled;
    }

    boolean isDue(Instant at) {
        return due.computeIfAbsent(at, axis::isDue);
    }

    /** The first scheduled instants in this time, both ends included. */
    List<Instant> instants(Instant from, Instant to, int limit) {
        return scheduledIn.computeIfAbsent(
                List.of(from, to, limit),
                any -> axis.instants(from)
                        .takeWhile(at -> !at.isAfter(to))
                        .limit(limit)
                        .toList());
    }

    Instant instantOf(Instant worksFor) {
        return chosen.computeIfAbsent(worksFor, axis::instantOf);
    }

    /** See {@link InstantAxis#instantOf(Instant, Trigger, boolean)}. */
    Optional<Instant> instantOf(Instant worksFor, Trigger trigger, boolean wasChosen) {
        return ofRuns.computeIfAbsent(
                List.of(worksFor, trigger, wasChosen), any -> axis.instantOf(worksFor, trigger, wasChosen));
    }
}
