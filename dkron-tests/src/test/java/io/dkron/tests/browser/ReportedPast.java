package io.dkron.tests.browser;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobJson;
import io.dkron.core.job.JobState;
import io.dkron.core.job.Tally;
import io.dkron.core.report.ClosedDays;
import io.dkron.core.report.TallyPages;
import io.dkron.core.store.Batch;
import io.dkron.core.store.Keys;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;

/** Writes jobs with the tallies of past days into a data directory. Some jobs fail, and every fourth gets slower. */
final class ReportedPast {
    private static final List<String> NAMES =
            List.of("nightly-backup", "nightly-invoices", "nightly-export", "sync-stock");

    private ReportedPast() {}

    static void write(Path data, int count, int days, String owner) {
        Keys keys = new Keys("dkron");
        LocalDate today = ClosedDays.day(Instant.now());
        List<Job> jobs = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            jobs.add(new Job(
                    JobDefinition.named(NAMES.get(i % NAMES.size()) + "-" + i)
                            .schedule("@manually")
                            .owner(i % 2 == 0 ? owner : "Billing")
                            .executor("shell")
                            .build(),
                    JobState.created("uid" + i, Instant.now())));
        }
        NavigableMap<LocalDate, Integer> closed = new TreeMap<>();
        Random random = new Random(1);
        try (Past past = new Past(data)) {
            for (int ago = days; ago > 0; ago--) {
                for (int i = 0; i < count; i++) {
                    Duration took = Duration.ofSeconds(
                            (100L + random.nextInt(30)) * (1 + i % 7) * (i % 4 == 0 && ago < 30 ? 2 : 1));
                    jobs.set(
                            i,
                            ran(
                                    jobs.get(i),
                                    took,
                                    i % 4 == 1 && ago % 10 == 0,
                                    Duration.ofMillis(20L + random.nextInt(60))));
                }
                List<byte[]> pages = TallyPages.write(jobs);
                Batch day = new Batch();
                for (int page = 0; page < pages.size(); page++) {
                    day.put(keys.tallies(today.minusDays(ago), page), pages.get(page));
                }
                past.commit(day);
                closed.put(today.minusDays(ago), pages.size());
            }
            Batch rest = new Batch().put(keys.closedDays(), new ClosedDays(today, closed).write());
            jobs.forEach(job -> rest.put(keys.job(job.name()), JobJson.store(job)));
            past.commit(rest);
        }
    }

    private static Job ran(Job job, Duration took, boolean failed, Duration late) {
        Tally.Sums sums = job.state().tally().sums().add(Tally.Count.FIRED, 1).add(Tally.Times.LATENESS, late);
        if (failed) {
            sums.add(Tally.Count.FAILED, 1).add(Tally.Count.BROKEN, 1);
        } else {
            sums.add(Tally.Count.SUCCEEDED, 1)
                    .add(Tally.Count.KEPT, 1)
                    .add(Tally.Count.SUCCESS_MILLIS, took.toMillis())
                    .add(Tally.Times.DURATION, took);
        }
        return job.with(job.state().with().tally(sums.tally()).build());
    }
}
