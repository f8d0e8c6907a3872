package io.dkron.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.client.JsonMap;
import io.dkron.client.TaskRequest;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OutboxGateTest extends OutboxFixture {
    private static final JsonMap GRANT = JsonMap.of(Map.of("task", Map.of("key", "a", "payload", "1")));

    private final List<Integer> calls = new CopyOnWriteArrayList<>();
    private DkronWorker worker;

    @BeforeEach
    void startWorker() {
        dkron.showTasksAs("{\"state\":\"running\"}");
        JobDeclaration orders = JobDeclaration.pipeline("orders").withTasks(1);
        jobs.addStep(orders.step("first"), Integer.class, (number, run) -> calls.add(number))
                .add(orders.step("second").withParents("first"), run -> {});
        worker = settings.start(jobs.addTask("remind", Integer.class, (number, run) -> calls.add(number)));
    }

    @AfterEach
    void stopWorker() {
        worker.close();
    }

    private JsonMap run(String id, JsonMap grant) {
        dkron.offer(id, "remind", grant.toString());
        return dkron.awaitEnd(id);
    }

    @Test
    void aCancellationThatAnotherInstanceIsSendingKeepsTheTaskFromBeginning() throws SQLException {
        dkron.refuseTasks(call -> call.startsWith("DELETE") ? "503 no-leader" : "");
        tasks.cancel("remind", "a");
        connection.commit();
        execute("DELETE FROM dkron_outbox"); // as that instance does before its request

        assertThat(run("while it sends", GRANT).asMap()).containsEntry("begun", false);
        dkron.showTasksAs("{\"state\":\"running\",\"cancel_requested\":true}");
        connection.commit();

        assertThat(run("after it has sent", GRANT).string("state")).contains("cancelled");
        assertThat(calls).isEmpty();
        assertThat(dkron.taskCalls())
                .filteredOn(call -> call.call().startsWith("GET"))
                .singleElement()
                .matches(call -> call.query().equals("consistent=true"));
    }

    @Test
    void aTaskWithASuccessorDoesNotBegin() {
        dkron.showTasksAs("{\"state\":\"running\",\"successor_at\":\"2030-01-01T00:00:00Z\"}");

        assertThat(run("1", GRANT).string("state")).contains("cancelled");
        assertThat(calls).isEmpty();
    }

    @Test
    void aPipelinesTaskWithASuccessorDoesNotBeginButGoesOnOnceBegun() throws SQLException {
        tasks.schedule("orders", "a", 1);
        commitAndAwaitAPass("sent");
        dkron.showTasksAs("{\"state\":\"running\",\"successor_at\":\"2030-01-01T00:00:00Z\"}");

        dkron.offer("1", "orders-first", GRANT.with("chain_run", "c").toString());
        dkron.offer("2", "orders-second", GRANT.with("chain_run", "c").toString());

        assertThat(dkron.awaitEnd("1").string("state")).contains("cancelled");
        assertThat(dkron.awaitEnd("2").string("state")).contains("success");
        assertThat(calls).isEmpty();
        assertThat(dkron.taskCalls())
                .map(FakeDkron.TaskCall::call)
                .filteredOn(call -> call.startsWith("GET"))
                .containsExactly("GET billing-orders/a");
        assertThat(dkron.taskChanges()).singleElement().asString().contains("billing-orders");
    }

    @Test
    void theReplacementThatCreatedATaskDoesNotStopIt() throws SQLException {
        tasks.schedule("remind", TaskRequest.of("a").withReplace(), 1);
        connection.commit();

        assertThat(run("1", GRANT).string("state")).contains("success");
        assertThat(calls).containsExactly(1);
    }

    @Test
    void whileTheTableCannotBeReadATaskIsGivenBackWithoutUsingARetry() throws SQLException {
        execute("ALTER TABLE dkron_outbox RENAME TO away");

        assertThat(run("1", GRANT).asMap()).containsEntry("begun", false);
        assertThat(calls).isEmpty();
        execute("ALTER TABLE away RENAME TO dkron_outbox");

        assertThat(run("2", GRANT).string("state")).contains("success");
    }
}
