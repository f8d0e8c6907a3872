package io.dkron.core.engine;

import static io.dkron.core.execution.ExecutionState.FAILED;
import static io.dkron.core.execution.ExecutionState.SUCCESS;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Grant;
import io.dkron.core.job.JobName;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.task.BulkChange;
import io.dkron.core.task.TaskRequest;
import io.dkron.core.task.TaskRequestLog;
import io.dkron.core.task.TaskState;
import io.dkron.core.task.TaskVolume;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Running a task now, idempotency keys, and the store's limit. */
class TaskControlsTest extends TaskFixture {
    private static final TaskRequest DELETE_ENDED = new TaskRequest.Bulk(BulkChange.DELETE_ENDED);

    TaskControlsTest() {
        super(Bench.led());
    }

    private Request by(String name, String grant) {
        return bench.request().by(new Caller(name, List.of(Grant.parse(grant).orElseThrow())));
    }

    @Test
    void aScheduledTaskOrItsRetryRunsNowButNoOtherDoes() {
        save("'tasks':{},'retries':1,'retry_delay':'1m'");
        add("'key':'a','in':'72h','payload':7", "'key':'b','in':'72h'");

        ask(new TaskRequest.RunNow("a"));
        assertThat(running()).containsExactly("a");
        assertThat(bench.executions("remind").get(0).worksFor()).isEqualTo(bench.now);
        assertThat(ask(new TaskRequest.RunNow("a"))).isInstanceOf(Outcome.TasksRefused.class);
        finish("a", FAILED);
        ask(new TaskRequest.RunNow("a"));
        assertThat(finishAll()).containsExactly("a");

        assertThat(ask(new TaskRequest.RunNow("unknown"))).isInstanceOf(Outcome.TasksRefused.class);
        bench.restart(Reason.ROLLBACK);
        assertThat(ask(new TaskRequest.RunNow("b"))).isInstanceOf(Outcome.TasksRefused.class);
        assertThat(running()).isEmpty();
    }

    @Test
    void anIdempotencyKeyRepeatsItsOwnChangeAndRefusesAnother() {
        Request key = Request.system("key-1", true);
        TaskRequest adding = adding(false, "'key':'a','in':'1h'");
        assertThat(WorkerBench.objects(WorkerBench.body(ask(key, adding)), "tasks")
                        .get(0))
                .doesNotContainKey("replayed");
        bench.restart(Reason.DOWN);

        for (TaskRequest other : List.of(
                new TaskRequest.Cancel("a"), new TaskRequest.RunNow("a"), adding(true, "'key':'b'", "'key':'a'"))) {
            assertThat(ask(key, other)).isEqualTo(new Outcome.TaskKeyReused("a"));
        }

        assertThat(state("a")).isEqualTo(TaskState.SCHEDULED);
        assertThat(task("b")).isEmpty();
        assertThat(WorkerBench.objects(WorkerBench.body(ask(key, adding)), "tasks")
                        .get(0))
                .containsEntry("replayed", true)
                .containsEntry("created", true);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRepeatedChangeOfManyTasksSparesThoseThatCameSince(boolean hadTasks) {
        Request key = Request.system("key-1", true);
        TaskRequest cancelAll = new TaskRequest.Bulk(BulkChange.CANCEL_SCHEDULED);
        if (hadTasks) {
            add("'key':'old','in':'1h'");
        }
        ask(key, cancelAll);
        add("'key':'new','in':'1h'");
        bench.restart(Reason.DOWN);

        assertThat(WorkerBench.body(ask(key, cancelAll))).containsEntry("replayed", true);
        assertThat(ask(key, DELETE_ENDED)).isInstanceOf(Outcome.TaskKeyReused.class);

        assertThat(state("new")).isEqualTo(TaskState.SCHEDULED);
        assertThat(totals().count(TaskState.CANCELLED)).isEqualTo(hadTasks ? 1 : 0);
    }

    @Test
    void requestsWhoseSignatureAnOlderServerDroppedCountAsRepeated() {
        TaskRequestLog log =
                new TaskRequestLog(TaskRequestLog.EMPTY.with("old", "c").digests(), List.of()).with("new", "c");

        assertThat(log.conflictsWith("old", "r")).isFalse();
        assertThat(log.conflictsWith("new", "r")).isTrue();
        assertThat(log.conflictsWith("unknown", "r")).isFalse();
    }

    /** @param first the tasks of a request, separated by semicolons */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "false | 'payload':'A'             | 'payload':'B'",
                "false | 'payload':'A'             | 'payload':'B';'payload':'C'",
                "false | 'payload':'A'             | 'payload':'A';'payload':'C'",
                "false | 'payload':'A';'key':'b'   | 'payload':'A'",
                "false | 'partition':'p'           | 'partition':'q'",
                "false | 'key':'a'                 | 'key':'b';'key':'a'",
                "true  | 'key':'a','payload':'A'   | 'key':'a','payload':'B';'key':'b'"
            })
    void anIdempotencyKeyRefusesOtherTasksAndStoresNoneOfThem(boolean replace, String first, String second) {
        Request key = Request.system("key-1", true);
        ask(key, adding(replace, first.split(";")));
        long stored = totals().all();
        bench.restart(Reason.DOWN);

        assertThat(ask(key, adding(replace, second.split(";")))).isInstanceOf(Outcome.TaskKeyReused.class);

        assertThat(totals().all()).isEqualTo(stored);
    }

    @Test
    void aReusedKeyIsNoticedAtTheEndOfALargeBatch() {
        Request key = Request.system("key-1", true);
        ask(key, batchEndingWithoutKey("first"));

        assertThat(ask(key, batchEndingWithoutKey("second"))).isInstanceOf(Outcome.TaskKeyReused.class);

        assertThat(totals().all()).isEqualTo(151);
    }

    private static TaskRequest batchEndingWithoutKey(String name) {
        Stream<String> keyed = IntStream.range(0, 150).mapToObj(i -> "'in':'1h','key':'" + name + i + "'");
        return adding(
                false,
                Stream.concat(keyed, Stream.of("'payload':'" + name + "'")).toArray(String[]::new));
    }

    @Test
    void aRepeatedBatchMayHaveOtherTimes() {
        Request key = Request.system("key-1", true);
        ask(key, adding(false, "'payload':'A','in':'60m'", "'key':'b','in':'60m'"));

        Outcome again = ask(key, adding(false, "'payload':'A','in':'59m'", "'key':'b','in':'59m'"));

        assertThat(WorkerBench.objects(WorkerBench.body(again), "tasks"))
                .hasSize(2)
                .allSatisfy(task -> assertThat(task).containsEntry("replayed", true));
        assertThat(totals().all()).isEqualTo(2);
    }

    private Outcome addTo(String job, Request request, int count) {
        String[] tasks = IntStream.range(0, count).mapToObj(i -> "'in':'1h'").toArray(String[]::new);
        bench.step(new Event.ChangeTasks(bench.now, request, new JobName(job), adding(false, tasks)));
        return bench.answer(request);
    }

    @Test
    void aTeamThatFillsTheStoreLeavesAReserveEvenWithSeveralJobs() {
        bench.settings = Bench.holding(bench.settings, new TaskVolume(80, 1_000));
        bench.restart(Reason.DOWN);
        for (String job : List.of("remind-too", "shop")) {
            bench.save(bench.job("remind").definition().with().name(new JobName(job)));
        }
        assertThat(addTo("remind", by("billing", "run:remind*"), 80)).isInstanceOf(Outcome.Reply.class);

        assertThat(addTo("remind-too", by("billing", "run:remind*"), 1)).isInstanceOf(Outcome.TasksRefused.class);
        assertThat(addTo("shop", by("shop", "run:shop"), 2)).isInstanceOf(Outcome.Reply.class);
        assertThat(((Outcome.TasksRefused) addTo("shop", by("shop", "run:shop"), 5)).reason())
                .contains("2 by shop, 80 by others")
                .doesNotContain("remind");
    }

    @Test
    void onlyAnAdminDeletesEndedTasksAndOpenOnesStay() {
        add("'key':'done'", "'key':'failed','payload':1", "'key':'later','in':'1h'");
        finish("done", SUCCESS);
        finish("failed", FAILED);
        ask(new TaskRequest.Cancel("cancelled"));
        assertThat(ask(by("anna", "edit"), DELETE_ENDED)).isInstanceOf(Outcome.Forbidden.class);
        assertThat(totals().all()).isEqualTo(4);

        assertThat(WorkerBench.body(ask(DELETE_ENDED)).get("count")).hasToString("2");

        assertThat(task("done")).isEmpty();
        assertThat(task("cancelled")).isEmpty();
        assertThat(totals().volume()).isEqualTo(new TaskVolume(2, 1));
        assertThat(totals().bulk()).isEmpty();
        bench.passInSeconds(1);
        add("'key':'done'");
        assertThat(finishAll()).containsExactly("done");
        assertThat(state("done")).isEqualTo(TaskState.SUCCESS);
    }
}
