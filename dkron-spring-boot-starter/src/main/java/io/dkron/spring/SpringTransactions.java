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
import org.springframework.transaction.support.TransactionSynchronizationUtils;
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

    @Override
    public void store(OutboxInsert insert) throws SQLException {
        boolean bound = OutboxDataSource.isInLocalTransaction(insert.database());
        OutboxInsert unbound = insert.through(OutboxDataSource.unbound(insert.database()));
        if (isActive() && !bound && usesJta() && isUsable(insert, connection -> !connection.getAutoCommit())) {
            join(insert);
        } else if (isInCallbackAfterEnd()) {
            boolean reusable = bound
                    && OutboxDataSource.isOnlyResource(insert.database())
                    && !usesJta()
                    && isUsable(insert, connection -> !connection.isReadOnly());
            storeAfterEnd(reusable ? insert : unbound, reusable);
        } else if (!isActive()) {
            unbound.storeAlone();
        } else if (TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
            pending().actions.add(new DeferredInsert(unbound));
        } else if (bound) {
            join(insert);
        } else {
            throw new SQLException("its data source is not part of the transaction; set dkron.outbox-data-source");
        }
    }

    private static void join(OutboxInsert insert) throws SQLException {
        try (Connection connection = insert.database().getConnection()) {
            insert.writer().write(connection);
        }
        pending().actions.add(insert.wakeRelay());
    }

    /**
     * The thread's connection may be that of the transaction which has ended, so nobody would commit the row. It may also be
     * that of a new transaction in the callback.
     *
     * @param onBound no other transaction can own that connection, so it may be committed. Taking a second one from the pool
     *     while each thread holds its first could exhaust the pool
     */
    private static void storeAfterEnd(OutboxInsert insert, boolean onBound) throws SQLException {
        if (!isActive()) {
            insert.storeAlone();
        } else if (onBound && isUsable(insert, connection -> !connection.getAutoCommit())) {
            pending().unfinished = Optional.of(insert.database());
            join(insert);
        } else {
            pending().actions.add(new DeferredInsert(insert));
        }
    }

    /** In these callbacks, Spring still shows the transaction as active and keeps its connection bound. Only the stack tells. */
    private static boolean isInCallbackAfterEnd() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(
                        frame -> frame.getClassName().equals(TransactionSynchronizationUtils.class.getName())
                                && frame.getMethodName().startsWith("invokeAfter")));
    }

    private interface ConnectionTest {
        boolean test(Connection connection) throws SQLException;
    }

    private static boolean isUsable(OutboxInsert insert, ConnectionTest test) throws SQLException {
        try (Connection connection = insert.database().getConnection()) {
            return test.test(connection);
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

    /** Stores the row in a transaction of its own. The caller has gone on by then, so only the log can tell of a failure. */
    private record DeferredInsert(OutboxInsert insert) implements Runnable {
        @Override
        public void run() {
            try {
                insert.storeAlone();
            } catch (SQLException e) {
                LOG.log(
                        Level.ERROR,
                        "task change lost, since dkron_outbox could not be written after the commit " + this,
                        e);
            }
        }

        @Override
        public String toString() {
            return insert.change().toString();
        }
    }

    private static final class PendingActions implements TransactionSynchronization {
        private final List<Runnable> actions = new ArrayList<>();
        private final IdentityHashMap<Object, Integer> countAtSavepoint = new IdentityHashMap<>();
        private boolean reachedAfterCommit;

        /** The outbox's database, if it has a row that the transaction's own end may not cover. */
        private Optional<DataSource> unfinished = Optional.empty();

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
        public void afterCommit() {
            reachedAfterCommit = true;
        }

        /**
         * Not {@code afterCommit}, which Spring skips if another synchronization throws. A transactional method that a listener
         * calls joins the transaction that has ended, and Spring reports its outcome as unknown.
         */
        @Override
        public void afterCompletion(int status) {
            boolean committed = status == STATUS_COMMITTED || (status == STATUS_UNKNOWN && reachedAfterCommit);
            unfinished.ifPresent(database -> finish(database, committed));
            if (committed) {
                actions.forEach(Runnable::run);
            } else if (status == STATUS_UNKNOWN) {
                LOG.log(Level.ERROR, "task changes not sent, since their transaction's outcome is unknown: " + actions);
            }
        }

        private static void finish(DataSource database, boolean commit) {
            try (Connection connection = database.getConnection()) {
                if (connection.getAutoCommit()) {
                    return; // JPA has ended the transaction, with the row
                }
                if (commit) {
                    connection.commit();
                } else {
                    connection.rollback();
                }
            } catch (SQLException e) {
                LOG.log(
                        Level.ERROR,
                        "task changes may be lost, since dkron_outbox could not be written after the commit",
                        e);
            }
        }
    }
}
