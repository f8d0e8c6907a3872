package io.dkron.core.engine;

import static io.dkron.core.cluster.MemberStatus.FAILED;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Notification;
import io.dkron.core.job.Alert;
import io.dkron.core.job.JobName;
import io.dkron.core.notification.Notice;
import io.dkron.core.notification.NoticeRoute;
import io.dkron.core.task.TaskRequest;
import io.dkron.core.worker.WorkerRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Work without a node or worker opens {@code work_stalled} (protocol P50). */
class StalledWorkTest extends StallBench {
    private static final String OFTEN = "'schedule':'@every 1s'";

    enum Work {
        TASK,
        BACKFILL,
        SCHEDULED,
        QUEUED,
        RETRY
    }

    @ParameterizedTest
    @CsvSource({
        "TASK,a1,FAILED,due tasks,is out of reach",
        "TASK,a1,LEFT,due tasks,has left the cluster",
        "BACKFILL,pod1,LEFT,a backfill,no successor has joined",
        "SCHEDULED,a1,FAILED,runs,is out of reach",
        "SCHEDULED,a1,LEFT,runs,has left the cluster",
        "QUEUED,a1,LEAVING,runs,is shutting down",
        "RETRY,a1,FAILED,a run,Start that node"
    })
    void p50ItIsOpenFromAgentLostAfterUntilANodeJoins(
            Work work, String node, MemberStatus status, String what, String why) {
        give(work, node, status);
        bench.passInSeconds(59);
        assertThat(stall("job")).isEmpty();

        bench.passInSeconds(25);
        assertThat(stall("job").orElseThrow()).contains("has " + what + " that cannot start: node " + node, why);
        assertThat(explain("job"))
                .anyMatch(reason ->
                        reason.code().equals("stalled") && reason.message().contains(why));
        runs.restart();
        bench.passInSeconds(80);
        assertThat(headlines()).singleElement().asString().startsWith("Alert: job has");

        join(work == Work.RETRY ? node : "a2");
        bench.passInSeconds(6);

        assertThat(bench.orders).isNotEmpty();
        assertThat(stall("job")).isEmpty();
        assertThat(headlines()).hasSize(2).endsWith("No longer stalled: job");
    }

    @Test
    void itStaysOpenAfterTheScheduledRunHasFailed() {
        set("a1", FAILED);
        runs.save("job", ANY, "'schedule':'@every 5m'");
        bench.passInSeconds(299);
        assertThat(stall("job")).as("before a run is due").isEmpty();

        bench.passInSeconds(100);
        runs.restart();
        bench.passInSeconds(100);

        assertThat(runs.states("job")).containsExactly(ExecutionState.FAILED);
        assertThat(stall("job")).isPresent();
        assertThat(notices()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"'queue_timeout':'10s'", "'queue_limit':0"})
    void followersThatAreDroppedWhileTheyHaveNoNodeKeepCounting(String limit) {
        join("a1");
        runs.save("parent", ANY);
        furtherTags.put("role", "db");
        set("a2", FAILED);
        runs.save("job", "'tags':{'role':'db'}", "'parent_job':'parent'", limit);

        for (int i = 0; i < 3; i++) {
            bench.run("parent");
            bench.finish(take(), ExecutionState.SUCCESS);
            bench.passInSeconds(30);
        }
        assertThat(stall("job")).isPresent();
        runs.restart();
        bench.passInSeconds(30);
        assertThat(headlines()).singleElement().asString().contains("node a2 is out of reach");

        join("a2");
        bench.passInSeconds(6);

        assertThat(stall("job")).isEmpty();
    }

    @Test
    void aRouteThatAnEditAddsGetsBothMessages() {
        bench.settings = bench.settings.telling(NoticeRules.NONE
                .on(Set.of(Notification.Channel.MAIL))
                .with(
                        List.of(
                                NoticeRoute.parse("status=alert -> ops@example.com"),
                                NoticeRoute.parse("owner=Billing -> billing@example.com")),
                        Duration.ZERO));
        runs.restart();
        give(Work.TASK, "a1", FAILED);
        bench.passInSeconds(80);

        runs.save("job", ANY, "'tasks':{}", "'owner':'Billing'");
        bench.passInSeconds(6);
        assertThat(notices()).extracting(Notice::recipient).containsExactly("ops@example.com", "billing@example.com");
        join("a1");
        bench.passInSeconds(6);

        assertThat(headlines()).hasSize(3).endsWith("No longer stalled: job");
        assertThat(notices().get(2).recipient()).isEqualTo("ops@example.com,billing@example.com");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'tasks':{'rate':'1/h'}", "'tasks':{'parallel':1}", "'tasks':{}," + POOL})
    void limitsOpenNothing(String limit) {
        join("a1");
        runs.save("job", ANY, limit);
        changeTasks(TaskFixture.adding(false, "'key':'a'", "'key':'b'"));

        bench.passInSeconds(200);

        assertThat(bench.orders).hasSize(1);
        assertThat(notices()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"disable", "suspend", "cordon"})
    void anOperatorsHoldClosesItWithoutAnAllClearAndOpensNoOther(String hold) {
        give(Work.TASK, "a1", FAILED);
        bench.passInSeconds(80);

        switch (hold) {
            case "disable" -> bench.toggle("job");
            case "suspend" ->
                runs.queue.ask(request -> MaintenanceSamples.suspend(bench.now, request, "job", Optional.empty()));
            default -> runs.queue.ask(request -> MaintenanceSamples.cordon(bench.now, request, "a1", Optional.empty()));
        }

        bench.passInSeconds(200);

        assertThat(stall("job")).isEmpty();
        assertThat(notices()).hasSize(1);
    }

    @Test
    void aTaskCountsFromItsDueTimeUntilItIsCancelled() {
        runs.save("job", ANY, "'tasks':{}");
        changeTasks(TaskFixture.adding(false, "'key':'a','in':'100s'"));
        bench.passInSeconds(150);
        assertThat(stall("job")).isEmpty();
        bench.passInSeconds(20);
        assertThat(stall("job").orElseThrow()).contains("no node matches the job");

        changeTasks(new TaskRequest.Cancel("a"));
        bench.passInSeconds(6);

        assertThat(stall("job")).isEmpty();
    }

    @Test
    void aBacklogThatMovesBetweenChecksOpensNothing() {
        set("a1", FAILED);
        runs.save("job", ANY, "'tasks':{'rate':'2/m'}");
        changeTasks(TaskFixture.adding(false, "'key':'a'", "'key':'b'", "'key':'c'", "'key':'d'"));

        for (int i = 0; i < 3; i++) {
            bench.passInSeconds(41);
            join("a1");
            bench.finish(take(), ExecutionState.SUCCESS);
            set("a1", FAILED);
        }

        assertThat(notices()).isEmpty();
    }

    @Test
    void itTakesOverOnlyWhenRunLostHasClosed() {
        join("a1");
        runs.save("job", ANY, "'tasks':{'parallel':1}");
        changeTasks(TaskFixture.adding(false, "'key':'a'", "'key':'b'"));
        lose("a1");
        bench.passInSeconds(60);
        assertThat(alert("job")).isPresent();
        assertThat(notices()).isEmpty();

        settle("job", false);
        bench.passInSeconds(6);

        assertThat(stall("job")).isPresent();
    }

    @ParameterizedTest
    @ValueSource(strings = {OFTEN, "'tasks':{}"})
    void aLateStartThatIsReportedOpensNoSecondAlert(String work) {
        set("a1", FAILED);
        runs.save("job", ANY, work, "'expect':{'start_within':'30s'}");
        changeTasks(TaskFixture.adding(false, "'key':'a'"));

        bench.passInSeconds(100);

        assertThat(bench.job("job").state().watch().alerts()).hasSize(1);
        assertThat(notices()).isEmpty();
    }

    @Test
    void oneMachineGivesEachRouteOneMessageWheneverItsJobsFallDue() {
        bench.settings = bench.settings.telling(NoticeRules.NONE
                .on(Set.of(Notification.Channel.MAIL))
                .with(
                        List.of(
                                NoticeRoute.parse("status=alert -> ops@example.com"),
                                NoticeRoute.parse("owner=Billing -> billing@example.com")),
                        Duration.ZERO));
        runs.restart();
        set("a1", FAILED);
        for (int i = 0; i < 40; i++) {
            runs.save(
                    "job" + i,
                    ANY,
                    "'schedule':'@every " + (10 + 5 * i) + "s','misfire_grace':'1h'",
                    "'owner':'" + (i < 30 ? "Web" : "Billing") + "'");
        }
        bench.passInSeconds(120);
        runs.restart();
        bench.passInSeconds(160);
        assertThat(stall("job39")).isPresent();
        assertThat(notices()).extracting(Notice::recipient).containsExactly("ops@example.com", "billing@example.com");

        runs.restart();
        join("a1");
        bench.passInSeconds(16);

        assertThat(headlines()).hasSize(4).endsWith("No longer stalled: job30", "No longer stalled: job0");
    }

    @Test
    void aSecondMachineGetsItsOwnMessage() {
        give(Work.TASK, "a1", FAILED);
        bench.passInSeconds(80);
        furtherTags.put("role", "db");
        set("a2", FAILED);
        runs.save("other", "'tags':{'role':'db'}", OFTEN);

        bench.passInSeconds(80);

        assertThat(headlines()).hasSize(2).last().asString().contains("node a2");
    }

    @Test
    void aWorkerThatDiesWhileIdleIsReportedWithinTwoMinutes() {
        runs.worker.register(
                "1",
                "{'name':'mail','schedule':'@every 10s'," + FORBID + "}",
                "{'name':'sms','schedule':'@every 5s'," + FORBID + "}");
        runs.worker.poll(1);

        bench.passInSeconds(110);

        assertThat(stall("shop-mail").orElseThrow()).contains("no worker of shop has its method");
        bench.passInSeconds(100);
        assertThat(notices()).hasSize(1);
        assertThat(bench.job("shop-sms").state().watch().alerts())
                .extracting(Alert::kind)
                .containsExactly(Alert.Kind.WORK_STALLED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"'tasks':{}", "'schedule':'@every 20s'," + FORBID})
    void aWorkerThatPollsButNeverClaimsCountsAsMissing(String work) {
        runs.worker.send(WorkerRequest.Kind.REGISTER, "{'tasks':true,'jobs':[{'name':'mail'," + work + "}]}");
        runs.queue.ask(request -> new Event.ChangeTasks(
                bench.now, request, new JobName("shop-mail"), TaskFixture.adding(false, "'key':'a'")));

        for (int i = 0; i < 40; i++) {
            runs.worker.poll(4);
            bench.passInSeconds(3);
        }

        assertThat(headlines()).singleElement().asString().contains("no worker of shop takes them");
    }

    @ParameterizedTest
    @CsvSource({"sms,its method was removed", "mail,it is no longer declared with tasks"})
    void tasksThatADeploymentHasLeftBehindAreReportedUntilTheyAreCancelled(String declared, String cause) {
        JobName mail = new JobName("shop-mail");
        runs.worker.send(WorkerRequest.Kind.REGISTER, "{'tasks':true,'jobs':[{'name':'mail','tasks':{}}]}");
        runs.queue.ask(request ->
                new Event.ChangeTasks(bench.now, request, mail, TaskFixture.adding(false, "'key':'a','in':'100s'")));
        runs.worker.leave();
        runs.worker.send(WorkerRequest.Kind.REGISTER, "{'tasks':true,'jobs':[{'name':'" + declared + "'}]}");
        runs.worker.live(150);
        assertThat(notices()).isEmpty();

        runs.worker.live(20);
        assertThat(headlines()).singleElement().asString().contains("has due tasks that cannot start: " + cause);
        runs.queue.ask(request -> new Event.ChangeTasks(bench.now, request, mail, new TaskRequest.Cancel("a")));
        runs.worker.live(6);

        assertThat(headlines()).hasSize(2).endsWith("No longer stalled: shop-mail");
    }

    @Test
    void aScheduleThatAnotherProgramOfTheSameNameHasRetiredIsReportedOnceADeploymentWouldBeOver() {
        runs.worker.register("", "{'name':'mail'," + RunBench.DAILY + "}");
        WorkerBench other = new WorkerBench(bench, "w2");
        other.register("", "{'name':'sms'}");
        Outcome restarted = runs.worker.register("", "{'name':'mail'," + RunBench.DAILY + "}");
        assertThat(WorkerBench.texts(WorkerBench.body(restarted), "problems"))
                .singleElement()
                .asString()
                .startsWith("job shop-mail is retired, but worker w (no version) still declares it");
        liveBoth(other, 14 * 60);
        assertThat(notices()).isEmpty();

        liveBoth(other, 80);
        assertThat(headlines())
                .singleElement()
                .asString()
                .contains("shop-mail has runs that cannot start: it is retired, but worker w (");

        runs.worker.leave();
        other.live(10);
        assertThat(stall("shop-mail")).isEmpty();
    }

    @Test
    void tasksThatAnotherProgramOfTheSameNameHasRetiredAreReportedWithThatCause() {
        runs.worker.send(WorkerRequest.Kind.REGISTER, "{'tasks':true,'jobs':[{'name':'mail','tasks':{}}]}");
        WorkerBench other = new WorkerBench(bench, "w2");
        other.register("", "{'name':'sms'}");
        runs.queue.ask(request -> new Event.ChangeTasks(
                bench.now, request, new JobName("shop-mail"), TaskFixture.adding(false, "'key':'a'")));

        liveBoth(other, 80);

        assertThat(stall("shop-mail").orElseThrow())
                .contains("due tasks", "give the newer one its own application name");
        other.leave();
        runs.worker.live(1);

        assertThat(runs.worker.offers(runs.worker.poll(1)))
                .singleElement()
                .asString()
                .startsWith("shop-mail/");
    }

    private void liveBoth(WorkerBench other, int seconds) {
        for (int i = 0; i < seconds; i += 10) {
            runs.worker.live(5);
            other.live(5);
        }
    }

    @Test
    void aBackfillOfARetiredJobIsReported() {
        runs.worker.register("1", "{'name':'mail'," + RunBench.DAILY + "}");
        runs.backfill("shop-mail", 20, false);
        runs.worker.leave();

        runs.worker.register("2", "{'name':'sms'}");
        runs.worker.live(150);

        assertThat(stall("shop-mail").orElseThrow()).contains("a backfill that cannot start: its method was removed");
    }

    @Test
    void anotherNodeDoesNotHelpARetryThatIsBoundToItsOwn() {
        give(Work.RETRY, "a1", FAILED);
        join("a2");

        for (int i = 0; i < 4; i++) {
            bench.run("job");
            bench.finish(take(), ExecutionState.SUCCESS);
            bench.passInSeconds(30);
        }

        assertThat(headlines()).singleElement().asString().contains("node a1 is missing");
    }

    private void give(Work work, String node, MemberStatus status) {
        if (work == Work.RETRY) {
            bench.finish(
                    start(node, ANY, "'retries':1,'retry_delay':'1s','misfire_grace':'1h'"), ExecutionState.FAILED);
        }
        set(node, status);
        switch (work) {
            case TASK -> {
                runs.save("job", ANY, "'tasks':{}");
                changeTasks(TaskFixture.adding(false, "'key':'a'"));
            }
            case BACKFILL -> {
                runs.save("job", ANY, RunBench.DAILY);
                runs.backfill("job", 2, false);
            }
            case SCHEDULED -> runs.save("job", ANY, OFTEN);
            case QUEUED -> {
                runs.save("job", ANY);
                runs.queue.runInTurn("job");
            }
            case RETRY -> {}
        }
    }
}
