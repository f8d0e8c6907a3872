package io.dkron.core.situation;

import static io.dkron.core.engine.SituationBench.NIGHTLY;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunSteps;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.engine.SituationBench;
import io.dkron.core.execution.RunInput;
import io.dkron.core.job.JobName;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import org.junit.jupiter.api.Test;

class StepExplainerTest {
    private static final Instant PAST = Instant.parse("2024-03-02T00:00:00Z");
    private static final RunInput RERUN = RunInput.NONE.withAt(PAST);

    private final SituationBench bench = new SituationBench();

    private void pipeline(String... fieldsOfRoot) {
        bench.save("extract", fieldsOfRoot);
        bench.follower("transform", "extract");
        bench.follower("load", "transform");
    }

    private List<SituationState> states(String job) {
        return bench.reasons(job).stream().map(SituationReason::state).toList();
    }

    private static boolean isResumable(SituationReason reason) {
        return reason.details().containsKey("resumable");
    }

    @Test
    void aStepWaitsForItsRunningParent() {
        pipeline();
        bench.run("extract");
        bench.succeed("extract");
        assertThat(bench.explain("load")).isEqualTo("waiting: Waiting for transform.");
    }

    @Test
    void afterAFailureOnlyItsHandlerCountsAsSuccessful() {
        pipeline();
        bench.save("alarm", "'schedule':'','needs':[{'job':'extract','on':'failure'}]");
        bench.run("extract");
        bench.succeed("extract", "transform", "load");
        assertThat(states("load")).containsExactly(SituationState.SUCCESS);
        assertThat(bench.reasons("alarm"))
                .extracting(SituationReason::code)
                .containsExactly("untriggered", "not-needed");

        bench.run("extract");
        bench.fail("extract");
        bench.succeed("alarm");
        assertThat(List.of("extract", "transform", "load", "alarm"))
                .filteredOn(job -> states(job).contains(SituationState.SUCCESS))
                .containsExactly("alarm");
    }

    @Test
    void aStepIsNotReachedUntilItsOwnChainRunIsResumed() {
        pipeline("'timezone':'Asia/Tokyo'");
        bench.run("extract");
        bench.succeed("extract", "transform", "load");
        bench.run("extract");
        bench.fail("extract");
        ChainRun broken = bench.newestChainRun().run();
        assertThat(bench.explain("load"))
                .isEqualTo("not_reached: Not reached for 2026-03-01 19:00 JST: extract failed.");
        assertThat(bench.reasons("extract").get(0).details())
                .containsEntry("advice", "Once the cause is fixed: dkron chain resume " + broken.id());

        bench.run("extract", RERUN);
        bench.fail("extract");
        assertThat(bench.explainAt("load", PAST))
                .isEqualTo("not_reached: Not reached for 2024-03-02 09:00 JST: extract failed.");
        assertThat(bench.explainAt("extract", PAST)).contains("failed (exit code 1)");
        assertThat(bench.reasonsAt("extract", PAST)).anyMatch(StepExplainerTest::isResumable);

        bench.run("extract", RERUN);
        bench.succeed("extract", "transform", "load");
        assertThat(bench.explainAt("load", PAST)).startsWith("success: The run for 2024-03-02 09:00 JST succeeded.");
        assertThat(states("load")).containsExactly(SituationState.NOT_REACHED);
        assertThat(bench.reasonsAt("extract", PAST)).noneMatch(StepExplainerTest::isResumable);

        bench.resume(broken);
        bench.succeed("extract", "transform", "load");
        assertThat(states("load")).containsExactly(SituationState.SUCCESS);
    }

    @Test
    void aResumeIsOfferedOnlyForStepsThatItWouldRepair() {
        bench.save("root");
        bench.follower("left", "root");
        bench.follower("right", "root");
        bench.run("root", RERUN);
        bench.succeed("root");
        bench.fail("left", "right");
        ChainRunSteps chain = bench.newestChainRun();
        Collection<ChainStep> steps = chain.steps().values();
        bench.suspend("right");

        assertThat(bench.reasons("left"))
                .filteredOn(StepExplainerTest::isResumable)
                .hasSize(1);
        assertThat(bench.reasons("right")).noneMatch(StepExplainerTest::isResumable);
        assertThat(steps)
                .filteredOn(step -> bench.chainRunExplainer().resumeReaches(chain.run(), chain.steps(), step))
                .extracting(ChainStep::job)
                .containsExactly(new JobName("left"));
        assertThat(bench.chainRunExplainer().restarts(chain.run(), steps)).containsExactly(new JobName("left"));

        bench.run("left", RERUN);
        bench.succeed("left");
        assertThat(bench.chainRunExplainer().restarts(chain.run(), steps)).isEmpty();
    }

    @Test
    void aResumeMustNameAJobWhileALaterRunDoesItsWork() {
        bench.save("root");
        bench.follower("left", "root");
        bench.follower("right", "root");
        bench.run("root", RERUN);
        bench.succeed("root");
        bench.fail("left", "right");
        ChainRun chain = bench.newestChainRun().run();
        List<ChainStep> steps = List.copyOf(bench.newestChainRun().steps().values());
        assertThat(bench.chainRunExplainer().duplicateWork(chain, steps)).isEmpty();

        bench.run("root", RERUN);
        assertThat(bench.chainRunExplainer().duplicateWork(chain, steps)).isPresent();
        bench.succeed("root");
        bench.succeed("left");
        assertThat(bench.chainRunExplainer().duplicateWork(chain, steps).orElseThrow())
                .startsWith("A later run of right");

        bench.fail("right");
        assertThat(bench.chainRunExplainer().duplicateWork(chain, steps)).isEmpty();
        assertThat(bench.chainRunExplainer().plannedRestarts(chain, steps)).containsExactly(new JobName("right"));

        bench.run("root", RERUN);
        bench.fail("root");
        assertThat(bench.chainRunExplainer().duplicateWork(chain, steps).orElseThrow())
                .startsWith("A later run of left has succeeded for this instant, but a job above it is undone");
    }

    @Test
    void aFollowerSaysThatItsParentWasCancelledInARetry() {
        pipeline("'retries':1,'retry_delay':'1h','retry_max_delay':'1h'");
        bench.run("extract");
        bench.fail("extract");
        assertThat(bench.explain("extract")).startsWith("retrying:");
        bench.cancel("extract");
        assertThat(states("extract")).containsExactly(SituationState.FAILED);
        assertThat(bench.explain("transform"))
                .isEqualTo(
                        "not_reached: Not reached for 2026-03-01 10:00 UTC: extract failed, and was then cancelled.");
    }

    @Test
    void aFollowerSaysThatItsParentRanAlone() {
        pipeline();
        bench.run("extract", RERUN.withAlone(true));
        assertThat(bench.explainAt("transform", PAST))
                .isEqualTo(
                        "not_reached: Not reached for 2024-03-02 00:00 UTC: extract was run without its dependent jobs.");
    }

    @Test
    void aMissedRunConcernsOnlyTheFollowersThatExistedThen() {
        pipeline(NIGHTLY);
        bench.workUntil(2, 10);
        bench.outageUntil(3, 10);
        bench.follower("newcomer", "extract");
        assertThat(bench.explain("transform"))
                .isEqualTo(
                        "not_reached: Not reached for 2026-03-03 02:00 UTC: extract did not run, since no server was up.");
        assertThat(bench.explain("newcomer")).isEqualTo("untriggered: It has not run yet.");
    }

    @Test
    void aFailureAboveIsNamedWithoutItsChainRun() {
        pipeline();
        bench.pass(Duration.ofMinutes(1));
        bench.withoutChainRuns(() -> {
            bench.run("extract");
            bench.fail("extract");
        });
        assertThat(bench.explain("transform")).isEqualTo("not_reached: Not reached: extract failed.");
    }

    @Test
    void aRerunOfThePastAsItsFirstRunDoesNotMakeAFollowerHealthy() {
        pipeline();
        bench.run("extract");
        bench.fail("extract");
        bench.pass(Duration.ofMinutes(1));
        bench.run("extract", RERUN);
        bench.succeed("extract", "transform", "load");
        assertThat(states("load")).containsExactly(SituationState.NOT_REACHED);
    }
}
