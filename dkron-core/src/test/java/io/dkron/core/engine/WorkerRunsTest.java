package io.dkron.core.engine;

import static io.dkron.core.engine.WorkerBench.body;
import static io.dkron.core.engine.WorkerBench.objects;
import static io.dkron.core.engine.WorkerBench.texts;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.job.Need;
import io.dkron.core.json.Json;
import io.dkron.core.worker.WorkerRequest.Kind;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Offers, claims and reports (protocol P34). */
class WorkerRunsTest {
    private static final String JOB = "shop-mail";
    private static final String MAIL = "{'name':'mail'}";

    private final Bench bench = Bench.led();
    private final WorkerBench a = new WorkerBench(bench, "a");
    private final WorkerBench b = new WorkerBench(bench, "b");

    @Test
    void aFiringIsOfferedClaimedAndReportedWithoutAnyAgent() {
        a.register("1", "{'name':'mail','schedule':'@every 10s','timeout':'1m'}");
        Request poll = a.poll(1);
        bench.passInSeconds(10);
        String run = a.offers(poll).get(0);

        Map<String, Object> grant = a.claim("1", run).get(0);
        bench.passInSeconds(5);
        List<String> done = a.report(run, "'state':'success','duration_ms':2000,'output':'sent','result':{'n':7}");

        assertThat(grant)
                .containsEntry("method", "mail")
                .containsEntry("trigger", "schedule")
                .containsEntry("scheduled_at", "2026-03-01T10:00:10Z");
        assertThat(grant.get("timeout_ms")).hasToString("60000");
        assertThat(done).containsExactly(run);
        Execution stored = only();
        assertThat(stored.state()).isEqualTo(ExecutionState.SUCCESS);
        assertThat(stored.finishedAt()).contains(Bench.START.plusSeconds(12));
        assertThat(stored.result()).containsOnly(Map.entry("n", "7"));
        assertThat(output(stored)).isEqualTo("sent");
        assertThat(bench.all(Effect.Dispatch.class)).isEmpty();
        assertThat(bench.acknowledged).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLateSuccessIsMarkedAndFollowedButNotRetried(boolean lostMeanwhile) {
        String[] jobs = {
            "{'name':'mail','timeout':'1s','retries':2,'retry_on':['timeout','lost']}",
            "{'name':'next','parent_job':'shop-mail'}"
        };
        a.register("1", jobs);
        String run = a.take(JOB);
        a.live(120, run);
        b.register("1", jobs);
        if (lostMeanwhile) {
            a.leave();
        }

        a.report(run, "'state':'success','late':true");
        b.live(700);

        assertThat(only().state()).isEqualTo(ExecutionState.SUCCESS);
        assertThat(only().details().values()).containsOnly(Map.entry("late", "true"));
        assertThat(bench.executions("shop-next")).hasSize(1);
    }

    @Test
    void onlyTheAttemptWithoutOutputSaysThatLogsAreNotCaptured() {
        a.register("1", "{'name':'mail','retries':1,'retry_delay':'0s'}");
        a.report(a.take(JOB), "'state':'failed','late':true,'logs_captured':false");
        assertThat(bench.executions(JOB))
                .extracting(execution -> execution.details().values().toString())
                .containsExactly("{logs_captured=false}", "{}");

        String retry = a.offers(a.poll(1)).get(0);
        a.claim("2", retry);
        a.report(retry, "'state':'success','output':'sent','logs_captured':false");
        assertThat(bench.executions(JOB).get(1).details().values()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ",'join_period':'day'"})
    void aFollowerGetsTheDateAndTheInheritedValuesOfItsRoot(String period) {
        a.register(
                "1",
                "{'name':'mail','timezone':'Pacific/Pago_Pago','overlap':'queue','overlap_scope':'chain',"
                        + "'params':{'region':{'default':'us'}}}",
                "{'name':'log','parent_job':'shop-mail','params':{'region':{'inherit':true}}" + period + "}");
        a.report(a.take(JOB), "'state':'success'");

        assertThat(a.claim("2", a.offers(a.poll(1)).get(0)).get(0))
                .containsEntry("method", "log")
                .containsEntry("scheduled_date", "2026-02-28")
                .containsEntry("timezone", "Pacific/Pago_Pago")
                .containsEntry("params", Map.of("region", "us"));
    }

    @Test
    void branchesCanBeDeclared() {
        a.register(
                "1",
                MAIL,
                "{'name':'count','needs':[{'job':'shop-mail','when':{'sent':'yes'}}]}",
                "{'name':'log','needs':[{'job':'shop-mail'},{'job':'shop-count','optional':true}],"
                        + "'params':{'dry':{'inherit':true,'default':'no'}},'when':{'dry':'no'},"
                        + "'allow_failure':true,'chain_timeout':'1d'}");

        JobDefinition log = bench.job("shop-log").definition();
        assertThat(log.needs())
                .filteredOn(Need::optional)
                .singleElement()
                .matches(need -> need.job().value().equals("shop-count"));
        assertThat(log.get(JobFields.WHEN).allowed()).containsOnlyKeys("dry");
        assertThat(log.get(JobFields.ALLOW_FAILURE)).isTrue();
        assertThat(log.get(JobFields.CHAIN_TIMEOUT)).isEqualTo("24h");
    }

    @ParameterizedTest
    @CsvSource({"'',70000", "30s,30000", "1h,70000"})
    void aWorkerGetsATimeoutThatEnforcesTheDeadlineWithoutALeader(String timeout, String millis) {
        a.register("1", "{'name':'mail','chain_timeout':'1m','timeout':'" + timeout + "'}");
        bench.run(JOB);

        assertThat(a.claim("1", a.offers(a.poll(1)).get(0)).get(0).get("timeout_ms"))
                .hasToString(millis);
    }

    @Test
    void aClaimIsAnsweredOnlyOnceItIsStored() {
        a.register("1", MAIL);
        bench.run(JOB);
        String run = a.offers(a.poll(1)).get(0);
        bench.holdCommits = true;

        Request claim = a.sendClaim("1", run);
        Request repeated = a.sendClaim("1", run);

        assertThat(bench.answers(claim)).isEmpty();
        assertThat(bench.answers(repeated)).isEmpty();
        bench.releaseCommits();
        assertThat(objects(body(bench.answer(claim)), "granted")).hasSize(1);
        assertThat(WorkerClaim.of(only()).orElseThrow().worker()).isEqualTo("a");
    }

    @Test
    void aClaimIsGrantedAgainOnlyToTheSameWorkerAndTokenAlsoByTheNextLeader() {
        a.register("1", MAIL);
        String run = a.take(JOB);
        bench.restart(Reason.NO_LEADER);
        b.register("1", MAIL);

        assertThat(b.offers(b.poll(1))).isEmpty();
        assertThat(b.claim("take", run)).isEmpty();
        assertThat(a.claim("after-a-restart", run)).isEmpty();
        assertThat(a.claim("take", run)).hasSize(1);
        assertThat(b.report(run, "'state':'failed'")).containsExactly(run);
        assertThat(only().state()).isEqualTo(ExecutionState.RUNNING);
    }

    @Test
    void anOfferToAClosedPollMovesToTheWorkerThatPolledLast() {
        List<WorkerBench> killed = List.of(b, new WorkerBench(bench, "c"), new WorkerBench(bench, "d"));
        killed.forEach(worker -> worker.register("1", MAIL));
        killed.forEach(worker -> worker.poll(1));
        a.register("1", MAIL);
        Request poll = a.poll(1);
        bench.run(JOB);
        assertThat(a.offers(poll)).isEmpty();

        bench.passInSeconds(1);

        assertThat(a.offers(poll)).hasSize(1);
    }

    @Test
    void runsGoOnlyToWorkersThatHaveTheMethodAndAFreeSlot() {
        b.register("1", "{'name':'other'}");
        a.register("2", MAIL, "{'name':'other'}");
        Request without = b.poll(5);
        IntStream.range(0, 3).forEach(i -> bench.run(JOB));

        List<String> first = a.offers(a.poll(2));
        a.claim("1", first.toArray(String[]::new));
        Request full = a.poll(2);
        assertThat(first).hasSize(2);
        assertThat(a.offers(full)).isEmpty();

        a.report(first.get(0), "'state':'success'");
        assertThat(a.offers(full)).hasSize(1);
        assertThat(b.offers(without)).isEmpty();
    }

    @Test
    void idleWorkersCostNoCommitAndManyRunsShareThree() {
        String[] jobs = IntStream.range(0, 50)
                .mapToObj(i -> "{'name':'j" + i + "','schedule':'@every 100s'}")
                .toArray(String[]::new);
        a.register("1", jobs);
        long before = bench.memory().commits();
        b.register("1", jobs);
        a.live(99);
        b.leave();
        assertThat(bench.memory().commits()).isEqualTo(before);

        Request poll = a.poll(50);
        bench.passInSeconds(1);
        List<String> runs = a.offers(poll);
        a.claim("1", runs.toArray(String[]::new));
        List<Map<String, String>> ends =
                runs.stream().map(run -> Map.of("id", run, "state", "success")).toList();
        a.send(Kind.REPORT, new String(Json.write(Map.of("reports", ends)), UTF_8));

        assertThat(runs).hasSize(50);
        assertThat(bench.memory().commits() - before).isEqualTo(3);
    }

    @Test
    void aRunLivesAsLongAsItsWorkerNamesIt() {
        a.register("1", MAIL);
        String run = a.take(JOB);

        a.live(900, run);
        assertThat(only().state()).isEqualTo(ExecutionState.RUNNING);

        a.live(62); // as after a restart with the same id
        assertThat(only().state()).isEqualTo(ExecutionState.LOST);
        assertThat(a.report(run, "'state':'success'")).containsExactly(run);
        assertThat(only().state()).isEqualTo(ExecutionState.SUCCESS);
        assertThat(bench.job(JOB).state().errorCount()).isZero();
    }

    @Test
    void aLeaderThatWasStalledCallsNoRunLost() {
        a.register("1", MAIL);
        a.take(JOB);

        bench.pass(Duration.ofHours(1));

        assertThat(only().state()).isEqualTo(ExecutionState.RUNNING);
    }

    @Test
    void aSilentWorkersRunEndsAsUnknownAndIsNotRetried() {
        a.register("1", "{'name':'mail','retries':3}");
        String run = a.take(JOB);

        bench.passInSeconds(660);
        assertThat(only().state()).isEqualTo(ExecutionState.LOST);
        bench.passInSeconds(2);

        assertThat(only().state()).isEqualTo(ExecutionState.FAILED);
        assertThat(only().termination().reasonText()).isEqualTo("outcome-unknown");
        assertThat(a.claim("take", run)).isEmpty();
    }

    @Test
    void withRetryOnLostAnotherWorkerGetsTheNextAttempt() {
        String job = "{'name':'mail','retries':1,'retry_delay':'0s','retry_on':['lost'],'lost_after':'5s'}";
        a.register("1", job);
        b.register("1", job);
        a.take(JOB);

        b.live(68);

        String retry = b.offers(b.poll(1)).get(0);
        assertThat(b.claim("1", retry).get(0).get("attempt")).hasToString("2");
    }

    @Test
    void aLostRunThatIsNamedAgainGoesOnBlockingItsJob() {
        a.register("1", "{'name':'mail','lost_after':'30s'}");
        String run = a.take(JOB);
        bench.passInSeconds(70);
        a.register("1", "{'name':'mail','lost_after':'30s'}");

        a.live(300, run);

        assertThat(only().state()).isEqualTo(ExecutionState.RUNNING);
    }

    @Test
    void aFailedAttemptIsRetriedUnclaimedWithTheSameRunId() {
        a.register("1", "{'name':'mail','retries':1,'retry_delay':'3s'}");
        String run = a.take(JOB);
        a.report(run, "'state':'failed','reason':'timeout','error':'too slow\\nreally','output':'trace'");
        Execution failed = bench.executions(JOB).get(0);
        assertThat(output(failed)).isEqualTo("too slow\ntrace");
        assertThat(failed.termination().reasonText()).isEqualTo("timeout");
        assertThat(WorkerClaim.of(bench.executions(JOB).get(1))).isEmpty();

        Request poll = a.poll(1);
        bench.passInSeconds(5);

        assertThat(a.claim("2", a.offers(poll).get(0)).get(0)).containsEntry("run_id", "" + failed.group());
    }

    @Test
    void aFiringWaitsForAWorkerThatComesWithinItsGracePeriod() {
        String job = "{'name':'mail','schedule':'@every 100s'}";
        a.register("1", job);
        a.leave();
        bench.passInSeconds(130);
        assertThat(bench.executions(JOB)).isEmpty();

        b.register("1", job);

        assertThat(b.claim("1", b.offers(b.poll(1)).get(0)).get(0))
                .containsEntry("scheduled_at", "2026-03-01T10:01:40Z");
    }

    @Test
    void withoutAnyWorkerAFiringFailsAfterItsGracePeriodAndAManualRunIsRefused() {
        a.register("1", "{'name':'mail','schedule':'@every 100s','misfire_grace':'60s'}");
        a.leave();

        bench.passInSeconds(163);

        assertThat(only().termination().reasonText()).isEqualTo("no-target");
        assertThat(bench.run(JOB)).isInstanceOf(Outcome.NoTarget.class);
    }

    @Test
    void aWaitingRunWhoseMethodIsRemovedIsNoFailure() {
        a.register("1", "{'name':'mail','schedule':'@every 100s'}");
        a.leave();
        bench.passInSeconds(110);

        b.register("2");
        b.live(100);

        assertThat(only().state()).isEqualTo(ExecutionState.CANCELLED);
        assertThat(bench.job(JOB).state().errorCount()).isZero();
    }

    @Test
    void aWaitingRunGetsNewDefaultsAndNeverValuesThatNoLongerFit() {
        a.register("1", "{'name':'mail','params':{'n':{'type':'integer','default':7}}}");
        bench.run(JOB);
        bench.run(JOB);
        List<String> runs = a.offers(a.poll(2));

        b.register("2", "{'name':'mail','params':{'n':{'type':'integer'},'m':{'type':'integer','default':1}}}");
        assertThat(b.claim("1", runs.get(0)).get(0)).containsEntry("params", Map.of("n", "7", "m", "1"));

        b.register("3", "{'name':'mail','params':{'n':{'type':'integer','max':5}}}");
        assertThat(b.claim("2", runs.get(1))).isEmpty();
        assertThat(bench.executions(JOB).get(1).termination().reasonText()).isEqualTo("not-started");
    }

    @Test
    void queuedRunsStartInTurnOnWorkers() {
        a.register("1", "{'name':'mail','schedule':'@every 10s','overlap':'queue'}");
        bench.passInSeconds(30);
        List<String> first = a.offers(a.poll(5));
        a.claim("1", first.get(0));

        a.report(first.get(0), "'state':'success'");

        assertThat(first).hasSize(1);
        assertThat(a.claim("2", a.offers(a.poll(5)).get(0)).get(0))
                .containsEntry("scheduled_at", "2026-03-01T10:00:20Z");
    }

    @Test
    void aRunWaitsForBusyWorkersBeyondItsGracePeriod() {
        a.register("1", MAIL);
        bench.run(JOB);

        a.live(300);

        assertThat(a.offers(a.poll(1))).hasSize(1);
    }

    @Test
    void aCancellationEndsAnUnclaimedRunAndIsRepeatedToAWorkerUntilItHasIt() {
        a.register("1", MAIL);
        String run = a.take(JOB);
        bench.run(JOB);
        Request open = a.poll(0, run);

        bench.step(new Event.CancelExecutions(bench.now, bench.request(), new JobName(JOB), Optional.empty()));

        assertThat(bench.executions(JOB))
                .extracting(Execution::state)
                .containsExactly(ExecutionState.RUNNING, ExecutionState.CANCELLED);
        assertThat(texts(body(bench.answer(open)), "cancel")).containsExactly(run);
        assertThat(texts(body(bench.answer(a.poll(0, run))), "cancel")).containsExactly(run);
        String knowing = "{'slots':0,'running':['" + run + "'],'cancelling':['" + run + "']}";
        assertThat(bench.answers(a.send(Kind.POLL, knowing))).isEmpty();
    }

    @Test
    void anEndIsNotDoneWhileTheJobsProcessorsAreAtWork() {
        a.register("1", MAIL);
        bench.save(bench.job(JOB).definition().with().processors(Map.of("log", new TreeMap<>())));
        String run = a.take(JOB);

        assertThat(a.report(run, "'state':'success'")).isEmpty();
        assertThat(a.report(run, "'state':'success'")).isEmpty();
        bench.step(new Event.Processed(bench.now, only().key(), Optional.empty(), List.of()));

        assertThat(a.report(run, "'state':'success'")).containsExactly(run);
        assertThat(bench.all(Effect.Process.class)).hasSize(1);
        assertThat(bench.job(JOB).state().successCount()).isOne();
    }

    @Test
    void partsOfTheOutputMayOverlapRepeatAndLeaveGaps() {
        a.register("1", MAIL);
        String run = a.take(JOB);
        long commits = bench.memory().commits();

        a.report(run, "'output':'abcd'");
        a.report(run, "'output':'cdef','output_offset':2");
        a.report(run, "'output':'ab'");
        assertThat(live(run)).isEqualTo("abcdef");
        a.report(run, "'output':'xyz','output_offset':8");
        assertThat(live(run)).isEqualTo("xyz");
        assertThat(bench.memory().commits()).isEqualTo(commits);

        a.report(run, "'state':'success','output':'!','output_offset':11");
        assertThat(output(only())).isEqualTo("xyz!");
        assertThat(only().output().size()).isEqualTo(12);
    }

    @Test
    void whatAMethodProducedIsCutAndNeverRefused() {
        a.register("1", MAIL);
        String large = "x".repeat(300_000);

        a.report(
                a.take(JOB),
                "'state':'failed','error':'%1$s','output':'%1$s','result':{'a':'%1$s'},'progress':7".formatted(large));

        assertThat(output(only()).lines().findFirst().orElseThrow()).hasSize(1_000);
        assertThat(only().output().truncated()).isTrue();
        assertThat(only().result()).isEmpty();
        assertThat(only().processorErrors()).singleElement().asString().contains("larger than 32 KiB");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'result':{'a':'1','b-c':'2'}",
                "'result':{'a':'1','A':'2'}",
                "'result':{'a':'\\u0000'}",
                "'result':['a']",
                "'result':'a=1'",
                "'result_dropped':'it is no JSON'"
            })
    void anInvalidResultFailsItsRunWithoutARetryAndIsNotSentAgain(String result) {
        a.register("1", "{'name':'mail','retries':2}");
        String run = a.take(JOB);

        List<String> done = a.report(run, "'state':'success','output':'sent'," + result);

        assertThat(done).containsExactly(run);
        assertThat(only().state()).isEqualTo(ExecutionState.FAILED);
        assertThat(only().result()).isEmpty();
        assertThat(output(only())).startsWith("invalid result: ").endsWith("\nsent");
    }

    @Test
    void aFailureWithAnInvalidResultKeepsItsErrorAndItsRetry() {
        a.register("1", "{'name':'mail','retries':2}");

        a.report(a.take(JOB), "'state':'failed','error':'no mail','result':{'a':'1','b-c':'2'}");

        List<Execution> attempts = bench.executions(JOB);
        assertThat(attempts).hasSize(2);
        assertThat(output(attempts.get(0))).isEqualTo("no mail\n");
        assertThat(attempts.get(0).result()).isEmpty();
        assertThat(attempts.get(0).processorErrors()).singleElement().asString().contains("\"b-c\" is invalid");
    }

    @Test
    void afterARollbackOfTheStoreNoRunWithoutAClaimIsOffered() {
        a.register("1", "{'name':'mail','retries':1,'retry_delay':'5s'}");
        a.report(a.take(JOB), "'state':'failed'");
        bench.run(JOB);

        bench.restart(Reason.ROLLBACK);

        assertThat(bench.executions(JOB))
                .extracting(execution -> execution.termination().reasonText())
                .containsExactly("error", "outcome-unknown", "outcome-unknown");
    }

    @Test
    void theRunsOfADeletedJobAreForgotten() {
        a.register("1", MAIL);
        String claimed = a.take(JOB);
        bench.run(JOB);
        String offered = a.offers(a.poll(2)).get(0);

        bench.delete(JOB, false);
        bench.passInSeconds(2);

        assertThat(a.claim("1", offered)).isEmpty();
        assertThat(a.report(claimed, "'state':'success'")).containsExactly(claimed);
    }

    @Test
    void aRunOfAWorkerThatLeftIsLostAtOnce() {
        a.register("1", MAIL);
        a.take(JOB);

        a.leave();

        assertThat(only().state()).isEqualTo(ExecutionState.LOST);
        assertThat(bench.answer(a.poll(1))).isInstanceOf(Outcome.NotRegistered.class);
    }

    private String live(String run) {
        Request read = a.send(Kind.READ_OUTPUT, "{'run':'" + run + "','from':0,'limit':100}");
        return new String(Base64.getDecoder().decode(Json.text(body(bench.answer(read)), "bytes")), UTF_8);
    }

    private Execution only() {
        assertThat(bench.executions(JOB)).hasSize(1);
        return bench.executions(JOB).get(0);
    }

    private static String output(Execution execution) {
        return new String(execution.output().bytes(), UTF_8);
    }
}
