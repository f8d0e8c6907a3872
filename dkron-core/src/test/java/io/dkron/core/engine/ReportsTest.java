package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.execution.ExecutionState;
import io.dkron.core.job.Concurrency;
import io.dkron.core.job.Job;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.job.RetryPolicy;
import io.dkron.core.job.Tally;
import io.dkron.core.report.ClosedDays;
import io.dkron.core.report.DailyCount;
import io.dkron.core.report.Figures;
import io.dkron.core.report.Report;
import io.dkron.core.report.ReportPeriod;
import io.dkron.core.report.ReportRange;
import io.dkron.core.report.ReportReader;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReportsTest {
    private final Bench bench = Bench.led();

    private ReportReader reader() {
        return new ReportReader(bench.store, bench.layout.keys(), ClosedDays.day(bench.now));
    }

    private ReportRange range(String text) {
        return ReportRange.parse(text, ClosedDays.day(bench.now)).orElseThrow();
    }

    @Test
    void anyPeriodOf400DaysHasWhatHappenedInItWhateverWasPrunedOrDown() {
        bench.save(Bench.manual("a"));
        Random random = new Random(1);
        List<Long> failures = new ArrayList<>();
        for (int day = 0; day < 500; day++) {
            bench.now = bench.now.plus(Duration.ofDays(1));
            long runs = day == 499 ? 1 : random.nextInt(3);
            if (runs == 2) {
                bench.restart(Reason.DOWN);
            } else if (runs == 1) {
                bench.pass(Duration.ZERO);
            }
            for (int i = 0; i < runs; i++) {
                bench.run("a");
                bench.finishAll(ExecutionState.FAILED);
            }
            failures.add(runs);
        }
        assertThat(reader().overTime(List.of(bench.job("a")), range("400d"), ReportPeriod.DAY)
                        .rows())
                .extracting(row -> row.now().sums().get(Tally.Count.FAILED))
                .isEqualTo(failures.subList(100, 500));
        Report.Row total =
                reader().of(List.of(bench.job("a")), range("30d"), job -> "").total();
        assertThat(Figures.of(total.before()))
                .containsEntry("failed", failures.subList(440, 470).stream().reduce(0L, Long::sum));
        assertThat(bench.store.list("dkron/_dkron/tallies/2026-04", "", 10).entries())
                .isEmpty();
    }

    @Test
    void weeksAndMonthsBeginWithTheCalendarAndAddUpAllJobs() {
        bench.save(Bench.manual("a"));
        bench.save(Bench.manual("b"));
        for (int day = 0; day < 70; day++) {
            bench.pass(Duration.ofDays(1));
            bench.run("a");
            bench.run("b");
            bench.finishAll(ExecutionState.FAILED);
        }
        List<Job> jobs = List.of(bench.job("a"), bench.job("b"));
        List<Report.Row> weeks =
                reader().overTime(jobs, range("64d"), ReportPeriod.WEEK).rows();
        assertThat(weeks.get(0).name()).isEqualTo(range("64d").from().toString());
        assertThat(weeks.subList(1, 9)).allSatisfy(week -> {
            assertThat(LocalDate.parse(week.name()).getDayOfWeek()).isEqualTo(DayOfWeek.MONDAY);
            assertThat(Figures.of(week.now())).containsEntry("failed", 14L);
        });
        List<Report.Row> months =
                reader().overTime(jobs, range("64d"), ReportPeriod.MONTH).rows();
        assertThat(months.get(1).name()).endsWith("-01");
        assertThat(months.stream()
                        .mapToLong(row -> row.now().sums().get(Tally.Count.FAILED))
                        .sum())
                .isEqualTo(128);
    }

    @Test
    void theLargestSlowdownComesFirstUnlessItIsBelowASecond() {
        List<Report.Row> rows = List.of(
                meanOf("tiny", 10, 500),
                new Report.Row("new", 1, successOf(5_000), Tally.NONE),
                meanOf("long", 100_000, 150_000),
                meanOf("doubled", 2_000, 4_000));
        assertThat(new Report(range("7d"), Optional.empty(), rows.get(0), rows)
                        .bySlowdown()
                        .rows())
                .extracting(Report.Row::name)
                .containsExactly("doubled", "long", "tiny", "new");
    }

    private static Report.Row meanOf(String name, long beforeMillis, long nowMillis) {
        return new Report.Row(name, 1, successOf(nowMillis), successOf(beforeMillis));
    }

    private static Tally successOf(long millis) {
        return Tally.NONE
                .sums()
                .add(Tally.Count.SUCCEEDED, 1)
                .add(Tally.Count.SUCCESS_MILLIS, millis)
                .tally();
    }

    @Test
    void dailyCountsHaveEachAttemptOnEachNodeOfTheGivenJobs() {
        bench.members(bench.member("node1", Map.of("r", "w")), bench.member("node2", Map.of("r", "w")));
        bench.save(Bench.manual("both").tags(Map.of("r", "w")));
        bench.save(Bench.manual("retried").tags(Map.of("r", "w:1")).retry(new RetryPolicy(1, "5s", "5s", 1, 0)));
        LocalDate first = ClosedDays.day(bench.now);
        bench.run("both");
        bench.finishAll(ExecutionState.SUCCESS);
        bench.pass(Duration.ofDays(2));
        bench.run("retried");
        bench.finishAll(ExecutionState.FAILED);
        bench.pass(Duration.ofMinutes(1));
        bench.finishAll(ExecutionState.SUCCESS);
        bench.run("both");
        bench.finishAll(ExecutionState.FAILED);
        bench.run("both");
        bench.finishAll(ExecutionState.CANCELLED);

        assertThat(reader().executions(List.of(bench.job("both"), bench.job("retried")), 4))
                .containsExactly(
                        new DailyCount(first.minusDays(1), 0, 0),
                        new DailyCount(first, 2, 0),
                        new DailyCount(first.plusDays(1), 0, 0),
                        new DailyCount(first.plusDays(2), 1, 3));
        assertThat(reader().executions(List.of(bench.job("retried")), 1))
                .containsExactly(new DailyCount(first.plusDays(2), 1, 1));
    }

    @Test
    void p17DaysAreCountedAgainAfterAClockThatWasAYearAhead() {
        bench.save(Bench.manual("a"));
        bench.run("a");
        bench.finishAll(ExecutionState.FAILED);
        bench.pass(Duration.ofDays(365));
        bench.setClockBack(Duration.ofDays(365));
        for (int day = 0; day < 3; day++) {
            bench.pass(Duration.ofDays(1));
            bench.run("a");
            bench.finishAll(ExecutionState.FAILED);
        }
        assertThat(reader().overTime(List.of(bench.job("a")), range("4d"), ReportPeriod.DAY)
                        .rows())
                .extracting(row -> row.now().sums().get(Tally.Count.FAILED))
                .containsExactly(1L, 1L, 1L, 1L);
    }

    @Test
    void eachDueInstantIsCountedByItsFate() {
        bench.save(Bench.every("a", 100).concurrency(Concurrency.FORBID));
        bench.passInSeconds(250);
        bench.finishAll(ExecutionState.SUCCESS);
        bench.now = bench.now.plusSeconds(340);
        bench.restart(Reason.DOWN);
        assertThat(Figures.of(bench.job("a").state().tally()))
                .containsAllEntriesOf(Map.of(
                        "due",
                        5L,
                        "ran",
                        1L,
                        "skipped",
                        1L,
                        "missed_down",
                        3L,
                        "duration_mean_ms",
                        150_100L,
                        "success_rate",
                        new BigDecimal("0.2500")));
    }

    @Test
    void aFiringThatFoundNoNodeWasNotOnTime() {
        bench.save(Bench.every("a", 100).tags(Map.of("nobody", "here")));
        bench.save(Bench.every("b", 100));
        bench.passInSeconds(150);
        bench.finishAll(ExecutionState.SUCCESS);

        assertThat(bench.job("a").state().tally().sums().get(Tally.Count.FAILED))
                .isOne();
        assertThat(bench.job("a").state().tally().sums().quantile(Tally.Times.LATENESS, 0.5))
                .isEmpty();
        assertThat(bench.job("b").state().tally().sums().quantile(Tally.Times.LATENESS, 0.5))
                .isPresent();
    }

    @Test
    void percentilesAreWithinATenth() {
        Tally.Sums sums = Tally.NONE.sums();
        IntStream.rangeClosed(1, 1_000).forEach(seconds -> sums.add(Tally.Times.DURATION, Duration.ofSeconds(seconds)));
        assertThat(sums.tally().sums().quantile(Tally.Times.DURATION, 0.5).orElseThrow())
                .isBetween(450_000L, 550_000L);
        assertThat(sums.tally().sums().quantile(Tally.Times.DURATION, 0.95).orElseThrow())
                .isBetween(855_000L, 1_045_000L);
    }

    @Test
    void aCellThatBeginsLikeAFormulaStaysText() throws IOException {
        StringBuilder csv = new StringBuilder();
        Report.writeCsv(
                csv,
                Stream.of("=1+\"1\"", " @a", "x;-2", "a-b")
                        .map(name -> new Report.Row(name, 1, Tally.NONE, Tally.NONE))
                        .toList());
        assertThat(csv.toString().lines().skip(1).map(line -> line.split(",")[0]))
                .containsExactly("\"'=1+\"\"1\"\"\"", "\"' @a\"", "\"x;'-2\"", "\"a-b\"");
    }
}
