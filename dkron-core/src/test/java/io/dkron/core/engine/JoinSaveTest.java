package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.daily;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobJson;
import io.dkron.core.job.JobState;
import io.dkron.core.json.Profile;
import io.dkron.core.schedule.WorkCalendar;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.time.Period;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JoinSaveTest {
    private final RunBench runs = new RunBench();

    @BeforeEach
    void create() {
        runs.save("sales", daily(2));
        runs.save("stock", daily(3));
        runs.save("rates", "'schedule':'0 0 1,2 * * *'");
        runs.save("load", "'parent_job':'sales'");
        runs.save("full", "'needs':[{'job':'sales','when':{'mode':'full'}}]");
        runs.save("below-full", "'parent_job':'full'");
    }

    private String save(String fields) {
        return save("report", fields);
    }

    private Job job(String name, String fields) {
        byte[] json = ("{'name':'" + name + "','executor':'shell'," + fields + "}")
                .replace('\'', '"')
                .getBytes(StandardCharsets.UTF_8);
        return new Job(
                JobJson.parse(json, JobJson.Reading.of(Profile.V4, any -> false))
                        .definition(),
                JobState.created("old", runs.bench.now));
    }

    private String restore(Job... jobs) {
        return answer(runs.queue.ask(request -> new Event.Restore(runs.bench.now, request, List.of(jobs), false)));
    }

    private String save(String name, String fields) {
        var job = job(name, fields).definition();
        Outcome outcome = runs.queue.ask(
                request -> new Event.Save(runs.bench.now, request, job, List.of(), Condition.NONE, false, false));
        return answer(outcome);
    }

    private static String answer(Outcome outcome) {
        if (outcome instanceof Outcome.Invalid invalid) {
            return invalid.problems().getFirst().message();
        }
        return outcome.done() ? "saved" : outcome.toString();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'needs':[{'job':'sales'},{'job':'rates'}]                          | or set join_newest
            'needs':[{'job':'load'},{'job':'rates'}]                           | or set join_newest
            'needs':[{'job':'sales'},{'job':'rates'}],'join_newest':true       | saved
            'needs':[{'job':'sales'},{'job':'rates'}],'join_period':'day'      | saved
            'needs':[{'job':'sales'},{'job':'rates'}],'join':'any'             | saved
            'needs':[{'job':'sales'},{'job':'stock'}]                          | saved
            'needs':[{'job':'sales'},{'job':'load'}]                           | saved
            'needs':[{'job':'sales'},{'job':'stock'}],'round_starts_with':'stock' | such as sales
            'needs':[{'job':'sales'},{'job':'load'}],'round_starts_with':'sales'  | only for a join by round
            'needs':[{'job':'full','optional':true}]                           | no effect on the only parent
            'needs':[{'job':'full'},{'job':'load','optional':true}]            | no condition can leave out load
            'needs':[{'job':'load'},{'job':'below-full','optional':true}]      | saved
            """)
    void aJoinThatWouldSurpriseItsAuthorIsRefused(String fields, String answer) {
        assertThat(save(fields)).contains(answer);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            sales | 'schedule':'@hourly'                               | parents of report different intervals
            sales | 'schedule':'@manually'                             | parents of report different intervals
            load  | 'parent_job':'rates'                               | parents of report different intervals
            sales | 'schedule':'0 0 5 * * *'                           | saved
            sales | 'schedule':'0 0 2 * * *','disabled':true           | saved
            load  | 'parent_job':'stock'                               | saved
            """)
    void anEditAboveAJoinMustLeaveItItsRoundsUnlessItsAuthorHasChosen(String job, String edit, String answer) {
        String join = "'needs':[{'job':'load'},{'job':'stock'}]";
        assertThat(save(join)).isEqualTo("saved");

        assertThat(save(job, edit)).contains(answer);

        assertThat(save(join + ",'join_newest':true")).isEqualTo("saved");
        assertThat(save(job, edit)).isEqualTo("saved");
    }

    private String setHolidays(Stream<LocalDate> days) {
        Optional<WorkCalendar> calendar = Optional.of(WorkCalendar.of(
                "closed", Map.of("days", days.map(LocalDate::toString).toList())));
        return answer(runs.queue.ask(
                request -> EngineSamples.changeCalendar(runs.bench.now, request, "closed", calendar, Condition.NONE)));
    }

    @Test
    void aCalendarMustLeaveAJoinItsRoundsUnlessItsAuthorHasChosen() {
        String join = "'needs':[{'job':'load'},{'job':'stock'}]";
        LocalDate today = LocalDate.ofInstant(runs.bench.now, ZoneOffset.UTC);
        List<LocalDate> everyOtherDay =
                today.datesUntil(today.plusDays(30), Period.ofDays(2)).toList();
        assertThat(setHolidays(Stream.of(today.plusDays(2)))).isEqualTo("saved");
        assertThat(save("sales", daily(2) + ",'exclude':['closed']")).isEqualTo("saved");
        assertThat(save(join)).isEqualTo("saved");

        assertThat(setHolidays(Stream.of(today.plusDays(2), today.plusDays(4)))).isEqualTo("saved");
        assertThat(setHolidays(everyOtherDay.stream())).contains("parents of report different intervals");

        assertThat(save(join + ",'join_period':'week'")).isEqualTo("saved");
        assertThat(setHolidays(everyOtherDay.stream())).isEqualTo("saved");
    }

    @Test
    void aRestoreMustLeaveAJoinItsRounds() {
        assertThat(save("'needs':[{'job':'load'},{'job':'stock'}]")).isEqualTo("saved");
        Job sales = job("sales", "'schedule':'@hourly'");

        assertThat(restore(sales)).contains("parents of report different intervals");
        assertThat(restore(job("load", "'parent_job':'new'"), job("new", "'schedule':'@hourly'")))
                .contains("parents of report different intervals");
        assertThat(restore(sales, job("stock", "'schedule':'@hourly'"))).isEqualTo("saved");
    }

    @Test
    void aCycleThroughAJoinIsReportedAsOne() {
        assertThat(save("'needs':[{'job':'load'},{'job':'stock'}]")).isEqualTo("saved");

        assertThat(save("sales", "'needs':[{'job':'report'},{'job':'rates'}],'join_newest':true"))
                .contains("makes a cycle");
    }

    @Test
    void aStoredJoinOfTheNewestRunsStaysOne() {
        String join = "'needs':[{'job':'sales'},{'job':'rates'}]";
        assertThat(restore(job("report", join))).isEqualTo("saved");

        assertThat(save(join + ",'retries':1")).isEqualTo("saved");
        assertThat(save("rates", "'schedule':'@hourly'")).isEqualTo("saved");
    }
}
