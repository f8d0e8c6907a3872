package io.dkron.worker.internal;

import io.dkron.worker.TaskTransactions;
import java.sql.SQLException;

/** A transaction manager whose callbacks need special care: in them, a transaction that has ended is still bound to the thread. */
public interface OutboxTransactions extends TaskTransactions {
    /** Whether the thread has a transaction. Unlike {@link #afterCommit}, this registers nothing with it. */
    boolean isActive();

    /** Stores the row if the thread's transaction commits or has committed, or if there is none. */
    void store(OutboxInsert insert) throws SQLException;
}
