package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.schedule.DayRules;
import io.dkron.core.schedule.WorkCalendar;
import io.dkron.core.store.Limits;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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

    /** It is due on the 3rd of each month at 09:00. The bench starts on 1 March at 10:00. */
    private static JobDefinition.Builder monthly(DayRules.OnExcluded move) {
        return Bench.manual("pay").schedule("0 0 9 3 * *").days(new DayRules(List.of("c"), List.of(), move, 1));
    }

    private void passUntilNoonOf(int day) {
        Instant noon = Instant.parse("2026-03-01T12:00:00Z").plus(Duration.ofDays(day - 1L));
        while (bench.now.isBefore(noon)) {
            bench.pass(Duration.ofHours(1));
            bench.finishAll(ExecutionState.SUCCESS);
        }
    }

    /** The days on which it has run by 9 March, under a new leader. */
    private List<String> paidInMarch() {
        bench.restart(Reason.NO_LEADER);
        passUntilNoonOf(9);
        assertThat(next("pay")).startsWith("2026-04-03");
        assertThat(bench.job("pay").state().missedCount()).isZero();
        return bench.executions("pay").stream()
                .map(run -> run.scheduledAt().orElseThrow().toString().substring(5, 10))
                .toList();
    }

    @Test
    void p18ExcludingADayAfterItsRunDoesNotRepeatIt() {
        set();
        bench.save(monthly(DayRules.OnExcluded.AFTER));
        passUntilNoonOf(3);
        set("03-03");
        set("03-03", "03-04");

        assertThat(paidInMarch()).containsExactly("03-03");
    }

    @Test
    void p18ExtendingTheHolidayAfterAMovedRunDoesNotRepeatIt() {
        set("03-03");
        bench.save(monthly(DayRules.OnExcluded.AFTER));
        passUntilNoonOf(4);
        set("03-03", "03-04");

        assertThat(paidInMarch()).containsExactly("03-04");
    }

    @Test
    void p18FreeingADayDoesNotRepeatARunThatWasEarly() {
        set("03-03");
        bench.save(monthly(DayRules.OnExcluded.BEFORE));
        passUntilNoonOf(2);
        set();

        assertThat(paidInMarch()).containsExactly("03-02");
    }

    @Test
    void p18EditsOfTheJobDoNotRepeatARunThatWasEarly() {
        set("03-03");
        bench.save(monthly(DayRules.OnExcluded.BEFORE));
        passUntilNoonOf(2);
        bench.save(monthly(DayRules.OnExcluded.SKIP));
        bench.save(monthly(DayRules.OnExcluded.AFTER));
        bench.save(monthly(DayRules.OnExcluded.SKIP).days(DayRules.NONE));

        assertThat(paidInMarch()).containsExactly("03-02");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void p18AnotherSpellingOfTheSameTimesDoesNotRepeatARun(boolean inOneSave) {
        set("03-03");
        bench.save(monthly(DayRules.OnExcluded.BEFORE));
        passUntilNoonOf(2);
        if (!inOneSave) {
            bench.save(monthly(DayRules.OnExcluded.AFTER));
        }
        bench.save(monthly(DayRules.OnExcluded.AFTER).schedule("0 0 9 3 * ?").timezone("Europe/London"));
        bench.save(monthly(DayRules.OnExcluded.AFTER).timezone("UTC"));

        assertThat(paidInMarch()).containsExactly("03-02");
    }

    @ParameterizedTest
    @CsvSource({"SKIP, 06-09, 3", "AFTER, 03-03, 4", "BEFORE, 03-03, 2"})
    void p18ARunThatWaitsForItsNodeOutlastsEditsThatDoNotMoveIt(DayRules.OnExcluded move, String holiday, int day) {
        set(holiday);
        bench.members(bench.member("node1"), bench.member("node2", MemberStatus.FAILED));
        JobDefinition.Builder job = monthly(move).tags(Map.of("n", "node2")).set(JobFields.MISFIRE_GRACE, "unlimited");
        bench.save(job);
        passUntilNoonOf(day);

        set(holiday, "06-10");
        bench.save(job.timezone("UTC").set(JobFields.EXPIRES_AT, Optional.of(Instant.parse("2030-01-01T00:00:00Z"))));
        assertThat(bench.executions("pay")).isEmpty();
        bench.members(bench.member("node1"), bench.member("node2"));

        assertThat(bench.orders).hasSize(1);
        assertThat(paidInMarch()).containsExactly("03-0" + day);
    }

    @Test
    void p18APostponedRunWhoseDayIsFreedRunsOnTheNextFreeDay() {
        set("03-03", "03-04", "03-05", "03-06");
        bench.save(monthly(DayRules.OnExcluded.AFTER));
        passUntilNoonOf(4);
        set();

        assertThat(paidInMarch()).containsExactly("03-05");
    }

    @Test
    void p18ARunThatCanNoLongerBeEarlyRunsOnTheNextFreeDay() {
        set();
        bench.save(monthly(DayRules.OnExcluded.BEFORE));
        passUntilNoonOf(2);
        set("03-03");

        assertThat(paidInMarch()).containsExactly("03-04");
    }

    @Test
    void p18UndoingAnEditPutsTheRunBackOnItsDay() {
        set();
        bench.save(monthly(DayRules.OnExcluded.BEFORE));
        passUntilNoonOf(1);
        set("03-02", "03-03");
        assertThat(next("pay")).startsWith("2026-03-04");
        set();

        assertThat(paidInMarch()).containsExactly("03-03");
    }

    @Test
    void p18AJobThatWasCreatedAfterItsEarlyDayHasNotRun() {
        set("03-02", "03-03");
        bench.save(monthly(DayRules.OnExcluded.BEFORE));
        set("03-02", "03-03", "03-04");
        set();

        assertThat(paidInMarch()).containsExactly("03-03");
    }

    /** Only Monday to Friday are ever excluded, so the run for a Wednesday stays between Sunday and Saturday. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void p18EachWeekHasOneRunWhateverIsEdited(long seed) {
        Random random = new Random(seed);
        List<String> weekdays = List.of("MON", "TUE", "WED", "THU", "FRI");
        Instant end = Instant.parse("2026-03-08T00:00:00Z").plus(Duration.ofDays(7 * 30));
        List<Long> weeks = new ArrayList<>();
        set();
        bench.save(monthly(DayRules.OnExcluded.AFTER).schedule("0 0 9 * * WED"));

        bench.pass(Duration.ofHours(11));
        while (bench.now.isBefore(end)) { // at 09:00 and at 21:00
            bench.orders.forEach(order -> weeks.add(
                    Duration.between(Bench.START.minusSeconds(7200), bench.now).toDays() / 7));
            bench.finishAll(ExecutionState.SUCCESS);
            if (random.nextInt(4) == 0) {
                DayRules.OnExcluded move =
                        random.nextBoolean() ? DayRules.OnExcluded.AFTER : DayRules.OnExcluded.BEFORE;
                bench.save(monthly(move).schedule("0 0 9 * * WED"));
            } else {
                List<String> closed =
                        weekdays.stream().filter(day -> random.nextInt(3) > 0).toList();
                WorkCalendar calendar = WorkCalendar.of("c", Map.of("weekdays", closed));
                bench.step(EngineSamples.changeCalendar(
                        bench.now, bench.request(), "c", Optional.of(calendar), Condition.NONE));
            }
            bench.pass(Duration.ofHours(12));
        }

        assertThat(weeks).startsWith(LongStream.rangeClosed(0, 30).boxed().toArray(Long[]::new));
    }

    @Test
    void aDailyJobRunsOnADayThatIsFreedAfterItsRunWasMerged() {
        set("03-03");
        bench.save(daily("a").set(JobFields.ON_EXCLUDED, DayRules.OnExcluded.BEFORE));
        passUntilNoonOf(2);
        set();

        assertThat(next("a")).startsWith("2026-03-03");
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
