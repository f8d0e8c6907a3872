package io.dkron.spring;

import io.dkron.worker.TaskTransactions;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import org.springframework.core.Ordered;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Runs actions after the commit of a Spring transaction. Loaded only if the application has {@code spring-tx}. */
final class SpringTransactions implements TaskTransactions {
    private static final System.Logger LOG = System.getLogger(SpringTransactions.class.getName());

    static boolean isActive() {
        return TransactionSynchronizationManager.isSynchronizationActive()
                && TransactionSynchronizationManager.isActualTransactionActive();
    }

    /** Spring suspends synchronizations with their transaction, so one with {@code REQUIRES_NEW} gets its own. */
    @Override
    public boolean afterCommit(Runnable action) {
        if (!isActive()) {
            return false;
        }
        for (TransactionSynchronization registered : TransactionSynchronizationManager.getSynchronizations()) {
            if (registered instanceof PendingActions pending) {
                pending.actions.add(action);
                return true;
            }
        }
        TransactionSynchronizationManager.registerSynchronization(new PendingActions(action));
        return true;
    }

    private static final class PendingActions implements TransactionSynchronization {
        private final List<Runnable> actions = new ArrayList<>();
        private final IdentityHashMap<Object, Integer> countAtSavepoint = new IdentityHashMap<>();

        PendingActions(Runnable first) {
            actions.add(first);
        }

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

        /** Not {@code afterCommit}, which Spring skips if another synchronization throws. */
        @Override
        public void afterCompletion(int status) {
            if (status == STATUS_COMMITTED) {
                actions.forEach(Runnable::run);
            } else if (status == STATUS_UNKNOWN) {
                LOG.log(Level.ERROR, "task changes not sent, since their transaction's outcome is unknown: " + actions);
            }
        }
    }
}
