package io.dkron.core.engine;

import static io.dkron.core.engine.StoredKinds.CLOSED_HOURS;
import static io.dkron.core.engine.StoredKinds.HOURLY_TOTALS;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.execution.ExecutionState;
import io.dkron.core.job.Job;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.report.ClosedHours;
import io.dkron.core.report.HourlyCount;
import io.dkron.core.report.HourlyTotals;
import io.dkron.core.store.Batch;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Keys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HourlyTotalsTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final Bench bench = Bench.led();
    private final Keys keys = bench.layout.keys();
    private final HourlyTotals totals = new HourlyTotals(
            page -> bench.store.get(HOURLY_TOTALS.key(keys, page)).map(Entry::value));

    @BeforeEach
    void twoJobsInTheMiddleOfAnHour() {
        bench.pass(Duration.between(
                bench.now, ClosedHours.start(ClosedHours.hour(bench.now) + 1).plusSeconds(1_800)));
        bench.save(Bench.manual("a"));
        bench.save(Bench.manual("b"));
    }

    private Optional<Entry> list() {
        return bench.store.get(CLOSED_HOURS.prefix(keys));
    }

    private List<HourlyCount> count(int hours, String... names) {
        List<Job> jobs = Stream.of(names).map(bench::job).toList();
        Optional<ClosedHours> stored = list().map(entry -> ClosedHours.read(entry.value()));
        return totals.count(ClosedHours.resume(stored, jobs, bench.now), jobs, hours, bench.now);
    }

    private void run(String job, long times, ExecutionState end) {
        for (int i = 0; i < times; i++) {
            bench.run(job);
            bench.finishAll(end);
        }
    }

    private List<Entry> pages() {
        return bench.store.list(HOURLY_TOTALS.prefix(keys), "", 1_000).entries();
    }

    @Test
    void p19EachRunCountsOnceInItsHourAcrossRestartsAndTheRecordsStayBounded() {
        Random random = new Random(1);
        List<Long> failures = new ArrayList<>();
        for (int hour = 0; hour < 2 * ClosedHours.KEPT; hour++) {
            bench.now = bench.now.plus(HOUR);
            if (random.nextInt(10) == 0) {
                bench.restart(Reason.DOWN);
            }
            failures.add((long) random.nextInt(3));
            run("a", failures.get(hour), ExecutionState.FAILED);
            assertThat(count(1, "a").get(0).failed()).isEqualTo(failures.get(hour));
        }

        assertThat(count(ClosedHours.KEPT, "a", "b"))
                .allMatch(HourlyCount::complete)
                .extracting(HourlyCount::failed)
                .isEqualTo(failures.subList(ClosedHours.KEPT, failures.size()));
        assertThat(pages()).hasSizeLessThanOrEqualTo(ClosedHours.KEPT + 1);
    }

    @Test
    void onlyTheGivenJobsCountWithAllTheirRuns() {
        run("a", 25, ExecutionState.SUCCESS);
        run("b", 2, ExecutionState.FAILED);
        bench.pass(HOUR);
        run("b", 1, ExecutionState.SUCCESS);

        assertThat(count(2, "a", "b")).extracting(HourlyCount::succeeded).containsExactly(25L, 1L);
        assertThat(count(2, "b")).extracting(HourlyCount::succeeded).containsExactly(0L, 1L);
        assertThat(count(2, "a")).extracting(HourlyCount::failed).containsExactly(0L, 0L);
    }

    @Test
    void theEndOfAnHourCausesNoCommitOfItsOwn() {
        run("a", 1, ExecutionState.SUCCESS);
        bench.pass(HOUR); // the records of requests expire
        long version = bench.store.get(keys.leader()).orElseThrow().version();

        bench.pass(HOUR);

        assertThat(bench.store.get(keys.leader()).orElseThrow().version()).isEqualTo(version);
        assertThat(count(3, "a")).extracting(HourlyCount::succeeded).containsExactly(1L, 0L, 0L);
    }

    @Test
    void hoursInWhichAnEarlierVersionLedCountTheLastRunsAndSaySo() {
        run("a", 1, ExecutionState.SUCCESS);
        byte[] untouched = list().orElseThrow().value();
        bench.pass(HOUR);
        run("a", 2, ExecutionState.SUCCESS);
        Batch rollback = new Batch().put(CLOSED_HOURS.prefix(keys), untouched);
        pages().forEach(page -> rollback.delete(page.key()));
        bench.store.commit(rollback);
        assertThat(count(2, "a")).noneMatch(HourlyCount::complete);

        bench.restart(Reason.DOWN);
        bench.pass(HOUR);
        run("a", 30, ExecutionState.SUCCESS);
        run("b", 1, ExecutionState.SUCCESS);

        assertThat(count(3, "a")).extracting(HourlyCount::complete).containsExactly(false, false, true);
        assertThat(count(1, "a", "b").get(0).succeeded()).isEqualTo(31);
    }

    @Test
    void anHourWhoseRecordIsMissingCountsTheLastRuns() {
        run("a", 3, ExecutionState.FAILED);
        bench.pass(HOUR);
        run("a", 1, ExecutionState.FAILED);
        bench.store.commit(new Batch().delete(pages().get(0).key()));

        assertThat(count(2, "a"))
                .noneMatch(HourlyCount::complete)
                .extracting(HourlyCount::failed)
                .containsExactly(3L, 1L);
    }

    @Test
    void p17RunsOfAClockThatWasAheadCountOnce() {
        run("a", 1, ExecutionState.FAILED);
        bench.pass(Duration.ofDays(365));
        run("a", 2, ExecutionState.FAILED);
        bench.pass(HOUR);
        run("a", 1, ExecutionState.FAILED);
        bench.setClockBack(Duration.ofDays(365));
        bench.pass(HOUR);
        run("a", 5, ExecutionState.FAILED);

        assertThat(count(3, "a")).extracting(HourlyCount::failed).containsExactly(1L, 3L, 5L);
    }

    @Test
    void missedRunsCountInTheHoursInWhichTheyWereDue() {
        bench.save(Bench.every("often", 600));
        bench.now = bench.now.plus(Duration.ofMinutes(125));
        bench.restart(Reason.DOWN);

        assertThat(count(3, "often")).extracting(HourlyCount::missed).containsExactly(2L, 6L, 4L);
    }
}
