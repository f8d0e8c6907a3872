package io.dkron.core.situation;

import io.dkron.core.task.TaskTotals;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A job's stored counts of tasks, and the head of its index. Held tasks are not in that index.
 *
 * @param dueTimes of the first scheduled tasks, ascending; empty if the index could not be read
 * @param oldestBlocked whether the first of them waits for its partition
 */
public record TaskBacklog(TaskTotals totals, Optional<List<Instant>> dueTimes, boolean oldestBlocked) {
    /** Due tasks have no stored count, since time alone changes it. Counting them stops here. */
    public static final int MAX_COUNTED = 100;

    /** The earliest due time, past or future. */
    public Optional<Instant> firstDue() {
        return dueTimes.flatMap(times -> times.stream().findFirst());
    }

    /** How many of {@link #dueTimes} have come; empty if unknown. */
    public Optional<Long> due(Instant now) {
        return dueTimes.map(
                times -> times.stream().filter(at -> !at.isAfter(now)).count());
    }

    /** How long the oldest due task has waited; zero if none is due, and empty if unknown. */
    public Optional<Duration> age(Instant now) {
        return dueTimes.map(any -> firstDue()
                .filter(now::isAfter)
                .map(first -> Duration.between(first, now))
                .orElse(Duration.ZERO));
    }
}
