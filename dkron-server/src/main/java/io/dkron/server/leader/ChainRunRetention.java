package io.dkron.server.leader;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.execution.RunClass;
import io.dkron.core.job.RetentionLimits;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;

/** Applies the {@code keep} of one root to its ended chain runs. For one pass. */
final class ChainRunRetention {
    private static final int DEFAULT_LIMIT = 100;

    private final Instant oldestEnd;
    private final RetentionLimits keep;
    private final Map<RunClass, Quota> quotas = new EnumMap<>(RunClass.class);

    ChainRunRetention(RetentionLimits keep, Instant now) {
        oldestEnd = keep.age().map(now::minus).orElse(Instant.MIN);
        this.keep = keep;
    }

    /** Call it once for each ended chain run, newest first. */
    boolean keeps(ChainRun run) {
        if (run.finishedAt().filter(oldestEnd::isAfter).isPresent()) {
            return false;
        }
        boolean failed = run.state() == ChainRun.State.FAILED || run.state() == ChainRun.State.INCOMPLETE;
        return quotas.computeIfAbsent(run.runClass().retainedWith(), any -> new Quota(keep))
                .take(failed);
    }

    private static final class Quota {
        private int runs;
        private int failures;

        Quota(RetentionLimits keep) {
            runs = keep.runs().orElse(DEFAULT_LIMIT);
            failures = keep.failures().orElse(DEFAULT_LIMIT);
        }

        boolean take(boolean failed) {
            boolean recentRun = runs-- > 0;
            boolean recentFailure = failed && failures-- > 0;
            return recentRun || recentFailure;
        }
    }
}
