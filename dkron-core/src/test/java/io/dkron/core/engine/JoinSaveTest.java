package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.daily;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.StepReason;
import io.dkron.core.job.JobJson;
import io.dkron.core.json.Profile;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JoinSaveTest {
    private final VerdictBench pipeline = new VerdictBench();
    private final RunBench runs = pipeline.days.runs;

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
        byte[] json = ("{'name':'report','executor':'shell'," + RunBench.NEAR + "," + fields + "}")
                .replace('\'', '"')
                .getBytes(StandardCharsets.UTF_8);
        var job = JobJson.parse(json, JobJson.Reading.of(Profile.V4, any -> false))
                .definition();
        Outcome outcome = runs.queue.ask(
                request -> new Event.Save(runs.bench.now, request, job, List.of(), Condition.NONE, false, false));
        return outcome instanceof Outcome.Invalid invalid
                ? invalid.problems().getFirst().message()
                : "saved";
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

    private List<String> reportsUntil(int day) {
        return pipeline.during(() -> pipeline.until(day, 12)).stream()
                .filter(run -> run.startsWith("report"))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aJoinThatLosesItsRoundsIsSkippedUntilItsAuthorChooses(boolean hasRun) {
        String join = "'needs':[{'job':'sales'},{'job':'stock'}]";
        assertThat(save(join)).isEqualTo("saved");
        if (hasRun) {
            assertThat(reportsUntil(2)).containsExactly("report 03-02");
        }
        runs.save("stock", "'schedule':'0 0 1,7 * * *'");

        assertThat(reportsUntil(3)).isEmpty();
        assertThat(pipeline.chains.all().getFirst().state()).isEqualTo(ChainRun.State.INCOMPLETE);
        assertThat(pipeline.chains.stored.steps(pipeline.chains.all().getFirst()))
                .anyMatch(step -> step.reason().code().equals(StepReason.NO_ROUND));

        assertThat(save(join + ",'join_newest':true")).isEqualTo("saved");
        assertThat(reportsUntil(4)).containsExactly("report 03-04");
    }

    @Test
    void aJoinKeepsItsRoundsIfAllParentsGetANewInterval() {
        assertThat(save("'needs':[{'job':'sales'},{'job':'stock'}]")).isEqualTo("saved");
        pipeline.until(2, 23);
        runs.save("sales", "'schedule':'0 0 2,14 * * *'");
        runs.save("stock", "'schedule':'0 0 3,15 * * *'");

        assertThat(reportsUntil(4)).containsExactly("report 03-03", "report 03-03", "report 03-04");
    }

    @Test
    void aStoredJoinWithoutRoundsCanStillBeEdited() {
        String join = "'needs':[{'job':'sales'},{'job':'stock'}]";
        assertThat(save(join)).isEqualTo("saved");
        runs.save("stock", "'schedule':'@hourly'");

        assertThat(save(join + ",'retries':1")).isEqualTo("saved");
    }
}
