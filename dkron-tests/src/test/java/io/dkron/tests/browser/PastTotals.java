package io.dkron.tests.browser;

import io.dkron.core.engine.StoredKinds;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobState;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.Tally;
import io.dkron.core.report.ClosedDays;
import io.dkron.core.report.ClosedHours;
import io.dkron.core.report.HourlyTotals;
import io.dkron.core.report.TallyPages;
import io.dkron.core.store.Batch;
import io.dkron.core.store.Keys;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Writes the daily and hourly totals that a leader would have stored for the runs of a {@link Past}. */
final class PastTotals {
    private static final int DAYS = 32;

    private final Keys keys = new Keys("dkron");

    /** Of each job, its tally at the end of each hour in which it changed. */
    private final Map<JobDefinition, NavigableMap<Long, Tally>> tallies = new LinkedHashMap<>();

    void add(JobDefinition job, List<Past.Group> groups, List<MissedFirings> missed) {
        NavigableMap<Long, Tally.Sums> hours = new TreeMap<>();
        for (Past.Group group : groups) {
            count(hours.computeIfAbsent(ClosedHours.hour(group.end()), hour -> Tally.NONE.sums()), group);
        }
        missed.forEach(miss -> hours.computeIfAbsent(ClosedHours.hour(miss.last()), hour -> Tally.NONE.sums())
                .add(miss.reason(), miss.count()));
        NavigableMap<Long, Tally> running = new TreeMap<>(Map.of(Long.MIN_VALUE, Tally.NONE));
        hours.forEach((hour, sums) ->
                running.put(hour, sums.add(running.lastEntry().getValue(), 1).tally()));
        tallies.put(job, running);
    }

    private static void count(Tally.Sums sums, Past.Group group) {
        Duration took = Duration.between(group.at(), group.end());
        group.due()
                .ifPresent(due -> sums.add(Tally.Count.FIRED, 1)
                        .add(
                                Tally.Times.LATENESS,
                                Duration.between(due, group.attempts().get(0).start())));
        if (group.status() == JobStatus.SUCCESS) {
            sums.add(Tally.Count.SUCCEEDED, 1)
                    .add(Tally.Count.SUCCESS_MILLIS, took.toMillis())
                    .add(Tally.Times.DURATION, took);
        } else if (group.status() != JobStatus.RUNNING) {
            sums.add(Tally.Count.FAILED, 1);
        }
    }

    /** The tally of a job after all its runs. */
    Tally tally(JobDefinition job) {
        return tallies.get(job).lastEntry().getValue();
    }

    void write(Past past, Instant now) {
        Batch batch = new Batch();
        LocalDate today = ClosedDays.day(now);
        NavigableMap<LocalDate, Integer> days = new TreeMap<>();
        for (LocalDate day = today.minusDays(DAYS); day.isBefore(today); day = day.plusDays(1)) {
            List<byte[]> pages =
                    TallyPages.write(atEndOf(ClosedHours.hour(day.atTime(23, 0).toInstant(ZoneOffset.UTC))));
            for (int page = 0; page < pages.size(); page++) {
                batch.put(keys.tallies(day, page), pages.get(page));
            }
            days.put(day, pages.size());
        }
        long current = ClosedHours.hour(now);
        ClosedHours hours = new ClosedHours(List.of(), new ClosedHours.Period(0, current - ClosedHours.KEPT, 0));
        while (hours.open().last() < current) {
            List<byte[]> pages = HourlyTotals.write(atEndOf(hours.open().last()));
            for (int page = 0; page < pages.size(); page++) {
                batch.put(StoredKinds.HOURLY_TOTALS.key(keys, hours.open().page(page)), pages.get(page));
            }
            hours = hours.close(pages.size(), hours.open().last() + 1);
        }
        past.commit(batch.put(keys.closedDays(), new ClosedDays(today, days).write())
                .put(StoredKinds.CLOSED_HOURS.prefix(keys), hours.write()));
    }

    private List<Job> atEndOf(long hour) {
        List<Job> jobs = new ArrayList<>();
        tallies.forEach((job, running) -> jobs.add(new Job(
                job,
                JobState.created(Past.uid(job), Instant.EPOCH)
                        .with()
                        .tally(running.floorEntry(hour).getValue())
                        .build())));
        return jobs;
    }
}
