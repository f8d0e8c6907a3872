package io.dkron.core.engine;

import static io.dkron.core.engine.RunBench.DAILY;
import static io.dkron.core.engine.RunBench.HOOK;
import static io.dkron.core.execution.ExecutionState.CANCELLED;
import static io.dkron.core.execution.ExecutionState.FAILED;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.execution.Notification;
import io.dkron.core.execution.RunInput;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.maintenance.Suspension;
import io.dkron.core.queue.DropReason;
import io.dkron.core.worker.WorkerRequest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each accepted run has one outcome, which is the same wherever it is stored (protocol P38). */
class RunOutcomeTest {
    private final RunBench runs = new RunBench();
    private final Bench bench = runs.bench;
    private final ChainBench chains = runs.chains;
    private final QueueBench queue = runs.queue;

    private Outcome runWithKey(String key) {
        Request request = Request.system(key, true);
        bench.step(new Event.Run(bench.now, request, new JobName("a"), false, RunInput.NONE, true));
        return bench.answer(request);
    }

    private void queuedDelivery(String fields) {
        runs.save("deploy", HOOK, fields);
        runs.deliver("deploy", "a");
        runs.deliver("deploy", "b");
    }

    private List<String> headlines() {
        return bench.all(Effect.Notify.class).stream()
                .map(each -> each.notice().subject().headline())
                .toList();
    }

    @Test
    void p16ARepeatedRequestLearnsWhatBecameOfItsQueuedRun() {
        runs.save("a", "'overlap':'queue'");
        bench.run("a");
        runWithKey("ran");
        runWithKey("dropped");
        runs.restart();
        queue.finish("a");
        long group = bench.job("a").state().lastGroup();
        bench.toggle("a");
        queue.finish("a");
        queue.ask(request -> new Event.DeleteExecutions(bench.now, request, new JobName("a")));
        runs.restart();

        assertThat(((Outcome.Repeated) runWithKey("ran")).before().group()).hasValue(group);
        assertThat(((Outcome.Repeated) runWithKey("dropped")).before().dropped())
                .contains(DropReason.JOB_DISABLED);
        assertThat(queue.running()).isEmpty();
    }

    @Test
    void aQueuedDeliveryOutlastsASuspensionAndLetsManualRunsPass() {
        queuedDelivery("'overlap':'queue','suspend_after':1");
        queue.finish("deploy", FAILED);
        runs.restart();
        assertThat(queue.running()).isEmpty();
        queue.runInTurn("deploy");
        queue.finish("deploy");
        assertThat(runs.deliveries("deploy")).containsExactly("b queued", "a started");

        queue.ask(request -> new Event.Resume(
                bench.now,
                request,
                Suspension.afterFailures(bench.job("deploy")).orElseThrow().id()));

        assertThat(queue.running()).containsExactly("deploy");
        assertThat(runs.deliveries("deploy")).containsExactly("b started", "a started");
    }

    @Test
    void aQueuedDeliveryWaitsWhileItsJobIsDisabled() {
        queuedDelivery("'overlap':'queue'");
        bench.toggle("deploy");
        queue.finish("deploy");
        runs.restart();
        bench.passInSeconds(120);
        assertThat(queue.running()).isEmpty();
        assertThat(runs.deliveries("deploy")).containsExactly("b queued", "a started");

        bench.toggle("deploy");

        assertThat(queue.running()).containsExactly("deploy");
        assertThat(runs.deliveries("deploy")).containsExactly("b started", "a started");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theRetryOfADeliveryWaitsWhileItsJobIsDisabled(boolean failsFirst) {
        runs.save("deploy", HOOK, failsFirst ? "'retries':1,'retry_delay':'5s'" : "'retries':1");
        runs.deliver("deploy", "a");
        if (failsFirst) {
            queue.finish("deploy", FAILED);
            bench.toggle("deploy");
        } else {
            bench.toggle("deploy");
            queue.finish("deploy", FAILED);
        }
        bench.passInSeconds(120);
        runs.restart();
        bench.passInSeconds(120);
        assertThat(queue.running()).isEmpty();

        bench.toggle("deploy");
        bench.passInSeconds(2);

        assertThat(bench.orders).singleElement().matches(order -> order.key().attempt() == 2);
    }

    @Test
    void p33ADeliveryThatTimedOutIsShownAndRunsOnceWhenItComesAgain() {
        queuedDelivery("'overlap':'queue','queue_timeout':'5s'");
        bench.passInSeconds(5);
        runs.restart();
        runs.deliver("deploy", "b");
        runs.restart();

        assertThat(runs.deliver("deploy", "b")).isInstanceOf(Outcome.Repeated.class);
        assertThat(runs.deliveries("deploy")).containsExactly("b queued", "b skipped", "a started");
        assertThat(queue.stored()).hasSize(1);
        assertThat(queue.missed("deploy")).containsExactly("queue-timeout 1");
    }

    @Test
    void p33ADeliveryThatMayHaveRunOrWasSupersededStaysUsed() {
        queuedDelivery("'overlap':'queue_one'");
        runs.deliver("deploy", "c");
        bench.restart(MissedFirings.Reason.ROLLBACK);

        assertThat(List.of(runs.deliver("deploy", "b"), runs.deliver("deploy", "c")))
                .allMatch(Outcome.Repeated.class::isInstance);
        assertThat(runs.deliveries("deploy")).containsExactly("c skipped", "b skipped", "a started");
    }

    @Test
    void runsThatCannotStartShowOnTheirJobsAndAreNotified() {
        bench.settings = bench.settings.telling(NoticeRules.NONE.on(Set.of(Notification.Channel.WEBHOOK)));
        runs.restart();
        runs.save("a", "'notify_on':'failure'");
        runs.save("b", "'parent_job':'a'");
        bench.run("a");
        chains.succeed(
                "a", IntStream.range(0, 30).boxed().collect(Collectors.toMap(i -> "k" + i, i -> "x".repeat(1_000))));
        queue.ask(request -> new Event.Save(
                bench.now,
                request,
                Bench.manual("new").tags(Map.of("n", "none")).build(),
                List.of(),
                Condition.NONE,
                true,
                false));

        assertThat(chains.states()).isEqualTo("a=success b=failed");
        assertThat(queue.missed("b")).containsExactly("results-too-large 1");
        assertThat(queue.missed("new")).containsExactly("no-target 1");
        assertThat(headlines())
                .anyMatch(line -> line.startsWith("Missed: b,"))
                .anyMatch(line -> line.startsWith("Missed: new,"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRunThatIsCancelledOnOneNodeIsNoSuccessAnywhere(boolean chain) {
        runs.save("a", DAILY, "'tags':{}");
        runs.save("b", "'parent_job':'a'");
        String backfill = runs.backfill("a", 1, chain);
        queue.finish("a", CANCELLED);
        queue.finish("a");
        bench.run("a");
        queue.finish("a", CANCELLED);
        queue.finish("a");

        assertThat(runs.progress(backfill)).isEqualTo("finished succeeded=0 failed=1");
        assertThat(bench.job("a").state().status()).isEqualTo(JobStatus.CANCELLED);
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.CANCELLED);
    }

    @Test
    void aResumeThatSucceedsCompletesTheInstantOfItsBackfill() {
        runs.save("a", DAILY);
        runs.save("b", "'parent_job':'a'");
        String backfill = runs.backfill("a", 1, true);
        chains.succeed("a");
        chains.fail("b", 1);
        chains.resume();
        chains.fail("b", 1);
        assertThat(runs.progress(backfill)).isEqualTo("finished succeeded=0 failed=1");

        chains.resume();
        chains.succeed("b");

        assertThat(runs.progress(backfill)).isEqualTo("finished succeeded=1 failed=0");
    }

    @Test
    void aStoppedBackfillDropsItsQueuedFollowers() {
        runs.save("a", DAILY);
        runs.save("b", "'parent_job':'a','overlap':'queue'");
        bench.run("b");
        String backfill = runs.backfill("a", 3, true);
        chains.succeed("a");

        queue.ask(request -> new Event.StopBackfill(bench.now, request, new JobName("a"), backfill));
        chains.succeed("b");

        assertThat(queue.running()).isEmpty();
        assertThat(runs.progress(backfill)).isEqualTo("stopped succeeded=0 failed=1");
    }

    @Test
    void aCancellationDropsQueuedRunsOnlyIfItSaysSo() {
        runs.save("a", "'overlap':'queue'");
        IntStream.range(0, 51).forEach(i -> queue.runInTurn("a"));
        runs.cancel("a", false, false);
        assertThat(queue.stored()).hasSize(50);

        assertThat(((Outcome.Cancelling) runs.cancel("a", false, true)).dequeued())
                .isEqualTo(50);
        queue.finish("a", CANCELLED);

        assertThat(queue.running()).isEmpty();
        assertThat(bench.job("a").state().skippedCount()).isEqualTo(50);
    }

    @Test
    void p5FollowersThatANewLeaderStartsAreOfferedOnce() {

        String[] parts = IntStream.range(0, 41)
                .mapToObj(i -> i == 0 ? "{'name':'root'}" : "{'name':'part" + i + "','parent_job':'shop-root'}")
                .toArray(String[]::new);
        runs.worker.register("1", parts);
        String root = runs.worker.take("shop-root");
        bench.holdCommits = true;
        runs.worker.send(WorkerRequest.Kind.REPORT, "{'reports':[{'id':'" + root + "','state':'success'}]}");
        chains.commit(1);
        bench.holdCommits = false;
        assertThat(bench.store.get(bench.layout.keys().todo())).isPresent();

        runs.restart();
        runs.worker.register("1", parts);

        assertThat(runs.work()).hasSize(40).doesNotHaveDuplicates();
    }

    @Test
    void aNewLeaderFinishesTheStopOfABackfill() {
        bench.settings = Bench.batching(bench.settings, 1);
        runs.restart();
        runs.save("a", DAILY, "'overlap':'queue'");
        bench.run("a");
        String backfill = runs.backfill("a", 3, false);
        bench.holdCommits = true;
        bench.step(new Event.StopBackfill(bench.now, bench.request(), new JobName("a"), backfill));
        chains.commit(1);
        bench.holdCommits = false;
        assertThat(runs.progress(backfill)).startsWith("stopping");

        runs.restart();
        chains.succeed("a");

        assertThat(queue.running()).isEmpty();
    }

    @Test
    void anEphemeralJobStaysForItsQueuedDeliveries() {
        runs.save("a", RunBench.HOOK, "'ephemeral':true,'overlap':'queue'");
        runs.deliver("a", "1");
        runs.deliver("a", "2");

        runs.chains.succeed("a");
        runs.chains.succeed("a");

        assertThat(runs.cancel("a", false, false)).isInstanceOf(Outcome.JobNotFound.class);
    }

    @Test
    void anEphemeralJobStaysForTheRetryOfADelivery() {
        runs.save("a", HOOK, "'ephemeral':true,'retries':1,'retry_delay':'5s'");
        runs.deliver("a", "1");
        runs.deliver("a", "2");
        queue.finish("a", FAILED);
        queue.finish("a");

        bench.passInSeconds(10);

        assertThat(queue.running()).containsExactly("a");
        queue.finish("a");
        assertThat(runs.cancel("a", false, false)).isInstanceOf(Outcome.JobNotFound.class);
    }

    @Test
    void cancellingTheQueuedRunsOfAJobStopsItsBackfill() {
        runs.save("a", RunBench.DAILY, RunBench.FAR);
        String backfill = runs.backfill("a", 3, false);
        runs.far(MemberStatus.FAILED);
        runs.chains.succeed("a");

        assertThat(runs.cancel("a", false, true)).isInstanceOf(Outcome.Cancelling.class);
        runs.far(MemberStatus.ALIVE);

        assertThat(runs.queue.running()).isEmpty();
        assertThat(runs.progress(backfill)).isEqualTo("stopped succeeded=1 failed=0");
    }

    @Test
    void aRunOfAnyKindThatStartsAtOnceTakesOneCommit() {
        runs.save("a", RunBench.DAILY, RunBench.HOOK);
        runs.save("b", "'parent_job':'a'");
        List<Runnable> starts = List.of(
                () -> runs.bench.run("a"),
                () -> runs.chains.succeed("a"),
                () -> runs.deliver("a", "1"),
                () -> runs.backfill("a", 1, true));

        for (Runnable start : starts) {
            runs.bench.effects.clear();
            start.run();

            assertThat(runs.bench.all(Effect.Dispatch.class)).hasSize(1);
            assertThat(runs.bench.all(Effect.Commit.class)).hasSize(1);
        }
    }

    @Test
    void aBackfillWaitsForAFirstFollowerThatWasAddedWhileItsJobRan() {
        runs.save("a", RunBench.DAILY);
        String backfill = runs.backfill("a", 1, true);
        runs.save("b", "'parent_job':'a'");
        runs.chains.succeed("a");
        runs.chains.fail("b", 1);

        assertThat(runs.progress(backfill)).isEqualTo("finished succeeded=0 failed=1");
    }
}
