package io.dkron.worker;

import static io.dkron.worker.FakeDkron.LOSE_RESPONSE;
import static io.dkron.worker.FakeDkron.NO_FAULT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.dkron.client.DkronException;
import io.dkron.client.JsonMap;
import io.dkron.worker.DkronWorker.Status;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DkronWorkerTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private final FakeDkron dkron = new FakeDkron();
    private final AtomicInteger starts = new AtomicInteger();
    private final CountDownLatch gate = new CountDownLatch(1);
    private final JobRegistry jobs = new JobRegistry()
            .add("quick", "@daily", run -> starts.incrementAndGet())
            .add("slow", "@daily", run -> {
                starts.incrementAndGet();
                gate.await();
            });
    private final DkronWorker.Builder builder = DkronWorker.builder("billing", dkron.url());
    private DkronWorker worker;

    @AfterEach
    void stop() {
        gate.countDown();
        dkron.heal();
        Optional.ofNullable(worker).ifPresent(DkronWorker::close);
        dkron.close();
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(LONG).pollInterval(Duration.ofMillis(5)).until(condition);
    }

    private JsonMap end(String id) {
        await(() -> dkron.end(id).isPresent());
        return dkron.end(id).orElseThrow();
    }

    private void awaitMore(String route, int count) {
        int before = dkron.requests(route).size();
        await(() -> dkron.requests(route).size() >= before + count);
    }

    private JsonMap nextPoll() {
        awaitMore("poll", 2);
        List<JsonMap> polls = dkron.requests("poll");
        return polls.get(polls.size() - 1);
    }

    private void startSlowRun() {
        worker = builder.start(jobs);
        dkron.offer("1", "slow");
        await(() -> starts.get() == 1);
    }

    @Test
    void aMethodGetsItsInputAndReportsOutputAndResult() {
        jobs.add(JobDeclaration.named("mail").withParents("quick"), run -> {
            run.output().printf("%s %s %d %s", run.job(), run.id(), run.attempt(), run.scheduledAt());
            run.result("sent", run.params().get("limit") + run.parentResult("quick"));
        });
        worker = builder.version("1.4").start(jobs);

        dkron.offer("1", "mail", """
                {"job":"billing-mail","run_id":"77","attempt":2,"scheduled_at":"2030-01-02T06:00:00Z",
                 "params":{"limit":"5"},"upstream":{"billing-quick":{"count":"17"}}}""");

        assertThat(end("1").asMap())
                .containsEntry("state", "success")
                .containsEntry("output", "billing-mail 77 2 2030-01-02T06:00:00Z");
        assertThat(end("1").object("result").string("sent")).contains("5{count=17}");
        assertThat(dkron.requests("PUT").get(0).objects("jobs").get(0))
                .hasToString("{\"name\":\"mail\",\"parent_job\":\"billing-quick\"}");
    }

    @Test
    void anErrorFailsTheAttemptWithItsTrace() {
        worker = builder.start(jobs.add("broken", "@daily", run -> {
            throw new AssertionError("no customers");
        }));
        dkron.offer("1", "broken");

        assertThat(end("1").asMap()).containsEntry("state", "failed").containsEntry("reason", "error");
        assertThat(end("1").string("output").orElseThrow()).contains("no customers", "\tat io.dkron.worker");
    }

    @Test
    void p34_lostResponsesAndRepeatedOffersStartARunOnce() {
        AtomicInteger lost = new AtomicInteger();
        dkron.fail((route, body) ->
                route.matches("claims|reports") && lost.incrementAndGet() % 3 != 0 ? LOSE_RESPONSE : NO_FAULT);
        worker = builder.start(jobs);
        dkron.offer("1", "quick");

        end("1");
        awaitMore("claims", 3); // it is offered again after its end

        assertThat(starts).hasValue(1);
    }

    @Test
    void p34_reportsClaimTheNextRunsAndStartEachOnceThoughResponsesAreLost() {
        AtomicInteger lost = new AtomicInteger();
        dkron.fail(
                (route, body) -> route.equals("reports") && lost.incrementAndGet() % 2 != 0 ? LOSE_RESPONSE : NO_FAULT);
        dkron.keepForRefills("quick", "3", "4", "5");
        worker = builder.start(jobs);
        dkron.offer("1", "quick");
        await(() -> dkron.requests("reports").size() >= 2); // the response with the first token

        dkron.offer("2", "quick");

        List.of("3", "4", "5").forEach(this::end);
        worker.close();
        assertThat(starts).hasValue(5);
    }

    @Test
    void aRefillOnAnExecutorThatLetsCallersRunHoldsUpNoReport() {
        dkron.keepForRefills("slow", "3");
        worker = builder.executor(Runnable::run).start(jobs);
        dkron.offer("1", "quick");
        end("1");
        dkron.offer("2", "quick");
        await(() -> starts.get() == 3);

        dkron.offer("4", "quick");

        assertThat(end("4").string("state")).contains("success");
        assertThat(dkron.end("3")).isEmpty();
    }

    @Test
    void p34_aRunWithoutAGrantNeverStarts() {
        dkron.claimElsewhere("1");
        dkron.offer("1", "quick");
        dkron.offer("2", "unknown");
        worker = builder.start(jobs);

        awaitMore("claims", 3);

        assertThat(starts).hasValue(0);
        assertThat(dkron.requests("claims"))
                .allMatch(claim -> claim.strings("runs").equals(List.of("1")));
    }

    @Test
    void noMoreRunsAreClaimedThanThereAreSlots() {
        builder.slots(1);
        startSlowRun();
        dkron.offer("2", "quick");

        assertThat(nextPoll().strings("running")).containsExactly("1");
        assertThat(dkron.requests("claims")).hasSize(1);
    }

    @Test
    void aRunBeyondItsLimitIsClaimedLaterAndTakesNoSlotMeanwhile() {
        jobs.add("other", "@daily", run -> {}).limit(1, Set.of("slow", "quick"));
        builder.slots(2);
        startSlowRun();
        dkron.offer("2", "quick");
        dkron.offer("3", "other");

        end("3");
        assertThat(dkron.requests("claims"))
                .noneMatch(claim -> claim.strings("runs").contains("2"));
        gate.countDown();
        assertThat(end("2").string("state")).contains("success");
    }

    @Test
    void aWorkerStartsDuringAnOutageAndItsMethodsOutlastTheNext() {
        dkron.fail((route, body) -> 503);
        worker = builder.start(jobs);
        assertThat(worker.status()).isEqualTo(Status.DISCONNECTED);
        assertThat(worker.problem().orElseThrow()).contains("503");
        dkron.offer("1", "slow");
        dkron.heal();
        await(() -> starts.get() == 1);

        dkron.fail((route, body) -> 503);
        dkron.forgetWorker();
        gate.countDown();
        awaitMore("reports", 2);
        await(() -> worker.status() == Status.DISCONNECTED);
        dkron.heal();

        assertThat(end("1").string("state")).contains("success");
        dkron.offer("2", "quick");
        assertThat(end("2").string("state")).contains("success");
    }

    @ParameterizedTest
    @ValueSource(ints = {400, 401, 403})
    void aRefusalFailsTheStartButLaterOnlyShows(int status) {
        dkron.fail((route, body) -> status);
        assertThatExceptionOfType(DkronException.class).isThrownBy(() -> builder.start(jobs));

        dkron.heal();
        worker = builder.start(jobs);
        dkron.fail((route, body) -> status);
        await(() -> worker.status() == Status.REFUSED);
        dkron.heal();
        await(() -> worker.status() == Status.CONNECTED);
    }

    @Test
    void aCancellationInterruptsTheMethod() {
        startSlowRun();
        dkron.cancel("1");

        assertThat(end("1").string("state")).contains("cancelled");
    }

    @Test
    void aRunThatIsCancelledDuringItsClaimDoesNotStart() {
        dkron.fail((route, body) -> route.equals("claims") ? LOSE_RESPONSE : NO_FAULT);
        worker = builder.start(jobs);
        dkron.offer("1", "quick");
        dkron.cancel("1");
        await(() -> nextPoll().strings("cancelling").contains("1"));
        dkron.heal();

        assertThat(end("1").string("state")).contains("cancelled");
        assertThat(starts).hasValue(0);
    }

    @Test
    void aTimeoutFailsAMethodThatSawItAndReturned() {
        worker = builder.start(jobs.add("busy", "@daily", run -> {
            while (!run.isCancelled()) {
                Thread.yield();
            }
        }));
        dkron.offer("1", "busy", "{\"timeout_ms\":50}");

        assertThat(end("1").asMap()).containsEntry("state", "failed").containsEntry("reason", "timeout");
    }

    @Test
    void outputAndProgressAreReportedWhileTheMethodRuns() {
        worker = builder.start(jobs.add("loud", "@daily", run -> {
            run.output().print("one");
            run.progress(1.5, "nearly");
            gate.await();
            run.output().print("two");
        }));
        dkron.offer("1", "loud");

        await(() -> dkron.requests("reports").toString().matches(".*(?=.*\"one\")(?=.*\"progress\":1.0).*"));
        gate.countDown();

        assertThat(end("1").asMap()).containsEntry("output", "onetwo").containsEntry("output_offset", 0L);
    }

    @Test
    void anEndThatIsTooLargeIsSentWithLessOutput() {
        dkron.fail((route, body) -> body.toString().length() > 500_000 ? 413 : NO_FAULT);
        worker = builder.start(jobs.add("binary", "@daily", run -> run.output().print("\1".repeat(300_000))));
        dkron.offer("1", "binary");

        long kept = end("1").string("output").orElseThrow().length();

        assertThat(kept).isPositive();
        assertThat(end("1").integer("output_offset")).hasValue(300_000 - kept);
    }

    @Test
    void aRunThatTheExecutorRefusesFails() {
        worker = builder.executor(work -> {
                    throw new RejectedExecutionException("full");
                })
                .start(jobs);
        dkron.offer("1", "quick");

        assertThat(end("1").string("error").orElseThrow()).contains("full");
    }

    @Test
    void closingTakesNoOffersAndLetsRunsFinishBeforeItLeaves() {
        builder.shutdownTimeout(LONG);
        startSlowRun();

        CompletableFuture<Void> closed = CompletableFuture.runAsync(worker::close);
        await(() -> nextPoll().integer("slots").orElseThrow() == 0);
        dkron.offer("2", "quick");
        nextPoll();
        assertThat(dkron.requests("DELETE")).isEmpty();
        gate.countDown();

        assertThat(closed).succeedsWithin(LONG);
        assertThat(dkron.end("1").orElseThrow().string("state")).contains("success");
        assertThat(starts).hasValue(1);
        assertThat(dkron.requests("DELETE")).hasSize(1);
        await(() -> Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().startsWith("dkron-worker")));
    }

    @Test
    void closingInterruptsWhatOutlastsItsLimit() {
        builder.shutdownTimeout(Duration.ZERO);
        startSlowRun();

        worker.close();

        assertThat(end("1").asMap()).containsEntry("state", "failed").containsEntry("reason", "node-stopped");
    }

    @Test
    void theServerDecidesTheDate() {
        JsonMap grant = JsonMap.of(Map.of("scheduled_at", "2030-01-02T23:00:00Z", "scheduled_date", "2030-01-03"));

        assertThat(new ActiveRun("billing", grant).scheduledDate()).isEqualTo("2030-01-03");
    }

    @Test
    void theContextOfARunIsEmptyUnlessTheServerSendsIt() {
        JobRun single = new ActiveRun("billing", JsonMap.of(Map.of()));
        JobRun step = new ActiveRun("billing", JsonMap.parse("""
                {"chain_run":"17","previous_scheduled_at":"2030-01-02T23:00:00Z",
                 "parent_states":{"billing-find":"tolerated"}}"""));

        assertThat(List.of(single.chainRun(), single.previousScheduledAt(), single.parentState("find")))
                .allMatch(Optional::isEmpty);
        assertThat(step.chainRun()).contains("17");
        assertThat(step.previousScheduledAt()).contains(Instant.parse("2030-01-02T23:00:00Z"));
        assertThat(step.parentState("find")).contains("tolerated");
    }
}
