package io.dkron.core.engine;

import static io.dkron.core.task.TaskState.FAILED;
import static io.dkron.core.task.TaskState.RUNNING;
import static io.dkron.core.task.TaskState.SCHEDULED;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import io.dkron.core.task.Task;
import io.dkron.core.task.TaskNames;
import io.dkron.core.task.TaskRequest;
import io.dkron.core.task.TaskResult;
import io.dkron.core.task.TaskState;
import io.dkron.core.worker.WorkerRequest.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A task runs only once a worker has begun it (protocol P47), and its worker decides about its retry. */
class WorkerTasksTest {
    private final RunBench runs = new RunBench();
    private final Bench bench = runs.bench;
    private final WorkerBench worker = runs.worker;

    private void join(WorkerBench joining, String jobs) {
        assertThat(bench.answer(joining.send(Kind.REGISTER, "{'version':'1','tasks':true,'jobs':[" + jobs + "]}")))
                .isInstanceOf(Outcome.Reply.class);
    }

    private void change(String method, TaskRequest wanted) {
        runs.queue.ask(request -> new Event.ChangeTasks(bench.now, request, new JobName("shop-" + method), wanted));
    }

    private void add(String method, String... tasks) {
        change(method, TaskFixture.adding(false, tasks));
    }

    private Task task(String key) {
        TaskNames names = TaskNames.of(bench.job("shop-mail").state().uid());
        return StoredKinds.TASKS
                .find(bench.store, bench.layout.keys(), names.task(key))
                .orElseThrow();
    }

    private List<Map<String, Object>> take(WorkerBench taking, int slots) {
        return taking.claim("take", taking.offers(taking.poll(slots)).toArray(String[]::new));
    }

    private static String key(Map<String, Object> grant) {
        return Json.text(Json.object(grant.get("task")), "key");
    }

    @ParameterizedTest
    @CsvSource({"0,,false", "4000,,false", "4100,,true", "40000,,true", "0,it is no JSON,true"})
    void aTaskKeepsItsWholeResultOrFails(int size, String dropped, boolean fails) {
        join(worker, "{'name':'mail','tasks':{}}");
        add("mail", "'key':'a'");
        String run = Json.text(take(worker, 1).get(0), "id");
        String result = size == 0 ? "" : ",'result':{'v':'" + "x".repeat(size) + "'}";

        worker.report(
                run, "'state':'success'" + result + (dropped == null ? "" : ",'result_dropped':'" + dropped + "'"));

        TaskResult last = task("a").attempts().last().orElseThrow();
        assertThat(task("a").state()).isEqualTo(fails ? TaskState.FAILED : TaskState.SUCCESS);
        assertThat(last.error().startsWith("invalid result: ")).isEqualTo(fails);
        assertThat(last.omitted()).isEqualTo(fails);
        assertThat(last.values()).hasSize(size == 0 || fails ? 0 : 1);
    }

    @Test
    void tasksStayScheduledWhileTheWorkersAreBusyAndGetSlotsByAge() {
        join(worker, "{'name':'mail','tasks':{}},{'name':'sms','tasks':{}}");
        add("mail", "'key':'m1'", "'key':'m2'");
        bench.passInSeconds(1);
        add("sms", "'key':'s'");
        bench.passInSeconds(1);
        add("mail", "'key':'m3'");
        assertThat(bench.executions("shop-mail")).isEmpty();

        List<String> begun = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            Map<String, Object> grant = take(worker, 1).get(0);
            begun.add(key(grant));
            assertThat(task("m3").state()).isEqualTo(i < 3 ? SCHEDULED : RUNNING);
            worker.report(Json.text(grant, "id"), "'state':'success'");
        }

        assertThat(begun).containsExactly("m1", "m2", "s", "m3");
    }

    @Test
    void aTaskForBusyWorkersKeepsNoSlotOfAnotherProfile() {
        WorkerBench batch = new WorkerBench(bench, "batch");
        join(worker, "{'name':'mail','tasks':{}}");
        join(batch, "{'name':'report','tasks':{}}");
        add("mail", "'key':'m1'", "'key':'m2'");
        take(worker, 1);
        bench.passInSeconds(1);
        add("report", "'key':'r'");

        assertThat(take(batch, 1)).map(WorkerTasksTest::key).containsExactly("r");
    }

    @ParameterizedTest
    @ValueSource(strings = {"suspended", "disabled", "replaced"})
    void anAttemptOnOfferIsWithdrawnAndUsesNothingUp(String change) {
        join(worker, "{'name':'mail','tasks':{}}");
        add("mail", "'key':'a','partition':'p'");
        String offer = worker.offers(worker.poll(1)).get(0);

        switch (change) {
            case "suspended" ->
                runs.queue.ask(request -> MaintenanceSamples.suspend(
                        bench.now, request, "shop-mail", Optional.of(bench.now.plusSeconds(20))));
            case "disabled" -> bench.toggle("shop-mail");
            default -> change("mail", TaskFixture.adding(true, "'key':'a','in':'20s','partition':'p'"));
        }

        assertThat(worker.claim("late", offer)).isEmpty();
        assertThat(task("a").state()).isEqualTo(SCHEDULED);
        assertThat(task("a").attempts()).isEqualTo(Task.Attempts.NONE);
        assertThat(bench.job("shop-mail").state().errorCount()).isZero();
        worker.live(21);
        if (change.equals("disabled")) {
            bench.toggle("shop-mail");
        }
        assertThat(take(worker, 1))
                .singleElement()
                .satisfies(grant -> assertThat(grant.get("attempt")).hasToString("1"));
    }

    @Test
    void theOffersOfADeadWorkerAreWithdrawnOnceAndFreeTheirPool() {
        runs.queue.pool("shop", 1);
        runs.save("rival", "'pools':{'shop':1}");
        join(worker, "{'name':'mail','tasks':{},'pools':{'shop':1}}");
        add("mail", "'key':'a'");
        worker.poll(1);
        bench.run("rival");

        bench.passInSeconds(30);

        assertThat(task("a").state()).isEqualTo(SCHEDULED);
        assertThat(bench.executions("shop-mail")).hasSize(1);
        assertThat(runs.queue.running()).containsExactly("rival");
    }

    @Test
    void attemptsThatPiledUpOnOfferStillBeginAtTheRate() {
        join(worker, "{'name':'mail','tasks':{'rate':'20/m'}}");
        add("mail", "'key':'a'", "'key':'b'", "'key':'c'");
        for (int second = 0; second < 10; second++) {
            worker.poll(5); // and ignores the offers
            bench.passInSeconds(1);
        }

        List<Instant> begun = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            Request poll = worker.poll(5);
            bench.pass(Duration.ofMillis(500));
            worker.claim("take", worker.offers(poll).toArray(String[]::new)).forEach(grant -> begun.add(bench.now));
        }

        assertThat(begun).hasSize(3);
        assertThat(Duration.between(begun.get(0), begun.get(1))).isGreaterThanOrEqualTo(Duration.ofSeconds(2));
        assertThat(Duration.between(begun.get(0), begun.get(2))).isGreaterThanOrEqualTo(Duration.ofSeconds(5));
    }

    private Map<String, Object> fail(String fields) {
        Map<String, Object> grant = take(worker, 1).get(0);
        worker.report(Json.text(grant, "id"), "'state':'failed'" + fields);
        return grant;
    }

    @Test
    void withoutARetryDelayThePauseStartsAtASecondAndDoubles() {
        join(worker, "{'name':'mail','tasks':{},'retries':3,'retry_jitter':0}");
        add("mail", "'key':'a'");

        for (int seconds : List.of(1, 2, 4)) {
            assertThat(fail("")).containsEntry("last_attempt", false);
            assertThat(task("a").dueAt()).isEqualTo(bench.now.plusSeconds(seconds));
            bench.passInSeconds(seconds);
        }

        assertThat(fail("")).containsEntry("last_attempt", true);
        assertThat(task("a").state()).isEqualTo(FAILED);
    }

    @Test
    void aFailureCanChooseTheTimeOfItsRetryOrRefuseIt() {
        join(worker, "{'name':'mail','tasks':{},'retries':5,'retry_delay':'50s'}");
        add("mail", "'key':'a'");
        Instant soon = bench.now.plusSeconds(3);

        fail(",'retry_at':'" + soon + "'");
        assertThat(task("a").dueAt()).isEqualTo(soon);
        bench.passInSeconds(3);
        fail(",'retry':false");

        assertThat(task("a").state()).isEqualTo(FAILED);
        assertThat(task("a").attempts().count()).isEqualTo(2);
    }

    @Test
    void aRunThatIsNoTaskObeysTheSameRequests() {
        join(worker, "{'name':'mail','retries':5}");
        bench.run("shop-mail");
        Instant later = bench.now.plusSeconds(30);

        fail(",'retry_at':'" + later + "'");
        assertThat(bench.executions("shop-mail").get(1).notBefore()).contains(later);
        worker.live(30);
        fail(",'retry':false");

        assertThat(bench.executions("shop-mail"))
                .hasSize(2)
                .allMatch(run -> run.state().settled());
    }

    @Test
    void anAttemptThatItsWorkerGivesBackUsesNoRetryAndKeepsItsTurn() {
        join(worker, "{'name':'mail','tasks':{}}");
        add("mail", "'key':'a','partition':'p'", "'key':'b','partition':'p'");

        for (int i = 0; i < 8; i++) {
            assertThat(key(fail(",'begun':false"))).isEqualTo("a");
            bench.passInSeconds(1);
        }

        assertThat(take(worker, 1).get(0).get("attempt")).hasToString("1");
    }
}
