package io.dkron.spring;

import static io.dkron.spring.TestApplication.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NESTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.dkron.worker.DkronTask;
import io.dkron.worker.DkronTasks;
import io.dkron.worker.JobRegistry;
import io.dkron.worker.JobRun;
import io.dkron.worker.test.Attempt;
import io.dkron.worker.test.TestClock;
import io.dkron.worker.test.TestWorker;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ApplicationRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

class TasksTest {
    @AutoClose
    private final TestApplication app = new TestApplication();

    private DataSource database = database();
    private DataSourceTransactionManager transactions = new DataSourceTransactionManager(database);
    private boolean managerIsBean = true;

    record Reminder(int orderNumber) {}

    static class Reminders extends TestApplication.RecordingBean {
        @DkronTask
        void remind(List<Reminder> reminders, JobRun run) {
            app.calls.add(run.payloadJson() + " " + reminders.get(0).orderNumber());
        }
    }

    static class SchedulesAtStart {
        @Bean
        ApplicationRunner runner(DkronTasks tasks) {
            return arguments -> tasks.schedule("remind", "early", List.of(new Reminder(17)));
        }
    }

    private static DataSource database() {
        return new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    }

    private DkronTasks start(boolean outbox) {
        new JdbcTemplate(database).execute("RUNSCRIPT FROM 'classpath:io/dkron/worker/outbox/h2.sql'");
        app.settings.put("dkron.outbox", outbox);
        app.singletons.put("dataSource", database);
        if (managerIsBean) {
            app.singletons.put("transactionManager", transactions);
        }
        app.start();
        return app.context.getBean(DkronTasks.class);
    }

    private void commit(int propagation, Runnable work) {
        transaction(propagation, work, false);
    }

    private void rollBack(int propagation, Runnable work) {
        transaction(propagation, work, true);
    }

    private void transaction(int propagation, Runnable work, boolean rollBack) {
        TransactionTemplate template = new TransactionTemplate(transactions);
        template.setPropagationBehavior(propagation);
        template.executeWithoutResult(status -> {
            work.run();
            if (rollBack) {
                status.setRollbackOnly();
            }
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyWhatIsCommittedIsSentAndInItsOrder(boolean outbox) {
        DkronTasks tasks = start(outbox);

        rollBack(PROPAGATION_REQUIRED, () -> {
            tasks.schedule("remind", "outer", null);
            commit(PROPAGATION_REQUIRES_NEW, () -> tasks.schedule("remind", "inner", null));
        });
        commit(PROPAGATION_REQUIRED, () -> {
            rollBack(PROPAGATION_NESTED, () -> tasks.schedule("remind", "first-nested", null));
            tasks.schedule("remind", "a", null);
            rollBack(PROPAGATION_NESTED, () -> tasks.schedule("remind", "second-nested", null));
            rollBack(PROPAGATION_REQUIRES_NEW, () -> tasks.schedule("remind", "new", null));
            commit(PROPAGATION_NESTED, () -> tasks.schedule("remind", "b", null));
            assertThat(app.server.taskChanges).isSubsetOf("PUT inner");
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCompletion(int status) {
                    tasks.schedule("remind", "listener", null);
                }
            });
        });
        tasks.schedule("remind", "last", null);

        await().until(() -> app.server.taskChanges.contains("PUT last"));
        assertThat(app.server.taskChanges).containsExactly("PUT inner", "PUT a", "PUT b", "PUT listener", "PUT last");
    }

    /** @param restoresEarly auto-commit is back before the callbacks run, as with JPA */
    @ParameterizedTest
    @CsvSource({"false,false", "true,false", "true,true"})
    void theOutboxStoresWhatEachPhaseOfATransactionSchedules(boolean autoCommit, boolean restoresEarly) {
        database = new DriverManagerDataSource(
                "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;AUTOCOMMIT=" + autoCommit);
        transactions =
                restoresEarly ? new RestoringTransactionManager(database) : new DataSourceTransactionManager(database);
        DkronTasks tasks = start(true);

        rollBack(PROPAGATION_REQUIRED, () -> scheduleInCallbacks(tasks, "rollback"));
        commit(PROPAGATION_REQUIRED, () -> scheduleInCallbacks(tasks, "commit"));
        commit(
                PROPAGATION_REQUIRED,
                () -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        tasks.schedule("remind", "only", null);
                    }
                }));

        await().until(() -> app.server.taskChanges.contains("PUT only"));
        assertThat(app.server.taskChanges)
                .containsExactly(
                        "PUT rollback-afterCompletion",
                        "PUT commit-beforeCommit",
                        "PUT commit-beforeCompletion",
                        "PUT commit-afterCommit",
                        "PUT commit-afterCompletion",
                        "PUT only");
    }

    private DkronTasks startWith(boolean autoCommit, boolean outbox) {
        database = new DriverManagerDataSource(
                "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;AUTOCOMMIT=" + autoCommit);
        transactions = new DataSourceTransactionManager(database);
        return start(outbox);
    }

    /** @param asListener as a transactional event listener is called, which is after the callbacks {@code afterCommit} */
    private static void afterCommit(boolean asListener, Runnable work) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                if (!asListener) {
                    work.run();
                }
            }

            @Override
            public void afterCompletion(int status) {
                if (asListener) {
                    work.run();
                }
            }
        });
    }

    private static void inAnotherDatabase(Runnable work) {
        new TransactionTemplate(new DataSourceTransactionManager(database()))
                .executeWithoutResult(status -> work.run());
    }

    private void assertSent(DkronTasks tasks, String... changes) {
        tasks.schedule("remind", "last", null);
        await().until(() -> app.server.taskChanges.remove("PUT last"));
        assertThat(app.server.taskChanges).containsExactly(changes);
    }

    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true", "false,false"})
    void theOutboxCommitsNoOpenTransactionAndLosesNothingBesideAnotherDatabase(boolean autoCommit, boolean asListener) {
        DkronTasks tasks = startWith(autoCommit, true);
        JdbcTemplate sql = new JdbcTemplate(database);
        sql.execute("CREATE TABLE orders (id INT)");

        rollBack(PROPAGATION_REQUIRED, () -> {
            sql.execute("INSERT INTO orders VALUES (1)");
            inAnotherDatabase(() -> afterCommit(asListener, () -> tasks.schedule("remind", "inside", null)));
        });
        commit(
                PROPAGATION_REQUIRED,
                () -> afterCommit(asListener, () -> inAnotherDatabase(() -> tasks.schedule("remind", "after", null))));

        assertThat(sql.queryForList("SELECT id FROM orders")).isEmpty();
        assertSent(tasks, "PUT inside", "PUT after");
    }

    /** A second connection would leave a moment in which the order is stored without its task. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewTransactionInACallbackCommitsItsTaskItselfBesideAnotherDatabase(boolean asListener) {
        FaultyDatabase faulty = faultyDatabase();
        DkronTasks tasks = start(true);

        inAnotherDatabase(() -> afterCommit(asListener, () -> {
            rollBack(PROPAGATION_REQUIRES_NEW, () -> tasks.schedule("remind", "dropped", null));
            commit(PROPAGATION_REQUIRES_NEW, () -> {
                tasks.schedule("remind", "kept", null);
                faulty.commits = 0;
            });
        }));

        assertThat(List.of(faulty.mostOpen, faulty.commits)).containsExactly(1, 1);
        assertSent(tasks, "PUT kept");
    }

    /** The row could only follow the commit, and a crash in between would lose it. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUnobservedTransactionInACallbackIsRefusedBesideAnotherDatabase(boolean asListener) {
        managerIsBean = false;
        DkronTasks tasks = startWith(true, true);
        JdbcTemplate sql = new JdbcTemplate(database);
        sql.execute("CREATE TABLE orders (id INT)");
        List<String> errors = new ArrayList<>();

        inAnotherDatabase(() -> afterCommit(asListener, () -> {
            try {
                commit(PROPAGATION_REQUIRES_NEW, () -> {
                    sql.execute("INSERT INTO orders VALUES (1)");
                    tasks.schedule("remind", "refused", null);
                });
            } catch (IllegalStateException e) {
                errors.add(e.getMessage());
            }
        }));

        assertThat(errors).singleElement().asString().contains("needs a transaction manager that is a bean");
        assertThat(sql.queryForList("SELECT id FROM orders")).isEmpty();
        assertSent(tasks);
    }

    @Test
    void anUnobservedTransactionInACallbackCommitsItsTaskItselfAfterReadingAnotherDatabase() {
        FaultyDatabase faulty = faultyDatabase();
        managerIsBean = false;
        DkronTasks tasks = start(true);

        commit(
                PROPAGATION_REQUIRED,
                () -> afterCommit(
                        true,
                        () -> commit(PROPAGATION_REQUIRES_NEW, () -> {
                            new JdbcTemplate(database()).execute("SELECT 1");
                            new JdbcTemplate(new TransactionAwareDataSourceProxy(database)).execute("SELECT 1");
                            tasks.schedule("remind", "kept", null);
                        })));

        assertThat(faulty.mostOpen)
                .as("the ended transaction's and the new one's")
                .isEqualTo(2);
        assertSent(tasks, "PUT kept");
    }

    @Test
    void aListenersMethodThatJoinsTheEndedTransactionWorksBesideAnotherDatabase() {
        DkronTasks tasks = startWith(false, true);

        inAnotherDatabase(() -> commit(
                PROPAGATION_REQUIRED,
                () -> afterCommit(
                        true, () -> commit(PROPAGATION_REQUIRED, () -> tasks.schedule("remind", "kept", null)))));

        assertSent(tasks, "PUT kept");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewTransactionOfAnotherDatabaseInACallbackIsRefusedUnlessTheOutboxHasOneOpen(boolean asListener) {
        DataSourceTransactionManager other = new DataSourceTransactionManager(database());
        app.singletons.put("otherManager", other);
        DkronTasks tasks = startWith(false, true);
        TransactionTemplate elsewhere = new TransactionTemplate(other);
        elsewhere.setPropagationBehavior(PROPAGATION_REQUIRES_NEW);
        List<String> errors = new ArrayList<>();
        Consumer<String> scheduleAfterCommit = key -> afterCommit(asListener, () -> {
            try {
                elsewhere.executeWithoutResult(status -> tasks.schedule("remind", key, null));
            } catch (IllegalStateException e) {
                errors.add(e.getMessage());
            }
        });

        commit(PROPAGATION_REQUIRED, () -> scheduleAfterCommit.accept("refused"));
        rollBack(
                PROPAGATION_REQUIRED,
                () -> elsewhere.executeWithoutResult(any -> scheduleAfterCommit.accept("dropped")));
        commit(PROPAGATION_REQUIRED, () -> elsewhere.executeWithoutResult(any -> scheduleAfterCommit.accept("kept")));

        assertThat(errors).singleElement().asString().contains("not part of the transaction");
        assertSent(tasks, "PUT kept");
    }

    @ParameterizedTest
    @CsvSource({"true,true", "false,true", "true,false"})
    void aListenerMayCallTransactionalMethods(boolean autoCommit, boolean outbox) {
        DkronTasks tasks = startWith(autoCommit, outbox);

        for (int propagation : List.of(PROPAGATION_REQUIRED, PROPAGATION_REQUIRES_NEW)) {
            commit(
                    PROPAGATION_REQUIRED,
                    () -> afterCommit(
                            true,
                            () -> commit(propagation, () -> tasks.schedule("remind", "kept-" + propagation, null))));
            commit(
                    PROPAGATION_REQUIRED,
                    () -> afterCommit(
                            true, () -> rollBack(propagation, () -> tasks.schedule("remind", "dropped", null))));
        }

        assertSent(tasks, "PUT kept-" + PROPAGATION_REQUIRED, "PUT kept-" + PROPAGATION_REQUIRES_NEW);
    }

    /** Its connections fail to commit while {@code failing} is set, and it counts those that are open on the test's thread. */
    private static final class FaultyDatabase extends DelegatingDataSource {
        private final Thread owner = Thread.currentThread();
        private boolean failing;
        private int commits;
        private int open;
        private int mostOpen;

        FaultyDatabase() {
            super(new DriverManagerDataSource(
                    "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;AUTOCOMMIT=false"));
        }

        @Override
        public Connection getConnection() throws SQLException {
            Connection real = super.getConnection();
            if (!Thread.currentThread().equals(owner)) {
                return real;
            }
            open++;
            mostOpen = Math.max(mostOpen, open);
            return (Connection) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, arguments) -> {
                        if (failing && method.getName().equals("commit")) {
                            real.rollback();
                            throw new SQLException("connection reset");
                        }
                        commits += method.getName().equals("commit") ? 1 : 0;
                        open -= method.getName().equals("close") ? 1 : 0;
                        return method.invoke(real, arguments);
                    });
        }
    }

    private FaultyDatabase faultyDatabase() {
        FaultyDatabase faulty = new FaultyDatabase();
        database = faulty;
        transactions = new DataSourceTransactionManager(faulty);
        return faulty;
    }

    @Test
    void theCallerOfAReadOnlyTransactionLearnsThatItsTaskWasNotStored() {
        FaultyDatabase faulty = faultyDatabase();
        transactions = new DataSourceTransactionManager(faulty) {
            private static final long serialVersionUID = 1L;

            @Override
            protected void doCommit(DefaultTransactionStatus status) {}
        };
        DkronTasks tasks = start(true);
        TransactionTemplate readOnly = new TransactionTemplate(transactions);
        readOnly.setReadOnly(true);

        faulty.failing = true;
        assertThatIllegalStateException()
                .isThrownBy(() -> readOnly.executeWithoutResult(status -> tasks.schedule("remind", "lost", null)))
                .withMessageContaining("key=lost: connection reset");
        faulty.failing = false;
        readOnly.executeWithoutResult(status -> tasks.schedule("remind", "kept", null));
        readOnly.executeWithoutResult(status -> {
            tasks.schedule("remind", "dropped", null);
            status.setRollbackOnly();
        });

        assertSent(tasks, "PUT kept");
    }

    /** @param propagation of a transactional method that the callback calls; -1 for none */
    @ParameterizedTest
    @CsvSource({
        "true,false,-1", "true,false,0", "true,true,-1", "true,true,0",
        "false,false,-1", "false,false,0", "false,true,-1", "false,true,0"
    })
    void aCallbackLearnsThatItsTaskWasNotStored(boolean isBean, boolean asListener, int propagation) {
        FaultyDatabase faulty = faultyDatabase();
        managerIsBean = isBean;
        DkronTasks tasks = start(true);
        List<String> errors = new ArrayList<>();

        for (boolean failing : List.of(true, false)) {
            Runnable schedule = () -> tasks.schedule("remind", "failing-" + failing, null);
            commit(
                    PROPAGATION_REQUIRED,
                    () -> afterCommit(asListener, () -> {
                        faulty.failing = failing;
                        try {
                            if (propagation < 0) {
                                schedule.run();
                            } else {
                                commit(propagation, schedule);
                            }
                        } catch (IllegalStateException e) {
                            errors.add(e.getMessage());
                        }
                        faulty.failing = false;
                    }));
        }

        assertThat(errors).singleElement().asString().contains("dkron_outbox", "connection reset");
        assertThat(faulty.mostOpen).isEqualTo(isBean || asListener ? 1 : 2);
        assertSent(tasks, "PUT failing-false");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewTransactionInACallbackIsNotMistakenForTheOneThatHasEnded(boolean isBean) {
        managerIsBean = isBean;
        DkronTasks tasks = startWith(true, true);
        JdbcTemplate sql = new JdbcTemplate(database);
        sql.execute("CREATE TABLE orders (id INT)");

        commit(
                PROPAGATION_REQUIRED,
                () -> afterCommit(
                        false,
                        () -> rollBack(PROPAGATION_REQUIRES_NEW, () -> {
                            sql.execute("INSERT INTO orders VALUES (1)");
                            if (isBean) {
                                afterCommit(false, () -> {}); // of the same class as the running callback
                            }
                            tasks.schedule("remind", "dropped", null);
                        })));

        assertThat(sql.queryForList("SELECT id FROM orders")).isEmpty();
        assertSent(tasks);
    }

    private static void scheduleInCallbacks(DkronTasks tasks, String outcome) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean readOnly) {
                tasks.schedule("remind", outcome + "-beforeCommit", null);
            }

            @Override
            public void beforeCompletion() {
                tasks.schedule("remind", outcome + "-beforeCompletion", null);
            }

            @Override
            public void afterCommit() {
                tasks.schedule("remind", outcome + "-afterCommit", null);
            }

            @Override
            public void afterCompletion(int status) {
                tasks.schedule("remind", outcome + "-afterCompletion", null);
            }
        });
    }

    private static final class RestoringTransactionManager extends DataSourceTransactionManager {
        private static final long serialVersionUID = 1L;

        RestoringTransactionManager(DataSource database) {
            super(database);
        }

        @Override
        protected void doCommit(DefaultTransactionStatus status) {
            super.doCommit(status);
            new JdbcTemplate(obtainDataSource()).execute((Connection connection) -> {
                connection.setAutoCommit(true);
                return null;
            });
        }
    }

    @Test
    void theAgeOfTheOutboxIsAMetricAndADetailOfHealth() {
        DkronTasks tasks = start(true);
        MeterRegistry meters = new SimpleMeterRegistry();
        app.context.getBean(MeterBinder.class).bindTo(meters);
        app.server.status = () -> 503;

        tasks.schedule("remind", "a", null);

        await().until(() -> meters.get("dkron.outbox.age").gauge().value() > 0);
        assertThat(app.context.getBean(WorkerLifecycle.class).details()).containsKey("outboxAgeSeconds");
    }

    /** Lazy, since only its type counts. */
    static class Reactive {
        @Bean
        @Lazy
        ReactiveTransactionManager reactiveTransactions() {
            throw new UnsupportedOperationException();
        }
    }

    @Test
    void anApplicationWithReactiveTransactionsIsWarnedAtItsStart() {
        app.start(Reminders.class, SchedulesAtStart.class, Reactive.class);

        app.assertWarning("reactive transactions");
    }

    /** @param usedBefore Spring has then bound a connection of the outbox's database to the thread */
    @ParameterizedTest
    @CsvSource({"true,false", "false,false", "false,true"})
    void theOutboxRefusesTheTransactionOfAnotherDatabase(boolean autoCommit, boolean usedBefore) {
        database = new DriverManagerDataSource(
                "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;AUTOCOMMIT=" + autoCommit);
        DkronTasks tasks = start(true);
        transactions = new DataSourceTransactionManager(database());

        assertThatIllegalStateException()
                .isThrownBy(() -> commit(PROPAGATION_REQUIRED, () -> {
                    if (usedBefore) {
                        new JdbcTemplate(database).execute("SELECT 1");
                    }
                    tasks.schedule("remind", "refused", null);
                }))
                .withMessageContaining("not part of the transaction");

        tasks.schedule("remind", "last", null);
        await().until(() -> app.server.taskChanges.contains("PUT last"));
        assertThat(app.server.taskChanges).containsExactly("PUT last");
    }

    @Test
    void anInstanceThatOnlySchedulesRegistersNoWorker() {
        app.settings.put("dkron.schedule-only", "true");

        app.start(Reminders.class, SchedulesAtStart.class);

        assertThat(app.server.taskChanges).containsExactly("PUT early");
        assertThat(app.server.registered).isFalse();
    }

    @Test
    void inLocalModeATaskOfARunnerRunsOnceTheWorkerHasStarted() {
        app.settings.put("dkron.mode", "local");

        app.start(Reminders.class, SchedulesAtStart.class);

        app.awaitCall("[{\"orderNumber\":17}] 17");
    }

    static class SnakeCase {
        @Bean
        JsonMapper mapper() {
            return JsonMapper.builder()
                    .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                    .build();
        }
    }

    @Test
    void aTestWorkerRunsTheTasksOfTheInjectedBeanWithTheApplicationsMapper() {
        app.settings.put("dkron.enabled", "false");
        app.start(Reminders.class, SnakeCase.class);
        TestWorker worker = new TestWorker("app", app.context.getBean(JobRegistry.class), TestClock.at(Instant.EPOCH));

        app.context.getBean(DkronTasks.class).schedule("remind", "a", List.of(new Reminder(17)));

        assertThat(worker.advance(Duration.ZERO)).singleElement().matches(Attempt::isSuccess);
        assertThat(app.calls).containsExactly("[{\"order_number\":17}] 17");
    }
}
