package io.dkron.core.job;

import io.dkron.core.time.GoDuration;
import java.time.Duration;
import java.util.regex.Pattern;

/**
 * A job runs on its nodes a few at a time.
 *
 * @param size the nodes in one wave: a number, or a share such as {@code 10%}
 * @param pause from the end of one wave to the start of the next, as a Go duration; may be empty
 * @param maxFailures how many nodes may fail before the others are left out
 */
public record Wave(String size, String pause, int maxFailures) {
    /** The defaults of the keys. */
    public static final Wave DEFAULT = new Wave("1", "", 0);

    private static final Pattern SIZE = Pattern.compile("[1-9]\\d{0,5}|(100|[1-9]\\d?)%");

    boolean hasValidSize() {
        return SIZE.matcher(size).matches();
    }

    /** How many of so many nodes are in one wave. A share is rounded down, but to at least one node. */
    public int nodesOf(int all) {
        if (!hasValidSize()) {
            return 1; // stored jobs are not checked
        }
        int number = Integer.parseInt(size.replace("%", ""));
        return size.endsWith("%") ? Math.max(1, all * number / 100) : number;
    }

    public Duration pauseDuration() {
        return GoDuration.parse(pause).filter(d -> !d.isNegative()).orElse(Duration.ZERO);
    }
}
