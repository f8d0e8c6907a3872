package io.dkron.core.report;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobHealth;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.RecentGroup;
import io.dkron.core.job.Tally;
import io.dkron.core.job.Tally.Count;
import io.dkron.core.report.ClosedHours.Period;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Counts the runs of given jobs by hour, from the records that {@link ClosedHours} lists. Not thread-safe. */
public final class HourlyTotals {
    private static final List<Count> COUNTED = List.of(Count.SUCCEEDED, Count.FAILED, Count.CANCELLED);
    private static final int MAX_CACHED = 16 * ClosedHours.KEPT;

    /** @param jobs a hash of their ids */
    private record CacheKey(Period period, long jobs) {}

    private final Function<String, Optional<byte[]>> pages;
    private final Map<CacheKey, Tally> cache = new LinkedHashMap<>(16, 0.75f, true);
    private List<Period> cachedFor = List.of();

    /** @param pages reads a record by its name; empty if it is missing or damaged */
    public HourlyTotals(Function<String, Optional<byte[]>> pages) {
        this.pages = pages;
    }

    /** The records for the end of an hour; none if no job has a result. */
    public static List<byte[]> write(Collection<Job> jobs) {
        List<Job> counted = counted(jobs);
        return counted.isEmpty() ? List.of() : TallyPages.write(counted, HourlyTotals::results);
    }

    private static List<Job> counted(Collection<Job> jobs) {
        return jobs.stream().filter(job -> !job.state().tally().isEmpty()).toList();
    }

    private static Tally results(Job job) {
        Tally.Sums all = job.state().tally().sums();
        Tally.Sums results = Tally.NONE.sums();
        COUNTED.forEach(count -> results.add(count, all.get(count)));
        return results.tally();
    }

    /**
     * The last hours, oldest first, up to the present one.
     *
     * @param hours as {@link ClosedHours#resume} returns them
     * @param length 1 to {@link ClosedHours#KEPT}
     */
    public List<HourlyCount> count(ClosedHours hours, Collection<Job> jobs, int length, Instant now) {
        if (!hours.closed().equals(cachedFor)) { // an hour may have been closed again, after the clock was set back
            cachedFor = hours.closed();
            cache.clear();
        }
        Table table = new Table(ClosedHours.hour(now) - length + 1, length);
        List<Job> counted = counted(jobs);
        long[] ids = counted.stream().mapToLong(TallyPages::id).sorted().toArray();
        long hash = Arrays.stream(ids).reduce(0, (sum, id) -> sum * 0x9E3779B97F4A7C15L + id);
        List<Period> periods = hours.periods();
        for (int i = 0; i < periods.size(); i++) {
            Period period = periods.get(i);
            if (period.last() < table.first) {
                continue;
            }
            Optional<Tally> before = i == 0 ? Optional.of(Tally.NONE) : atEndOf(periods.get(i - 1), ids, hash);
            Optional<Tally> after =
                    i == periods.size() - 1 ? Optional.of(present(counted)) : atEndOf(period, ids, hash);
            if (period.first() == period.last() && before.isPresent() && after.isPresent()) {
                table.set(period.last(), after.get().sums().add(before.get(), -1));
            } else {
                table.incomplete(period);
            }
        }
        for (Job job : jobs) {
            if (table.hasGaps) {
                job.state().lastGroups().forEach(table::addIfIncomplete);
            }
            JobHealth.misses(job.state()).forEach(table::add);
        }
        return table.counts();
    }

    private static Tally present(List<Job> jobs) {
        Tally.Sums sums = Tally.NONE.sums();
        jobs.forEach(job -> sums.add(job.state().tally(), 1));
        return sums.tally();
    }

    private Optional<Tally> atEndOf(Period period, long[] ids, long hash) {
        CacheKey key = new CacheKey(period, hash);
        Optional<Tally> sum = Optional.ofNullable(cache.get(key)).or(() -> read(period, ids));
        sum.ifPresent(found -> cache.put(key, found));
        if (cache.size() > MAX_CACHED) {
            cache.remove(cache.keySet().iterator().next());
        }
        return sum;
    }

    private Optional<Tally> read(Period period, long[] ids) {
        Tally.Sums sums = Tally.NONE.sums();
        for (int number = 0; number < period.pages(); number++) {
            Optional<byte[]> page = pages.apply(period.page(number));
            if (page.isEmpty()) {
                return Optional.empty();
            }
            TallyPages.forEach(page.get(), (id, tally) -> {
                if (Arrays.binarySearch(ids, id) >= 0) {
                    sums.add(tally, 1);
                }
            });
        }
        return Optional.of(sums.tally());
    }

    /** The counts of consecutive hours. What falls outside is ignored. */
    private static final class Table {
        private final long first;
        private final long[][] results; // by hour, in the order of COUNTED
        private final long[] missed;
        private final boolean[] incomplete;
        private boolean hasGaps;

        Table(long first, int length) {
            this.first = first;
            results = new long[length][COUNTED.size()];
            missed = new long[length];
            incomplete = new boolean[length];
        }

        void set(long hour, Tally.Sums sums) {
            Arrays.setAll(results[(int) (hour - first)], i -> Math.max(0, sums.get(COUNTED.get(i))));
        }

        void incomplete(Period period) {
            hasGaps = true;
            Arrays.fill(incomplete, (int) Math.max(0, period.first() - first), (int) (period.last() - first + 1), true);
        }

        void addIfIncomplete(RecentGroup group) {
            long index = ClosedHours.hour(group.at().plus(group.took())) - first;
            if (index >= 0 && index < results.length && incomplete[(int) index]) {
                switch (group.status()) {
                    case SUCCESS -> results[(int) index][0]++;
                    case FAILED, PARTIALLY_FAILED -> results[(int) index][1]++;
                    case CANCELLED -> results[(int) index][2]++;
                    default -> {}
                }
            }
        }

        void add(MissedFirings miss) {
            long last = Math.min(ClosedHours.hour(miss.last()), first + missed.length - 1);
            for (long hour = Math.max(first, ClosedHours.hour(miss.first())); hour <= last; hour++) {
                missed[(int) (hour - first)] +=
                        miss.dueBefore(ClosedHours.start(hour + 1)) - miss.dueBefore(ClosedHours.start(hour));
            }
        }

        List<HourlyCount> counts() {
            List<HourlyCount> counts = new ArrayList<>();
            for (int i = 0; i < results.length; i++) {
                long[] of = results[i];
                counts.add(
                        new HourlyCount(ClosedHours.start(first + i), of[0], of[1], of[2], missed[i], !incomplete[i]));
            }
            return counts;
        }
    }
}
