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
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ApplicationRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

class TasksTest {
    @AutoClose
    private final TestApplication app = new TestApplication();

    private final DataSource database = database();
    private DataSourceTransactionManager transactions = new DataSourceTransactionManager(database);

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

    private DkronTasks start(boolean outbox) throws IOException {
        new JdbcTemplate(database)
                .execute(Files.readString(Path.of("../docs/java.md")).replaceFirst("(?s).*```sql(.*?)```.*", "$1"));
        app.settings.put("dkron.outbox", outbox);
        app.singletons.put("dataSource", database);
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
    void onlyWhatIsCommittedIsSentAndInItsOrder(boolean outbox) throws IOException {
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
            commit(PROPAGATION_NESTED, () -> tasks.cancel("remind", "a"));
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
        assertThat(app.server.taskChanges)
                .containsExactly("PUT inner", "PUT a", "DELETE a", "PUT listener", "PUT last");
    }

    @Test
    void theOutboxRefusesTheTransactionOfAnotherDatabase() throws IOException {
        DkronTasks tasks = start(true);
        transactions = new DataSourceTransactionManager(database());

        assertThatIllegalStateException()
                .isThrownBy(() -> commit(PROPAGATION_REQUIRED, () -> tasks.schedule("remind", "a", null)))
                .withMessageContaining("not part of the transaction");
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
