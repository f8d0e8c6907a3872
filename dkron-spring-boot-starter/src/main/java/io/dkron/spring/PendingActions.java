package io.dkron.spring;

import io.dkron.worker.internal.OutboxInsert;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.core.Ordered;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * What the tasks of one Spring transaction still need once it has committed. Rows are stored in {@link #afterCommit}, since
 * Spring passes on its exceptions to the caller of the transaction, and only logs those of {@link #afterCompletion}.
 */
final class PendingActions implements TransactionSynchronization {
    private static final System.Logger LOG = System.getLogger(SpringTransactions.class.getName());

    private final List<Runnable> actions = new ArrayList<>();
    private final List<OutboxInsert> rows = new ArrayList<>();
    private final IdentityHashMap<Object, Sizes> atSavepoint = new IdentityHashMap<>();
    private boolean committed;

    /** The resource holders that the transaction has bound, from its observed begin until its end. */
    private Optional<List<Object>> openHolders = Optional.empty();

    /** The outbox's database, if it has a row that the transaction's own end may not cover. */
    private Optional<DataSource> uncommitted = Optional.empty();

    private record Sizes(int actions, int rows) {}

    /** Spring suspends synchronizations with their transaction, so one with {@code REQUIRES_NEW} has its own. */
    static Optional<PendingActions> find() {
        return TransactionSynchronizationManager.getSynchronizations().stream()
                .filter(PendingActions.class::isInstance)
                .map(PendingActions.class::cast)
                .findFirst();
    }

    /** Those of the thread's transaction, which are registered if it has none yet. */
    static PendingActions current() {
        return find().orElseGet(() -> {
            PendingActions pending = new PendingActions();
            TransactionSynchronizationManager.registerSynchronization(pending);
            return pending;
        });
    }

    /** A manager that does not synchronize can begin a transaction that shares these actions. It is not tracked. */
    void began(List<Object> holders) {
        if (openHolders.isEmpty() && !committed) {
            openHolders = Optional.of(holders);
            OpenResourceTracker.opened(holders);
        }
    }

    private void ended() {
        openHolders.ifPresent(OpenResourceTracker::ended);
        openHolders = Optional.empty();
    }

    /** False also if no {@link TransactionObserver} saw it begin. */
    boolean isKnownToBeOpen() {
        return openHolders.isPresent();
    }

    boolean isCommitted() {
        return committed;
    }

    void runAfterCommit(Runnable action) {
        actions.add(action);
    }

    /** Stores the row in a transaction of its own. */
    void storeAfterCommit(OutboxInsert row) {
        rows.add(row);
    }

    /** Ends the transaction of the thread's connection to that database as this one ends. */
    void alsoComplete(DataSource database) {
        uncommitted = Optional.of(database);
    }

    /** Before transactional event listeners, whose own changes are sent at once and must not overtake these. */
    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE;
    }

    @Override
    public void savepoint(Object savepoint) {
        atSavepoint.put(savepoint, new Sizes(actions.size(), rows.size()));
    }

    /** An unknown savepoint is older than the first action. */
    @Override
    public void savepointRollback(Object savepoint) {
        Sizes kept = atSavepoint.getOrDefault(savepoint, new Sizes(0, 0));
        truncate(actions, kept.actions());
        truncate(rows, kept.rows());
    }

    private static void truncate(List<?> list, int size) {
        list.subList(Math.min(size, list.size()), list.size()).clear();
    }

    @Override
    public void afterCommit() {
        committed = true;
        ended();
        int stored = 0;
        try {
            complete(true);
            for (; stored < rows.size(); stored++) {
                rows.get(stored).storeAlone();
            }
        } catch (SQLException e) {
            throw new IllegalStateException(
                    "the table dkron_outbox could not be written after the commit"
                            + (rows.isEmpty() ? "" : " " + rows.get(stored).change()) + ": " + e.getMessage(),
                    e);
        }
    }

    /**
     * Actions run here, since Spring skips {@link #afterCommit} if an earlier synchronization throws. A transactional method
     * that a listener calls joins the transaction that has ended, and Spring reports its outcome as unknown.
     */
    @Override
    public void afterCompletion(int status) {
        ended();
        if (status == STATUS_COMMITTED && !committed) {
            afterCommit();
        }
        if (committed) {
            actions.forEach(Runnable::run);
            return;
        }
        if (status == STATUS_UNKNOWN && !actions.isEmpty()) {
            LOG.log(Level.ERROR, "task changes not sent, since their transaction's outcome is unknown: " + actions);
        }
        try {
            complete(false);
        } catch (SQLException e) {
            LOG.log(Level.WARNING, "rollback of dkron_outbox failed", e);
        }
    }

    private void complete(boolean commit) throws SQLException {
        if (uncommitted.isEmpty()) {
            return;
        }
        try (Connection connection = uncommitted.get().getConnection()) {
            if (connection.getAutoCommit()) {
                return; // JPA has ended the transaction, with the row
            }
            if (commit) {
                connection.commit();
            } else {
                connection.rollback();
            }
        }
    }
}
