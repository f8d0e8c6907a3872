package io.dkron.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.dkron.worker.DkronTasks;
import jakarta.transaction.Status;
import jakarta.transaction.UserTransaction;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

class JtaTasksTest {
    @AutoClose
    private final TestApplication app = new TestApplication();

    private TransactionTemplate transactions;

    /** Enlists a connection with its first statement, as Atomikos and Narayana do. Only the test's thread has a transaction. */
    private static final class LazyJta extends DelegatingDataSource implements UserTransaction {
        private final Thread owner = Thread.currentThread();
        private Connection branch;
        private int status = Status.STATUS_NO_TRANSACTION;

        LazyJta(DataSource database) {
            super(database);
        }

        @Override
        public Connection getConnection() throws SQLException {
            if (!Thread.currentThread().equals(owner) || status == Status.STATUS_NO_TRANSACTION) {
                return super.getConnection();
            }
            return (Connection) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, arguments) -> {
                        if (method.getName().endsWith("Statement")) {
                            branch.setAutoCommit(false);
                        }
                        return switch (method.getName()) {
                            case "close" -> null;
                            case "rollback" -> throw new SQLException("not allowed in a global transaction");
                            case "equals" -> proxy == arguments[0];
                            default -> method.invoke(branch, arguments);
                        };
                    });
        }

        @Override
        public void begin() {
            try {
                branch = super.getConnection();
                status = Status.STATUS_ACTIVE;
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public void commit() {
            end(true);
        }

        @Override
        public void rollback() {
            end(false);
        }

        private void end(boolean commit) {
            status = Status.STATUS_NO_TRANSACTION;
            try (Connection ended = branch) {
                if (commit) {
                    ended.commit();
                } else {
                    ended.rollback();
                }
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public void setRollbackOnly() {
            status = Status.STATUS_MARKED_ROLLBACK;
        }

        @Override
        public int getStatus() {
            return status;
        }

        @Override
        public void setTransactionTimeout(int seconds) {}
    }

    private DkronTasks start(boolean autoCommit, boolean enlists) {
        DataSource plain = new DriverManagerDataSource(
                "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;AUTOCOMMIT=" + autoCommit);
        new JdbcTemplate(plain).execute("RUNSCRIPT FROM 'classpath:io/dkron/worker/outbox/h2.sql'");
        LazyJta jta = new LazyJta(plain);
        JtaTransactionManager manager = new JtaTransactionManager((UserTransaction) jta);
        transactions = new TransactionTemplate(manager);
        app.settings.put("dkron.outbox", true);
        app.singletons.put("dataSource", enlists ? jta : plain);
        app.singletons.put("transactionManager", manager);
        app.start();
        return app.context.getBean(DkronTasks.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTaskMayBeTheFirstChangeOfATransactionOrFollowItsCommit(boolean autoCommit) {
        DkronTasks tasks = start(autoCommit, true);

        transactions.executeWithoutResult(status -> {
            tasks.schedule("remind", "dropped", null);
            status.setRollbackOnly();
        });
        transactions.executeWithoutResult(status -> {
            tasks.schedule("remind", "first", null);
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    tasks.schedule("remind", "callback", null);
                }
            });
        });

        await().until(() -> app.server.taskChanges.contains("PUT callback"));
        assertThat(app.server.taskChanges).containsExactly("PUT first", "PUT callback");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDataSourceThatIsNotEnlistedIsRefused(boolean autoCommit) {
        DkronTasks tasks = start(autoCommit, false);

        assertThatIllegalStateException()
                .isThrownBy(() -> transactions.executeWithoutResult(status -> tasks.schedule("remind", "a", null)))
                .withMessageContaining("not part of the transaction");
    }
}
