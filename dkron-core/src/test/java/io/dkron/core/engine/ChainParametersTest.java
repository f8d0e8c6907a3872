package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.daily;
import static io.dkron.core.engine.PipelineBench.march;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.job.Alert;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.MissedFirings;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A follower works on its parents' results, so the parameters of its chain run decide which work it does. */
class ChainParametersTest {
    private static final String REQUIRED = "'params':{'region':{'type':'string'}}";

    private final VerdictBench pipeline = new VerdictBench();
    private final PipelineBench days = pipeline.days;
    private final Bench bench = pipeline.bench;

    ChainParametersTest() {
        days.runs.save("extract", daily(2), "'params':{'region':{'default':'eu'}}");
    }

    @ParameterizedTest
    @CsvSource({"eu,eu,1", "us,us,1", "eu,us,2", "us,eu,2", "us,asia,2"})
    void p31AQueuedResumeGivesWayOnlyToAChainRunWithItsParameters(String resumed, String other, int runs) {
        RunOrder holder = queueResume(resumed);

        extract(other);

        assertThat(pipeline.during(() -> pipeline.end(holder)))
                .filteredOn("load 02-28"::equals)
                .hasSize(runs);
        for (String region : List.of(resumed, other)) {
            assertThat(pipeline.reader
                            .verdicts()
                            .forRun(new JobName("extract"), Map.of("region", region))
                            .isDone(bench.job("extract"), march(0, 2), true))
                    .as(region)
                    .isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({"eu,1", "us,2"})
    void p31AFollowerRunByHandDoesOnlyTheWorkOfTheDefaults(String resumed, int runs) {
        pipeline.withoutResult.add("extract");
        RunOrder holder = queueResume(resumed);

        pipeline.chains.run("load", RunInput.NONE.withAt(march(0, 2)));

        assertThat(pipeline.during(() -> pipeline.end(holder)))
                .filteredOn("load 02-28"::equals)
                .hasSize(runs);
    }

    @ParameterizedTest
    @CsvSource({"eu,true", "us,false"})
    void onlyTheDefaultsClearAFollowersFailureAndMeetItsDeadline(String region, boolean repairs) {
        days.runs.save("load", "'parent_job':'extract'", "'expect':{'done_by':'06:00'}");
        days.failing.add("load 03-02");
        pipeline.until(2, 9);

        backfill(region);

        assertThat(bench.job("load").state().status()).isEqualTo(repairs ? JobStatus.SUCCESS : JobStatus.FAILED);
        assertThat(bench.job("load").state().watch().isOpen(Alert.Kind.DONE_BY)).isEqualTo(!repairs);
    }

    @ParameterizedTest
    @CsvSource({"eu,true", "us,false"})
    void onlyTheDefaultsMakeUpAFollowersMissedRun(String region, boolean repairs) {
        RunOrder holder = holdPool("'queue_timeout':'1m'");
        pipeline.until(2, 9);
        pipeline.end(holder);

        backfill(region);

        assertThat(bench.job("load").state().missed())
                .extracting(MissedFirings::madeUp)
                .containsExactly(repairs);
    }

    @ParameterizedTest
    @CsvSource({"us,1", "asia,2"})
    void p31ValuesOfARequiredParameterTellQueuedRunsApart(String other, int runs) {
        days.runs.save("extract", REQUIRED);
        RunOrder holder = queueResume("us");

        extract(other);

        assertThat(pipeline.during(() -> pipeline.end(holder)))
                .filteredOn("load 02-28"::equals)
                .hasSize(runs);
    }

    @ParameterizedTest
    @CsvSource({"us,0", "asia,1"})
    void aResumeTakesOverOnlyALaterRunWithItsRequiredParameter(String other, int runs) {
        days.runs.save("extract", REQUIRED);
        days.runs.save("load", "'parent_job':'extract'");
        days.failing.add("load 02-28");
        extract("us");
        ChainRun failed = days.chain("extract", march(0, 2));
        extract(other);

        assertThat(pipeline.during(() -> pipeline.resume(failed))).hasSize(runs);
    }

    /** Returns the run that keeps the resumed {@code load} in the queue. */
    private RunOrder queueResume(String region) {
        days.runs.save("load", "'parent_job':'extract'");
        days.failing.add("load 02-28");
        extract(region);
        RunOrder holder = holdPool("'retries':0");
        pipeline.resume(days.chain("extract", march(0, 2)));
        return holder;
    }

    private RunOrder holdPool(String fieldsOfLoad) {
        days.runs.queue.pool("db", 1);
        days.runs.save("load", "'parent_job':'extract'", "'pools':{'db':1}", fieldsOfLoad);
        days.runs.save("holder", "'pools':{'db':1}");
        bench.run("holder");
        return pipeline.chains.take("holder");
    }

    private void extract(String region) {
        pipeline.chains.run(
                "extract", RunInput.NONE.withAt(march(0, 2)).withParams(new TreeMap<>(Map.of("region", region))));
        pipeline.work();
    }

    private void backfill(String region) {
        assertThat(pipeline.during(
                        () -> pipeline.backfill("extract", 2, 2, "'chain':true,'params':{'region':'" + region + "'}")))
                .containsExactly("extract 03-02", "load 03-02");
    }
}
