package io.dkron.spring;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Gives the outbox the connection of the thread's transaction. Loaded only if the application has {@code spring-jdbc}. */
final class OutboxDataSource {
    /** The packages of resource holders that only take part in the transaction of a connection. */
    private static final List<String> DEPENDENT_HOLDERS =
            List.of("org.springframework.orm.", "org.mybatis.spring.", "org.springframework.data.redis.");

    private OutboxDataSource() {}

    /** @param name of the bean; empty for the primary one */
    static DataSource of(BeanFactory beans, Optional<String> name) {
        DataSource bean = name.map(given -> beans.getBean(given, DataSource.class))
                .orElseGet(() -> beans.getBean(DataSource.class));
        return bean instanceof TransactionAwareDataSourceProxy ? bean : new TransactionAwareDataSourceProxy(bean);
    }

    /** Gives connections that belong to no transaction of the thread. @param outbox a result of {@link #of} */
    static DataSource unbound(DataSource outbox) {
        return Objects.requireNonNull(((TransactionAwareDataSourceProxy) outbox).getTargetDataSource());
    }

    /**
     * Whether a transaction manager has bound a connection of that data source to the thread. Spring also binds the
     * connections of other data sources when they are first used in a transaction, but never commits them.
     */
    static boolean isInLocalTransaction(DataSource outbox) {
        return isManaged(unbound(outbox));
    }

    private static boolean isManaged(DataSource target) {
        // The managers for JPA and Hibernate neither synchronize their holder nor mark it as active.
        return TransactionSynchronizationManager.getResource(target) instanceof ConnectionHolder holder
                && (!holder.isSynchronizedWithTransaction() || new TransactionProbe(target).isActive());
    }

    /** Whether the thread's connection to that data source belongs to a transaction that is known not to have ended. */
    static boolean isInOpenTransaction(DataSource outbox) {
        return TransactionSynchronizationManager.getResource(unbound(outbox)) instanceof ConnectionHolder holder
                && OpenResourceTracker.isOpen(holder);
    }

    /** Whether the thread's connection to that data source is that of a transaction which was not seen to begin. */
    static boolean isInUnobservedTransaction(DataSource outbox) {
        return isInLocalTransaction(outbox)
                && !OpenResourceTracker.wasObserved(TransactionSynchronizationManager.getResource(unbound(outbox)));
    }

    /** Whether the thread has no resource that could be another transaction's. */
    static boolean isOnlyResource(DataSource outbox) {
        Object own = TransactionSynchronizationManager.getResource(unbound(outbox));
        return TransactionSynchronizationManager.getResourceMap().entrySet().stream()
                .allMatch(
                        bound -> bound.getValue().equals(own) || hasNoOwnTransaction(bound.getKey(), bound.getValue()));
    }

    private static boolean hasNoOwnTransaction(Object key, Object holder) {
        return key instanceof DataSource other
                ? other instanceof TransactionAwareDataSourceProxy || !isManaged(other)
                : DEPENDENT_HOLDERS.stream().anyMatch(holder.getClass().getName()::startsWith);
    }

    /** Only a transaction manager may ask a holder whether its transaction is active. */
    private static final class TransactionProbe extends DataSourceTransactionManager {
        private static final long serialVersionUID = 1L;

        TransactionProbe(DataSource database) {
            super(database);
        }

        boolean isActive() {
            return isExistingTransaction(doGetTransaction());
        }
    }
}
