package io.dkron.cdi;

import io.dkron.cdi.internal.Environment;
import io.dkron.cdi.internal.MapperBeans;
import io.dkron.worker.DkronTasks;
import io.dkron.worker.DkronWorker;
import io.dkron.worker.JobRegistry;
import io.dkron.worker.PayloadConverter;
import io.dkron.worker.TaskTransactions;
import io.dkron.worker.internal.LazyConverter;
import io.dkron.worker.internal.OutboxMode;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Shutdown;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.Default;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.literal.NamedLiteral;
import jakarta.enterprise.inject.spi.BeanContainer;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import jakarta.interceptor.Interceptor;
import java.lang.System.Logger.Level;
import java.lang.annotation.Annotation;
import java.util.Optional;
import javax.naming.InitialContext;
import javax.naming.NamingException;
import javax.sql.DataSource;

/** Makes the converter and the {@link DkronTasks} from the beans and libraries that the application has. */
@ApplicationScoped
class TaskBeans {
    private static final System.Logger LOG = System.getLogger(TaskBeans.class.getName());
    private static final String REACTIVE_SQL = "io.vertx.sqlclient.Pool"; // Hibernate Reactive has it too
    private static final String DATA_SOURCE_SETTING = "dkron.outbox-data-source";
    private static final String DEFAULT_DATA_SOURCE = "java:comp/DefaultDataSource";

    private PayloadConverter converter;
    private Instance<TaskTransactions> transactions;
    private Instance<DataSource> dataSources;
    private volatile Optional<DkronTasks> created = Optional.empty();

    /** Not a constructor, since the bean's proxy needs one without parameters. */
    @Inject
    void initialize(
            Instance<PayloadConverter> converters,
            BeanContainer container,
            Instance<TaskTransactions> transactions,
            @Any Instance<DataSource> dataSources) {
        this.converter = new LazyConverter(() -> converters.isUnsatisfied() ? fromMapper(container) : converters.get());
        this.transactions = transactions;
        this.dataSources = dataSources;
    }

    private static PayloadConverter fromMapper(BeanContainer container) {
        return MapperBeans.find(container).map(PayloadConverter::of).orElseGet(PayloadConverter::detect);
    }

    PayloadConverter converter() {
        return converter;
    }

    @Produces
    @Singleton
    DkronTasks tasks(JobRegistry jobs, Instance<DkronWorker.Builder> custom) {
        DkronTasks.Builder builder = builder(jobs, custom).converter(converter).payloadTypes(jobs);
        if (!transactions.isUnsatisfied()) {
            builder.transactions(transactions.get());
        }
        if (Environment.isEnabled()) {
            switch (Environment.outboxMode()) {
                case REQUIRED -> builder.outbox(dataSource());
                case IF_PRESENT -> dataSourceIfPresent().ifPresent(builder::outboxIfPresent);
                case BEST_EFFORT -> builder.bestEffort();
            }
        }
        DkronTasks tasks = builder.build();
        created = Optional.of(tasks);
        return tasks;
    }

    private static DkronTasks.Builder builder(JobRegistry jobs, Instance<DkronWorker.Builder> custom) {
        if (!Environment.isEnabled()) {
            return DkronTasks.offlineBuilder(jobs);
        }
        DkronWorker.Builder worker = custom.isUnsatisfied()
                ? DkronWorker.fromSettings(Environment::setting)
                : custom.get().localIfSet(Environment::setting);
        return Environment.runsWorker() ? DkronTasks.builder(worker, jobs) : DkronTasks.builder(worker);
    }

    /** An application need not have a default data source, but one that it names must exist. */
    private Optional<DataSource> dataSourceIfPresent() {
        try {
            return Optional.of(dataSource());
        } catch (RuntimeException e) { // Quarkus throws its own exception for a data source without a URL
            if (Environment.setting(DATA_SOURCE_SETTING).isPresent()) {
                throw e;
            }
            LOG.log(Level.DEBUG, "there is no outbox, so tasks cannot be changed in transactions", e);
            return Optional.empty();
        }
    }

    /** Quarkus has data sources as beans, and Jakarta EE in JNDI. */
    @SuppressWarnings("BanJNDI") // the name is one of the application's own settings
    private DataSource dataSource() {
        Optional<String> name = Environment.setting(DATA_SOURCE_SETTING);
        Instance<DataSource> bean =
                dataSources.select(name.<Annotation>map(NamedLiteral::of).orElse(Default.Literal.INSTANCE));
        try {
            return bean.isResolvable() ? bean.get() : InitialContext.doLookup(name.orElse(DEFAULT_DATA_SOURCE));
        } catch (NamingException e) {
            throw new IllegalStateException(
                    "dkron.outbox: there is no data source " + name.orElse(DEFAULT_DATA_SOURCE)
                            + "; set dkron.outbox-data-source to the name of a bean, or to a name in JNDI",
                    e);
        }
    }

    /** The outbox sends what an earlier process left, even if nothing has needed it yet. It guards tasks, so it precedes the worker. */
    void start(
            @Observes @Priority(Integer.MAX_VALUE - 1) Startup event,
            Instance<DkronTasks> tasks,
            Instance<DkronWorker.Builder> custom) {
        if (Environment.isEnabled() && Environment.hasClass(REACTIVE_SQL)) {
            LOG.log(
                    Level.WARNING,
                    "tasks do not join reactive transactions: a call of DkronTasks blocks, and its change stands even"
                            + " after a rollback; make it after the commit, on a thread that may block");
        }
        boolean configured = Environment.setting("dkron.app").isPresent() || !custom.isUnsatisfied();
        if (configured
                && Environment.isEnabled()
                && Environment.outboxMode() != OutboxMode.BEST_EFFORT
                && tasks.isResolvable()) {
            tasks.get().checkOutbox();
        }
    }

    /** After the worker and the application's own observers, which may still schedule tasks. */
    void stop(@Observes @Priority(Interceptor.Priority.LIBRARY_AFTER) Shutdown event) {
        created.ifPresent(DkronTasks::close);
    }
}
