package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.BY_DAY;
import static io.dkron.core.engine.PipelineBench.daily;
import static io.dkron.core.engine.PipelineBench.march;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.job.Alert;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.verdict.VerdictReader;
import io.dkron.core.verdict.VerdictState;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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
        VerdictReader verdicts = pipeline.reader.verdicts().reader();
        assertThat(pipeline.chains.all())
                .allSatisfy(chain -> assertThat(
                                verdicts.of(bench.job("load"), chain).state())
                        .isEqualTo(VerdictState.SUCCESS));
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
    @CsvSource({"load,eu,true", "load,us,false", "extract,eu,true", "extract,us,false"})
    void onlyARerunWithTheDefaultsClearsAFailureAndMeetsItsDeadline(String job, String region, boolean repairs) {
        failPastDeadline(job);

        extract(RunInput.NONE.withAt(march(2, 2)), region);

        assertThat(bench.job(job).state().successCount()).isPositive();
        assertThat(bench.job(job).state().status()).isEqualTo(repairs ? JobStatus.SUCCESS : JobStatus.FAILED);
        assertThat(bench.job(job).state().watch().isOpen(Alert.Kind.DONE_BY)).isEqualTo(!repairs);
    }

    @ParameterizedTest
    @CsvSource({"load,eu,true", "load,us,false", "extract,eu,true", "extract,us,false"})
    void onlyAPlainRunWithTheDefaultsMeetsADeadline(String job, String region, boolean repairs) {
        failPastDeadline(job);

        extract(RunInput.NONE, region);

        assertThat(bench.job(job).state().watch().isOpen(Alert.Kind.DONE_BY)).isEqualTo(!repairs);
    }

    @Test
    void aFollowerOwesNoDeadlineForOtherParameters() {
        days.runs.save("load", "'parent_job':'extract'", "'expect':{'done_by':'06:00'}");
        pipeline.until(2, 9);

        extract(RunInput.NONE, "us");

        assertThat(bench.job("load").state().watch().owed()).isEmpty();
    }

    @Test
    void aResumeClearsTheFailureOfAPlainRunWithOtherParameters() {
        days.runs.save("load", "'parent_job':'extract'");
        pipeline.until(2, 9);
        days.failing.add("load 03-02");
        extract(RunInput.NONE, "us");
        assertThat(bench.job("load").state().status()).isEqualTo(JobStatus.FAILED);
        ChainRun failed = pipeline.chains.all().stream()
                .filter(run -> run.state() == ChainRun.State.FAILED)
                .findFirst()
                .orElseThrow();

        pipeline.during(() -> pipeline.resume(failed));

        assertThat(bench.job("load").state().status()).isEqualTo(JobStatus.SUCCESS);
    }

    @Test
    void withoutAScheduleAnyParametersSetTheStatus() {
        days.runs.save("extract", "'params':{'region':{'default':'eu'}}");

        extract("us");

        assertThat(bench.job("extract").state().status()).isEqualTo(JobStatus.SUCCESS);
    }

    private void failPastDeadline(String job) {
        String fields =
                job.equals("load") ? "'parent_job':'extract'" : daily(2) + ",'params':{'region':{'default':'eu'}}";
        days.runs.save(job, fields, "'expect':{'done_by':'06:00'}");
        days.failing.add(job + " 03-02");
        pipeline.until(2, 9);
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

    @Test
    void withoutADefaultTheFirstRunOfAnInstantDecidesItsVerdicts() {
        days.runs.save("extract", REQUIRED);
        days.runs.save("load", "'parent_job':'extract'");
        days.failing.add("load 02-28");
        extract("us");
        ChainRun failed = days.chain("extract", march(0, 2));
        extract("asia");
        assertThat(verdictOf("load")).isEqualTo(VerdictState.FAILED);

        pipeline.during(() -> pipeline.resume(failed));

        assertThat(verdictOf("load")).isEqualTo(VerdictState.SUCCESS);
        assertThat(pipeline.repair(0, 0)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"extract", "rates"})
    void p39AResumedJoinKeepsTheResultsOfItsOwnParameters(String last) {
        saveJoin(BY_DAY);
        days.failing.add("join 02-28");
        rerun(last.equals("rates") ? "extract" : "rates");
        rerun(last);
        Map<String, String> inputs = lastProcess().inputs();
        ChainRun failed = days.chain(last, march(0, 2));
        extract("us");
        assertThat(lastProcess().inputs()).hasSize(2).isNotEqualTo(inputs);

        assertThat(pipeline.during(() -> pipeline.resume(failed))).containsExactly("join 02-28");

        assertThat(lastProcess().inputs()).isEqualTo(inputs);
    }

    @ParameterizedTest
    @ValueSource(strings = {BY_DAY, "'join':'all'"})
    void p39AJoinThatGotTheResultOfOtherParametersIsStaleUntilItIsRepaired(String join) {
        saveJoin(join);
        extract("eu");
        extract("us");
        rerun("rates");
        assertThat(verdictOf("join")).isEqualTo(VerdictState.STALE);

        assertThat(pipeline.repair(0, 0)).containsExactly("join 02-28");

        assertThat(lastProcess().inputs()).containsEntry("extract", "0");
        assertThat(verdictOf("join")).isEqualTo(VerdictState.SUCCESS);
    }

    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true", "false,false"})
    void p39AScheduledJoinOnOtherParametersMeetsItsDeadlineOnlyOnceRepaired(boolean byDay, boolean withResult) {
        saveJoin((byDay ? BY_DAY : "'join':'all'")
                + ",'expect':{'done_by':'06:00'},'params':{'region':{'default':'none','inherit':true}}");
        if (!withResult) {
            pipeline.withoutResult.add("extract");
        }
        pipeline.until(2, 2);
        extract(RunInput.NONE.withAt(march(2, 2)), "us");
        pipeline.until(2, 9);
        assertThat(bench.job("join").state().watch().isOpen(Alert.Kind.DONE_BY)).isTrue();

        assertThat(pipeline.repair(2, 2)).containsExactly("join 03-02");

        assertThat(bench.job("join").state().watch().isOpen(Alert.Kind.DONE_BY)).isFalse();
        assertThat(pipeline.repair(2, 2)).isEmpty();
        assertThat(bench.executions("join"))
                .extracting(run -> run.input().params().get("region"))
                .endsWith("us", "eu");
    }

    private void saveJoin(String fields) {
        days.runs.save("rates", daily(3));
        days.runs.save("join", "'needs':[{'job':'extract'},{'job':'rates'}]", fields);
    }

    private void rerun(String job) {
        pipeline.during(() -> pipeline.chains.run(job, RunInput.NONE.withAt(march(0, 2))));
    }

    private VerdictBench.Process lastProcess() {
        return pipeline.processes.get(pipeline.processes.size() - 1);
    }

    private VerdictState verdictOf(String job) {
        return pipeline.reader
                .verdicts()
                .reader()
                .of(bench.job(job), march(0, 2))
                .state();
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
        extract(RunInput.NONE.withAt(march(0, 2)), region);
    }

    private void extract(RunInput input, String region) {
        pipeline.chains.run("extract", input.withParams(new TreeMap<>(Map.of("region", region))));
        pipeline.work();
    }

    private void backfill(String region) {
        assertThat(pipeline.during(
                        () -> pipeline.backfill("extract", 2, 2, "'chain':true,'params':{'region':'" + region + "'}")))
                .containsExactly("extract 03-02", "load 03-02");
    }
}
