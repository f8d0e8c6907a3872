package io.dkron.core.job;

import io.dkron.core.time.GoDuration;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How the tasks of a job may run.
 *
 * @param parallel how many at once, in the whole cluster
 * @param rate such as {@code 100/s}; empty for no limit
 * @param limit how many may be scheduled, running or failed
 * @param remember how long the key of a task that succeeded or was cancelled stays known; empty for a day
 */
public record TaskPolicy(int parallel, String rate, int limit, String remember) {
    /** The defaults of the keys. */
    public static final TaskPolicy DEFAULT = new TaskPolicy(10, "", 1_000_000, "");

    public static final Duration MIN_RETENTION = Duration.ofHours(24);

    /** The job's record lists its running executions, and has room for so many on every store. */
    static final int MAX_PARALLEL = 500;

    private static final Pattern RATE = Pattern.compile("([1-9]\\d{0,5})/([smh])");

    /** The time between two starts; empty without a valid rate. */
    public Optional<Duration> interval() {
        Matcher parts = RATE.matcher(rate);
        return parts.matches()
                ? GoDuration.parse("1" + parts.group(2)).map(unit -> unit.dividedBy(Long.parseLong(parts.group(1))))
                : Optional.empty();
    }

    /** How long a task that succeeded or was cancelled is kept. */
    public Duration retention() {
        return GoDuration.parse(remember).orElse(MIN_RETENTION);
    }
}
