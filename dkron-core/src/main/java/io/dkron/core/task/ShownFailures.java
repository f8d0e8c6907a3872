package io.dkron.core.task;

import io.dkron.core.text.Digests;
import io.dkron.core.time.Nanos;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names the failed tasks that a job's totals counted at one moment, so that a later bulk change leaves newer failures alone
 * (protocol P41). Clients treat its text as opaque.
 *
 * @param origin tells these totals from those of another job of the same name, and from those after a restore or rollback
 * @param before see {@link TaskTotals#failedBefore}
 */
public record ShownFailures(String origin, Instant before, long count) {
    private static final Pattern TEXT = Pattern.compile("([0-9a-f]{16})-([0-8]?\\d{1,18})-(\\d{1,18})");

    /** Empty if no task has failed, or if a leader of 1.0.0 wrote the totals. */
    public static Optional<ShownFailures> of(TaskTotals totals) {
        long count = totals.count(TaskState.FAILED);
        return count == 0
                ? Optional.empty()
                : totals.failedBefore().map(before -> new ShownFailures(originOf(totals), before, count));
    }

    public static Optional<ShownFailures> parse(String text) {
        Matcher parts = TEXT.matcher(text);
        return parts.matches()
                ? Optional.of(new ShownFailures(
                        parts.group(1), Nanos.instant(Long.parseLong(parts.group(2))), Long.parseLong(parts.group(3))))
                : Optional.empty();
    }

    public static String originOf(TaskTotals totals) {
        String origin =
                totals.jobUid() + "/" + totals.epoch() + "/" + totals.restored().orElse(Instant.EPOCH);
        return Digests.hex(origin.getBytes(StandardCharsets.UTF_8), 8);
    }

    /** Whether these totals follow from the ones that it was taken from. */
    public boolean isOf(TaskTotals totals) {
        return origin.equals(originOf(totals));
    }

    public String text() {
        return origin + "-" + Nanos.of(before) + "-" + count;
    }
}
