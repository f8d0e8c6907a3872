package io.dkron.worker;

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

/** An instance with an outbox in H2, and a connection without auto-commit. */
abstract class OutboxFixture {
    @AutoClose
    final FakeDkron dkron = new FakeDkron();

    final JobRegistry jobs = new JobRegistry();
    final DkronWorker.Builder settings = DkronWorker.builder("billing", dkron.url());
    Connection connection;
    DkronTasks instance;
    DkronTasks tasks;

    static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(10));
    }

    @BeforeEach
    void createTheShippedTable() throws SQLException {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID());
        connection = database.getConnection();
        execute("RUNSCRIPT FROM 'classpath:io/dkron/worker/outbox/h2.sql'");
        connection.setAutoCommit(false);
        instance = DkronTasks.builder(settings, jobs).outbox(database).build();
        tasks = instance.using(connection);
    }

    @AfterEach
    void close() throws SQLException {
        instance.close();
        connection.close();
    }

    void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    List<String> keysWhere(String condition) throws SQLException {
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
    void commitAndAwaitAPass(String marker) throws SQLException {
        connection.commit();
        instance.cancel("marker", marker);
        await().until(() -> dkron.taskChanges().remove("DELETE billing-marker/" + marker));
    }
}
