package io.dkron.core.situation;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.chain.ChainRunSteps;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.engine.SituationBench;
import io.dkron.core.job.JobName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Explanations of steps with {@code for_each}, and of pipelines that take tasks. */
class CompositeRunExplanationTest {
    private static final String OWNED = "'metadata':{'dkron_pipeline':'p'}";
    private static final String ONE_AT_ONCE = "'tasks':{'parallel':1}";

    private final SituationBench bench = new SituationBench();

    private void saveEach(String... fields) {
        bench.save(
                "each",
                Stream.concat(
                                Stream.of("'schedule':'','parent_job':'find','for_each':{'job':'find','key':'list'}"),
                                Stream.of(fields))
                        .toArray(String[]::new));
    }

    private void startItems(String list, String... fields) {
        bench.save("find");
        saveEach(fields);
        bench.run("find");
        bench.succeedWith("find", Map.of("list", list));
    }

    private List<String> messages(String job) {
        return bench.reasons(job).stream().map(SituationReason::message).toList();
    }

    @Test
    void aStepCountsItsItemsAndHasNoTasks() {
        startItems("[1,2,3]");
        bench.succeed("each");
        bench.fail("each");

        assertThat(messages("each"))
                .containsExactly("Running its items on node1.", "Items: 1 of 3 succeeded, 1 failed.");
        assertThat(bench.situation("each").tasks()).isEmpty();
    }

    @Test
    void itemsWaitForParallelAndThenForADisabledJob() {
        startItems("[1,2,3]", ONE_AT_ONCE);
        assertThat(messages("each")).contains("Items: 0 of 3 succeeded, 2 waiting: tasks.parallel allows 1 at once.");
        assertThat(bench.situation("each").tasks()).isEmpty();

        saveEach(ONE_AT_ONCE, "'disabled':true");
        bench.succeed("each");
        assertThat(messages("each"))
                .contains("Running its items.", "Items: 1 of 3 succeeded, 2 waiting: the job is disabled.");
    }

    @Test
    void itemsWaitForTheRate() {
        startItems("[1,2]", "'tasks':{'rate':'1/h'}");

        assertThat(messages("each")).contains("Items: 0 of 2 succeeded, 1 waiting: tasks.rate allows 1/h.");
    }

    @Test
    void anItemWaitsForItsRetry() {
        startItems("[1]", "'retries':1,'retry_delay':'5m','retry_jitter':0");
        bench.fail("each");

        assertThat(messages("each"))
                .anyMatch(text ->
                        text.startsWith("Items: 0 of 1 succeeded, 1 waiting: the next retry is at 2026-03-01 10:05"));
    }

    @Test
    void itemsWaitForAPool() {
        bench.pool("db", 1);
        startItems("[1,2]", "'pools':{'db':1}");
        bench.pass(Duration.ofSeconds(6));

        assertThat(messages("each")).contains("Items: 0 of 2 succeeded, 1 waiting: pool db is full.");
    }

    @Test
    void itemsWaitForTheirNode() {
        startItems("[1,2]", SituationBench.FAR);
        bench.pass(Duration.ofSeconds(6));
        assertThat(messages("each")).contains("Items: 0 of 2 succeeded, 1 waiting: its nodes are full.");

        bench.far(MemberStatus.FAILED);
        assertThat(messages("each")).contains("Items: 0 of 2 succeeded, 1 waiting: no node can take the job.");
    }

    @Test
    void aResumeCountsTheItemsOfTheEarlierRun() {
        startItems("[1,2,3]");
        bench.succeed("each", "each");
        bench.fail("each");
        bench.resume(bench.newestChainRun().run());

        assertThat(messages("each")).contains("Items: 2 of 3 succeeded.");
    }

    private void savePipeline() {
        bench.save("p", OWNED, "'executor':'pipeline','tags':{},'tasks':{}");
        bench.save("p-fetch", OWNED, "'parent_job':'p'");
        bench.save("p-load", OWNED, "'parent_job':'p-fetch'");
    }

    @Test
    void theChainRunOfATaskOffersNoResumeAndLeavesNoStepUnreached() {
        savePipeline();
        bench.pass(Duration.ofSeconds(1));
        bench.addTask("p");
        assertThat(bench.explain("p")).isEqualTo("running: Running its steps.");
        bench.fail("p-fetch");

        ChainRunSteps chain = bench.newestChainRun();
        ChainRunExplainer explainer = bench.chainRunExplainer();
        assertThat(chain.run().state()).isEqualTo(ChainRun.State.FAILED);
        assertThat(explainer.restarts(chain.run(), chain.steps().values())).isEmpty();
        assertThat(explainer.isRepeated(chain.run(), chain.steps().values())).isFalse();
        assertThat(explainer.changedDay(chain.run(), chain.steps().values())).isEmpty();
        assertThat(bench.explain("p-fetch")).startsWith("untriggered: It has no result of its own");
        assertThat(bench.explain("p-load")).isEqualTo("untriggered: It has not run yet.");
    }

    @Test
    void aTaskHidesNoFailedDay() {
        savePipeline();
        bench.run("p");
        bench.fail("p-fetch");
        ChainRun day = bench.newestChainRun().run();
        bench.pass(Duration.ofSeconds(1));
        bench.addTask("p");
        bench.succeed("p-fetch", "p-load");
        ChainRun task = bench.newestChainRun().run();

        assertThat(bench.explain("p-load")).startsWith("not_reached:").endsWith("p-fetch failed.");
        assertThat(ChainRunIds.prefixIn(task.id())).isNotEqualTo(ChainRunIds.prefixIn(day.id()));
    }

    @ParameterizedTest
    @CsvSource({"other,[1],is missing", "list,7,must be a JSON array"})
    void aBadListIsNamedAndResumedFromItsParent(String key, String value, String problem) {
        bench.save("find");
        saveEach();
        bench.run("find");
        bench.succeedWith("find", Map.of(key, value));
        ChainRunSteps chain = bench.newestChainRun();

        SituationReason reason = bench.reasonsInDetail("each").getFirst();
        assertThat(reason.message()).contains("the list list in the result of find", problem);
        assertThat(reason.details())
                .containsEntry(
                        "advice",
                        "Once the cause is fixed: dkron chain resume "
                                + chain.run().id() + " --from find");

        bench.readAs("read:each");
        assertThat(bench.chainRunExplainer().listProblem(chain.steps().get(new JobName("each"))))
                .contains("its list is missing or not valid");
    }

    @Test
    void aHeadNamesWhatHoldsItsOpenChainRun() {
        savePipeline();
        bench.run("p");
        bench.succeed("p-fetch", "p-load");
        String each = OWNED + ",'parent_job':'p-fetch','for_each':{'job':'p-fetch','key':'list'}," + ONE_AT_ONCE;
        bench.save("p-load", each);
        bench.run("p");
        bench.succeedWith("p-fetch", Map.of("list", "[1,2]"));
        bench.save("p-load", each, "'disabled':true");
        bench.succeed("p-load");

        assertThat(bench.explain("p")).isEqualTo("running: Running its steps.");
        assertThat(bench.reasonsInDetail("p"))
                .extracting(SituationReason::message)
                .contains("Its chain run is still open, and waits for p-load. "
                        + "Items: 1 of 2 succeeded, 1 waiting: the job is disabled.");

        bench.readAs("read:p");
        assertThat(bench.reasonsInDetail("p").toString())
                .contains("waits for another job.")
                .doesNotContain("p-load", "Items");
    }

    @Test
    void aLostWorkspaceGetsTheAdviceForAChangedDay() {
        savePipeline();
        bench.run("p");
        bench.loseWorkspace("p-fetch");

        for (String step : List.of("p-fetch", "p-load")) {
            assertThat(List.of(bench.reasons(step), bench.reasonsInDetail(step)))
                    .allSatisfy(reasons -> assertThat(reasons.getFirst().details())
                            .doesNotContainKey("resumable")
                            .extractingByKey("advice")
                            .asString()
                            .contains("its workspace no longer exists", "dkron chain repair p ", "--start p"));
        }
    }

    @Test
    void anyOtherChangeOfTheDayIsToldInDetail() {
        savePipeline();
        bench.run("p");
        bench.fail("p-fetch");
        bench.delete("p-load");

        assertThat(bench.reasonsInDetail("p-fetch").getFirst().details())
                .doesNotContainKey("resumable")
                .extractingByKey("advice")
                .asString()
                .startsWith("Its day has changed: a step that it had was renamed or removed");
    }
}
