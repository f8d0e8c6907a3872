package io.dkron.tests.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.client.DkronClient;
import io.dkron.client.Job;
import io.dkron.client.TaskRequest;
import io.dkron.tests.support.SharedServer;
import io.dkron.worker.DkronTasks;
import io.dkron.worker.DkronWorker;
import io.dkron.worker.JobRegistry;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The shipped tables and the locks of real databases, with a real server. */
@ResourceLock(SharedServer.ONE_AT_A_TIME)
@SuppressWarnings("try") // a worker acts by itself
class OutboxDatabasesIT {
    private static final String LARGEST = "\"\\\u20ac\uD83D\uDE00".repeat(5_957);

    private final String app = "outbox-" + UUID.randomUUID();
    private final DkronClient client =
            DkronClient.builder(SharedServer.get().url()).build();
    private final DkronWorker.Builder settings =
            DkronWorker.builder(app, SharedServer.get().url());
    private final List<Map.Entry<String, String>> calls = new CopyOnWriteArrayList<>();
    private final JobRegistry jobs = new JobRegistry()
            .addTask(
                    "remind",
                    String.class,
                    (text, run) -> calls.add(Map.entry(run.taskKey().orElseThrow(), text)));

    private static ConditionFactory await(String what) {
        return Awaitility.await(what).atMost(Duration.ofMinutes(1));
    }

    private void awaitState(String key, String state) {
        await(key + " in the state " + state)
                .until(() -> client.task(app + "-remind", key)
                        .filter(task -> task.state().equals(state))
                        .isPresent());
    }

    @AfterEach
    void deleteJob() {
        client.delete(Job.named(app + "-remind"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgresql", "mariadb"})
    void theOutboxKeepsItsPromises(String product) throws Exception {
        try (OutboxDatabase database = new OutboxDatabase(product);
                DkronTasks tasks = DkronTasks.builder(settings, jobs)
                        .outbox(database.serializable())
                        .build();
                DkronWorker worker = settings.start(jobs);
                Connection other = database.serializable().getConnection()) {
            other.setAutoCommit(false);
            sendBesideAnOpenTransaction(tasks, other);
            raceWithAnotherSender(tasks, other);
        }

        assertThat(calls).containsExactlyInAnyOrder(Map.entry("key", LARGEST), Map.entry("KEY", "other"));
    }

    private void sendBesideAnOpenTransaction(DkronTasks tasks, Connection open) throws SQLException {
        tasks.using(open).cancel("remind", "key");
        tasks.schedule("remind", "key", LARGEST);
        tasks.schedule("remind", TaskRequest.of("KEY").withReplace(), "other");

        awaitState("key", "success");
        awaitState("KEY", "success");
        open.rollback();
    }

    /** The test plays an instance that has locked a cancellation, and sends it only after the task has fallen due. */
    private void raceWithAnotherSender(DkronTasks tasks, Connection sender) throws SQLException {
        assertThat(tasks.scheduleDirectly("remind", TaskRequest.of("paid").withDelay(Duration.ofDays(1)), ""))
                .isTrue();
        assertThat(tasks.scheduleDirectly("remind", TaskRequest.of("paid"), "")).isFalse();
        tasks.close(); // its relay would send the row
        tasks.using(sender).cancel("remind", "paid");
        sender.commit();
        try (Statement statement = sender.createStatement()) {
            assertThat(statement.executeUpdate("DELETE FROM dkron_outbox WHERE task_key = 'paid'"))
                    .isOne();
        }

        assertThat(tasks.runNow("remind", "paid")).isTrue();
        await("the worker to give the task back, although it has no retries")
                .until(() -> tasks.find("remind", "paid")
                        .orElseThrow()
                        .error()
                        .orElse("")
                        .contains("waits in dkron_outbox"));
        client.cancelTask(app + "-remind", "paid");
        sender.commit();

        awaitState("paid", "cancelled");
        assertThat(tasks.runNow("remind", "paid")).isFalse();
        assertThat(tasks.runNow("remind", "unknown")).isFalse();
    }
}
