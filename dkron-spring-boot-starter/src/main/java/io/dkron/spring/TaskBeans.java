package io.dkron.spring;

import io.dkron.worker.DkronTasks;
import io.dkron.worker.DkronWorker;
import io.dkron.worker.JobRegistry;
import io.dkron.worker.PayloadConverter;
import io.dkron.worker.internal.LazyConverter;
import io.dkron.worker.internal.OutboxMode;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;

/** Makes the converter and the {@link DkronTasks} from the beans and libraries that the application has. */
final class TaskBeans {
    private static final String DATA_SOURCE = "dkron.outbox-data-source";
    private static final String SPRING_JDBC = "org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy";
    private static final List<String> MAPPERS = List.of(
            "tools.jackson.databind.json.JsonMapper",
            "com.fasterxml.jackson.databind.ObjectMapper",
            "jakarta.json.bind.Jsonb");

    private TaskBeans() {}

    /** Lazy, so that the mapper is not created early, or without need. */
    static PayloadConverter converter(BeanFactory beans) {
        return new LazyConverter(() -> beans.getBeanProvider(PayloadConverter.class)
                .getIfAvailable(() -> MAPPERS.stream()
                        .filter(TaskBeans::hasClass)
                        .flatMap(name -> bean(beans, name).stream())
                        .findFirst()
                        .map(PayloadConverter::of)
                        .orElseGet(PayloadConverter::detect)));
    }

    private static Optional<Object> bean(BeanFactory beans, String className) {
        Class<?> type = ClassUtils.resolveClassName(className, TaskBeans.class.getClassLoader());
        return Optional.ofNullable(beans.getBeanProvider(type).getIfAvailable());
    }

    static DkronTasks tasks(ConfigurableListableBeanFactory beans, SpringSettings settings, JobRegistry jobs) {
        DkronTasks.Builder tasks =
                builder(beans, settings, jobs).converter(converter(beans)).payloadTypes(jobs);
        if (hasClass("org.springframework.transaction.support.TransactionSynchronizationManager")) {
            SpringTransactions transactions = new SpringTransactions(beans);
            transactions.warnIfReactive();
            tasks.transactions(transactions);
        }
        if (settings.outboxMode() == OutboxMode.BEST_EFFORT) {
            tasks.bestEffort();
        } else if (usesDatabase(beans, settings)) {
            addOutbox(tasks, beans, settings);
        }
        return tasks.build();
    }

    /** Whether the settings ask for the outbox, or leave that open and the application has a data source for it. */
    static boolean usesDatabase(BeanFactory beans, SpringSettings settings) {
        if (!settings.isEnabled() || settings.outboxMode() == OutboxMode.BEST_EFFORT) {
            return false;
        }
        return settings.outboxMode() == OutboxMode.REQUIRED
                || settings.get(DATA_SOURCE).isPresent()
                || (hasClass(SPRING_JDBC)
                        && beans.getBeanProvider(DataSource.class).getIfUnique() != null);
    }

    private static void addOutbox(
            DkronTasks.Builder tasks, ConfigurableListableBeanFactory beans, SpringSettings settings) {
        if (!hasClass(SPRING_JDBC)) {
            throw new IllegalStateException("dkron.outbox needs a database; add spring-boot-starter-jdbc");
        }
        DataSource database = OutboxDataSource.of(beans, settings.get(DATA_SOURCE));
        if (settings.outboxMode() == OutboxMode.REQUIRED) {
            tasks.outbox(database);
        } else {
            tasks.outboxIfPresent(database);
        }
        TransactionObserver.install(beans);
    }

    private static DkronTasks.Builder builder(BeanFactory beans, SpringSettings settings, JobRegistry jobs) {
        if (!settings.isEnabled()) {
            return DkronTasks.offlineBuilder(jobs);
        }
        DkronWorker.Builder custom =
                beans.getBeanProvider(DkronWorker.Builder.class).getIfAvailable();
        DkronWorker.Builder worker =
                custom == null ? DkronWorker.fromSettings(settings::get) : custom.localIfSet(settings::get);
        return settings.runsWorker() ? DkronTasks.builder(worker, jobs) : DkronTasks.builder(worker);
    }

    private static boolean hasClass(String name) {
        return ClassUtils.isPresent(name, TaskBeans.class.getClassLoader());
    }
}
