package io.dkron.cli.job;

import java.time.Duration;

/** The growing pause between two questions about a run. */
final class PollInterval {
    static final Duration FIRST = Duration.ofMillis(100);
    static final Duration LONGEST = Duration.ofSeconds(2);

    private PollInterval() {}

    static Duration after(Duration pause) {
        Duration longer = pause.multipliedBy(3).dividedBy(2);
        return longer.compareTo(LONGEST) > 0 ? LONGEST : longer;
    }
}
