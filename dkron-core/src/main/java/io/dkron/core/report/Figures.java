package io.dkron.core.report;

import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.Tally;
import io.dkron.core.job.Tally.Count;
import io.dkron.core.job.Tally.Times;
import io.dkron.core.json.Json;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** What a report says of a tally. Stateless. */
public final class Figures {
    /** The names of the figures, in order. */
    public static final List<String> NAMES = List.copyOf(of(Tally.NONE).keySet());

    private static final long MIN_SLOWDOWN_MILLIS = 1000; // the means of very short jobs double by chance

    private Figures() {}

    /** Numbers by name; {@link Json#NULL} where nothing was measured. */
    public static Map<String, Object> of(Tally tally) {
        Tally.Sums sums = tally.sums();
        long succeeded = sums.get(Count.SUCCEEDED);
        long failed = sums.get(Count.FAILED);
        long skipped = sums.get(MissedFirings.Reason.FORBID) + sums.get(MissedFirings.Reason.CANCELLED);
        long suspended = sums.get(MissedFirings.Reason.SUSPENDED);
        long missed = missed(sums);
        Map<String, Object> all = new LinkedHashMap<>(32);
        all.put("due", sums.get(Count.FIRED) + missed + skipped + suspended);
        all.put("ran", succeeded + failed + sums.get(Count.CANCELLED));
        all.put("succeeded", succeeded);
        all.put("failed", failed);
        all.put("missed", missed);
        all.put("missed_down", sums.get(MissedFirings.Reason.DOWN));
        all.put("missed_no_leader", sums.get(MissedFirings.Reason.NO_LEADER));
        all.put("missed_store", sums.get(MissedFirings.Reason.STORE));
        all.put("missed_misfire", sums.get(MissedFirings.Reason.MISFIRE));
        all.put("missed_rollback", sums.get(MissedFirings.Reason.ROLLBACK));
        all.put("skipped", skipped);
        all.put("success_rate", share(succeeded, succeeded + failed + missed));
        all.put("duration_mean_ms", number(meanMillis(sums)));
        all.put("duration_p50_ms", number(sums.quantile(Times.DURATION, 0.5)));
        all.put("duration_p95_ms", number(sums.quantile(Times.DURATION, 0.95)));
        all.put("lateness_p50_ms", number(sums.quantile(Times.LATENESS, 0.5)));
        all.put("lateness_p95_ms", number(sums.quantile(Times.LATENESS, 0.95)));
        all.put("expectations_kept", share(sums.get(Count.KEPT), sums.get(Count.KEPT) + sums.get(Count.BROKEN)));
        all.put("missed_cordoned", sums.get(MissedFirings.Reason.CORDONED));
        all.put("suspended", suspended);
        all.put("missed_queue_full", sums.get(MissedFirings.Reason.QUEUE_FULL));
        all.put("missed_queue_timeout", sums.get(MissedFirings.Reason.QUEUE_TIMEOUT));
        return all;
    }

    /** The share of its work that failed or was missed; below 0 if it had none. */
    static double trouble(Tally tally) {
        Tally.Sums sums = tally.sums();
        double bad = (double) sums.get(Count.FAILED) + missed(sums);
        return bad + sums.get(Count.SUCCEEDED) == 0 ? -1 : bad / (bad + sums.get(Count.SUCCEEDED));
    }

    /** The factor by which the mean duration grew; 1 if it grew by less than a second, or if a mean is unknown. */
    static double slowdown(Tally now, Tally before) {
        OptionalLong mean = meanMillis(now.sums());
        OptionalLong earlier = meanMillis(before.sums());
        if (mean.isEmpty() || earlier.isEmpty() || mean.getAsLong() - earlier.getAsLong() < MIN_SLOWDOWN_MILLIS) {
            return 1;
        }
        return (double) mean.getAsLong() / Math.max(1, earlier.getAsLong());
    }

    private static OptionalLong meanMillis(Tally.Sums sums) {
        long succeeded = sums.get(Count.SUCCEEDED);
        return succeeded == 0 ? OptionalLong.empty() : OptionalLong.of(sums.get(Count.SUCCESS_MILLIS) / succeeded);
    }

    private static long missed(Tally.Sums sums) {
        long missed = 0;
        for (MissedFirings.Reason reason : MissedFirings.Reason.values()) {
            missed += reason.isIntended() ? 0 : sums.get(reason);
        }
        return missed;
    }

    /** Rounded down, so that 1 means all. */
    private static Object share(long some, long all) {
        return all == 0 ? Json.NULL : BigDecimal.valueOf(some * 10_000 / all, 4);
    }

    private static Object number(OptionalLong value) {
        return value.isPresent() ? value.getAsLong() : Json.NULL;
    }
}
