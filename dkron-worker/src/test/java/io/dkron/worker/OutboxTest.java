package io.dkron.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.client.TaskRequest;
import io.dkron.worker.FakeDkron.TaskCall;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OutboxTest {
    @AutoClose
    private final FakeDkron dkron = new FakeDkron();

    @AutoClose
    private final TaskLog log = new TaskLog();

    private final JdbcDataSource database = new JdbcDataSource();
    private Connection connection;
    private DkronTasks instance;
    private DkronTasks tasks;

    private static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(10));
    }

    @BeforeEach
    void createTheManualsTable() throws IOException, SQLException {
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID());
        connection = database.getConnection();
        execute(Files.readString(Path.of("../docs/java.md")).replaceFirst("(?s).*```sql(.*?)```.*", "$1"));
        connection.setAutoCommit(false);
        instance = DkronTasks.builder(DkronWorker.builder("billing", dkron.url()))
                .outbox(database)
                .build();
        tasks = instance.using(connection);
    }

    @AfterEach
    void close() throws SQLException {
        instance.close();
        connection.close();
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private List<String> keysWhere(String condition) throws SQLException {
        List<String> keys = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT task_key FROM dkron_outbox WHERE " + condition)) {
            while (rows.next()) {
                keys.add(rows.getString(1));
            }
        }
        return keys;
    }

    /** Outside the transaction, so it also wakes the relay. */
    private void commitAndAwaitAPass(String marker) throws SQLException {
        connection.commit();
        instance.cancel("marker", marker);
        await().until(() -> dkron.taskChanges().remove("DELETE billing-marker/" + marker));
    }

    @Test
    void aCommittedChangeIsSentWholeAndRepeatedUnderOneKey() throws SQLException {
        dkron.refuseTasks(call -> dkron.taskCalls().isEmpty() ? "503 no-leader" : "");
        tasks.schedule("remind", "rolled-back", null);
        connection.rollback();
        TaskRequest request = TaskRequest.of("a")
                .withDelay(Duration.ofDays(3))
                .withPartition("p")
                .withReplace();
        tasks.schedule("remind", request, new BigDecimal("19.90"));

        commitAndAwaitAPass("1");

        TaskCall sent = dkron.taskCalls().get(0);
        assertThat(dkron.taskChanges()).containsExactly("PUT billing-remind/a");
        assertThat(dkron.taskCalls().get(1)).isEqualTo(sent);
        assertThat(sent.query()).isEqualTo("replace=true");
        assertThat(sent.body())
                .contains("\"payload\":19.90", "\"partition\":\"p\"", "\"at\":\"")
                .doesNotContain("\"in\"");
        assertThat(keysWhere("name = 'remind'")).isEmpty();
    }

    @Test
    void aRowThatWaitsHoldsBackOnlyItsKeyAndItsPartition() throws SQLException {
        dkron.refuseTasks(call -> call.equals("PUT billing-remind/a") ? "500 internal" : "");
        tasks.schedule("remind", TaskRequest.of("a").withPartition("p"), null);
        tasks.cancel("remind", "a");
        tasks.schedule("remind", TaskRequest.of("b").withPartition("p"), null);
        tasks.schedule("remind", "c", null);

        commitAndAwaitAPass("1");
        assertThat(dkron.taskChanges()).containsExactly("PUT billing-remind/c");

        dkron.refuseTasks(call -> "");
        await().until(() -> dkron.taskChanges().size() == 4);
        assertThat(dkron.taskChanges())
                .endsWith("PUT billing-remind/a", "DELETE billing-remind/a", "PUT billing-remind/b");
    }

    @Test
    void aFullOrUndeclaredJobHoldsBackNoOtherJobAndAFullOneNoCancellation() throws SQLException {
        dkron.refuseTasks(call -> call.startsWith("PUT billing-full")
                ? "429 task-limit"
                : call.contains("-new/") ? "404 job-not-found" : "");
        tasks.schedule("full", "a", null);
        tasks.schedule("full", "b", null);
        tasks.schedule("new", "c", null);
        tasks.cancel("full", "earlier");

        commitAndAwaitAPass("1");

        assertThat(dkron.taskChanges()).containsExactly("DELETE billing-full/earlier");
        assertThat(keysWhere("refusal IS NULL AND name <> 'marker'")).containsOnly("a", "b", "c");
    }

    @Test
    void aRefusedOrDamagedRowIsKeptAndLoggedOnce() throws SQLException {
        dkron.refuseTasks(call -> call.startsWith("PUT") ? "400 invalid-task" : "");
        execute("INSERT INTO dkron_outbox (app, name, task_key, request) VALUES"
                + " ('billing', 'remind', 'damaged', '{'), ('shop', 'remind', 'foreign', '{')");
        tasks.schedule("remind", "a", null);
        tasks.cancel("remind", "a");

        commitAndAwaitAPass("1");
        commitAndAwaitAPass("2");

        assertThat(dkron.taskChanges()).containsExactly("DELETE billing-remind/a");
        assertThat(keysWhere("refusal IS NOT NULL")).containsOnly("damaged", "a");
        assertThat(keysWhere("app = 'shop'")).containsOnly("foreign");
        assertThat(log.errors).hasSize(2).anyMatch(line -> line.contains("key=a") && line.contains("400"));
    }
}
