package io.dkron.spring;

import static io.dkron.spring.TestApplication.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.worker.DkronTasks;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.support.TransactionTemplate;

/** What happens without the setting {@code dkron.outbox}, and without the table. */
class OutboxDefaultsTest {
    @AutoClose
    private final TestApplication app = new TestApplication();

    private volatile boolean databaseIsDown;

    private final DriverManagerDataSource database =
            new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1") {
                @Override
                public Connection getConnection() throws SQLException {
                    if (databaseIsDown) {
                        throw new SQLException("connection refused", "08001");
                    }
                    return super.getConnection();
                }
            };

    private final JdbcTemplate sql = new JdbcTemplate(database);

    private DkronTasks start() {
        app.singletons.put("dataSource", database);
        app.start();
        return app.context.getBean(DkronTasks.class);
    }

    private void createTable() {
        sql.execute("RUNSCRIPT FROM 'classpath:io/dkron/worker/outbox/h2.sql'");
    }

    private void inTransaction(Runnable work) {
        new TransactionTemplate(new DataSourceTransactionManager(database)).executeWithoutResult(status -> work.run());
    }

    @Test
    void aTaskOfATransactionOutlastsAnOutage() {
        createTable();
        DkronTasks tasks = start();
        app.server.status = () -> 503;

        inTransaction(() -> tasks.schedule("remind", "a", null));

        assertThat(sql.queryForList("SELECT task_key FROM dkron_outbox", String.class))
                .containsExactly("a");
        app.server.status = () -> 200;
        await().until(() -> sql.queryForList("SELECT id FROM dkron_outbox").isEmpty());
        assertThat(app.server.taskChanges).containsOnly("PUT a");
    }

    @Test
    void withoutTheTableOnlyTransactionsAreRefusedUntilItIsCreated() {
        sql.execute("CREATE TABLE orders (id INT)");
        DkronTasks tasks = start();

        tasks.schedule("remind", "outside", null);
        assertThatThrownBy(() -> inTransaction(() -> {
                    sql.execute("INSERT INTO orders VALUES (1)");
                    tasks.schedule("remind", "refused", null);
                }))
                .hasMessageContainingAll("create the table dkron_outbox", "dkron.outbox=false");

        assertThat(sql.queryForList("SELECT id FROM orders")).isEmpty();
        assertThat(app.server.taskChanges).containsExactly("PUT outside");
        assertThat(tasks.outboxAge()).isEmpty();

        createTable();
        inTransaction(() -> tasks.schedule("remind", "stored", null));
        await().until(() -> app.server.taskChanges.contains("PUT stored"));
    }

    @Test
    void withoutADataSourceOnlyTransactionsAreRefused() {
        app.start();
        DkronTasks tasks = app.context.getBean(DkronTasks.class);

        tasks.schedule("remind", "outside", null);
        assertThatThrownBy(() -> inTransaction(() -> tasks.schedule("remind", "refused", null)))
                .hasMessageContainingAll("dkron.outbox-data-source", "dkron.outbox=false");

        assertThat(app.server.taskChanges).containsExactly("PUT outside");
    }

    static class Orders {
        @Autowired
        DkronTasks tasks;
    }

    @Test
    void anApplicationThatSchedulesTasksDoesNotStartWithoutTheTable() {
        app.singletons.put("dataSource", database);

        assertThatThrownBy(() -> app.start(Orders.class)).hasStackTraceContaining("create the table dkron_outbox");
    }

    @Test
    void aRequiredOutboxWithoutItsTableFailsTheStart() {
        app.settings.put("dkron.outbox", true);

        assertThatThrownBy(this::start).hasStackTraceContaining("create the table dkron_outbox");
    }

    @Test
    void rowsOfAnEarlierProcessAreSentEvenIfTheDatabaseWasDownAtTheStart() {
        createTable();
        sql.update("INSERT INTO dkron_outbox (app, name, task_key, request)"
                + " VALUES ('app', 'remind', 'left', '{\"cancel\":true,\"id\":\"1\"}')");
        databaseIsDown = true;
        start();

        databaseIsDown = false;

        await().until(() -> app.server.taskChanges.contains("DELETE left"));
    }
}
