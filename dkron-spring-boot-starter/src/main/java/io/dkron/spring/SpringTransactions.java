package io.dkron.spring;

import io.dkron.worker.internal.OutboxInsert;
import io.dkron.worker.internal.OutboxTransactions;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.core.Ordered;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** Runs actions after the commit of a Spring transaction. Loaded only if the application has {@code spring-tx}. */
final class SpringTransactions implements OutboxTransactions {
    private static final System.Logger LOG = System.getLogger(SpringTransactions.class.getName());

    private final ListableBeanFactory beans;

    SpringTransactions(ListableBeanFactory beans) {
        this.beans = beans;
    }

    void warnIfReactive() {
        if (beans.getBeanNamesForType(ReactiveTransactionManager.class, true, false).length > 0) {
            LOG.log(
                    Level.WARNING,
                    "tasks do not join reactive transactions: a call of DkronTasks blocks, and its change stands even"
                            + " after a rollback; make it after the commit, on a thread that may block");
        }
    }

    private static boolean isActive() {
        return TransactionSynchronizationManager.isSynchronizationActive()
                && TransactionSynchronizationManager.isActualTransactionActive();
    }

    @Override
    public boolean afterCommit(Runnable action) {
        return isActive() && pending().actions.add(action);
    }

    /**
     * During the callbacks {@code afterCommit}, Spring still shows the transaction as active, and nothing will commit its
     * connection again. Only the callbacks that follow this call tell in which phase it was made.
     */
    @Override
    public void store(OutboxInsert insert) throws SQLException {
        if (!isActive()) {
            insert.storeAlone();
            return;
        }
        PendingActions pending = pending();
        try (Connection connection = insert.database().getConnection()) {
            // Either JPA has committed, or the transaction is another database's.
            if (connection.getAutoCommit()
                    || !(OutboxDataSource.isInLocalTransaction(insert.database()) || usesJta())) {
                pending.outsideTransaction = true;
                pending.actions.add(() -> logFailure(insert::storeAlone));
            } else {
                insert.writer().write(connection);
                pending.uncommitted = Optional.of(insert.database());
                pending.actions.add(insert.wakeRelay());
            }
        }
    }

    /** JTA enlists connections without Spring's knowledge. */
    private boolean usesJta() {
        return ClassUtils.isPresent("jakarta.transaction.UserTransaction", SpringTransactions.class.getClassLoader())
                && beans.getBeanNamesForType(JtaTransactionManager.class, true, false).length > 0;
    }

    /** Spring suspends synchronizations with their transaction, so one with {@code REQUIRES_NEW} gets its own. */
    private static PendingActions pending() {
        for (TransactionSynchronization registered : TransactionSynchronizationManager.getSynchronizations()) {
            if (registered instanceof PendingActions pending) {
                return pending;
            }
        }
        PendingActions pending = new PendingActions();
        TransactionSynchronizationManager.registerSynchronization(pending);
        return pending;
    }

    private static void commit(DataSource database) throws SQLException {
        try (Connection connection = database.getConnection()) {
            if (!connection.getAutoCommit()) {
                connection.commit();
            }
        }
    }

    private interface SqlAction {
        void run() throws SQLException;
    }

    /** The caller has gone on, so only the log can tell. */
    private static void logFailure(SqlAction action) {
        try {
            action.run();
        } catch (SQLException e) {
            LOG.log(Level.ERROR, "task change lost, since dkron_outbox could not be written after the commit", e);
        }
    }

    private static final class PendingActions implements TransactionSynchronization {
        private final List<Runnable> actions = new ArrayList<>();
        private final IdentityHashMap<Object, Integer> countAtSavepoint = new IdentityHashMap<>();
        private boolean outsideTransaction;

        /** The outbox's database, if it has a row that the transaction's own commit may not cover. */
        private Optional<DataSource> uncommitted = Optional.empty();

        /** Before transactional event listeners, whose own changes are sent at once and must not overtake these. */
        @Override
        public int getOrder() {
            return Ordered.HIGHEST_PRECEDENCE;
        }

        @Override
        public void savepoint(Object savepoint) {
            countAtSavepoint.put(savepoint, actions.size());
        }

        /** An unknown savepoint is older than the first action. */
        @Override
        public void savepointRollback(Object savepoint) {
            int kept = Math.min(countAtSavepoint.getOrDefault(savepoint, 0), actions.size());
            actions.subList(kept, actions.size()).clear();
        }

        @Override
        public void beforeCommit(boolean readOnly) {
            if (outsideTransaction) {
                throw new IllegalStateException(
                        "the table dkron_outbox could not be written: its data source is not part of the transaction; set dkron.outbox-data-source");
            }
        }

        @Override
        public void beforeCompletion() {
            uncommitted = Optional.empty();
        }

        /** Not {@code afterCommit}, which Spring skips if another synchronization throws. */
        @Override
        public void afterCompletion(int status) {
            if (status == STATUS_COMMITTED) {
                uncommitted.ifPresent(database -> logFailure(() -> commit(database)));
                actions.forEach(Runnable::run);
            } else if (status == STATUS_UNKNOWN) {
                LOG.log(Level.ERROR, "task changes not sent, since their transaction's outcome is unknown: " + actions);
            }
        }
    }
}
