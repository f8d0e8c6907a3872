package io.dkron.core.report;

import io.dkron.core.job.Job;
import io.dkron.core.job.Tally;
import io.dkron.core.job.Tally.Count;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Keys;
import io.dkron.core.store.Store;
import io.dkron.core.store.StoreException;
import java.nio.BufferUnderflowException;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/** Makes one report. For one thread. */
public final class ReportReader {
    private final Store store;
    private final Keys keys;
    private final LocalDate today;
    private final ClosedDays days;

    /** @throws StoreException here and in all methods, if the store cannot be read */
    public ReportReader(Store store, Keys keys, LocalDate today) {
        this.store = store;
        this.keys = keys;
        this.today = today;
        days = store.get(keys.closedDays())
                .flatMap(entry -> ClosedDays.read(entry.value(), why -> {
                    throw new StoreException(entry.key() + " cannot be read: " + why);
                }))
                .orElse(new ClosedDays(today, new TreeMap<>()));
    }

    /** A row for each group, the least reliable first. This reads the tallies of three days, however long the range is. */
    public Report of(Collection<Job> jobs, ReportRange range, Function<Job, String> group) {
        Optional<ReportRange> before = range.before(today);
        Function<Job, Tally> end = atEndOf(range.to());
        Function<Job, Tally> start = atEndOf(range.from().minusDays(1));
        Function<Job, Tally> earlier =
                before.map(period -> atEndOf(period.from().minusDays(1))).orElse(start);
        Map<String, Report.Row> rows = new TreeMap<>();
        Tally.Sums all = Tally.NONE.sums();
        Tally.Sums allBefore = Tally.NONE.sums();
        for (Job job : jobs) {
            Tally begun = start.apply(job);
            Report.Row row =
                    new Report.Row(group.apply(job), 1, since(begun, end.apply(job)), since(earlier.apply(job), begun));
            rows.merge(row.name(), row, Report.Row::plus);
            all.add(row.now(), 1);
            allBefore.add(row.before(), 1);
        }
        List<Report.Row> ordered = rows.values().stream()
                .map(row -> Map.entry(row, -Figures.trouble(row.now())))
                .sorted(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .toList();
        return new Report(range, before, new Report.Row("", jobs.size(), all.tally(), allBefore.tally()), ordered);
    }

    /** A row for each period, named by its first day within the range; this reads the tallies of one day for each. */
    public Report overTime(Collection<Job> jobs, ReportRange range, ReportPeriod period) {
        Optional<ReportRange> before = range.before(today);
        Tally start = sumAtEndOf(range.from().minusDays(1), jobs);
        List<Report.Row> rows = new ArrayList<>();
        Tally last = start;
        LocalDate first = range.from();
        while (!first.isAfter(range.to())) {
            LocalDate end = Collections.min(List.of(period.end(first), range.to()));
            Tally next = sumAtEndOf(end, jobs);
            rows.add(new Report.Row(first.toString(), jobs.size(), since(last, next), Tally.NONE));
            last = next;
            first = end.plusDays(1);
        }
        Tally earlier = before.map(previous -> sumAtEndOf(previous.from().minusDays(1), jobs))
                .orElse(start);
        return new Report(
                range, before, new Report.Row("", jobs.size(), since(start, last), since(earlier, start)), rows);
    }

    /** The executions of these jobs for each of the last days, up to today; this reads the tallies of each day. */
    public List<DailyCount> executions(Collection<Job> jobs, int lastDays) {
        List<DailyCount> counts = new ArrayList<>();
        DailyCount before = executionsUntil(today.minusDays(lastDays), jobs);
        while (before.day().isBefore(today)) {
            DailyCount until = executionsUntil(before.day().plusDays(1), jobs);
            counts.add(new DailyCount(
                    until.day(),
                    Math.max(0, until.succeeded() - before.succeeded()),
                    Math.max(0, until.failed() - before.failed())));
            before = until;
        }
        return counts;
    }

    private DailyCount executionsUntil(LocalDate day, Collection<Job> jobs) {
        Tally.Sums sums = sumAtEndOf(day, jobs).sums();
        return new DailyCount(
                day,
                sums.get(Count.SUCCEEDED) + sums.get(Count.EXTRA_SUCCEEDED),
                sums.get(Count.FAILED) + sums.get(Count.EXTRA_FAILED));
    }

    private Tally sumAtEndOf(LocalDate day, Collection<Job> jobs) {
        Tally.Sums sums = Tally.NONE.sums();
        jobs.stream().map(atEndOf(day)).forEach(tally -> sums.add(tally, 1));
        return sums.tally();
    }

    private static Tally since(Tally earlier, Tally later) {
        return earlier.isEmpty() ? later : later.sums().add(earlier, -1).tally();
    }

    private Function<Job, Tally> atEndOf(LocalDate day) {
        if (!day.isBefore(days.open()) || !day.isBefore(today)) {
            return job -> job.state().tally();
        }
        Map.Entry<LocalDate, Integer> closed = days.pages().floorEntry(day); // no server ran on days between
        if (closed == null) {
            return job -> Tally.NONE;
        }
        Set<Integer> read = new HashSet<>();
        Map<Long, Tally> tallies = new HashMap<>();
        return job -> {
            long id = TallyPages.id(job);
            int page = TallyPages.page(id, closed.getValue());
            if (read.add(page)) {
                read(keys.tallies(closed.getKey(), page), tallies);
            }
            return tallies.getOrDefault(id, Tally.NONE);
        };
    }

    private void read(String key, Map<Long, Tally> into) {
        try {
            TallyPages.read(
                    store.get(key).map(Entry::value).orElseThrow(() -> new StoreException(key + " is missing")), into);
        } catch (BufferUnderflowException e) {
            throw new StoreException(key + " cannot be read", e);
        }
    }
}
