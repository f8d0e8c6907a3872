package io.dkron.spring;

import io.dkron.worker.internal.EnlistmentProbe;
import io.dkron.worker.internal.OutboxInsert;
import io.dkron.worker.internal.OutboxTransactions;
import java.lang.StackWalker.StackFrame;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Iterator;
import java.util.Optional;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionSynchronizationUtils;
import org.springframework.util.ClassUtils;

/** Runs actions after the commit of a Spring transaction. Loaded only if the application has {@code spring-tx}. */
final class SpringTransactions implements OutboxTransactions {
    private static final System.Logger LOG = System.getLogger(SpringTransactions.class.getName());
    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    private final ListableBeanFactory beans;
    private final EnlistmentProbe enlistment = new EnlistmentProbe();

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

    @Override
    public boolean isActive() {
        return TransactionSynchronizationManager.isSynchronizationActive()
                && TransactionSynchronizationManager.isActualTransactionActive();
    }

    @Override
    public boolean afterCommit(Runnable action) {
        if (isActive()) {
            PendingActions.current().runAfterCommit(action);
        }
        return isActive();
    }

    @Override
    public void store(OutboxInsert insert) throws SQLException {
        boolean bound = OutboxDataSource.isInLocalTransaction(insert.database());
        OutboxInsert unbound = insert.through(OutboxDataSource.unbound(insert.database()));
        if (isActive() && !bound && usesJta() && JtaProbe.hasOpenTransaction(beans)) {
            storeUnderJta(insert, unbound);
            return;
        }
        boolean isOpen = isActive()
                && PendingActions.find().filter(PendingActions::isKnownToBeOpen).isPresent();
        // Only in a callback can the thread's connection be that of a transaction which has ended.
        Optional<Callback> callback = isOpen && OutboxDataSource.isInOpenTransaction(insert.database())
                ? Optional.empty()
                : callbackAfterEnd();
        if (callback.isPresent() && !isOpen) {
            storeInCallback(insert, bound && isReusable(insert), callback.get());
        } else if (!isActive()) {
            unbound.storeAlone();
        } else if (TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
            PendingActions.current().storeAfterCommit(unbound);
        } else if (bound && callback.isEmpty()) {
            join(insert);
        } else {
            throw EnlistmentProbe.notInTransaction();
        }
    }

    private void storeUnderJta(OutboxInsert insert, OutboxInsert unbound) throws SQLException {
        if (isUsable(
                insert,
                connection ->
                        enlistment.isEnlisted(insert.database(), DataSourceUtils.getTargetConnection(connection)))) {
            join(insert);
        } else if (TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
            PendingActions.current().storeAfterCommit(unbound);
        } else {
            throw EnlistmentProbe.notInTransaction();
        }
    }

    private static void join(OutboxInsert insert) throws SQLException {
        try (Connection connection = insert.database().getConnection()) {
            insert.writer().write(connection);
        }
        PendingActions.current().runAfterCommit(insert.wakeRelay());
    }

    /** Whether no other transaction can own the thread's connection, so that it may be written and committed. */
    private boolean isReusable(OutboxInsert insert) throws SQLException {
        return OutboxDataSource.isOnlyResource(insert.database())
                && !usesJta()
                && isUsable(insert, connection -> !connection.isReadOnly());
    }

    /**
     * The thread's connection may be that of the transaction which has ended, so nobody would commit the row. It may also be
     * that of a new transaction in the callback, if no {@link TransactionObserver} saw that begin.
     *
     * @param reusable taking a second connection from the pool while each thread holds its first could exhaust the pool
     */
    private void storeInCallback(OutboxInsert insert, boolean reusable, Callback callback) throws SQLException {
        OutboxInsert unbound = insert.through(OutboxDataSource.unbound(insert.database()));
        if (!isActive()
                || PendingActions.find().filter(PendingActions::isCommitted).isPresent()) {
            (reusable ? insert : unbound).storeAlone();
        } else if (PendingActions.find().isEmpty() && callback.isOfCurrentTransaction()) {
            unbound.storeAlone(); // only a guess, which must not commit the application's own changes
        } else if (reusable && isUsable(insert, connection -> !connection.getAutoCommit())) {
            PendingActions.current().alsoComplete(insert.database());
            join(insert);
        } else if (mayBeInNewTransaction(insert)) {
            throw new SQLException(
                    "in a callback beside another transaction, Spring does not tell whether the connection's"
                            + " transaction has ended; this needs a transaction manager that is a bean");
        } else {
            PendingActions.current().storeAfterCommit(reusable ? insert : unbound);
        }
    }

    /** Its changes would then be committed before the row, and a crash in between would lose the task. */
    private static boolean mayBeInNewTransaction(OutboxInsert insert) throws SQLException {
        return OutboxDataSource.isInUnobservedTransaction(insert.database())
                && !TransactionSynchronizationManager.isCurrentTransactionReadOnly()
                && isUsable(insert, connection -> !connection.getAutoCommit() && !connection.isReadOnly());
    }

    /** A running {@code afterCommit} or {@code afterCompletion} of a synchronization. */
    private record Callback(Class<?> type, boolean isAfterCommit) {
        /** For a transaction that no {@link TransactionObserver} saw begin. Before afterCompletion, Spring clears this list. */
        boolean isOfCurrentTransaction() {
            return isAfterCommit
                    && TransactionSynchronizationManager.getSynchronizations().stream()
                            .anyMatch(type::isInstance);
        }
    }

    /** The innermost one. Spring keeps the ended transaction's connection bound meanwhile, so only the stack tells. */
    private static Optional<Callback> callbackAfterEnd() {
        return STACK.walk(frames -> {
            Class<?> callee = SpringTransactions.class;
            for (Iterator<StackFrame> outwards = frames.iterator(); outwards.hasNext(); ) {
                StackFrame frame = outwards.next();
                if (frame.getDeclaringClass() == TransactionSynchronizationUtils.class
                        && frame.getMethodName().startsWith("invokeAfter")) {
                    return Optional.of(
                            new Callback(callee, frame.getMethodName().equals("invokeAfterCommit")));
                }
                callee = frame.getDeclaringClass();
            }
            return Optional.empty();
        });
    }

    private interface ConnectionTest {
        boolean test(Connection connection) throws SQLException;
    }

    private static boolean isUsable(OutboxInsert insert, ConnectionTest test) throws SQLException {
        try (Connection connection = insert.database().getConnection()) {
            return test.test(connection);
        }
    }

    private boolean usesJta() {
        return ClassUtils.isPresent("jakarta.transaction.UserTransaction", SpringTransactions.class.getClassLoader())
                && JtaProbe.hasManager(beans);
    }
}
