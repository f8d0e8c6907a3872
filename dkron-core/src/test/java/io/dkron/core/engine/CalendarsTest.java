package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.execution.ExecutionState;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.schedule.DayRules;
import io.dkron.core.schedule.WorkCalendar;
import io.dkron.core.store.Limits;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CalendarsTest {
    private final Bench bench = Bench.led(new Limits(32, 256 << 10, 128 << 10));

    private static JobDefinition.Builder daily(String name) {
        return Bench.manual(name)
                .schedule("0 0 9 * * *")
                .days(new DayRules(List.of("c"), List.of(), DayRules.OnExcluded.SKIP, 1));
    }

    private Request change(Optional<List<String>> days, Condition condition) {
        Request request = bench.request();
        bench.step(EngineSamples.changeCalendar(
                bench.now, request, "c", days.map(all -> WorkCalendar.of("c", Map.of("days", all))), condition));
        return request;
    }

    private void set(String... days) {
        change(Optional.of(List.of(days)), Condition.NONE);
    }

    private String next(String job) {
        return bench.job(job).state().next().map(Instant::toString).orElse("");
    }

    @Test
    void aChangeMovesNextInItsCommitAndAFreedDayRunsNothingLate() {
        set();
        bench.save(daily("a"));
        int commits = bench.all(Effect.Commit.class).size();
        set("03-02", "03-03");
        assertThat(bench.all(Effect.Commit.class)).hasSize(commits + 1);
        assertThat(next("a")).startsWith("2026-03-04");
        bench.pass(Duration.ofHours(23).plusSeconds(1));
        set();
        assertThat(next("a")).startsWith("2026-03-03");
        assertThat(bench.orders).isEmpty();
        assertThat(bench.job("a").state().missedCount()).isZero();
    }

    @Test
    void p5TheNextLeaderFinishesAChangeThatWasCutShort() {
        set();
        IntStream.range(10, 90).forEach(i -> bench.save(daily("j" + i)));
        bench.holdCommits = true;
        set("03-02");
        bench.commit(bench.held.remove(0));
        assertThat(next("j89")).startsWith("2026-03-02");
        bench.holdCommits = false;
        bench.now = Instant.parse("2026-03-02T09:00:01Z");
        bench.restart(Reason.DOWN);
        assertThat(next("j89")).startsWith("2026-03-03");
        assertThat(bench.orders).isEmpty();
    }

    @Test
    void jobsAndCalendarsStayConsistent() {
        assertThat(bench.save(daily("a"))).isInstanceOf(Outcome.Invalid.class);
        set();
        bench.save(daily("a"));
        assertThat(bench.answer(change(Optional.empty(), Condition.NONE)))
                .isEqualTo(new Outcome.RecordInUse("calendar", "c", "a"));
        assertThat(bench.answer(change(Optional.of(List.of("01-01")), Condition.revision(5))))
                .isEqualTo(new Outcome.RecordChanged("calendar", "c"));
    }

    @Test
    void aChangeAppliesToTheRevisionThatTheApiShows() {
        set("01-01");
        long shown = WorkCalendar.of("c", Map.of("days", List.of("01-01"))).revision();

        assertThat(bench.answer(change(Optional.of(List.of("01-02")), Condition.ABSENT)))
                .isInstanceOf(Outcome.RecordChanged.class);
        assertThat(bench.answer(change(Optional.of(List.of("01-02")), Condition.revision(shown))))
                .isEqualTo(new Outcome.Done());
        assertThat(bench.answer(change(Optional.of(List.of("01-02")), Condition.revision(shown))))
                .as("a repetition")
                .isEqualTo(new Outcome.Done());
        assertThat(bench.answer(change(Optional.empty(), Condition.revision(shown))))
                .isInstanceOf(Outcome.RecordChanged.class);
    }

    @Test
    void afterCountsFromTheEndOfTheLastRunAndSurvivesAnOutage() {
        bench.save(Bench.manual("a").schedule("@after 5m"));
        bench.pass(Duration.ofMinutes(5));
        bench.pass(Duration.ofMinutes(17));
        assertThat(bench.orders).hasSize(1);
        assertThat(next("a")).isEmpty();
        bench.finishAll(ExecutionState.FAILED);
        assertThat(next("a")).isEqualTo("2026-03-01T10:27:00Z");
        bench.now = Instant.parse("2026-03-01T10:30:00Z");
        bench.restart(Reason.DOWN);
        assertThat(bench.job("a").state().missedCount()).isOne();
        assertThat(next("a")).isEqualTo("2026-03-01T10:32:00Z");
    }

    @Test
    void noRunIsMovedBeyondTheYear9999() {
        WorkCalendar eve = WorkCalendar.of("eve", Map.of("days", List.of("12-31")));
        bench.step(EngineSamples.changeCalendar(bench.now, bench.request(), "eve", Optional.of(eve), Condition.NONE));

        bench.save(Bench.manual("last")
                .schedule("0 0 12 31 12 *")
                .startsAt(Optional.of(Instant.parse("9999-12-01T00:00:00Z")))
                .set(JobFields.EXCLUDE, List.of("eve"))
                .set(JobFields.ON_EXCLUDED, DayRules.OnExcluded.AFTER));

        assertThat(bench.job("last").state().next()).isEmpty();
    }
}
