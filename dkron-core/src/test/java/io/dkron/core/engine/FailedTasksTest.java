package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.cluster.LeaderRecords;
import io.dkron.core.cluster.StoreFormat;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.job.JobHealth;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.json.Json;
import io.dkron.core.store.Batch;
import io.dkron.core.task.BulkChange;
import io.dkron.core.task.ShownFailures;
import io.dkron.core.task.TaskRequest;
import io.dkron.core.task.TaskState;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FailedTasksTest extends TaskFixture {
    FailedTasksTest() {
        super(Bench.led());
    }

    private void run(String key, ExecutionState result) {
        add("'key':'" + key + "'");
        finish(key, result);
    }

    private ShownFailures shown() {
        return ShownFailures.parse(ShownFailures.of(totals()).orElseThrow().text())
                .orElseThrow();
    }

    private Outcome change(boolean retry, ShownFailures shown) {
        Request request = bench.request();
        bench.step(new Event.ChangeFailedTasks(bench.now, request, JOB, retry, shown));
        return bench.answer(request);
    }

    private void assertHealth(boolean failing, JobStatus status) {
        assertThat(JobHealth.isFailing(bench.job("remind"))).isEqualTo(failing);
        assertThat(JobHealth.status(bench.job("remind"))).isEqualTo(status);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void p41_aChangeOfShownFailuresLeavesLaterOnesEvenOfTheSameInstant(boolean retry) {
        List.of("a", "b").forEach(key -> run(key, ExecutionState.FAILED));
        ShownFailures shown = shown();
        List.of("c", "d").forEach(key -> run(key, ExecutionState.FAILED));
        bench.restart(Reason.DOWN);
        bench.pass(Duration.ofSeconds(1));

        assertThat(((Outcome.Reply) change(retry, shown)).body()).containsEntry("count", 2L);

        assertThat(List.of(state("a"), state("b"))).containsOnly(retry ? TaskState.RUNNING : TaskState.CANCELLED);
        assertThat(List.of(state("c"), state("d"))).containsOnly(TaskState.FAILED);
    }

    @Test
    void aShownTaskThatHasFailedAgainIsLeft() {
        run("a", ExecutionState.FAILED);
        ShownFailures shown = shown();
        ask(new TaskRequest.Retry("a"));
        finish("a", ExecutionState.FAILED);

        change(false, shown);

        assertThat(state("a")).isEqualTo(TaskState.FAILED);
    }

    @Test
    void discardingAFailedTaskDoesNotStopItsRetry() {
        TaskRequest discard = new TaskRequest.Cancel("a", Optional.of(TaskState.FAILED));
        run("a", ExecutionState.FAILED);
        ask(new TaskRequest.Retry("a"));

        assertThat(ask(discard)).isInstanceOf(Outcome.TasksRefused.class);
        finish("a", ExecutionState.FAILED);
        assertThat(state("a")).isEqualTo(TaskState.FAILED);

        ask(discard);
        assertThat(state("a")).isEqualTo(TaskState.CANCELLED);
    }

    @Test
    void theFailuresOfAnEarlierJobOfThatNameAreRefused() {
        run("a", ExecutionState.FAILED);
        ShownFailures shown = shown();
        change(false, shown);
        bench.delete("remind", false);
        save("'tasks':{}");
        run("a", ExecutionState.FAILED);

        assertThat(change(false, shown)).isInstanceOf(Outcome.TasksRefused.class);
        assertThat(state("a")).isEqualTo(TaskState.FAILED);
    }

    @Test
    void p26FailuresOfTheEarlierFormatCanBeNamedAfterTheMigration() {
        run("a", ExecutionState.FAILED);
        Map<String, Object> older = new HashMap<>(Json.readObject(StoredKinds.TASK_TOTALS.write(totals())));
        older.remove("failed_before");
        bench.store.commit(
                new Batch().put(StoredKinds.TASK_TOTALS.key(bench.layout.keys(), names().totals()), Json.write(older)));
        String leader = bench.layout.keys().leader();
        LeaderRecord record =
                LeaderRecords.JSON.read(bench.store.get(leader).orElseThrow().value());
        bench.store.commit(new Batch().put(leader, LeaderRecords.JSON.write(record.with(StoreFormat.parse("tasks")))));
        assertThat(ShownFailures.of(totals())).isEmpty();
        bench.now = bench.now.plusSeconds(1);
        bench.restart(Reason.DOWN);

        change(false, shown());

        assertThat(state("a")).isEqualTo(TaskState.CANCELLED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"@manually", "@yearly"})
    void aLaterSuccessDoesNotHideAFailedTask(String schedule) {
        bench.save(bench.job("remind").definition().with().schedule(schedule));
        run("a", ExecutionState.FAILED);
        run("b", ExecutionState.SUCCESS);
        assertHealth(true, JobStatus.FAILED);

        ask(new TaskRequest.Cancel("a"));

        assertHealth(false, schedule.equals("@manually") ? JobStatus.SUCCESS : JobStatus.NONE);
    }

    @Test
    void aJobStopsFailingWhenItsFailedTasksAreDiscarded() {
        run("a", ExecutionState.FAILED);
        assertHealth(true, JobStatus.FAILED);

        ask(new TaskRequest.Bulk(BulkChange.CANCEL_FAILED));
        assertHealth(false, JobStatus.CANCELLED);

        run("b", ExecutionState.SUCCESS);
        run("c", ExecutionState.FAILED);
        ask(new TaskRequest.Cancel("c"));
        bench.restart(Reason.DOWN);
        assertHealth(false, JobStatus.SUCCESS);
    }

    @Test
    void anAttemptThatWillBeRetriedNeedsNoDecision() {
        save("'tasks':{},'retries':1,'retry_delay':'1m'");
        run("a", ExecutionState.FAILED);

        assertThat(JobHealth.isFailing(bench.job("remind"))).isFalse();
    }

    @Test
    void discardingTasksDoesNotHideAFailedRunOfTheJobItself() {
        run("a", ExecutionState.FAILED);
        bench.run("remind");
        bench.finishAll(ExecutionState.FAILED);

        ask(new TaskRequest.Cancel("a"));

        assertHealth(true, JobStatus.FAILED);
    }
}
