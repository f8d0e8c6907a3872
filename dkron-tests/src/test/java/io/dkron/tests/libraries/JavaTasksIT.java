package io.dkron.tests.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.client.DkronClient;
import io.dkron.client.Job;
import io.dkron.client.Task;
import io.dkron.tests.support.SharedServer;
import io.dkron.worker.DkronTasks;
import io.dkron.worker.DkronWorker;
import io.dkron.worker.JobRegistry;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Task methods of workers in this process, with a real server. */
@ResourceLock(SharedServer.ONE_AT_A_TIME)
@SuppressWarnings("try") // a worker acts by itself
class JavaTasksIT {
    private final String app = "tasks-" + UUID.randomUUID();
    private final DkronClient client =
            DkronClient.builder(SharedServer.get().url()).build();
    private final DkronTasks tasks = DkronTasks.builder(settings("")).build();
    private final List<Integer> calls = new CopyOnWriteArrayList<>();

    private DkronWorker.Builder settings(String version) {
        return DkronWorker.builder(app, SharedServer.get().url())
                .version(version)
                .slots(1)
                .shutdownTimeout(Duration.ZERO);
    }

    /** A negative payload blocks the worker's only slot. */
    private DkronWorker startWithMethod(String version) {
        return settings(version).start(new JobRegistry().addTask("remind", Integer.class, (number, run) -> {
                    calls.add(number);
                    new CountDownLatch(number < 0 ? 1 : 0).await();
                }));
    }

    private static ConditionFactory await(String what) {
        return Awaitility.await(what).atMost(Duration.ofMinutes(1));
    }

    private Task awaitState(String key, String state) {
        return await(key + " in the state " + state)
                .until(
                        () -> tasks.find("remind", key).orElseThrow(),
                        task -> task.state().equals(state));
    }

    @AfterEach
    void deleteJob() {
        client.delete(Job.named(app + "-remind"));
    }

    @Test
    void aRunningTaskIsInterruptedAndOneWithAWrongPayloadFails() {
        try (DkronWorker worker = startWithMethod("1")) {
            tasks.schedule("remind", "blocking", -1);
            await("the method").until(() -> calls.contains(-1));
            tasks.schedule("remind", "wrong", List.of("text"));

            tasks.cancel("remind", "blocking");

            awaitState("blocking", "cancelled");
            assertThat(awaitState("wrong", "failed").error().orElseThrow())
                    .contains("the payload of task wrong cannot be converted to java.lang.Integer");
            tasks.cancel("remind", "wrong");
        }
    }

    @Test
    void tasksWaitThroughARollbackToAVersionWithoutTheirMethod() {
        try (DkronWorker old = settings("1").start(new JobRegistry())) {
            try (DkronWorker next = startWithMethod("2")) {
                tasks.schedule("remind", "interrupted", -1);
                await("the method").until(() -> calls.contains(-1));
                tasks.schedule("remind", "waiting", 1);
            }
            await("the job's retirement")
                    .until(() -> client.job(app + "-remind")
                            .orElseThrow()
                            .fields()
                            .object("executor_config")
                            .string("retired")
                            .isPresent());
            awaitState("waiting", "scheduled");
            tasks.schedule("remind", "while-retired", 2);

            try (DkronWorker fixed = startWithMethod("3")) {
                awaitState("waiting", "success");
                awaitState("while-retired", "success");
            }
        }

        assertThat(calls).containsExactlyInAnyOrder(-1, 1, 2);
        assertThat(awaitState("interrupted", "failed").fields().string("reason"))
                .contains("node-stopped");
        tasks.cancel("remind", "interrupted");
    }
}
