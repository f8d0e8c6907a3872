package io.dkron.core.job;

import io.dkron.core.problem.Problems;
import io.dkron.core.time.GoDuration;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * The delay of a job's scheduled runs. It depends on the job's name and {@code jitter} alone, so every leader computes the
 * same one, and the runs keep their order and their distance. Stateless.
 */
public final class Jitter {
    private static final Duration MAX = Duration.ofHours(24);
    /** 2^64 divided by the golden ratio: multiplying by it moves similar checksums far apart. */
    private static final long SPREAD = 0x9E3779B97F4A7C15L;

    private Jitter() {}

    /** From zero to below the job's {@code jitter}, in whole milliseconds. */
    public static Duration delay(JobDefinition job) {
        long millis = bound(job).toMillis();
        if (millis == 0) {
            return Duration.ZERO;
        }
        CRC32 checksum = new CRC32();
        checksum.update(job.name().value().getBytes(StandardCharsets.UTF_8));
        long fraction = (checksum.getValue() * SPREAD) >>> Integer.SIZE;
        return Duration.ofMillis((fraction * millis) >>> Integer.SIZE);
    }

    private static Duration bound(JobDefinition job) {
        String text = job.get(JobFields.JITTER);
        return text.isEmpty()
                ? Duration.ZERO
                : GoDuration.parse(text)
                        .filter(bound -> !bound.isNegative() && bound.compareTo(MAX) <= 0)
                        .orElse(Duration.ZERO);
    }

    static void check(String text, Problems problems) {
        problems.unless(
                GoDuration.parse(text).filter(bound -> bound.compareTo(MAX) > 0).isEmpty(),
                "jitter",
                "must be at most 24h");
    }

    /** A warning if the delay alone makes every run late. */
    static Optional<String> warning(JobDefinition job) {
        Duration delay = delay(job);
        return job.expect()
                .startLimit()
                .filter(limit -> !delay.isZero() && delay.compareTo(limit) >= 0)
                .map(limit -> "jitter delays each scheduled run by " + GoDuration.format(delay)
                        + ", so none can meet expect.start_within");
    }
}
