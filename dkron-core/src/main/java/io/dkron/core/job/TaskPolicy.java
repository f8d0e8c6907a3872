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
 */
public record TaskPolicy(int parallel, String rate, int limit) {
    /** The defaults of the keys. */
    public static final TaskPolicy DEFAULT = new TaskPolicy(10, "", 1_000_000);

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
}
