package io.dkron.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.dkron.client.DkronException;
import io.dkron.client.Task;
import io.dkron.client.TaskRequest;
import io.dkron.worker.FakeDkron.TaskCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class DkronTasksTest {
    @AutoClose
    private final FakeDkron dkron = new FakeDkron();

    @AutoClose
    private final TaskLog log = new TaskLog();

    private final DkronWorker.Builder settings = DkronWorker.builder("billing", dkron.url());
    private final List<String> reminded = new CopyOnWriteArrayList<>();
    private final JobRegistry jobs =
            new JobRegistry().addTask("remind", String.class, (text, run) -> reminded.add(text));

    private static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(10));
    }

    @Test
    void aChangeIsRepeatedUnderOneKeyWhileThereIsNoLeader() {
        dkron.refuseTasks(call -> dkron.taskCalls().isEmpty() ? "503 no-leader" : "");

        DkronTasks.builder(settings)
                .build()
                .schedule("remind", TaskRequest.of("a").withReplace(), Map.of("order", 17));

        assertThat(dkron.taskCalls()).hasSize(2).containsOnly(dkron.taskCalls().get(0));
        assertThat(dkron.taskCalls().get(0).body()).contains("\"payload\":{\"order\":17}");
    }

    @Test
    void aChangeInATransactionIsRefusedWithoutAnOutbox() {
        List<Runnable> afterCommit = new ArrayList<>();
        DkronTasks tasks =
                DkronTasks.builder(settings).transactions(afterCommit::add).build();

        assertThatExceptionOfType(IllegalStateException.class)
                .isThrownBy(() -> tasks.schedule("remind", "a", null))
                .withMessageContainingAll("needs the outbox", "bestEffort()");

        afterCommit.forEach(Runnable::run);
        assertThat(dkron.taskChanges()).isEmpty();
    }

    @Test
    void aRefusalIsThrownOutsideATransactionAndLoggedAfterACommit() {
        dkron.refuseTasks(call -> call.endsWith("/a") ? "429 task-limit" : "");
        List<Runnable> afterCommit = new ArrayList<>();
        DkronTasks inTransaction = DkronTasks.builder(settings)
                .transactions(afterCommit::add)
                .bestEffort()
                .build();

        assertThatExceptionOfType(DkronException.class)
                .isThrownBy(() -> DkronTasks.builder(settings).build().schedule("remind", "a", null))
                .matches(e -> e.type().equals("task-limit"));
        inTransaction.schedule("remind", "a", null);
        inTransaction.schedule("remind", "b", null);
        assertThat(dkron.taskChanges()).isEmpty();
        afterCommit.forEach(Runnable::run);

        assertThat(log.errors).singleElement().asString().endsWith("change=schedule name=remind key=a");
        assertThat(dkron.taskChanges()).containsExactly("PUT billing-remind/b");
    }

    @Test
    void cancellingATaskThatHasSucceededIsNoError() {
        dkron.refuseTasks(call -> "409 task-conflict");

        DkronTasks.builder(settings).build().cancel("remind", "a");

        assertThat(dkron.taskCalls()).map(TaskCall::call).containsExactly("DELETE billing-remind/a");
    }

    @Test
    void changesOfANewJobWaitForTheWorkerAndKeepTheirOrder() {
        dkron.refuseTasks(call -> dkron.isRegistered() ? "" : "404 job-not-found");
        DkronTasks tasks = DkronTasks.builder(settings, jobs).build();
        tasks.schedule("remind", "a", "text");
        tasks.cancel("remind", "a");

        try (DkronWorker unused = settings.start(jobs)) {
            tasks.schedule("remind", "b", "text");
            await().until(() -> dkron.taskChanges().size() == 3);
        }

        assertThat(dkron.taskChanges())
                .containsExactly("PUT billing-remind/a", "DELETE billing-remind/a", "PUT billing-remind/b");
    }

    @Test
    void aChangeThatWaitsForAWorkerThatNeverStartsIsLoggedAsLost() {
        dkron.refuseTasks(call -> "404 job-not-found");

        try (DkronTasks tasks = DkronTasks.builder(settings, jobs).build()) {
            tasks.schedule("remind", "a", "text");
        }

        assertThat(log.errors).singleElement().asString().contains("lost", "key=a");
    }

    @Test
    void withoutServerAndWorkerATaskIsRefusedBeforeTheCommit() {
        DkronTasks tasks =
                DkronTasks.offlineBuilder(jobs).transactions(action -> true).build();

        assertThatIllegalStateException().isThrownBy(() -> tasks.schedule("remind", "a", "text"));
    }

    @Test
    void localModeRunsRetriesAndCancelsTasks() {
        jobs.addTask(JobDeclaration.named("flaky").withRetries(1), int.class, (failures, run) -> {
            if (run.attempt() <= failures) {
                throw new IllegalStateException("attempt " + run.attempt());
            }
        });
        jobs.addTask("endless", String.class, (text, run) -> {
            reminded.add(text);
            new CountDownLatch(1).await();
        });
        DkronTasks tasks = DkronTasks.builder(settings.local(), jobs).build();
        tasks.schedule("remind", "early", "before the start");

        try (DkronWorker unused = settings.start(jobs)) {
            tasks.schedule("flaky", "once", 1);
            tasks.schedule("flaky", "twice", 2);
            tasks.schedule("endless", "a", "running");
            await().untilAsserted(() -> assertThat(reminded).containsOnly("before the start", "running"));
            tasks.cancel("endless", "a");

            assertThat(awaitState(tasks, "flaky", "once", "success").attempts()).isEqualTo(2);
            assertThat(awaitState(tasks, "flaky", "twice", "failed").error().orElseThrow())
                    .endsWith("attempt 2");
            awaitState(tasks, "endless", "a", "cancelled");
            assertThatIllegalArgumentException().isThrownBy(() -> tasks.schedule("unknown", "a", null));
        }
        assertThat(dkron.taskCalls()).isEmpty();
    }

    private static Task awaitState(DkronTasks tasks, String name, String key, String state) {
        return await().until(
                        () -> tasks.find(name, key).orElseThrow(),
                        task -> task.state().equals(state));
    }
}
