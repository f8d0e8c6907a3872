package io.dkron.cdi.internal;

import io.dkron.worker.internal.EnlistmentProbe;
import io.dkron.worker.internal.OutboxInsert;
import io.dkron.worker.internal.OutboxTransactions;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.naming.InitialContext;
import javax.naming.NamingException;
import javax.sql.DataSource;

/** Runs actions after the commit of a JTA transaction. It has no scope, so that no container discovers it without JTA. */
final class JtaTransactions implements OutboxTransactions {
    private static final System.Logger LOG = System.getLogger(JtaTransactions.class.getName());
    private static final String REGISTRY = "java:comp/TransactionSynchronizationRegistry";
    private static final Duration STORE_TIMEOUT = Duration.ofMinutes(1);

    private final Instance<TransactionSynchronizationRegistry> beans;
    private final EnlistmentProbe enlistment = new EnlistmentProbe();
    private volatile Optional<TransactionSynchronizationRegistry> found = Optional.empty();

    @Inject
    JtaTransactions(Instance<TransactionSynchronizationRegistry> beans) {
        this.beans = beans;
    }

    @Override
    public boolean afterCommit(Runnable action) {
        int status = status();
        return switch (status) {
            case Status.STATUS_NO_TRANSACTION, Status.STATUS_COMMITTED -> false;
            case Status.STATUS_MARKED_ROLLBACK -> true;
            case Status.STATUS_ACTIVE ->
                pendingIn(registry().orElseThrow()).actions().add(action);
            default ->
                throw new IllegalStateException("a task cannot be changed in a transaction that is ending or was rolled"
                        + " back (status " + status + "); begin a new one");
        };
    }

    @Override
    public boolean isActive() {
        int status = status();
        return status != Status.STATUS_NO_TRANSACTION && status != Status.STATUS_COMMITTED;
    }

    @Override
    public void store(OutboxInsert insert) throws SQLException {
        int status = status();
        if (status == Status.STATUS_COMMITTED) {
            storeOnAnotherThread(insert);
        } else if (status != Status.STATUS_MARKED_ROLLBACK) { // a pool may give such a transaction no connection
            if (status == Status.STATUS_ACTIVE) {
                requireEnlisted(insert.database());
            }
            insert.storeIn(this);
        }
    }

    private void requireEnlisted(DataSource database) throws SQLException {
        try (Connection connection = database.getConnection()) {
            if (!enlistment.isEnlisted(database, connection)) {
                throw EnlistmentProbe.notInTransaction();
            }
        }
    }

    /** A pool would try to enlist its connection in the ended transaction, and JTA has no portable way to suspend that. */
    private static void storeOnAnotherThread(OutboxInsert insert) throws SQLException {
        FutureTask<Void> write = new FutureTask<>(() -> {
            insert.storeAlone();
            return null;
        });
        new Thread(write, "dkron-tasks-after-commit").start();
        try {
            write.get(STORE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new SQLException(e.getCause().getMessage(), e);
        } catch (TimeoutException e) {
            throw new SQLException("the database did not respond; the row may still be stored", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SQLException("the thread was interrupted; the row may still be stored", e);
        }
    }

    private int status() {
        return registry()
                .map(TransactionSynchronizationRegistry::getTransactionStatus)
                .orElse(Status.STATUS_NO_TRANSACTION);
    }

    /** One for each transaction, since JTA calls several synchronizations in any order. */
    private static PendingActions pendingIn(TransactionSynchronizationRegistry registry) {
        if (registry.getResource(PendingActions.class) instanceof PendingActions pending) {
            return pending;
        }
        PendingActions pending = new PendingActions(new ConcurrentLinkedQueue<>());
        registry.registerInterposedSynchronization(pending);
        registry.putResource(PendingActions.class, pending);
        return pending;
    }

    /** Quarkus has it as a bean, and Jakarta EE in JNDI. A failed lookup is repeated, since it depends on the thread. */
    @SuppressWarnings("BanJNDI") // a constant name
    private Optional<TransactionSynchronizationRegistry> registry() {
        if (found.isEmpty()) {
            try {
                found = Optional.of(beans.isResolvable() ? beans.get() : InitialContext.doLookup(REGISTRY));
            } catch (NamingException e) {
                LOG.log(Level.DEBUG, "tasks are sent at once, since this thread has no " + REGISTRY, e);
            }
        }
        return found;
    }

    private record PendingActions(Queue<Runnable> actions) implements Synchronization {
        @Override
        public void beforeCompletion() {}

        @Override
        public void afterCompletion(int status) {
            if (status == Status.STATUS_COMMITTED) {
                actions.forEach(Runnable::run);
            } else if (status != Status.STATUS_ROLLEDBACK) {
                LOG.log(Level.ERROR, "task changes not sent, since their transaction's outcome is unknown: " + actions);
            }
        }
    }
}
