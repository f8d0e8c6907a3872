package io.dkron.worker.internal;

import io.dkron.worker.TaskTransactions;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;

/**
 * A row that is to be added to the outbox.
 *
 * @param wakeRelay to be run once the row is committed
 */
public record OutboxInsert(TaskChange change, DataSource database, Writer writer, Runnable wakeRelay) {
    /** Adds the row without committing it. */
    public interface Writer {
        void write(Connection connection) throws SQLException;
    }

    /** Stores the row in the thread's transaction, or else in one of its own. */
    public void storeIn(TaskTransactions transactions) throws SQLException {
        if (!transactions.afterCommit(wakeRelay)) {
            storeAlone();
            return;
        }
        try (Connection connection = database.getConnection()) {
            writer.write(connection);
        }
    }

    /** The same row for another way to the same database. */
    public OutboxInsert through(DataSource other) {
        return new OutboxInsert(change, other, writer, wakeRelay);
    }

    public void storeAlone() throws SQLException {
        try (Connection connection = database.getConnection()) {
            writer.write(connection);
            if (!connection.getAutoCommit()) {
                connection.commit();
            }
        }
        wakeRelay.run();
    }
}
